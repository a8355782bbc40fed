/** Writes JSON data as YAML, in the layout of `kubectl get -o yaml`, and as fast as answers of many objects need. */

/** Texts that need no quotes in any version of YAML, unless they are a reserved word. */
const plain = /^[a-z_/][\w./@+~=-]*(?::[\w./@+~=-]+| [\w(][\w./@+~=()%,;-]*)*$/i;
const reserved = /^(?:y|n|yes|no|on|off|true|false|null)$/i;
/** Texts of several lines that a literal block keeps as they are: printable, without blanks at the start or at line ends. */
const literal = /^[^\s\p{C}\u2028\u2029](?:[^\p{C}\u2028\u2029]|[\n\t])*$/u;
const blankAtLineEnd = /[ \t](?:\n|$)/;
/** Characters that JSON allows in strings, but YAML does not. */
const onlyInJson = /[\x7f-\x9f\u2028\u2029\ufeff]/g;
/** The parser wants the colon at most 1,024 characters after the start of a key. */
const longestKey = 1_000;

/** Writes a value as a document. Fields that are undefined are left out. */
export function writeYaml(value: unknown): string {
  return isFilled(value) ? block(value, '') : `${flow(value)}\n`;
}

/** A list or map with something in it. */
export type Filled = readonly unknown[] | Readonly<Record<string, unknown>>;

/** Returns whether a value is written as a block. */
export function isFilled(value: unknown): value is Filled {
  if (typeof value !== 'object' || value === null) return false;
  return Array.isArray(value) ? value.length > 0 : Object.values(value).some((field) => field !== undefined);
}

/** Writes a list or a map that is not empty, each line with its indentation. */
function block(value: Filled, indent: string): string {
  let text = '';
  if (Array.isArray(value)) {
    const inner = `${indent}  `;
    for (const item of value) {
      text += `${indent}- ${isFilled(item) ? block(item, inner).slice(inner.length) : `${scalar(item, inner)}\n`}`;
    }
    return text;
  }
  for (const [name, field] of Object.entries(value)) {
    if (field === undefined) continue;
    const key = quoteIfNeeded(name);
    text += key.length > longestKey ? `${indent}? ${key}\n${indent}:` : `${indent}${key}:`;
    if (!isFilled(field)) text += ` ${scalar(field, `${indent}  `)}\n`;
    else text += `\n${block(field, Array.isArray(field) ? indent : `${indent}  `)}`;
  }
  return text;
}

/** Writes a value that is no filled list or map. A text of several lines becomes a literal block where it can. */
function scalar(value: unknown, indent: string): string {
  if (typeof value !== 'string' || !value.includes('\n')) return flow(value);
  if (!literal.test(value) || blankAtLineEnd.test(value)) return quote(value);
  const ending = value.endsWith('\n\n') ? '+' : value.endsWith('\n') ? '' : '-';
  const lines = value.endsWith('\n') ? value.slice(0, -1) : value;
  return `|${ending}\n${indent}${lines.replaceAll(/\n(?=[^\n])/g, `\n${indent}`)}`;
}

function flow(value: unknown): string {
  if (typeof value === 'string') return quoteIfNeeded(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value ?? null);
  return Array.isArray(value) ? '[]' : '{}';
}

function quoteIfNeeded(text: string): string {
  return plain.test(text) && !reserved.test(text) ? text : quote(text);
}

function quote(text: string): string {
  return JSON.stringify(text).replaceAll(
    onlyInJson,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
