/** The types of CEL expressions, and the assignment of types to each other (cel-go's `checker`). */

import { ownField } from '../../copy-object.ts';

/** The kinds of types without parameters. */
type SimpleKind = 'int' | 'uint' | 'double' | 'string' | 'bool' | 'bytes' | 'null' | 'dyn' | 'timestamp' | 'duration';

/**
 * The maximum size of a value, in items, entries or bytes. It determines the cost of reading the value. Absent if
 * unknown.
 */
interface SizeLimit {
  readonly most?: number;
}

/** A field of an object. Its name is the one in JSON. */
export interface CelField {
  readonly name: string;
  readonly type: CelType;
}

/** The type of a CEL expression. */
export type CelType = SizeLimit &
  (
    | { readonly kind: SimpleKind }
    | {
        readonly kind: 'list';
        readonly item: CelType;
        readonly listType?: string;
        readonly keys?: readonly string[];
      }
    | { readonly kind: 'map'; readonly key: CelType; readonly value: CelType }
    | { readonly kind: 'object'; readonly name: string; readonly fields: ReadonlyMap<string, CelField> }
    | { readonly kind: 'optional' | 'type'; readonly of: CelType }
    | { readonly kind: 'param'; readonly name: string }
    | { readonly kind: 'opaque'; readonly name: string }
  );

/** The dynamic type, which may be any type. */
export const dyn: CelType = { kind: 'dyn' };

/** Returns a type without parameters. */
export function simpleType(kind: SimpleKind): CelType {
  return { kind };
}

/** Returns the type of an optional value. An optional of an optional is the same type. */
export function optionalOf(type: CelType): CelType {
  return type.kind === 'optional' ? type : { kind: 'optional', of: type };
}

/** The types that expressions can name. */
export const namedTypes: Readonly<Record<string, CelType>> = {
  ...Object.fromEntries((['int', 'uint', 'double', 'bool', 'string', 'bytes'] as const).map((n) => [n, simpleType(n)])),
  list: { kind: 'list', item: dyn },
  map: { kind: 'map', key: dyn, value: dyn },
  null_type: simpleType('null'),
  type: { kind: 'type', of: dyn },
  optional_type: { kind: 'optional', of: dyn },
  'google.protobuf.Timestamp': simpleType('timestamp'),
  'google.protobuf.Duration': simpleType('duration'),
};

const byName: Readonly<Record<string, string>> = {
  quantity: 'kubernetes.Quantity',
  url: 'kubernetes.URL',
  semver: 'kubernetes.Semver',
  format: 'kubernetes.NamedFormat',
  ip: 'net.IP',
  cidr: 'net.CIDR',
  authorizer: 'kubernetes.authorization.Authorizer',
  pathCheck: 'kubernetes.authorization.PathCheck',
  groupCheck: 'kubernetes.authorization.GroupCheck',
  resourceCheck: 'kubernetes.authorization.ResourceCheck',
  decision: 'kubernetes.authorization.Decision',
};
const simpleTypes: readonly string[] = [
  ...['int', 'uint', 'double', 'string', 'bool', 'bytes', 'null', 'dyn', 'timestamp', 'duration'],
];

/** Splits types at the commas that are not inside another type. */
export function splitTypes(text: string): string[] {
  const types: string[] = [];
  let from = 0;
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    const letter = text.charAt(at);
    if (letter === '(') depth++;
    if (letter === ')') depth--;
    if (letter !== ',' || depth > 0) continue;
    types.push(text.slice(from, at));
    from = at + 1;
  }
  return text === '' ? [] : [...types, text.slice(from)];
}

/** Parses a type as overloads declare it, such as `list(int)` or `map(A, B)`. A capital letter is a type parameter. */
export function parseType(text: string): CelType {
  const parts = /^(\w+)(?:\((.*)\))?$/.exec(text.trim());
  const [, name = '', inner] = parts ?? [];
  if (inner !== undefined) {
    const [first = '', second = ''] = splitTypes(inner);
    if (name === 'list') return { kind: 'list', item: parseType(first) };
    if (name === 'map') return { kind: 'map', key: parseType(first), value: parseType(second) };
    return { kind: name === 'optional' ? 'optional' : 'type', of: parseType(first) };
  }
  if (/^[A-Z]$/.test(name)) return { kind: 'param', name };
  const opaque = ownField(byName, name);
  if (opaque !== undefined) return { kind: 'opaque', name: opaque };
  if (!simpleTypes.includes(name)) throw new Error(`there is no type "${text}"`);
  return { kind: name as SimpleKind };
}

/** The names that some types have outside the messages of the type checker. */
export const declaredNames: Readonly<Record<string, string>> = {
  null: 'null_type',
  timestamp: 'google.protobuf.Timestamp',
  duration: 'google.protobuf.Duration',
};

/** Returns the name of a type, as messages show it. `names` are those of simple types that have another name there. */
export function formatType(type: CelType, names: Readonly<Record<string, string>> = {}): string {
  switch (type.kind) {
    case 'list':
      return `list(${formatType(type.item, names)})`;
    case 'map':
      return `map(${formatType(type.key, names)}, ${formatType(type.value, names)})`;
    case 'optional':
      return `optional_type(${formatType(type.of, names)})`;
    case 'type':
      return `type(${formatType(type.of, names)})`;
    case 'object':
    case 'opaque':
      return type.name;
    case 'param':
      return 'dyn';
    default:
      return names[type.kind] ?? type.kind;
  }
}

/** The types that have been found for type parameters. */
export class TypeBindings {
  readonly #bound = new Map<string, CelType>();
  /** Each type parameter that has been bound, with its type before, the last one at the end. */
  readonly #changes: { readonly name: string; readonly before: CelType | undefined }[] = [];
  #newTypeParam = 0;

  /** Returns a new type parameter. */
  fresh(): CelType {
    return { kind: 'param', name: `_${this.#newTypeParam++}` };
  }

  /** Returns a type with new type parameters. `names` maps the old names to the new ones. */
  instantiate(type: CelType, names: Map<string, CelType>): CelType {
    if (type.kind !== 'param') return mapParts(type, (part) => this.instantiate(part, names));
    return names.getOrInsertComputed(type.name, () => this.fresh());
  }

  /** Returns a type with all known type parameters replaced. */
  resolve(type: CelType): CelType {
    if (type.kind !== 'param') return mapParts(type, (part) => this.resolve(part));
    const bound = this.#bound.get(type.name);
    return bound === undefined ? type : this.resolve(bound);
  }

  /** Returns whether the arguments fit the parameters. New bindings are kept only if all of them fit. */
  areAssignable(args: readonly CelType[], params: readonly CelType[]): boolean {
    const first = this.#changes.length;
    const fits = args.length === params.length && args.every((one, i) => this.#fits(one, params[i] ?? dyn));
    if (fits) return true;
    for (const { name, before } of this.#changes.splice(first).reverse()) {
      if (before === undefined) this.#bound.delete(name);
      else this.#bound.set(name, before);
    }
    return false;
  }

  #fits(arg: CelType, param: CelType): boolean {
    const from = this.#boundType(arg);
    const to = this.#boundType(param);
    if (from === to) return true;
    if (!this.#fitsBound(from, to)) return false;
    // Of two types for one parameter, the more general one stays.
    if (param.kind === 'param' && to.kind !== 'param' && isAtLeastAsGeneral(from, to)) this.#bind(param.name, from);
    return true;
  }

  #fitsBound(from: CelType, to: CelType): boolean {
    if (to.kind === 'param') return this.#bind(to.name, from);
    if (from.kind === 'param') return this.#bind(from.name, to);
    if (from.kind === 'dyn' || to.kind === 'dyn') return true;
    if (from.kind === 'null') return to.kind === 'null' || isNullable(to);
    if (to.kind === 'null') return isNullable(from);
    if (from.kind !== to.kind) return false;
    if (from.kind === 'object' || from.kind === 'opaque') return from.name === (to as typeof from).name;
    const inner = partsOf(from);
    const outer = partsOf(to);
    return from.kind === 'type' || inner.every((part, i) => this.#fits(part, outer[i] ?? dyn));
  }

  #boundType(type: CelType): CelType {
    if (type.kind !== 'param') return type;
    const bound = this.#bound.get(type.name);
    return bound === undefined ? type : this.#boundType(bound);
  }

  #bind(name: string, type: CelType): boolean {
    if (containsParam(this.resolve(type), name)) return type.kind === 'param';
    this.#changes.push({ name, before: this.#bound.get(name) });
    this.#bound.set(name, type);
    return true;
  }
}

/** Returns whether a type accepts all that the other one accepts. */
export function isAtLeastAsGeneral(one: CelType, other: CelType): boolean {
  if (one.kind === 'dyn' || one.kind === 'param') return true;
  if (one.kind !== other.kind) return false;
  const inner = partsOf(one);
  const outer = partsOf(other);
  return inner.length > 0 && inner.every((part, i) => isAtLeastAsGeneral(part, outer[i] ?? dyn));
}

function isNullable({ kind }: CelType): boolean {
  return kind === 'object' || kind === 'timestamp' || kind === 'duration' || kind === 'opaque';
}

function partsOf(type: CelType): readonly CelType[] {
  if (type.kind === 'list') return [type.item];
  if (type.kind === 'map') return [type.key, type.value];
  return type.kind === 'optional' || type.kind === 'type' ? [type.of] : [];
}

function containsParam(type: CelType, name: string): boolean {
  return type.kind === 'param' ? type.name === name : partsOf(type).some((part) => containsParam(part, name));
}

function mapParts(type: CelType, make: (part: CelType) => CelType): CelType {
  if (type.kind === 'list') {
    const item = make(type.item);
    return item === type.item ? type : { ...type, item };
  }
  if (type.kind === 'map') {
    const key = make(type.key);
    const value = make(type.value);
    return key === type.key && value === type.value ? type : { ...type, key, value };
  }
  if (type.kind !== 'optional' && type.kind !== 'type') return type;
  const of = make(type.of);
  return of === type.of ? type : { ...type, of };
}
