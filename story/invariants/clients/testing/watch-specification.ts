/**
 * Says what a correct history with deletes and watches is, without the checkers: the calls are linearizable on a store
 * that logs its changes, and each answer to a watch is a whole piece of that log. Brute force decides that here, and
 * Porcupine in `test/porcupine/`.
 */

import type { CallCompletion, CallInvocation, RegisterChange } from '../../../../protocol/client-history.ts';
import type { DrawnHistory } from './drawn-histories.ts';

/** A call, which takes effect at one moment between `start` and `end`. */
interface WatchedOperation {
  readonly is: 'write' | 'read' | 'watch';
  readonly start: number;
  readonly end: number;
  /** Whether it may also have had no effect. It then ends after all others. */
  readonly isUnknown: boolean;
  readonly key: string;
  /** What it writes or reads, with 0 for nothing. For a watch, how many of the known events must have happened. */
  readonly value: number;
}

export interface WatchedProblem {
  readonly kind: 'watched';
  /** Whether the answers to the watches are pieces of one log. */
  readonly isOneLog: boolean;
  /** The events that any watch has delivered. */
  readonly log: readonly RegisterChange[];
  /** For each of them, whether no watch would have seen another event right before it. */
  readonly mayFollowHidden: readonly boolean[];
  readonly operations: readonly WatchedOperation[];
}

export function watchedProblemOf({ setup, events }: DrawnHistory): WatchedProblem {
  const calls = events.flatMap((event, at) => {
    const result = events.slice(at + 1).find((one) => one.client === event.client) as CallCompletion;
    return 'name' in event ? { call: event as CallInvocation, result } : [];
  });
  const pieces = calls.flatMap(({ call: { revision: from = 0 }, result: { events: some = [] } }) =>
    some.length === 0 ? [] : { from, to: (some.at(-1) as RegisterChange).revision, some },
  );
  const byRevision = new Map(pieces.flatMap(({ some }) => some.map((one) => [one.revision, one])));
  const log = [...byRevision.values()].sort((one, other) => one.revision - other.revision);
  const between = (from: number, to: number) => log.filter(({ revision }) => revision >= from && revision <= to);
  const isOneLog = pieces.every(({ from, to, some }) => JSON.stringify(some) === JSON.stringify(between(from, to)));
  const mayFollowHidden = log.map(({ revision }, i) =>
    pieces.every(({ from, to }) => from > (log[i - 1]?.revision ?? 0) + 1 || to < revision),
  );
  // Event N is at 2 N, so that a stale read can start between two.
  const operations = calls.flatMap(({ call: { name, key, order, atMs, value = 0 }, result }): WatchedOperation[] => {
    const isUnknown = result.error !== undefined;
    const call = { key, isUnknown, start: 2 * order, end: 2 * (isUnknown ? events.length : result.order) };
    if (value > 0) return [{ ...call, is: 'write', value: name === 'delete' ? 0 : value }];
    if (isUnknown) return [];
    if (name === 'watch')
      return [{ ...call, is: 'watch', value: between(0, result.events?.at(-1)?.revision ?? 0).length }];
    const staleStart = 2 * events.findIndex((one) => one.atMs >= atMs - setup.staleForMs) - 1;
    return [{ ...call, is: 'read', value: result.seen?.[0] ?? 0, ...(setup.staleForMs > 0 && { start: staleStart }) }];
  });
  return { kind: 'watched', isOneLog, log, mayFollowHidden, operations };
}

interface StoreState {
  readonly values: Readonly<Record<string, number>>;
  /** How many of the known events have happened. */
  readonly logged: number;
}

/** Returns the states that an operation can lead to. */
function step({ log, mayFollowHidden }: WatchedProblem, state: StoreState, operation: WatchedOperation): StoreState[] {
  const { is, key, value } = operation;
  const { logged } = state;
  const before = state.values[key] ?? 0;
  if (is !== 'write') return (is === 'read' ? before === value : logged >= value) ? [state] : [];
  const values = { ...state.values, [key]: value };
  const isNext = log[logged]?.key === key && log[logged]?.value === value;
  const needsNoEvent = before === value || (mayFollowHidden[logged] ?? true);
  return [...(isNext ? [{ values, logged: logged + 1 }] : []), ...(needsNoEvent ? [{ values, logged }] : [])];
}

/** Tries every order of the operations. */
export function isWatchedRight(problem: WatchedProblem, state: StoreState = { values: {}, logged: 0 }): boolean {
  const { isOneLog, operations } = problem;
  if (!isOneLog || operations.every(({ isUnknown }) => isUnknown)) return isOneLog;
  return operations.some((next) => {
    if (operations.some(({ end }) => end < next.start)) return false;
    const rest = { ...problem, operations: operations.filter((one) => one !== next) };
    return step(problem, state, next).some((after) => isWatchedRight(rest, after));
  });
}
