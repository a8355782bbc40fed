/** The schema of every built-in kind: fields, types, and how lists and maps merge. */

import { kinds, types } from './openapi-fields.ts';

/** The type of a value. */
export type SchemaType =
  | 'object'
  | 'array'
  | 'map'
  | 'string'
  | 'integer'
  | 'number'
  | 'boolean'
  | 'any'
  | 'quantity'
  | 'intOrString'
  | 'time';

/** The patch strategy of a field. `retainKeys` can be combined with `merge`. */
export type PatchStrategy = 'merge' | 'replace' | 'retainKeys' | 'merge,retainKeys';

/** The schema of a value. Nested types are resolved on first use, since types refer to each other. */
export interface SchemaNode {
  readonly type: SchemaType;
  /** The Go type, which decoding errors show: `int32`, `[]v1.Container`, `map[string]string`. */
  readonly goType: string;
  /** The name of an object's type: `PodSpec`. */
  readonly name?: string | undefined;
  /** The fields of an object. The table has no prototype, so any name can be looked up. */
  readonly fields?: Readonly<Record<string, SchemaNode>> | undefined;
  /** The schema of the items of a list or the values of a map. */
  readonly items?: SchemaNode | undefined;
  /** The field that identifies the items of a list in a strategic merge patch. */
  readonly mergeKey?: string | undefined;
  readonly patchStrategy?: PatchStrategy | undefined;
  /** The list type (`x-kubernetes-list-type`) or map type (`x-kubernetes-map-type`) for server-side apply. */
  readonly listType?: 'atomic' | 'set' | 'map' | undefined;
  readonly listMapKeys?: readonly string[] | undefined;
  readonly mapType?: 'atomic' | 'granular' | undefined;
  /** The default of a field that is a map key of its list. */
  readonly default?: unknown | undefined;
  /** Required fields of a custom resource. Built-in kinds check theirs in validation. */
  readonly required?: readonly string[] | undefined;
  /** Whether an empty text, a zero or `false` is the same as no value. */
  readonly isUnsetByZero?: true | undefined;
  /** `bytes` is text in base64, `micro` a time with microseconds. */
  readonly format?: 'int32' | 'int64' | 'bytes' | 'micro' | undefined;
}

/** The attributes of a node that belong to the field, not to its type. */
type FieldAttributes = Pick<
  SchemaNode,
  'mergeKey' | 'patchStrategy' | 'listType' | 'listMapKeys' | 'mapType' | 'default' | 'isUnsetByZero'
>;

/** The fields of an object's type. They are parsed on first use. */
class ObjectFields {
  readonly #texts: readonly string[];
  #table: Readonly<Record<string, SchemaNode>> | undefined;
  #required: readonly string[] | undefined;

  constructor(texts: readonly string[]) {
    this.#texts = texts;
  }

  get table(): SchemaNode['fields'] {
    // Without a prototype, so that any name can be looked up.
    this.#table ??= Object.assign(Object.create(null), Object.fromEntries(this.#texts.map(readField)));
    return this.#table;
  }

  get required(): readonly string[] {
    this.#required ??= this.#texts.map((text) => /^([^:!~]+)!~?:/.exec(text)?.[1]).filter((name) => name !== undefined);
    return this.#required;
  }
}

/** A node of a built-in kind. All have one hidden class, since every write reads many of them. */
class BuiltInNode implements SchemaNode {
  readonly type: SchemaType;
  readonly goType: string;
  readonly name: SchemaNode['name'];
  readonly items: SchemaNode['items'];
  readonly mergeKey: SchemaNode['mergeKey'];
  readonly patchStrategy: SchemaNode['patchStrategy'];
  readonly listType: SchemaNode['listType'];
  readonly listMapKeys: SchemaNode['listMapKeys'];
  readonly mapType: SchemaNode['mapType'];
  readonly default: unknown;
  readonly isUnsetByZero: SchemaNode['isUnsetByZero'];
  readonly format: SchemaNode['format'];
  readonly #fields: ObjectFields | undefined;

  constructor(facts: Omit<SchemaNode, 'fields' | 'required'>, fields?: ObjectFields) {
    this.type = facts.type;
    this.goType = facts.goType;
    this.#fields = fields;
    Object.assign(this, facts);
  }

  get fields(): SchemaNode['fields'] {
    return this.#fields?.table;
  }

  get required(): SchemaNode['required'] {
    return this.#fields?.required;
  }

  /** Returns the node of a field that has this type and attributes of its own. */
  with(own: FieldAttributes): BuiltInNode {
    return Object.keys(own).length === 0 ? this : Object.assign(new BuiltInNode(this, this.#fields), own);
  }
}

const scalars: Readonly<Record<string, SchemaNode>> = {
  string: { type: 'string', goType: 'string' },
  bytes: { type: 'string', goType: '[]uint8', format: 'bytes' },
  int32: { type: 'integer', goType: 'int32', format: 'int32' },
  int64: { type: 'integer', goType: 'int64', format: 'int64' },
  number: { type: 'number', goType: 'float64' },
  boolean: { type: 'boolean', goType: 'bool' },
  any: { type: 'any', goType: 'runtime.RawExtension' },
  quantity: { type: 'quantity', goType: 'resource.Quantity' },
  intOrString: { type: 'intOrString', goType: 'intstr.IntOrString' },
  time: { type: 'time', goType: 'v1.Time' },
  microTime: { type: 'time', goType: 'v1.MicroTime', format: 'micro' },
};

/** The text for each type in the generated table. */
const fieldTexts = new Map(types.trim().split('\n').map(splitLine));
/** The nodes of types, which never change. */
const cache = new Map(Object.entries(scalars).map(([name, facts]) => [name, new BuiltInNode(facts)]));
/** The names of types, by apiVersion and kind. */
const typesOfKinds = new Map<string, Map<string, string>>();
for (const [apiVersionAndKind, type] of Object.entries(kinds)) {
  const [apiVersion, kind] = splitLine(apiVersionAndKind);
  typesOfKinds.set(apiVersion, (typesOfKinds.get(apiVersion) ?? new Map<string, string>()).set(kind, type));
}

function splitLine(line: string): [string, string] {
  const blank = line.indexOf(' ');
  return blank < 0 ? [line, ''] : [line.slice(0, blank), line.slice(blank + 1)];
}

/** Returns the schema of a kind; undefined for an unknown one. */
export function schemaOf(apiVersion: string, kind: string): SchemaNode | undefined {
  const name = typesOfKinds.get(apiVersion)?.get(kind);
  return name === undefined ? undefined : typeNode(name);
}

/** Returns the schema of a type, such as `PodSpec`; undefined for an unknown one. */
export function schemaOfType(name: string): SchemaNode | undefined {
  return fieldTexts.has(name) ? typeNode(name) : undefined;
}

/** Returns the schema of a field of an object, of any key of a map, or of any item of a list. */
export function fieldOf(node: SchemaNode | undefined, field: string): SchemaNode | undefined {
  return node?.type === 'object' ? node.fields?.[field] : node?.items;
}

/** Returns the schema at a path; undefined if there is none. List items and map keys may have any name. */
export function schemaAt(node: SchemaNode | undefined, path: readonly string[]): SchemaNode | undefined {
  return path.reduce(fieldOf, node);
}

/** Returns the merge key of a list for strategic merge patches; undefined if they replace the list. */
export function mergeKeyOf(node: SchemaNode | undefined): string | undefined {
  return node?.patchStrategy?.includes('merge') ? node.mergeKey : undefined;
}

function typeNode(name: string): BuiltInNode {
  return cache.getOrInsertComputed(name, () =>
    objectNode(name.slice(name.indexOf('.') + 1), fieldTexts.get(name) ?? ''),
  );
}

function objectNode(name: string, text: string): BuiltInNode {
  const texts = text.split(' ').filter((text) => text !== '');
  const mapType = texts[0]?.startsWith('|map=') ? 'atomic' : undefined;
  const fields = new ObjectFields(texts.filter((text) => !text.startsWith('|')));
  return new BuiltInNode({ type: 'object', goType: `v1.${name}`, name, mapType }, fields);
}

function readField(text: string): [string, SchemaNode] {
  const [head = '', ...attributes] = text.split('|');
  const colon = head.indexOf(':');
  const [name = ''] = head.slice(0, colon).split(/[!~]/);
  const own = Object.assign({}, ...attributes.map(readAttribute)) as FieldAttributes;
  const isUnsetByZero = head[colon - 1] === '~';
  return [name, withFacts(head.slice(colon + 1), isUnsetByZero ? { ...own, isUnsetByZero } : own)];
}

function readAttribute(text: string): FieldAttributes {
  const [attribute = '', value = ''] = text.split('=');
  if (attribute === 'key') return { mergeKey: value };
  if (attribute === 'map') return { mapType: value as 'atomic' };
  if (attribute === 'default') return { default: value };
  if (attribute !== 'list') return { patchStrategy: attribute as PatchStrategy };
  const [listType, keys] = value.split(':');
  return { listType: listType as 'map', ...(keys !== undefined && { listMapKeys: keys.split(',') }) };
}

/** The nodes of scalar types whose zero counts as no value, which many fields share. */
const withoutZeros = new Map<string, SchemaNode>();

function withoutZero(typeText: string, node: BuiltInNode): SchemaNode {
  return withoutZeros.getOrInsertComputed(typeText, () => node.with({ isUnsetByZero: true }));
}

function withFacts(typeText: string, own: FieldAttributes): SchemaNode {
  if (typeText.startsWith('[')) {
    const items = withFacts(typeText.slice(1, -1), {});
    return new BuiltInNode({ type: 'array', goType: `[]${items.goType}`, items, ...own });
  }
  if (typeText.startsWith('{')) {
    const items = withFacts(typeText.slice(1, -1), {});
    return new BuiltInNode({ type: 'map', goType: `map[string]${items.goType}`, items, ...own });
  }
  const node = typeNode(typeText);
  if (own.isUnsetByZero && Object.keys(own).length === 1) return withoutZero(typeText, node);
  return node.with(own);
}
