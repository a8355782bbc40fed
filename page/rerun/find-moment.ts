/** Finds the next message of a type, or the next transition of an actor, in a trace. */

import type { TraceRecords } from '../../trace/trace-range.ts';
import { type FindRequest, type FoundMoment, lostMessages } from '../snapshot/recording-requests.ts';

/** How far before the moment the last state of an actor is looked for at first, in ms. */
const nearMs = 20_000;

/** Returns the next moment; undefined where there is none until the end. */
export function findMoment(reader: TraceRecords, request: FindRequest, epochMs: number): FoundMoment | undefined {
  const { afterMs, message, transition } = request;
  if (message !== undefined) return findMessage(reader, message, epochMs + afterMs, epochMs);
  if (transition === undefined) return undefined;
  const near = findTransition(reader, transition, afterMs - nearMs, afterMs, epochMs);
  const found = near === 'unknown' ? findTransition(reader, transition, 0, afterMs, epochMs) : near;
  return typeof found === 'number' ? { atMs: found } : undefined;
}

function findMessage(reader: TraceRecords, type: string, fromMs: number, epochMs: number): FoundMoment | undefined {
  const kind = type === lostMessages ? 'message.dropped' : 'message.delivered';
  for (const record of reader.records({ fromMs, kinds: [kind] })) {
    if (record.what !== kind || !isAfter(record.clockMs, fromMs)) continue;
    const { message, receiver, clockMs } = record;
    if (record.what === 'message.delivered' && message.type !== type) continue;
    const shown = record.what === 'message.dropped' ? `${message.type}, lost: ${record.why}` : type;
    return { atMs: clockMs - epochMs, message: { type: shown, from: message.from, to: receiver } };
  }
  return undefined;
}

/** Returns the time of the transition; `unknown` where the range does not have the state before it. */
function findTransition(
  reader: TraceRecords,
  address: string,
  fromMs: number,
  afterMs: number,
  epochMs: number,
): number | 'unknown' | undefined {
  const range = {
    fromMs: epochMs + fromMs,
    actors: (one: string) => one === address,
    kinds: ['actor.stepped'],
  } as const;
  let state: string | undefined;
  for (const record of reader.records(range)) {
    if (record.what !== 'actor.stepped' || record.address !== address) continue;
    const atMs = record.clockMs - epochMs;
    const newState = JSON.stringify(record.state);
    if (isAfter(atMs, afterMs) && newState !== state) return state === undefined && fromMs > 0 ? 'unknown' : atMs;
    state = newState;
  }
  return undefined;
}

/** Times are whole µs, and a sum of them can be off by less. */
function isAfter(ms: number, otherMs: number): boolean {
  return ms - otherMs > 0.0005;
}
