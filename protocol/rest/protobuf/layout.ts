/** Protobuf layouts of the API's types, parsed from `messages.ts` on first use. */

import { kinds } from '../../kubernetes/schema/openapi-fields.ts';
import { messages } from '../../kubernetes/schema/protobuf-messages.ts';

/** A value that is not a list, a map or a message with its own fields. Some of them are messages on the wire. */
export type Scalar =
  | 'string'
  | 'bytes'
  | 'int32'
  | 'int64'
  | 'number'
  | 'boolean'
  | 'any'
  | 'quantity'
  | 'intOrString'
  | 'time'
  | 'microTime';

/** The type of a field. A list inside a map is `boxed`: a message with the items in field 1. */
export type FieldType =
  | { readonly is: Scalar }
  | { readonly is: 'list' | 'map' | 'boxed'; readonly items: FieldType }
  | { readonly is: 'message'; readonly name: string };

/** A field of a message. */
export interface FieldLayout {
  /** Its name in JSON. */
  readonly name: string;
  /** Its number on the wire. */
  readonly number: number;
  /** The numbers of the embedded messages around this field, the outer one first, if JSON has their fields inline. */
  readonly embeddedIn: readonly number[];
  readonly type: FieldType;
  /** Whether it is a pointer in Go, so that absent and empty differ. */
  readonly isPointer: boolean;
  /** Whether JSON has it even if it is empty. */
  readonly isAlwaysWritten: boolean;
  /** Its index in the fields of its message. */
  readonly index: number;
}

/** Fields by number. A number may also belong to an embedded message whose fields are inline in JSON. */
export type FieldsByNumber = ReadonlyMap<number, FieldLayout | { readonly inlined: FieldsByNumber }>;

/** Fields and embedded messages, in the order of their numbers. */
export type OrderedFields = readonly (FieldLayout | { readonly number: number; readonly inlined: OrderedFields })[];

/** The layout of a message. */
export interface MessageLayout {
  readonly name: string;
  /** The fields in Go's order. */
  readonly fields: readonly FieldLayout[];
  readonly numbering: FieldsByNumber;
  readonly outline: OrderedFields;
}

const metadataOnly = /^meta\.k8s\.io\/v1(beta1)? PartialObjectMetadata$/;

const scalars: ReadonlySet<string> = new Set<Scalar>([
  'string',
  'bytes',
  'int32',
  'int64',
  'number',
  'boolean',
  'any',
  'quantity',
  'intOrString',
  'time',
  'microTime',
]);

const texts = new Map(
  messages
    .trim()
    .split('\n')
    .map((line): [string, string[]] => {
      const [name = '', ...fields] = line.split(' ');
      return [name, fields];
    }),
);
const cache = new Map<string, MessageLayout>();

/** Returns the layout of a message. @throws Error for an unknown name, since only other layouts name messages */
export function layoutOf(name: string): MessageLayout {
  const cached = cache.get(name);
  if (cached !== undefined) return cached;
  const fields = texts.get(name)?.map(readField);
  if (fields === undefined) throw new Error(`no layout of ${name}`);
  const layout = layoutWith(name, fields);
  cache.set(name, layout);
  return layout;
}

/** Makes a layout. Its name is that of the Go type, without the package that may precede it in the table. */
function layoutWith(name: string, fields: readonly FieldLayout[]): MessageLayout {
  const numbering = numberingOf(fields);
  return { name: name.slice(name.indexOf('.') + 1), fields, numbering, outline: outlineOf(numbering) };
}

function outlineOf(numbering: FieldsByNumber): OrderedFields {
  return [...numbering]
    .sort(([a], [b]) => a - b)
    .map(([number, part]) => ('inlined' in part ? { number, inlined: outlineOf(part.inlined) } : part));
}

/** Returns the layout of a kind; undefined for an unknown one. */
export function layoutOfKind(apiVersion: string, kind: string): MessageLayout | undefined {
  const name = messageNameOf(apiVersion, kind);
  return name === undefined ? undefined : layoutOf(name);
}

/** Returns the name of a kind's message in the table; undefined for an unknown kind. */
export function messageNameOf(apiVersion: string, kind: string): string | undefined {
  const key = `${apiVersion} ${kind}`;
  if (Object.hasOwn(kinds, key)) return kinds[key];
  return metadataOnly.test(key) ? 'PartialObjectMetadata' : undefined;
}

/**
 * Returns the layout of a kind of lists, such as `PodList`; undefined for an unknown one.
 * All lists have the same layout.
 */
export function layoutOfList(apiVersion: string, listKind: string): MessageLayout | undefined {
  if (!listKind.endsWith('List')) return undefined;
  const item = messageNameOf(apiVersion, listKind.slice(0, -'List'.length));
  if (item === undefined) return undefined;
  const name = `${item}List`;
  return cache.getOrInsertComputed(name, () =>
    layoutWith(name, ['metadata!=1:ListMeta', `items!=2:[${item}]`].map(readField)),
  );
}

/** Returns the names of all messages. */
export function messageNames(): readonly string[] {
  return [...texts.keys()];
}

function readField(text: string, index: number): FieldLayout {
  const [, name = '', flags = '', places = '', type = ''] = fieldText.exec(text) ?? [];
  const numbers = places.split('.').map(Number);
  return {
    name,
    number: numbers.at(-1) ?? 0,
    embeddedIn: numbers.slice(0, -1),
    type: readType(type),
    isPointer: flags.includes('?'),
    isAlwaysWritten: flags.includes('!'),
    index,
  };
}

const fieldText = /^([^?!=]+)([?!]*)=([\d.]+):(.+)$/;

function readType(text: string): FieldType {
  const inner = text.slice(1, -1);
  if (text.startsWith('[')) return { is: 'list', items: readType(inner) };
  if (text.startsWith('{')) {
    const items = readType(inner);
    return { is: 'map', items: items.is === 'list' ? { is: 'boxed', items: items.items } : items };
  }
  return scalars.has(text) ? { is: text as Scalar } : { is: 'message', name: text };
}

/** Fields by number, while they are collected. */
type Numbering = Map<number, FieldLayout | { readonly inlined: Numbering }>;

function numberingOf(fields: readonly FieldLayout[]): FieldsByNumber {
  const numbering: Numbering = new Map();
  for (const field of fields) field.embeddedIn.reduce(embeddedMessage, numbering).set(field.number, field);
  return numbering;
}

/** Returns the fields of an embedded message, which is added if it is new. */
function embeddedMessage(numbering: Numbering, number: number): Numbering {
  const part = numbering.get(number);
  if (part !== undefined && 'inlined' in part) return part.inlined;
  const inlined: Numbering = new Map();
  numbering.set(number, { inlined });
  return inlined;
}
