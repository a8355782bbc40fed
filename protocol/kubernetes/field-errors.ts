/** Errors in the fields of API objects, in Kubernetes's words. */

/** The type of an error: the reason of a Status cause without `FieldValue`. */
export type FieldErrorType =
  | 'Required'
  | 'Invalid'
  | 'TypeInvalid'
  | 'Duplicate'
  | 'NotSupported'
  | 'NotFound'
  | 'Forbidden'
  | 'TooLong'
  | 'TooMany'
  | 'InternalError';

/** An invalid field. `field` is its path: `spec.containers[0].ports[1].name`, `metadata.annotations[a/b]`. */
export interface FieldError {
  readonly type: FieldErrorType;
  readonly field: string;
  /** The invalid value; absent if Kubernetes does not show it. */
  readonly value?: unknown;
  readonly detail: string;
}

const phrases: Readonly<Record<FieldErrorType, string>> = {
  Required: 'Required value',
  Invalid: 'Invalid value',
  TypeInvalid: 'Invalid value',
  Duplicate: 'Duplicate value',
  NotSupported: 'Unsupported value',
  NotFound: 'Not found',
  Forbidden: 'Forbidden',
  TooLong: 'Too long',
  TooMany: 'Too many',
  InternalError: 'Internal error',
};

/** Makes the error for a missing field. */
export function required(field: string, detail = ''): FieldError {
  return { type: 'Required', field, detail };
}

/** Makes the error for an invalid value. */
export function invalid(field: string, value: unknown, detail: string): FieldError {
  return { type: 'Invalid', field, value, detail };
}

/** Makes the error for a duplicate value. */
export function duplicate(field: string, value: unknown): FieldError {
  return { type: 'Duplicate', field, value, detail: '' };
}

/** Makes the error for an unsupported value. The message lists the allowed ones in this order. */
export function notSupported(field: string, value: unknown, allowed: readonly string[]): FieldError {
  const detail = allowed.length === 0 ? '' : `supported values: ${allowed.map((text) => quoted(text)).join(', ')}`;
  return { type: 'NotSupported', field, value, detail };
}

/** Makes the error for a reference to an object that does not exist. */
export function notFound(field: string, value: unknown): FieldError {
  return { type: 'NotFound', field, value, detail: '' };
}

/** Makes the error for a value that is not allowed here or now. */
export function forbidden(field: string, detail: string): FieldError {
  return { type: 'Forbidden', field, detail };
}

/** Makes the error for a value with too many bytes. */
export function tooLong(field: string, mostBytes: number): FieldError {
  return { type: 'TooLong', field, detail: `may not be more than ${mostBytes} ${mostBytes === 1 ? 'byte' : 'bytes'}` };
}

/** Makes the error for a list with too many items. */
export function tooMany(field: string, count: number, most: number): FieldError {
  return { type: 'TooMany', field, value: count, detail: `must have at most ${most} ${most === 1 ? 'item' : 'items'}` };
}

/** Makes the error for a field that Kubernetes itself could not check. */
export function internalError(field: string, detail: string): FieldError {
  return { type: 'InternalError', field, detail };
}

/** Returns the reason of a Status cause: `FieldValueRequired`. */
export function causeReason({ type }: FieldError): string {
  return type === 'InternalError' ? type : `FieldValue${type}`;
}

/** Describes an error without its field. */
export function errorBody(error: FieldError): string {
  const shown = 'value' in error ? `${phrases[error.type]}: ${shownValue(error.value)}` : phrases[error.type];
  return error.detail === '' ? shown : `${shown}: ${error.detail}`;
}

/** Describes an error with its field: `spec.replicas: Invalid value: -1: must be greater than or equal to 0`. */
export function formatFieldError(error: FieldError): string {
  return `${error.field === '' ? '<nil>' : error.field}: ${errorBody(error)}`;
}

/** Describes all errors, each once, and in brackets if there are several. */
export function formatFieldErrors(errors: readonly FieldError[]): string {
  const lines = [...new Set(errors.map(formatFieldError))];
  return lines.length === 1 ? String(lines[0]) : `[${lines.join(', ')}]`;
}

/** Formats a value as Kubernetes does: simple ones plainly, others as JSON. */
function shownValue(value: unknown): string {
  if (typeof value === 'string') return quoted(value);
  if (typeof value !== 'object') return String(value ?? null);
  return JSON.stringify(value, (_, inner) => (isTextMap(inner) ? sortedMap(inner) : inner)).replace(
    /[<>&\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

function isTextMap(value: unknown): value is Readonly<Record<string, string>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return Object.values(value).every((item) => typeof item === 'string');
}

/** Sorts the keys of a map, as Go does. */
export function sortedMap(map: object): object {
  return Object.fromEntries(Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1)));
}

const goEscapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\u0007': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
};

/** Matches what Go escapes in another way than JSON: blanks other than a space, and letters that cannot be seen. */
const differsFromJson = /[^\P{C}\n\r\t]|(?! )\p{Z}/u;

/** Quotes a text as Go's `%q` does. */
export function quoted(text: string): string {
  if (!differsFromJson.test(text)) return JSON.stringify(text);
  return `"${text.replace(/["\\\p{C}]|(?! )\p{Z}/gu, escaped)}"`;
}

function escaped(character: string): string {
  const known = goEscapes[character];
  if (known !== undefined) return known;
  const code = character.codePointAt(0) ?? 0;
  const [letter, length] = code < 0x80 ? ['x', 2] : code < 0x1_0000 ? ['u', 4] : ['U', 8];
  return `\\${letter}${code.toString(16).padStart(length as number, '0')}`;
}
