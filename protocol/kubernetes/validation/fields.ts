/** Checks of single fields, which many kinds share. */

import { deepEqual } from '../../deep-equal.ts';
import { type FieldError, invalid, notSupported, required, tooLong } from '../field-errors.ts';
import { dns1123Subdomain, type NameRule, portNumber } from '../names.ts';

const isImmutable = 'field is immutable';

/** Returns an error if a value differs from the old one. The message shows `shown`, which is the value by default. */
export function validateImmutableField(
  value: unknown,
  old: unknown,
  path: string,
  shown: unknown = value,
): FieldError[] {
  return deepEqual(value, old) ? [] : [invalid(path, shown, isImmutable)];
}

/** Validates a string by a name rule. A missing string counts as empty, since Go cannot tell the two apart. */
export function nameErrors(rule: NameRule, text: string | undefined, path: string): FieldError[] {
  const name = text ?? '';
  const errors: FieldError[] = [];
  for (const message of rule(name)) errors.push(invalid(path, name, message));
  return errors;
}

/** Validates that a number is not negative. */
export function validateNonNegative(value: number, path: string): FieldError[] {
  return value < 0 ? [invalid(path, value, 'must be greater than or equal to 0')] : [];
}

/** Returns the length of a string in UTF-8, in bytes. */
export function byteLength(text: string): number {
  let bytes = 0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    // Each half of a surrogate pair counts for two of its four bytes.
    bytes += code < 0x80 ? 1 : code < 0x800 || (code >= 0xd800 && code < 0xe000) ? 2 : 3;
  }
  return bytes;
}

/** The protocols of a port, in the order in which error messages list them. */
export const protocols = ['SCTP', 'TCP', 'UDP'];

/** Validates a required string that must be one of a few values. */
export function validateEnum(value: string | undefined, allowed: readonly string[], path: string): FieldError[] {
  if (!value) return [required(path)];
  return allowed.includes(value) ? [] : [notSupported(path, value, allowed)];
}

/** Validates a port number. */
export function validatePortNumber(port: number, path: string): FieldError[] {
  return portNumber(port).map((message) => invalid(path, port, message));
}

/** Returns the problems of a string that is used as a path segment, such as the kind or name in a reference. */
export function pathSegmentProblems(text: string): string[] {
  if (text === '.' || text === '..') return [`may not be '${text}'`];
  return ['/', '%'].filter((sign) => text.includes(sign)).map((sign) => `may not contain '${sign}'`);
}

const maxLength = 63;

/** Validates the name of a storage driver, which may have capital letters. */
export function validateDriverName(name: string, path: string): FieldError[] {
  if (name === '') return [required(path)];
  const errors = name.length > maxLength ? [tooLong(path, maxLength)] : [];
  return [...errors, ...dns1123Subdomain(name.toLowerCase()).map((message) => invalid(path, name, message))];
}

/** Validates the items of a list that is often written with few changes. `valid` collects those that have passed. */
export function validateNewItems<Item extends object>(
  items: readonly Item[],
  valid: WeakSet<Item>,
  validate: (item: Item, index: number) => FieldError[],
): FieldError[] {
  const errors: FieldError[] = [];
  items.forEach((item, i) => {
    if (valid.has(item)) return;
    const own = validate(item, i);
    if (own.length === 0) valid.add(item);
    for (const error of own) errors.push(error);
  });
  return errors;
}
