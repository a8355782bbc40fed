/** Takes a program's objects apart. It runs none of the program's code: no getter, no trap of a proxy, and no `toJSON`. */

import { Buffer } from 'node:buffer';
import { Stream } from 'node:stream';
import { types } from 'node:util';
import { builtInClasses, builtInSymbols, type ObjectKind } from './value-changes.ts';

/** Stands for the value of a getter. */
export const getter = Symbol('getter');

const classNames = new Map(Object.entries(builtInClasses).map(([name, { prototype }]) => [prototype, name]));
const collections = new Map<object, readonly [ObjectKind, (value: unknown) => boolean]>([
  [Array.prototype, ['array', Array.isArray]],
  [Set.prototype, ['set', types.isSet]],
  [Map.prototype, ['map', types.isMap]],
  [Date.prototype, ['date', types.isDate]],
]);

function ownValue(object: object, key: string): unknown {
  return Object.getOwnPropertyDescriptor(object, key)?.value;
}

/** Returns the name of an object's class. */
export function classNameOf(object: object): string {
  const prototype = Object.getPrototypeOf(object);
  const owner = prototype === null || types.isProxy(prototype) ? undefined : ownValue(prototype, 'constructor');
  return typeof owner === 'function' ? classify(owner)[1] : 'Object';
}

/** Returns the kind of a value with an identity, and its label. */
export function classify(value: object | symbol): readonly [ObjectKind, string] {
  if (typeof value === 'symbol') return ['symbol', value.description ?? ''];
  if (types.isProxy(value)) return ['uncopied', 'is a Proxy'];
  if (typeof value === 'function') {
    const name = ownValue(value, 'name');
    return ['function', typeof name === 'string' ? name : ''];
  }
  const [kind, isOfKind] = collections.get(Object.getPrototypeOf(value)) ?? [];
  if (kind !== undefined && isOfKind?.(value)) return [kind, ''];
  if (types.isTypedArray(value)) return ['bytes', classNameOf(value)];
  if (Array.isArray(value)) return ['uncopied', 'is of a class that extends Array'];
  // These lead to much of the process.
  if (Object.hasOwn(value, '_actorScope')) return ['uncopied', 'is a reference to an actor'];
  if (Object.hasOwn(value, '_idleTimeout')) return ['uncopied', 'is a timer'];
  if (value instanceof Stream) return ['uncopied', 'is a socket or another stream'];
  return ['record', ''];
}

/** Returns the parts of an object with their real values, or only how many values it has if that is over `room`. */
export function partsOf(object: object, kind: ObjectKind, room: number): readonly unknown[] | number {
  if (kind === 'record' || kind === 'prototype') return fieldsOf(object, room);
  if (kind === 'date') return [(object as Date).getTime()];
  if (kind === 'bytes') {
    const { buffer, byteOffset, byteLength } = object as Uint8Array;
    if (byteLength > room * bytesPerValue) return byteLength / bytesPerValue;
    return [byteLength === 0 ? '' : Buffer.from(buffer, byteOffset, byteLength).toString('base64')];
  }
  if (kind === 'array')
    return (object as unknown[]).length > room ? (object as unknown[]).length : (object as unknown[]);
  if (kind !== 'set' && kind !== 'map') return [];
  const collection = object as Map<unknown, unknown>;
  const size = collection.size * (kind === 'map' ? 2 : 1);
  if (size > room) return size;
  if (kind === 'set') return [...collection];
  const parts: unknown[] = [];
  collection.forEach((value, key) => void parts.push(key, value));
  return parts;
}

/** So many bytes take as long to compare as one value. */
const bytesPerValue = 64;

/** Returns how many values some parts count as. */
export function sizeOf(parts: readonly unknown[], kind: ObjectKind): number {
  if (kind === 'bytes') return (parts[0] as string).length / bytesPerValue;
  return kind === 'record' || kind === 'prototype' ? (parts.length - 1) / 3 : parts.length;
}

/** Returns whether a record still has these parts. Most do, and to list them again would keep the garbage collector busy. */
export function hasFields(object: object, parts: readonly unknown[]): boolean {
  const keys = Object.getOwnPropertyNames(object);
  const prototype = Object.getPrototypeOf(object);
  if (parts.length !== 1 + 3 * keys.length || parts[0] !== (prototype === Object.prototype ? 'Object' : prototype))
    return false;
  for (let i = 0; i < keys.length; i++) {
    const key = keys[i] as string;
    const { enumerable, value, get } = Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
    if (parts[3 * i + 1] !== key || parts[3 * i + 2] !== enumerable) return false;
    if (!Object.is(parts[3 * i + 3], get === undefined ? value : getter)) return false;
  }
  return true;
}

function fieldsOf(object: object, room: number): unknown[] | number {
  const prototype = Object.getPrototypeOf(object);
  const keys: (string | symbol)[] = Object.getOwnPropertyNames(object);
  if (keys.length > room) return keys.length;
  // No claim can name any other symbol.
  for (const symbol of builtInSymbols.values()) if (Object.hasOwn(object, symbol)) keys.push(symbol);
  const parts: unknown[] = [classNames.get(prototype) ?? prototype];
  for (const key of keys) {
    const field = Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
    parts.push(key, field.enumerable, field.get === undefined ? field.value : getter);
  }
  return parts;
}
