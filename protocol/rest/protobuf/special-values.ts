/**
 * Types that are messages in protobuf, but single values in JSON: quantities, times, ports by number or name, any JSON.
 */

import { parseQuantity, QuantityError } from '../../kubernetes/quantity.ts';
import { fromRfc3339, toRfc3339 } from '../../time.ts';
import { parseJson } from '../json/parse-json.ts';
import { readPlain, WireFormatError, wireType } from './wire-reader.ts';
import { lengthDelimited, varint } from './wire-tags.ts';
import type { WireWriter } from './wire-writer.ts';

/** The types of such values. */
export type SpecialType = 'any' | 'quantity' | 'intOrString' | 'time' | 'microTime';

/** Decodes the message of such a type. @throws WireFormatError */
export function readSpecial(type: SpecialType, bytes: Uint8Array): unknown {
  switch (type) {
    case 'any':
      return readAny(bytes);
    case 'quantity':
      return readQuantity(bytes);
    case 'intOrString':
      return readIntOrString(bytes);
    default:
      return readTime(bytes, type === 'microTime');
  }
}

/** Decodes JSON inside protobuf: `runtime.RawExtension`, `metav1.FieldsV1`, apiextensions's `JSON`. */
function readAny(bytes: Uint8Array): unknown {
  const raw = readPlain('RawExtension', bytes, { 1: ['Raw', wireType.bytes] })[1]?.bytes;
  if (raw === undefined || raw.length === 0) return null;
  const text = raw.toString('utf8');
  const { value, problem } = parseJson(text);
  if (problem !== undefined) throw new WireFormatError(problem);
  return value;
}

/** Decodes a quantity. The text is not changed here; the API server makes it canonical. */
function readQuantity(bytes: Uint8Array): string {
  const text = readPlain('Quantity', bytes, { 1: ['String_', wireType.bytes] })[1]?.bytes?.toString('utf8');
  if (text === undefined) return '0';
  try {
    parseQuantity(text);
    return text;
  } catch (error) {
    if (error instanceof QuantityError) throw new WireFormatError(error.message);
    throw error;
  }
}

/** Decodes `intstr.IntOrString`: the type of the value, then a field for each type. */
function readIntOrString(bytes: Uint8Array): number | string {
  const [, type, intVal, strVal] = readPlain('IntOrString', bytes, {
    1: ['Type', wireType.varint],
    2: ['IntVal', wireType.varint],
    3: ['StrVal', wireType.bytes],
  });
  switch (type?.number ?? 0) {
    case 0:
      return (intVal?.number ?? 0) | 0;
    case 1:
      return strVal?.bytes?.toString('utf8') ?? '';
    default:
      throw new WireFormatError('impossible IntOrString.Type');
  }
}

/** The seconds of the years 0 to 9999, which RFC 3339 can write. */
const minSeconds = -62_167_219_200;
const maxSeconds = 253_402_300_799;

/** Decodes `metav1.Timestamp`. An empty message is no time. Of a `metav1.Time` only the seconds count. */
function readTime(bytes: Uint8Array, isMicro: boolean): string | null {
  if (bytes.length === 0) return null;
  const found = readPlain('Timestamp', bytes, { 1: ['Seconds', wireType.varint], 2: ['Nanos', wireType.varint] });
  const micros = isMicro ? Math.trunc(((found[2]?.number ?? 0) | 0) / 1e3) : 0;
  const seconds = (found[1]?.number ?? 0) + Math.floor(micros / 1e6);
  if (seconds < minSeconds || seconds > maxSeconds) {
    throw new WireFormatError('Time.MarshalJSON: year outside of range [0,9999]');
  }
  const text = toRfc3339(seconds * 1e3);
  if (!isMicro) return text;
  // Computed from two parts, since a number of milliseconds is too coarse for the microseconds of distant years.
  const fraction = micros - Math.floor(micros / 1e6) * 1e6;
  return `${text.slice(0, -1)}.${String(fraction).padStart(6, '0')}Z`;
}

/** Encodes the message of such a type. For undefined it writes what Go has for a field that was never set. */
export function writeSpecial(writer: WireWriter, type: SpecialType, value: unknown): void {
  switch (type) {
    case 'any':
      if (value !== undefined) writer.uint32(lengthDelimited(1)).string(JSON.stringify(value));
      return;
    case 'quantity':
      writer.uint32(lengthDelimited(1)).string(String(value ?? '0'));
      return;
    case 'intOrString':
      writeIntOrString(writer, value ?? 0);
      return;
    default:
      if (value !== undefined) writeTime(writer, value as string, type === 'microTime');
  }
}

function writeIntOrString(writer: WireWriter, value: unknown): void {
  const isText = typeof value === 'string';
  writer.uint32(varint(1)).integer(isText ? 1 : 0);
  writer.uint32(varint(2)).integer(isText ? 0 : Number(value));
  writer.uint32(lengthDelimited(3)).string(isText ? value : '');
}

function writeTime(writer: WireWriter, text: string, isMicro: boolean): void {
  // The items of a list have the same few times.
  if (text !== lastTime.text) {
    const [fraction = ''] = /\.\d+/.exec(text) ?? [];
    const seconds = fromRfc3339(text.replace(fraction, '')) / 1e3;
    lastTime = { text, seconds, micros: Number(fraction.slice(1, 7).padEnd(6, '0')) };
  }
  writer.uint32(varint(1)).integer(lastTime.seconds);
  writer.uint32(varint(2)).integer(isMicro ? lastTime.micros * 1e3 : 0);
}

let lastTime = { text: '1970-01-01T00:00:00Z', seconds: 0, micros: 0 };
