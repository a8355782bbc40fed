/** Finds the few calls of a wrong history that contradict each other, and puts them into words. */

import type { Contradiction, ShownCall } from '../../../protocol/client-history.ts';
import { plural } from '../../../protocol/text/counts.ts';
import { type DataKind, dataKinds, isAcknowledged, isRead, type Read, type Write } from './calls.ts';
import { type KeyHistory, withKnownEnd } from './key-history.ts';
import { judgeCalls, type ReadableKind } from './models.ts';

export const anomalies = {
  lost: 'an acknowledged write is missing from a later read',
  dirty: 'a write that was read but never acknowledged is missing from a later read',
  undone: 'a write that one read has returned is missing from a later read',
  invented: 'a read has returned a value that nobody wrote',
  repeated: 'a read has returned one write twice',
  order: 'no order of these calls explains their results',
  undelivered: 'an acknowledged item is never delivered',
} as const;

/** Returns the fewest calls that show why a history is not linearizable. */
export function explainHistory(history: KeyHistory, kind: ReadableKind): Contradiction {
  const writes = [...history.writes.values()].filter((write) => isAcknowledged(write) || write.seenBy !== undefined);
  const allReads = [...writes.flatMap(({ seenBy }) => seenBy ?? []), history.base ?? [], ...history.reads].flat();
  const reads = [...new Map(allReads.map((read) => [`${read.client} ${read.startMs}`, read])).values()];
  const isWrong = (some: readonly Write[], from: readonly Read[]) =>
    judgeCalls(kind, narrow(kind, some, from)) === 'violation';
  // The loss of an acknowledged write is the worse finding, so it is looked for first.
  const acknowledged = writes.filter(isAcknowledged);
  const fewWrites = minimize(isWrong(acknowledged, reads) ? acknowledged : writes, (some) => isWrong(some, reads));
  const fewReads = minimize(reads, (some) => isWrong(fewWrites, some));
  const values = fewWrites.map(({ value }) => value);
  const withoutConditions = fewWrites.map((write) => ({ ...write, old: undefined }));
  return {
    anomaly: isWrong(withoutConditions, fewReads) ? anomalyOf(kind, fewWrites, fewReads) : anomalies.order,
    calls: inOrder([
      ...fewWrites.map((write) => showWrite(kind, write)),
      ...fewReads.map((read) => showRead(kind, read, describeSeen(kind, read, values))),
    ]),
  };
}

/** Returns a history as if it had only these writes. That of a correct server stays linearizable. */
function narrow(kind: ReadableKind, writes: readonly Write[], reads: readonly Read[]): (Write | Read)[] {
  const values = new Set(writes.map(({ value }) => value));
  const ends = new Set(reads.map(({ endMs }) => endMs));
  const narrowWrite = (write: Write) => {
    const known = write.seenBy !== undefined && ends.has(write.seenBy.endMs) ? withKnownEnd(write) : write;
    return write.old === undefined || values.has(write.old) ? known : { ...known, old: undefined };
  };
  const narrowRead = (read: Read) => {
    const seen = read.seen.filter((value) => values.has(value));
    return kind === 'register' && seen.length < read.seen.length ? [] : { ...read, seen };
  };
  return [...writes.map(narrowWrite), ...reads.flatMap(narrowRead)];
}

/** Removes as many items as possible, the early ones first, while something stays true of the rest. */
function minimize<Item>(all: readonly Item[], holds: (items: readonly Item[]) => boolean): readonly Item[] {
  let items = all;
  for (let size = Math.ceil(items.length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let at = 0; at < items.length; ) {
      const fewer = items.toSpliced(at, size);
      if (holds(fewer)) items = fewer;
      else at += size;
    }
  return items.length < all.length ? minimize(items, holds) : items;
}

function anomalyOf(kind: ReadableKind, writes: readonly Write[], reads: readonly Read[]): string {
  const last = reads.toSorted((one, other) => one.startMs - other.startMs).at(-1);
  const missing = writes.filter(({ value }) => last?.seen.includes(value) === false);
  if (last === undefined || missing.length === 0) return anomalies.order;
  if (missing.some(({ endMs }) => endMs < last.startMs)) return anomalies.lost;
  const seen = missing.filter(({ value }) => reads.some((one) => one.endMs < last.startMs && one.seen.includes(value)));
  if (seen.length === 0 || (kind !== 'register' && writes.length > 1)) return anomalies.order;
  return seen.some(isAcknowledged) ? anomalies.undone : anomalies.dirty;
}

/** Returns the contradiction of a read that has returned a text which was not written, or not to this key. */
export function explainInvented(kind: DataKind, read: Read, text: string, like: Write | undefined): Contradiction {
  const start = JSON.stringify(text.length > 24 ? `${text.slice(0, 24)}…` : text);
  const outcome = `returned ${start} (${plural(text.length, 'byte', 'bytes')})`;
  const calls = [...(like === undefined ? [] : [showWrite(kind, like)]), showRead(kind, read, outcome)];
  return { anomaly: anomalies.invented, calls: inOrder(calls) };
}

export function explainRepeated(kind: DataKind, read: Read, write: Write): Contradiction {
  const calls = [showWrite(kind, write), showRead(kind, read, `returned ${write.value} twice`)];
  return { anomaly: anomalies.repeated, calls: inOrder(calls) };
}

/** Returns the contradiction of a read that has missed the last of some writes for too long. */
export function explainMissed(kind: ReadableKind, read: Read, writes: readonly Write[], forMs: number): Contradiction {
  const values = writes.map(({ value }) => value);
  const outcome = `${describeSeen(kind, read, values)}, as for the last ${Math.floor(forMs / 1000)} s`;
  const calls = [...writes.map((write) => showWrite(kind, write)), showRead(kind, read, outcome)];
  return { anomaly: anomalies.lost, calls };
}

/** `read` is the last of `times` that have found the queue empty. */
export function explainUndelivered(write: Write, read: Read, times: number): Contradiction {
  const calls = [showWrite('queue', write), showRead('queue', read, `found the queue empty, ${times} times by now`)];
  return { anomaly: anomalies.undelivered, calls };
}

/** Describes a call as it begins: `write k2 = 17`, `entries`. */
export function describeStart(kind: DataKind, call: Write | Read): string {
  const { write, read } = dataKinds[kind];
  if (isRead(call)) return kind === 'register' ? `${read} ${call.key}` : read;
  if (call.old !== undefined) return `swap ${call.key} from ${call.old} to ${call.value}`;
  return kind === 'register' ? `${write} ${call.key} = ${call.value}` : `${write} ${call.value}`;
}

/** Describes the result of a read, as far as it is about some values. */
function describeSeen(kind: ReadableKind, { seen }: Read, values: readonly number[]): string {
  if (seen.length === 0) return 'returned nothing';
  if (kind === 'register') return `returned ${seen[0]}`;
  const present = seen.filter((value) => values.includes(value));
  const absent = values.filter((value) => !present.includes(value));
  const parts = [
    `returned ${plural(seen.length, 'value', 'values')}`,
    ...(present.length > 0 ? [`with ${present.join(kind === 'log' ? ' before ' : ' and ')}`] : []),
    ...(absent.length > 0 ? [`without ${absent.join(' and ')}`] : []),
  ];
  return parts.join(', ');
}

function showWrite(kind: DataKind, write: Write): ShownCall {
  const { client, server, startMs, endMs, error } = write;
  const shown = { client, server, what: describeStart(kind, write), startMs };
  if (isAcknowledged(write)) return { ...shown, outcome: 'acknowledged', endMs };
  return { ...shown, outcome: error === undefined ? 'no answer yet' : `unknown outcome (${error})` };
}

function showRead(kind: DataKind, read: Read, outcome: string): ShownCall {
  const { client, server, startMs, endMs } = read;
  return { client, server, what: describeStart(kind, read), outcome, startMs, endMs };
}

function inOrder(calls: readonly ShownCall[]): ShownCall[] {
  return calls.toSorted((one, other) => one.startMs - other.startMs);
}
