/** The check that a user's value is plain data, which traces can store and hosts can send. */

import { AddonError } from '../../../../protocol/addon-error.ts';

const fix = 'use only texts, numbers, booleans, arrays, plain objects, Maps, Sets and Uint8Arrays';

/**
 * Checks a value, and returns how many parts it has looked at. Frozen parts came in messages, and are plain.
 *
 * @throws AddonError with the path of the first part that is not plain data
 */
export function assertPlain(value: unknown, name: string): number {
  const open = new Set<unknown>();
  const checked = new Set<unknown>();
  const path: unknown[] = [];
  const refuse = (what: string) => {
    const steps = path.map((key) =>
      /^[a-z_]\w*$/i.test(String(key)) ? `.${String(key)}` : `[${JSON.stringify(key)}]`,
    );
    return new AddonError(`${name}${steps.join('')} is ${what}, which is not plain data`, fix);
  };
  let count = 0;
  const visit = (part: unknown): void => {
    count++;
    if (typeof part === 'function' || typeof part === 'symbol') throw refuse(`a ${typeof part}`);
    if (typeof part !== 'object' || part === null || part instanceof Uint8Array || checked.has(part)) return;
    if (open.has(part)) throw refuse('a circular reference');
    const entries = entriesOf(part);
    if (entries === undefined) throw refuse(`an instance of ${part.constructor?.name || 'a class'}`);
    if (Object.isFrozen(part) && isRecordOrList(part)) return;
    open.add(part);
    for (const [key, inner] of entries()) {
      if (typeof key === 'object') visit(key);
      path.push(key);
      visit(inner);
      path.pop();
    }
    open.delete(part);
    checked.add(part);
  };
  visit(value);
  return count;
}

/**
 * Returns a copy of plain data that shares only frozen parts with it. Within one process a message is passed by reference,
 * so its receiver would otherwise see the sender's later changes.
 *
 * @throws AddonError if it is not plain data
 */
export function plainCopy<Value>(value: Value, name: string): Value {
  assertPlain(value, name);
  return copyOf(value, false) as Value;
}

/** Returns a copy of plain data that shares nothing with it. */
export function ownCopy<Value>(value: Value): Value {
  return copyOf(value, true) as Value;
}

function copyOf(value: unknown, copiesFrozen: boolean): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Uint8Array) return new Uint8Array(value);
  const copy = (part: unknown) => copyOf(part, copiesFrozen);
  if (value instanceof Map) return new Map([...value].map(([key, part]) => [copy(key), copy(part)]));
  if (value instanceof Set) return new Set([...value].map(copy));
  if (!copiesFrozen && Object.isFrozen(value)) return value;
  if (Array.isArray(value)) return value.map(copy);
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, copy(part)]));
}

function isRecordOrList(value: object): boolean {
  return !(value instanceof Map || value instanceof Set);
}

/** Returns a function that lists the parts of a plain object or collection; undefined for an instance of another class. */
function entriesOf(value: object): (() => Iterable<readonly [unknown, unknown]>) | undefined {
  switch (Object.getPrototypeOf(value)) {
    case Array.prototype:
    case Map.prototype:
      return () => (value as unknown[]).entries();
    case Set.prototype:
      return () => [...(value as Set<unknown>)].entries();
    case Object.prototype:
    case null:
      return () => Object.entries(value);
    default:
      return undefined;
  }
}
