/** Puts the few calls that contradict each other into words. */

import type { CallOutcome, ClientSetup, Contradiction, ShownCall } from '../../../protocol/client-history.ts';
import { plural } from '../../../protocol/text/counts.ts';
import {
  type Delivery,
  isAcknowledged,
  isDelete,
  isRead,
  isWatch,
  isWrite,
  type Read,
  type RecordedCalls,
  type Watch,
  type Write,
} from './calls.ts';

export const anomalies = {
  lost: 'an acknowledged write is missing from a later read',
  dirty: 'a write that was read but never acknowledged is missing from a later read',
  undone: 'a write that one read has returned is missing from a later read',
  invented: 'a read has returned a value that nobody wrote',
  repeated: 'a read has returned one write twice',
  order: 'no order of these calls explains their results',
  undelivered: 'an acknowledged item is never delivered',
  skipped: 'a watch has skipped an event',
  backwards: 'a watch has gone back to an earlier revision',
  twice: 'a write has events at two revisions',
  forked: 'two watches have different events at one revision',
  uncaused: 'a watch has delivered an event that no call has caused',
  disputed: 'a read has returned a value that was replaced according to a watch',
} as const;

/** Returns the contradiction of a read that misses a write, although `proof` has shown that to be in effect. */
export function explainMissed(
  setup: ClientSetup,
  read: Read,
  missed: Write,
  proof: Write | Read,
  others: readonly (Write | Read)[] = [],
): Contradiction {
  const wasOnlyRead = isAcknowledged(missed) ? anomalies.undone : anomalies.dirty;
  const calls = showCalls(setup, [missed, proof, read, ...others], setup.staleForMs > 0 ? read : undefined);
  return { anomaly: proof === missed ? anomalies.lost : wasOnlyRead, calls };
}

export function explainOrder(setup: ClientSetup, calls: readonly (Write | Read)[]): Contradiction {
  return { anomaly: anomalies.order, calls: showCalls(setup, calls) };
}

/** Returns the contradiction of a read that has returned a text which was not written, or not to this key. */
export function explainInvented(read: Read, text: CallOutcome['foreign'] | number, like?: Write): Contradiction {
  const shown = typeof text === 'object' ? describeForeign(text) : text;
  const calls = [...(like === undefined ? [] : [showWrite(like)]), showRead(read, `returned ${shown}`)];
  return { anomaly: anomalies.invented, calls: calls.toSorted((one, other) => one.startMs - other.startMs) };
}

function describeForeign({ start, length }: NonNullable<CallOutcome['foreign']>): string {
  return `${JSON.stringify(start + (length > start.length ? '…' : ''))} (${plural(length, 'byte', 'bytes')})`;
}

export function explainForeignEvent(call: Watch, text: NonNullable<CallOutcome['foreign']>): Contradiction {
  return { anomaly: anomalies.uncaused, calls: [showWatch(call, `delivered ${describeForeign(text)}`)] };
}

/** Returns a contradiction between events and other calls. A watch is shown only through its events. */
export function explainWatch(
  { setup }: RecordedCalls,
  anomaly: string,
  parts: readonly (Write | Read | Watch | Delivery)[],
): Contradiction {
  const deliveries = [...new Set(parts)].filter((one) => 'event' in one);
  const others = parts.filter((one): one is Write | Read => !('event' in one) && !isWatch(one));
  const calls = [...showCalls(setup, others), ...deliveries.map(showDelivery)];
  return { anomaly, calls: calls.toSorted((one, other) => one.startMs - other.startMs) };
}

export function explainRepeated(read: Read, write: Write): Contradiction {
  const calls = [showWrite(write), showRead(read, `returned ${write.value} twice`)];
  return { anomaly: anomalies.repeated, calls: write.start < read.start ? calls : calls.reverse() };
}

/** `read` is the last of `times` that have found the queue empty. */
export function explainUndelivered(write: Write, read: Read, times: number): Contradiction {
  const calls = [showWrite(write), showRead(read, `found the queue empty, ${times} times by now`)];
  return { anomaly: anomalies.undelivered, calls };
}

/** Shows each call once, in the order of their starts. */
function showCalls(setup: ClientSetup, all: readonly (Write | Read)[], tooStale?: Read): ShownCall[] {
  const calls = [...new Set(all)].sort((one, other) => one.start - other.start);
  const values = calls.filter(isWrite).map(({ value }) => value);
  return calls.map((call) => {
    if (!isRead(call)) return showWrite(call);
    const remark = call === tooStale ? ', later than staleForMs allows' : '';
    return showRead(call, describeSeen(setup, call, values) + remark);
  });
}

/** Describes the result of a read, as far as it is about some values. */
function describeSeen({ kind }: ClientSetup, { seen }: Read, values: readonly number[]): string {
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

function showWrite(write: Write): ShownCall {
  const { client, server, name, key, value, old, startMs, endMs, error } = write;
  const written = isDelete(write) ? key : `${key} = ${value}`;
  const plain = `${name} ${key === '' ? value : written}`;
  const shown = { client, server, what: old === undefined ? plain : `swap ${key} from ${old} to ${value}`, startMs };
  if (isAcknowledged(write)) return { ...shown, outcome: 'acknowledged', endMs };
  return { ...shown, outcome: error === undefined ? 'no answer yet' : `unknown outcome (${error})` };
}

function showRead({ client, server, name, key, startMs, endMs }: Read, outcome: string): ShownCall {
  return { client, server, what: key === '' ? name : `${name} ${key}`, outcome, startMs, endMs };
}

function showDelivery({ call, from, event: { revision, key, value } }: Delivery): ShownCall {
  const what = `revision ${revision} (${value === 0 ? `delete ${key}` : `${key} = ${value}`})`;
  return showWatch(call, from === call.revision ? `began with ${what}` : `went from revision ${from - 1} to ${what}`);
}

function showWatch({ client, server, revision, startMs, endMs }: Watch, outcome: string): ShownCall {
  return { client, server, what: `watch from revision ${revision}`, outcome, startMs, endMs };
}
