/** The values of CEL expressions, as in cel-go. Integers are `bigint` and doubles are `number`. */

import { decodeBase64 } from '../base64.ts';

/** An unsigned integer. */
export class Uint {
  readonly value: bigint;

  constructor(value: bigint) {
    this.value = value;
  }
}

/** A sequence of bytes. */
export class Bytes {
  readonly octets: readonly number[];

  private constructor(octets: readonly number[]) {
    this.octets = octets;
  }

  /** Returns these bytes as a value. */
  static fromCodes(codes: readonly number[]): Bytes {
    return new Bytes(codes);
  }

  /** Returns the UTF-8 bytes of a string. */
  static fromText(text: string): Bytes {
    const octets: number[] = [];
    for (const sign of text) {
      const code = sign.codePointAt(0) ?? 0;
      if (code < 0x80) octets.push(code);
      else if (code < 0x800) octets.push(0xc0 | (code >> 6), 0x80 | (code & 63));
      else if (code < 0x10000) octets.push(0xe0 | (code >> 12), 0x80 | ((code >> 6) & 63), 0x80 | (code & 63));
      else {
        const rest = [12, 6, 0].map((shift) => 0x80 | ((code >> shift) & 63));
        octets.push(0xf0 | (code >> 18), ...rest);
      }
    }
    return new Bytes(octets);
  }

  /** Decodes base64. Returns undefined if it is invalid. */
  static fromBase64(text: string): Bytes | undefined {
    const bytes = decodeBase64(text);
    return bytes && new Bytes([...bytes]);
  }

  /** Decodes the bytes as UTF-8. Returns undefined if they are invalid. */
  toText(): string | undefined {
    const encoded = this.octets.map((octet) => `%${octet.toString(16).padStart(2, '0')}`).join('');
    try {
      return decodeURIComponent(encoded);
    } catch {
      return undefined;
    }
  }
}

/** A duration. */
export class Duration {
  readonly nanos: bigint;

  constructor(nanos: bigint) {
    this.nanos = nanos;
  }
}

/** A timestamp, in ns since the Unix epoch. */
export class Timestamp {
  readonly nanos: bigint;

  constructor(nanos: bigint) {
    this.nanos = nanos;
  }
}

/** A type as a value: the result of `type(1)`, or the constant `int`. */
export class TypeName {
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }
}

/** A value that may be missing. */
export class Optional {
  readonly value: Value | undefined;

  constructor(value: Value | undefined) {
    this.value = value;
  }
}

/** A value that only functions can read, such as a quantity or a URL. */
export class Opaque<Inner = unknown> {
  readonly type: string;
  readonly inner: Inner;
  /** Two opaque values are equal if their keys are. */
  readonly equalityKey: string;

  constructor(type: string, inner: Inner, sameness: string) {
    this.type = type;
    this.inner = inner;
    this.equalityKey = sameness;
  }
}

/** How a list identifies its items: `x-kubernetes-list-type` and `x-kubernetes-list-map-keys`. */
export interface ListIdentity {
  readonly type: 'set' | 'map';
  readonly keys: readonly string[];
}

/** A list, whose items are created when they are read. */
export class List {
  readonly size: number;
  readonly at: (place: number) => Value;
  readonly facts: ListIdentity | undefined;

  constructor(size: number, at: (place: number) => Value, facts?: ListIdentity) {
    this.size = size;
    this.at = at;
    this.facts = facts;
  }

  /** Returns a list of items. */
  static of(items: readonly Value[], facts?: ListIdentity): List {
    return new List(items.length, (index) => items[index] ?? null, facts);
  }

  /** Returns all items. */
  items(): Value[] {
    return Array.from({ length: this.size }, (_, index) => this.at(index));
  }
}

/** A map or an object, whose values are created when they are read. */
export class CelMap {
  readonly size: number;
  readonly keys: () => readonly Value[];
  readonly find: (key: Value) => Value | undefined;
  /** Whether it is an object, whose type names the fields. */
  readonly isObject: boolean;
  /** Returns the value for a missing key, as protocol buffers define it. Absent if a missing key is an error. */
  readonly defaultValue: ((key: Value) => Value) | undefined;

  constructor(
    size: number,
    keys: () => readonly Value[],
    find: (key: Value) => Value | undefined,
    isObject = false,
    otherwise?: (key: Value) => Value,
  ) {
    this.size = size;
    this.keys = keys;
    this.find = find;
    this.isObject = isObject;
    this.defaultValue = otherwise;
  }

  /** Returns a map of entries. */
  static of(entries: readonly (readonly [Value, Value])[]): CelMap {
    const byKey = new Map(entries.map(([key, value]) => [keyText(key), value]));
    const keys = entries.map(([key]) => key);
    return new CelMap(
      byKey.size,
      () => keys,
      (key) => byKey.get(keyText(key)),
    );
  }
}

/** Returns the same string for equal keys. Equal integers are the same key, whatever their type. */
function keyText(key: Value): string {
  if (typeof key === 'string') return `"${key}`;
  if (key instanceof Uint) return String(key.value);
  return String(key);
}

/** Any value of an expression. */
export type Value =
  | null
  | boolean
  | bigint
  | number
  | string
  | Uint
  | Bytes
  | Duration
  | Timestamp
  | TypeName
  | Optional
  | Opaque
  | List
  | CelMap;

/** Returns the name of a value's type, as `type()` shows it. */
export function typeNameOf(value: Value): string {
  if (value === null) return 'null_type';
  if (typeof value === 'bigint') return 'int';
  if (typeof value === 'number') return 'double';
  if (typeof value === 'boolean') return 'bool';
  if (typeof value === 'string') return 'string';
  if (value instanceof Uint) return 'uint';
  if (value instanceof Bytes) return 'bytes';
  if (value instanceof Duration) return 'google.protobuf.Duration';
  if (value instanceof Timestamp) return 'google.protobuf.Timestamp';
  if (value instanceof TypeName) return 'type';
  if (value instanceof Optional) return 'optional_type';
  if (value instanceof Opaque) return value.type;
  if (value instanceof List) return 'list';
  return value.isObject ? 'object' : 'map';
}
