/** Values in Go's formats: JSON, and the formats of Go's messages. */

import type { JsonObject } from '../../json-object.ts';
import { quoted } from '../field-errors.ts';

/** Matches texts that need no escapes, as most names and keys. */
const plain = /^[-\w.:/ ]*$/;
const escaped = /[<>&\u2028\u2029]/g;

/** Formats JSON as Go's `json.Marshal`: sorted keys, and escaped HTML characters. */
export function goJson(value: unknown): string {
  if (typeof value === 'string') return plain.test(value) ? `"${value}"` : escapeHtml(JSON.stringify(value));
  if (Array.isArray(value)) return `[${value.map(goJson).join(',')}]`;
  if (typeof value === 'object' && value !== null) {
    const fields = sortedEntries(value as JsonObject).filter(([, inner]) => inner !== undefined);
    return `{${fields.map(([name, inner]) => `${goJson(name)}:${goJson(inner)}`).join(',')}}`;
  }
  return JSON.stringify(value);
}

function escapeHtml(text: string): string {
  return text.replace(escaped, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Formats a value as Go's `%v`: `5`, `true`, `map[a:1]`, `[1 2]`. */
export function goPlain(value: unknown): string {
  if (value === null) return '<nil>';
  if (Array.isArray(value)) return `[${value.map(goPlain).join(' ')}]`;
  return typeof value === 'object'
    ? `map[${sortedEntries(value as JsonObject)
        .map(([name, inner]) => `${name}:${goPlain(inner)}`)
        .join(' ')}]`
    : String(value);
}

/** Formats a value as Go's `%#v`: `5`, `"text"`, `map[string]interface {}{"a":1}`. */
export function goSyntax(value: unknown): string {
  if (value === null) return 'interface {}(nil)';
  if (typeof value === 'string') return quoted(value);
  if (typeof value !== 'object') return String(value);
  if (Array.isArray(value)) return `${goType(value)}{${value.map(goSyntax).join(', ')}}`;
  const fields = sortedEntries(value as JsonObject).map(([name, inner]) => `${quoted(name)}:${goSyntax(inner)}`);
  return `${goType(value)}{${fields.join(', ')}}`;
}

/** Returns the Go type of a JSON value, as Go's `%T`. */
export function goType(value: unknown): string {
  if (value === null) return '<nil>';
  if (Array.isArray(value)) return '[]interface {}';
  switch (typeof value) {
    case 'object':
      return 'map[string]interface {}';
    case 'number':
      return 'float64';
    case 'boolean':
      return 'bool';
    default:
      return 'string';
  }
}

/** Returns the entries of a map in the order in which Go prints them: by key. */
export function sortedEntries<Value>(map: Readonly<Record<string, Value>>): [string, Value][] {
  return Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1));
}
