/**
 * Says what a correct history is, without the checkers: it is one whose problems are all linearizable. Brute force
 * decides that here, and Porcupine in `test/porcupine/`.
 */

import type { CallCompletion, CallInvocation } from '../../../../protocol/client-history.ts';
import type { DrawnHistory } from './drawn-histories.ts';

/** A call, which takes effect at one moment between `start` and `end`. */
export interface Operation {
  readonly is: 'write' | 'read' | 'empty';
  readonly start: number;
  readonly end: number;
  /** Whether it may also have had no effect. It then ends after all others. */
  readonly isUnknown: boolean;
  readonly value: number;
  /** What a swap replaces; 0 for a plain write. */
  readonly old: number;
  readonly seen: readonly number[];
  /** The values that a read says nothing about. */
  readonly ignored: readonly number[];
}

export interface OrderingProblem {
  readonly kind: string;
  readonly operations: readonly Operation[];
}

/** Returns the calls of a history that can matter. Event N is at 2 N, so that a stale read can start between two. */
function operationsOf({ setup, events }: DrawnHistory): Operation[] {
  return events.flatMap((event, at) => {
    if (!('name' in event)) return [];
    const { client, atMs, value = 0, old = 0 } = event as CallInvocation;
    const result = events.slice(at + 1).find((one) => one.client === client) as CallCompletion;
    const isUnknown = result.error !== undefined || result.isRefused === true;
    if (isUnknown && value === 0 && setup.kind !== 'queue') return [];
    const isStale = value === 0 && setup.staleForMs > 0;
    const start = isStale ? 2 * events.findIndex((one) => one.atMs >= atMs - setup.staleForMs) - 1 : 2 * at;
    const end = 2 * (isUnknown ? events.length + 1 : result.order);
    const is = value > 0 ? 'write' : 'read';
    return { is, start, end, isUnknown, value, old, seen: result.seen ?? [], ignored: [] } as const;
  });
}

export function problemsOf(history: DrawnHistory): OrderingProblem[] {
  const { kind, dirtyReads, staleForMs } = history.setup;
  const all = operationsOf(history);
  const writes = all.filter(({ is }) => is === 'write');
  const dirtyAt = (at: number) => (dirtyReads ? writes.filter(({ end }) => end > at).map(({ value }) => value) : []);
  const reads = all.filter(({ is }) => is === 'read');
  const problemOf = (...operations: Operation[]) => ({ kind, operations });

  if (kind === 'queue') {
    // Only its last dequeue has to find a queue empty by right. The others may miss items that are in flight.
    const taking = reads.filter(({ seen, isUnknown }) => isUnknown || seen.length > 0);
    return [problemOf(...writes, ...taking, { ...(reads.at(-1) as Operation), is: 'empty' })];
  }
  if (kind === 'register') {
    // The dirty reads of each write have to fit the writes, but no other reads.
    const isDirty = ({ seen: [value = 0], end }: Operation) => dirtyAt(end).includes(value);
    const swaps = writes.map((write) => (dirtyAt(write.start).includes(write.old) ? { ...write, old: 0 } : write));
    const plain = writes.map((write) => ({ ...write, old: 0 }));
    const dirtyReadsOf = ({ value }: Operation) => reads.filter((read) => isDirty(read) && read.seen[0] === value);
    const ofDirty = writes.map(dirtyReadsOf).filter((some) => some.length > 0);
    return [
      problemOf(...swaps, ...reads.filter((one) => !isDirty(one))),
      ...ofDirty.map((some) => problemOf(...plain, ...some)),
    ];
  }
  const clean = reads.map((read) => ({ ...read, ignored: read.seen.filter((one) => dirtyAt(read.end).includes(one)) }));
  if (kind === 'log' || staleForMs === 0) return [problemOf(...writes, ...clean)];
  // In a set that may be stale, each member is on its own.
  return writes.map((write) =>
    problemOf(write, ...clean.map((read) => ({ ...read, seen: read.seen.filter((one) => one === write.value) }))),
  );
}

/** Returns the states that an operation can lead to. Of a queue, the state is the items that it owes. */
function step(kind: string, state: readonly number[], operation: Operation): (readonly number[])[] {
  const { is, value, old, seen, ignored, isUnknown } = operation;
  if (is === 'empty') return state.length === 0 ? [state] : [];
  if (is === 'write' && kind !== 'register') return [[...state, value]];
  if (is === 'write') return old === 0 || old === state[0] ? [[value]] : [];
  if (kind === 'queue') return (isUnknown ? state : seen).map((taken) => state.filter((one) => one !== taken));
  const textOf = (values: readonly number[]) => {
    const counted = values.filter((one) => !ignored.includes(one));
    return String(kind === 'set' ? counted.sort() : counted);
  };
  return textOf(state) === textOf(seen) ? [state] : [];
}

/** Tries every order of the operations. */
export function isLinearizable({ kind, operations }: OrderingProblem, state: readonly number[] = []): boolean {
  if (operations.every(({ isUnknown }) => isUnknown)) return true;
  return operations.some((next) => {
    if (operations.some(({ end }) => end < next.start)) return false;
    const rest = { kind, operations: operations.filter((one) => one !== next) };
    return step(kind, state, next).some((after) => isLinearizable(rest, after));
  });
}
