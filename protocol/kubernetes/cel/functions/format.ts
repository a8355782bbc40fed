/** The string function `format` (cel-go's `ext.Strings`). */

import { type CostTracker, EvaluationError } from '../evaluation-error.ts';
import { formatDuration, formatTimestamp } from '../timestamps.ts';
import { Bytes, CelMap, Duration, List, Timestamp, TypeName, typeNameOf, Uint, type Value } from '../value.ts';
import { formatDouble } from './conversions.ts';

/** Formats a string. @throws EvaluationError if an argument is missing or has the wrong type. */
export function formatText(text: string, { size, at }: List, costs: CostTracker): string {
  let next = 0;
  return text.replace(/%(?:%|(?:\.(\d+))?(.)?)/gs, (clause, digits: string | undefined, verb: string | undefined) => {
    if (clause === '%%') return '%';
    if (verb === undefined) throw new EvaluationError('unexpected end of string');
    if (next >= size) throw new EvaluationError(`index ${next} out of range`);
    const formatted = formatVerb(verb, at(next++), digits === undefined ? 6 : Math.min(Number(digits), 100));
    costs.spend(formatted.length * 0.1);
    return formatted;
  });
}

function formatVerb(verb: string, value: Value, digits: number): string {
  const integer = value instanceof Uint ? value.value : value;
  switch (verb) {
    case 's':
      return formatValue(value);
    case 'd':
      return typeof integer === 'bigint' ? String(integer) : unsupportedVerb('decimal', value);
    case 'f':
      return typeof value === 'number' ? fixed(value, digits) : unsupportedVerb('fixed-point', value);
    case 'e':
      return typeof value === 'number' ? exponent(value, digits) : unsupportedVerb('scientific', value);
    case 'b':
      if (typeof value === 'boolean') return value ? '1' : '0';
      return typeof integer === 'bigint' ? integer.toString(2) : unsupportedVerb('binary', value);
    case 'o':
      return typeof integer === 'bigint' ? integer.toString(8) : unsupportedVerb('octal', value);
    case 'x':
      return hex(value, integer);
    case 'X':
      return hex(value, integer).toUpperCase();
    default:
      throw new EvaluationError(`could not parse formatting clause: unrecognized formatting clause "${verb}"`);
  }
}

function unsupportedVerb(clause: string, value: Value): never {
  const problem = `no such overload: ${clause} clause cannot be used on ${typeNameOf(value)}`;
  throw new EvaluationError(`error during formatting: ${problem}`);
}

function fixed(value: number, digits: number): string {
  return Number.isFinite(value) ? value.toFixed(digits) : formatDouble(value).replace('+', '');
}

function exponent(value: number, digits: number): string {
  return value.toExponential(digits).replace(/e([-+])(\d)$/, 'e$10$2');
}

function hex(value: Value, integer: Value): string {
  if (typeof integer === 'bigint') return integer.toString(16);
  const bytes = typeof value === 'string' ? Bytes.fromText(value) : value;
  if (!(bytes instanceof Bytes)) return unsupportedVerb('hex', value);
  return Uint8Array.from(bytes.octets).toHex();
}

/** Returns the text of any value, including the contents of lists and maps. */
function formatValue(value: Value): string {
  if (value === null) return 'null';
  if (typeof value === 'number') return formatDouble(value);
  if (value instanceof Uint) return String(value.value);
  if (value instanceof Bytes) return value.toText() ?? '';
  if (value instanceof Duration) return formatDuration(value);
  if (value instanceof Timestamp) return formatTimestamp(value);
  if (value instanceof TypeName) return value.name;
  if (value instanceof List) return `[${value.items().map(formatElement).join(', ')}]`;
  if (!(value instanceof CelMap)) return typeof value === 'object' ? typeNameOf(value) : String(value);
  const entries = value.keys().map((key) => [formatElement(key), formatElement(value.find(key) ?? null)] as const);
  return `{${entries
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, item]) => `${key}:${item}`)
    .join(', ')}}`;
}

function formatElement(value: Value): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (value instanceof Timestamp) return `timestamp("${formatTimestamp(value)}")`;
  return value instanceof Duration ? `duration("${formatDuration(value)}")` : formatValue(value);
}
