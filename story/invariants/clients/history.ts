/** The history of one container's clients. It is built from their events, and judged as it grows. */

import {
  type CallCompletion,
  type CallInvocation,
  type ClientSetup,
  type Contradiction,
  dataKinds,
} from '../../../protocol/client-history.ts';
import {
  type HistoryCall,
  isAcknowledged,
  isDelete,
  isRead,
  isWatch,
  isWrite,
  type Read,
  type RecordedCalls,
  type Write,
} from './calls.ts';
import { addCollectionRead, type KeptRead, writesMissingFrom } from './collections.ts';
import { explainInvented, explainRepeated } from './contradictions.ts';
import { addDequeue, addEnqueue, addFailedDequeue, emptyAccount, type QueueAccount } from './queue-account.ts';
import { addRegisterRead, addRegisterWrite, emptyRegister, findReplacing, type Register } from './registers.ts';
import { addWatch, emptyLog, findStaleRead, type WatchLog } from './watches.ts';

export interface ClientHistory extends RecordedCalls {
  /** The time of each event, by its place. */
  readonly timesMs: number[];
  /** How many events are older than `staleForMs`. */
  oldEvents: number;
  /** By key. */
  readonly registers: Map<string, Register>;
  readonly keptReads: KeptRead[];
  /** All reads that have succeeded, if the adapter can delete or watch. */
  readonly reads: Read[] | undefined;
  readonly queue: QueueAccount;
  readonly watched: WatchLog;
  /** The first one. Later calls are not judged. */
  contradiction: Contradiction | undefined;
}

export function emptyHistory(setup: ClientSetup): ClientHistory {
  return {
    setup,
    writes: new Map(),
    deletes: new Map(),
    open: new Map(),
    timesMs: [],
    oldEvents: 0,
    registers: new Map(),
    keptReads: [],
    reads: setup.calls.some((name) => name === 'delete' || name === 'watch') ? [] : undefined,
    queue: emptyAccount(),
    watched: emptyLog(),
    contradiction: undefined,
  };
}

/** Adds the start of a call. */
export function invoke(
  history: ClientHistory,
  { order, atMs, client, server, name, key, value, old, revision, isReplay = false }: CallInvocation,
): void {
  history.timesMs.push(atMs);
  const end = Number.POSITIVE_INFINITY;
  const call: HistoryCall = { client, server, name, key, start: order, end, startMs: atMs, endMs: end };
  // Each read of a set or a log visits all writes. Copies by a spread would differ in their hidden classes, and be slow.
  if (value !== undefined) addWrite(history, Object.assign(call, { value, old, error: undefined, seenBy: undefined }));
  else if (name === dataKinds[history.setup.kind].read)
    Object.assign(call, { from: oldestAllowed(history, order, atMs), seen: [] });
  else if (revision !== undefined) Object.assign(call, { revision, isReplay });
  history.open.set(client, call);
}

function addWrite({ writes, deletes, watched }: ClientHistory, write: Write): void {
  writes.set(write.value, write);
  watched.unseen.add(write);
  if (isDelete(write)) deletes.getOrInsert(write.key, []).push(write);
}

/** Returns the place whose state a read may still return. That of a stale read lies between two events. */
function oldestAllowed(history: ClientHistory, order: number, atMs: number): number {
  const { staleForMs } = history.setup;
  if (staleForMs === 0) return order;
  while ((history.timesMs[history.oldEvents] as number) < atMs - staleForMs) history.oldEvents++;
  return history.oldEvents - 0.5;
}

/**
 * Adds the end of a call, judges it, and returns the call. A refused swap may still have taken effect, since a library
 * may have repeated one that had succeeded.
 */
export function complete(history: ClientHistory, end: CallCompletion): HistoryCall {
  const { order, atMs, client, error, isRefused } = end;
  const call = history.open.get(client) as HistoryCall;
  history.timesMs.push(atMs);
  history.open.delete(client);
  if (error !== undefined || isRefused) {
    if (isWrite(call)) call.error = error ?? 'refused';
    else if (isRead(call) && history.setup.kind === 'queue') addFailedDequeue(history.queue);
    return call;
  }
  call.end = order;
  call.endMs = atMs;
  if (isRead(call)) history.contradiction ??= judgeRead(history, call, end);
  else if (isWrite(call)) history.contradiction ??= judgeWrite(history, call);
  else if (isWatch(call)) history.contradiction ??= addWatch(history, call, end);
  return call;
}

function judgeWrite(history: ClientHistory, write: Write): Contradiction | undefined {
  const { kind } = history.setup;
  if (kind === 'queue') addEnqueue(history.queue, write);
  return kind === 'register' ? addRegisterWrite(history, registerOf(history, write), write) : undefined;
}

function judgeRead(
  history: ClientHistory,
  read: Read,
  { seen = [], foreign }: CallCompletion,
): Contradiction | undefined {
  const { setup, writes } = history;
  if (foreign !== undefined) return explainInvented(read, foreign, writes.get(Number.parseInt(foreign.start, 10)));
  read.seen = seen;
  history.reads?.push(read);
  const values = new Set<number>();
  for (const value of seen) {
    const write = writes.get(value);
    if (write?.key !== read.key || isDelete(write)) return explainInvented(read, value, write);
    if (values.has(value)) return explainRepeated(read, write);
    values.add(value);
    if (!isAcknowledged(write)) write.seenBy ??= read;
  }
  if (setup.kind === 'queue') return addDequeue(history.queue, read);
  if (setup.kind === 'register')
    return addRegisterRead(history, registerOf(history, read), read) ?? findStaleRead(history, read.key);
  return addCollectionRead(history, history.keptReads, read);
}

/** Returns a write that was acknowledged before some place, and that a read of a register, set or log does not reflect. */
export function findMissed(history: ClientHistory, read: Read, before: number): Write | undefined {
  if (history.setup.kind === 'register') return findReplacing(history, registerOf(history, read), read, before);
  return writesMissingFrom(history, read).find(({ end }) => end < before);
}

function registerOf({ registers }: ClientHistory, { key }: HistoryCall): Register {
  return registers.getOrInsertComputed(key, emptyRegister);
}
