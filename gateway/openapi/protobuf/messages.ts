/** Conversion of OpenAPI documents to protobuf: message layouts, and the parts that both versions share. */

import protobuf from 'protobufjs';
import { lengthDelimited } from '../../../protocol/rest/protobuf/wire-tags.ts';
import { nextTurn } from '../../json/next-turn.ts';

/** A message as plain data, with the field names of its layout. */
export type MessageFields = Record<string, unknown>;

/** The number of bytes that are encoded at once. */
const bytesPerTurn = 128 * 1024;

/** Parses a layout with one message per line. */
export function readLayout(text: string): protobuf.Root {
  const nested: Record<string, protobuf.IType> = {};
  for (const line of text.trim().split('\n')) {
    const [name = '', ...fields] = line.split(' ');
    nested[name] = { fields: Object.fromEntries(fields.map(readField)) };
  }
  return protobuf.Root.fromJSON({ nested });
}

function readField(text: string): [string, protobuf.IField] {
  const match = /^(\w+)=(\d+):(\[?)(\w+)\]?$/.exec(text);
  const [, name = '', id = '', list = '', type = ''] = match ?? [];
  return [name, { id: Number(id), type, ...(list === '[' && { rule: 'repeated' }) }];
}

/** Converts the `x-` fields of a part of a document. Their values are YAML, and JSON is valid YAML. */
export function extensionMessages(part: object): MessageFields[] {
  return Object.entries(part)
    .filter(([name, value]) => name.startsWith('x-') && value !== undefined)
    .map(([name, value]) => ({ name, value: anyMessage(value) }));
}

/** Converts a value of any type. */
export function anyMessage(value: unknown): MessageFields {
  return { yaml: JSON.stringify(value) };
}

/** Converts an object to a list of pairs with name and value. */
export function namedPairs<T>(table: Readonly<Record<string, T>>, write: (value: T) => unknown): MessageFields[] {
  return Object.entries(table).map(([name, value]) => ({ name, value: write(value) }));
}

/** A message in parts, which are copied only once, since they may be large. */
export type MessageParts = readonly Uint8Array[];

/** Encodes a message whose only field is a long table, entry by entry. Other requests are served in between. */
export async function encodeTable<T>(
  type: protobuf.Type,
  field: string,
  table: Readonly<Record<string, T>>,
  write: (value: T) => unknown,
): Promise<MessageParts> {
  const entries: Uint8Array[] = [];
  let length = 0;
  for (const [name, value] of Object.entries(table)) {
    // Messages that follow each other are read as one, which has the entries of all.
    const entry = type.encode({ [field]: [{ name, value: write(value) }] }).finish();
    entries.push(entry);
    length += entry.length;
    if (length < bytesPerTurn) continue;
    length = 0;
    await nextTurn();
  }
  return entries;
}

/** Puts an encoded message into a field of another. */
export function embed(type: protobuf.Type, field: string, message: MessageParts): MessageParts {
  const { id = 0 } = type.fields[field] ?? {};
  const length = message.reduce((sum, part) => sum + part.length, 0);
  return [protobuf.Writer.create().uint32(lengthDelimited(id)).uint32(length).finish(), ...message];
}

/** Fields of a schema that are copied, with their names in the layout. */
const plainFields: readonly (readonly [json: string, field: string])[] = [
  ['title', 'title'],
  ['description', 'description'],
  ['format', 'format'],
  ['pattern', 'pattern'],
  ['required', 'required'],
  ['multipleOf', 'multiple_of'],
  ['maximum', 'maximum'],
  ['exclusiveMaximum', 'exclusive_maximum'],
  ['minimum', 'minimum'],
  ['exclusiveMinimum', 'exclusive_minimum'],
  ['maxLength', 'max_length'],
  ['minLength', 'min_length'],
  ['maxItems', 'max_items'],
  ['minItems', 'min_items'],
  ['uniqueItems', 'unique_items'],
  ['maxProperties', 'max_properties'],
  ['minProperties', 'min_properties'],
  ['nullable', 'nullable'],
];

/**
 * Converts the fields of a schema that hold no schemas. A bound of 0 is lost, as in gnostic, since proto3 omits zeros.
 */
export function plainSchemaFields(schema: object): MessageFields {
  const fields: MessageFields = {};
  const values = schema as Readonly<Record<string, unknown>>;
  for (const [json, field] of plainFields) if (values[json] !== undefined) fields[field] = values[json];
  if (Array.isArray(values.enum)) fields.enum = values.enum.map(anyMessage);
  return fields;
}
