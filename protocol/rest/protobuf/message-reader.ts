/** A decoder from protobuf messages of the API to the JSON objects that Go would write. */

import { type FieldLayout, type FieldsByNumber, type FieldType, layoutOf, type MessageLayout } from './layout.ts';
import { unionToJson } from './schema-unions.ts';
import { readSpecial, type SpecialType } from './special-values.ts';
import { WireFormatError, WireReader, wireType } from './wire-reader.ts';

/**
 * Messages with deeper nesting are refused, since later code walks objects recursively.
 * The JSON reader has such a limit too.
 */
const maxDepth = 400;

/** Decodes a message. Unknown fields are skipped, as in Go. @throws WireFormatError */
export function readMessage(bytes: Uint8Array, layout: MessageLayout): Record<string, unknown> {
  return readFields(bytes, layout, 0);
}

function readFields(bytes: Uint8Array, layout: MessageLayout, depth: number): Record<string, unknown> {
  if (depth > maxDepth) throw new WireFormatError(`proto: ${layout.name}: exceeded max depth`);
  const values: unknown[] = new Array(layout.fields.length);
  readInto(values, new WireReader(bytes), layout.numbering, layout.name, depth);
  return withoutEmpty(values, layout);
}

function readInto(
  values: unknown[],
  from: WireReader,
  numbering: FieldsByNumber,
  message: string,
  depth: number,
): void {
  while (!from.isAtEnd) {
    const { number, wire } = from.tag(message);
    const layoutField = numbering.get(number);
    if (layoutField === undefined) from.skip(wire);
    else if ('inlined' in layoutField) {
      requireWireType(wireType.bytes, wire, message);
      readInto(values, new WireReader(from.bytes()), layoutField.inlined, message, depth);
    } else values[layoutField.index] = readField(layoutField, values[layoutField.index], from, wire, depth);
  }
}

/** Decodes one occurrence of a field. The items of lists and maps come one by one. */
function readField({ name, type }: FieldLayout, before: unknown, from: WireReader, wire: number, depth: number) {
  if (type.is === 'list') {
    const list = (before as unknown[] | undefined) ?? [];
    readItem(list, type.items, from, wire, name, depth);
    // A packed list without items is no list, as in Go.
    return list.length === 0 ? undefined : list;
  }
  if (type.is === 'map') {
    const map = (before as Record<string, unknown> | undefined) ?? {};
    readEntry(map, type.items, from, wire, name, depth);
    return map;
  }
  return readValue(type, from, wire, name, depth);
}

function readItem(list: unknown[], items: FieldType, from: WireReader, wire: number, name: string, depth: number) {
  const isPacked = wire === wireType.bytes && wireOf(items) === wireType.varint;
  if (!isPacked) {
    list.push(readValue(items, from, wire, name, depth));
    return;
  }
  const packed = new WireReader(from.bytes());
  while (!packed.isAtEnd) list.push(readValue(items, packed, wireType.varint, name, depth));
}

function readEntry(
  map: Record<string, unknown>,
  items: FieldType,
  from: WireReader,
  wire: number,
  name: string,
  depth: number,
): void {
  requireWireType(wireType.bytes, wire, name);
  const entry = new WireReader(from.bytes());
  let key = '';
  let value: unknown;
  while (!entry.isAtEnd) {
    const tag = entry.tag(name);
    if (tag.number === 1) key = readValue({ is: 'string' }, entry, tag.wire, 'mapkey', depth) as string;
    else if (tag.number === 2) value = readValue(items, entry, tag.wire, 'mapvalue', depth);
    else entry.skip(tag.wire);
  }
  // Defined as JSON.parse does it, since a key may be `__proto__`.
  Object.defineProperty(map, key, {
    value: value ?? (items.is === 'bytes' ? '' : emptyOf(items)),
    enumerable: true,
    configurable: true,
    writable: true,
  });
}

function readValue(type: FieldType, from: WireReader, wire: number, name: string, depth: number): unknown {
  requireWireType(wireOf(type), wire, name);
  switch (type.is) {
    case 'string':
      return from.string();
    case 'bytes':
      return from.bytes().toString('base64');
    case 'int32':
      return from.int32();
    case 'int64':
      return from.exactInt64();
    case 'boolean':
      return from.boolean();
    case 'number':
      return from.double();
    case 'message':
      return unionToJson(type.name, readFields(from.bytes(), layoutOf(type.name), depth + 1));
    case 'boxed':
      return readBox(type.items, from.bytes(), name, depth);
    default:
      return readSpecial(type.is as SpecialType, from.bytes());
  }
}

function readBox(items: FieldType, bytes: Uint8Array, name: string, depth: number): unknown[] | null {
  const list: unknown[] = [];
  const from = new WireReader(bytes);
  while (!from.isAtEnd) {
    const { number, wire } = from.tag(name);
    if (number === 1) readItem(list, items, from, wire, name, depth);
    else from.skip(wire);
  }
  return list.length === 0 ? null : list;
}

function requireWireType(expected: number, wire: number, field: string): void {
  if (wire !== expected) throw new WireFormatError(`proto: wrong wireType = ${wire} for field ${goName(field)}`);
}

/** Returns Go's name of a field: with few exceptions that of JSON with a capital. */
function goName(field: string): string {
  return field.charAt(0).toUpperCase() + field.slice(1);
}

function wireOf({ is }: FieldType): number {
  if (is === 'int32' || is === 'int64' || is === 'boolean') return wireType.varint;
  return is === 'number' ? wireType.fixed64 : wireType.bytes;
}

/** Makes an object of the decoded values. It leaves out and includes empty fields as Go's JSON does. */
function withoutEmpty(values: readonly unknown[], { fields }: MessageLayout): Record<string, unknown> {
  const object: Record<string, unknown> = {};
  for (const { index, name, type, isPointer, isAlwaysWritten } of fields) {
    const value = values[index];
    if (value === undefined) {
      if (isAlwaysWritten) object[name] = isPointer ? null : emptyOf(type);
    } else if (isPointer || isAlwaysWritten || !isEmpty(value)) object[name] = value;
  }
  return object;
}

function isEmpty(value: unknown): boolean {
  return value === '' || value === 0 || value === false || value === null;
}

/** Returns Go's JSON for a field that was never set. */
function emptyOf(type: FieldType): unknown {
  switch (type.is) {
    case 'string':
      return '';
    case 'boolean':
      return false;
    case 'int32':
    case 'int64':
    case 'number':
    case 'intOrString':
      return 0;
    case 'quantity':
      return '0';
    case 'message':
      return unionToJson(type.name, withoutEmpty([], layoutOf(type.name)));
    default:
      return null;
  }
}
