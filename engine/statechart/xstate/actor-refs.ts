/**
 * XState's references to actors, its errors and its snapshots as plain data, which messages can carry and traces can
 * store. Their methods are not enumerable, so a copy loses them, and `revive` gives them back.
 */

import { type AnyEventObject, matchesState, type StateValue } from 'xstate';
import { errorOfFields, fieldsOfError } from './plain-errors.ts';

/** A reference to the actor at an address. */
export interface AddressRef {
  /** XState marks a persisted reference in the same way. */
  readonly xstate$$type: 1;
  readonly address: string;
  readonly id: string;
  /** Tells the actor from earlier ones at its address. If only the address is known, it is that. */
  readonly sessionId: string;
}

/** The step in which references are used. */
export interface RefUser {
  readonly system: object;
  sendAtOnce(to: AddressRef, event: AnyEventObject): void;
  startChild(child: AddressRef): void;
  parentOf(actor: AddressRef): AddressRef | undefined;
  snapshotOf(actor: AddressRef): unknown;
  refuse(what: string, fix: string): never;
}

let user: RefUser;

/** Runs a step, in which the methods of all references act for `next`. */
export function usingRefs<Result>(next: RefUser, run: () => Result): Result {
  const outer = user;
  user = next;
  try {
    return run();
  } finally {
    user = outer;
  }
}

function refuseListener(): never {
  return user.refuse(
    'a listener on an actor is a callback, which cannot be saved',
    'use onSnapshot or sendParent, or run the machine as a Node.js program',
  );
}

/** Turns an object into a reference. */
export function asRef(object: object, { address, id, sessionId }: Omit<AddressRef, 'xstate$$type'>): AddressRef {
  const ref = Object.assign(object, { xstate$$type: 1 as const, address, id, sessionId });
  return Object.defineProperties(ref, {
    send: { value: (event: AnyEventObject) => user.sendAtOnce(ref, event) },
    start: { value: () => user.startChild(ref) },
    getSnapshot: { value: () => user.snapshotOf(ref) },
    subscribe: { value: refuseListener },
    on: { value: refuseListener },
    system: { get: () => user.system },
    _parent: { get: () => user.parentOf(ref) },
  });
}

/** Returns what `onSnapshot` gets of a child. */
export function plainSnapshotOf({ status, value, context, tags }: Record<string, unknown>): object {
  return { xstate$$type: 'snapshot', status, value, context, tags };
}

/** Returns a copy in which errors are plain data. */
export function toPlain<Value>(value: Value): Value {
  if (!(value instanceof Error)) return mapParts(value, toPlain);
  return toPlain(fieldsOfError(value)) as Value;
}

/** What a value is revived for. */
export interface Reviver {
  /** Returns the one object that stands for an actor, so that references can be compared. */
  refOf(plain: AddressRef): AddressRef;
  noteError(): void;
}

/** Returns a copy of plain data with its references, errors and snapshots. */
export function revive<Value>(value: Value, reviver: Reviver): Value {
  const mark = (value as { xstate$$type?: unknown } | null | undefined)?.xstate$$type;
  if (mark === 1) return reviver.refOf(value as AddressRef) as Value;
  const copy = mapParts(value, (part) => revive(part, reviver));
  if (mark === 'snapshot') return withSnapshotMethods(copy as never);
  if (mark !== 'error') return copy;
  reviver.noteError();
  return errorOfFields(copy as Record<string, unknown>) as Value;
}

function withSnapshotMethods<Snapshot extends { value: StateValue; tags?: Set<string> }>(snapshot: Snapshot): Snapshot {
  return Object.defineProperties(snapshot, {
    matches: { value: (state: StateValue) => matchesState(state, snapshot.value) },
    hasTag: { value: (tag: string) => snapshot.tags?.has(tag) === true },
  });
}

/** Returns whether a value is an object as a literal makes it. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}

/** Copies a plain object or collection. Anything else is returned as it is. */
function mapParts<Value>(value: Value, map: (part: unknown) => unknown): Value {
  if (typeof value !== 'object') return value;
  if (Array.isArray(value)) return value.map((part) => map(part)) as Value;
  if (value instanceof Set) return new Set([...value].map((part) => map(part))) as Value;
  if (value instanceof Map) return new Map([...value].map(([key, part]) => [map(key), map(part)])) as Value;
  if (!isRecord(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, map(part)])) as Value;
}
