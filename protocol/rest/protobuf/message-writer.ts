/** An encoder from JSON objects of the API to protobuf messages, byte for byte as Kubernetes writes them. */

import type { JsonObject } from '../../json-object.ts';
import { type FieldLayout, type FieldType, layoutOf, type MessageLayout, type OrderedFields } from './layout.ts';
import { unionToMessage } from './schema-unions.ts';
import { writeSpecial } from './special-values.ts';
import { fixed64, lengthDelimited, varint } from './wire-tags.ts';
import { WireWriter } from './wire-writer.ts';

const writer = new WireWriter();

/** Encodes a message, without the fields that the layout lacks. The result is valid until the next one is encoded. */
export function viewMessage(object: object, layout: MessageLayout): Uint8Array {
  writer.reset();
  writeFields(object as JsonObject, layout.outline);
  return writer.written;
}

function writeFields(object: JsonObject, outline: OrderedFields): void {
  for (const part of outline) {
    if ('inlined' in part) {
      const start = openMessage(part.number);
      writeFields(object, part.inlined);
      writer.close(start);
    } else writeField(part, object);
  }
}

/** Encodes a field. Go writes empty fields too, except for pointers, lists and maps. */
function writeField({ number, type, name, isPointer }: FieldLayout, object: JsonObject): void {
  const value = object[name] ?? undefined;
  // Bytes that were never set are absent, not empty.
  if (value === undefined && (isPointer || type.is === 'list' || type.is === 'map' || type.is === 'bytes')) return;
  if (type.is === 'list') for (const item of value as unknown[]) writeValue(number, type.items, item);
  else if (type.is === 'map') writeMap(number, type.items, value as JsonObject);
  else writeValue(number, type, value);
}

/** Encodes a map, with sorted keys as in Go. */
function writeMap(number: number, items: FieldType, map: JsonObject): void {
  for (const key of Object.keys(map).sort()) {
    const start = openMessage(number);
    writer.uint32(lengthDelimited(1)).string(key);
    writeValue(2, items, map[key] ?? undefined);
    writer.close(start);
  }
}

function writeValue(number: number, type: FieldType, value: unknown): void {
  switch (type.is) {
    case 'string':
      writer.uint32(lengthDelimited(number)).string((value as string | undefined) ?? '');
      return;
    case 'bytes':
      writer.uint32(lengthDelimited(number)).bytes(Buffer.from((value as string | undefined) ?? '', 'base64'));
      return;
    case 'int32':
    case 'int64':
      writer.uint32(varint(number)).integer((value as number | undefined) ?? 0);
      return;
    case 'boolean':
      writer.uint32(varint(number)).uint32(value === true ? 1 : 0);
      return;
    case 'number':
      writer.uint32(fixed64(number)).double((value as number | undefined) ?? 0);
      return;
    default: {
      const start = openMessage(number);
      writeInside(type, value);
      writer.close(start);
    }
  }
}

/** Encodes the content of a value that is a message on the wire. */
function writeInside(type: FieldType, value: unknown): void {
  if (type.is === 'message')
    writeFields(unionToMessage(type.name, value ?? {}) as JsonObject, layoutOf(type.name).outline);
  else if (type.is === 'boxed')
    for (const item of (value as unknown[] | undefined) ?? []) writeValue(1, type.items, item);
  else writeSpecial(writer, type.is as Parameters<typeof writeSpecial>[1], value);
}

function openMessage(number: number): number {
  return writer.uint32(lengthDelimited(number)).open();
}
