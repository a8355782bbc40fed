/**
 * Checks what watches deliver: each change once, in the order in which it took effect, and none left out.
 *
 * The events of all watches make up one log, by their revisions. Each delivery also says that the log has nothing
 * between the event and the one before it in that watch. The log has to agree with that, and with the other calls.
 */

import type { CallOutcome, Contradiction, RegisterChange } from '../../../protocol/client-history.ts';
import {
  type Delivery,
  deletesOf,
  isDelete,
  proofOf,
  type Read,
  type RecordedCalls,
  type Watch,
  type Write,
} from './calls.ts';
import { anomalies, explainForeignEvent, explainWatch } from './contradictions.ts';
import type { Register } from './registers.ts';

interface LoggedEvent {
  readonly revision: number;
  readonly first: Delivery;
  /** The delivery that rules out the most revisions before it. */
  widest: Delivery;
  /** The calls that can have caused it, by their starts. Only the event of a delete can have more than one. */
  readonly causes: readonly [Write, ...Write[]];
}

export interface WatchLog {
  /** By their revisions. */
  readonly events: LoggedEvent[];
  /** The writes and deletes that are not among the causes of any event. */
  readonly unseen: Set<Write>;
  /** Those that are the only cause of one. */
  readonly eventOf: Map<Write, LoggedEvent>;
}

/** What the checker knows of a history. */
interface WatchedCalls extends RecordedCalls {
  readonly registers: ReadonlyMap<string, Register>;
  readonly watched: WatchLog;
}

export function emptyLog(): WatchLog {
  return { events: [], unseen: new Set(), eventOf: new Map() };
}

/** Adds the answer to a watch. A refusal because of compaction has no events, and so claims nothing. */
export function addWatch(calls: WatchedCalls, call: Watch, outcome: CallOutcome): Contradiction | undefined {
  if (outcome.foreign !== undefined) return explainForeignEvent(call, outcome.foreign);
  let from = call.revision;
  for (const event of outcome.events ?? []) {
    const contradiction = addDelivery(calls, { call, from, event });
    if (contradiction !== undefined) return contradiction;
    from = event.revision + 1;
  }
  return undefined;
}

function addDelivery(calls: WatchedCalls, delivery: Delivery): Contradiction | undefined {
  const { events } = calls.watched;
  const { revision, key, value } = delivery.event;
  if (revision < delivery.from) return explainWatch(calls, anomalies.backwards, [delivery]);
  const at = events.findLastIndex((one) => one.revision < revision) + 1;
  const before = events[at - 1];
  const known = events[at];
  if (known?.revision === revision && (known.first.event.key !== key || known.first.event.value !== value))
    return explainWatch(calls, anomalies.forked, [known.first, delivery]);
  const earlier = calls.watched.eventOf.get(calls.writes.get(value) as Write);
  if (earlier !== undefined && earlier.revision !== revision)
    return explainWatch(calls, anomalies.twice, [...earlier.causes, earlier.first, delivery]);
  if (before !== undefined && before.revision >= delivery.from)
    return explainWatch(calls, anomalies.skipped, [...certainCause(before), before.first, delivery]);
  if (known?.revision !== revision) return addEvent(calls, delivery, at) ?? findLeftOut(calls, at);
  if (delivery.from >= known.widest.from) return undefined;
  known.widest = delivery;
  return findLeftOut(calls, at);
}

/** Adds the event of a revision that no watch has delivered before, at its index in the log. */
function addEvent(calls: WatchedCalls, delivery: Delivery, at: number): Contradiction | undefined {
  const { events, unseen, eventOf } = calls.watched;
  const { revision, key } = delivery.event;
  const possible = possibleCauses(calls, delivery.event);
  const findConflict = (write: Write) =>
    events.find((other, i) =>
      i < at ? proofOf(calls.setup, write).end < other.causes[0].start : shownBy(calls, other).end < write.start,
    );
  const [cause, ...others] = possible.filter((write) => findConflict(write) === undefined);
  if (cause === undefined) {
    const last = possible.at(-1);
    if (last === undefined) return explainWatch(calls, anomalies.uncaused, [delivery]);
    const other = findConflict(last) as LoggedEvent;
    const shown = [last, proofOf(calls.setup, last), other.causes[0], shownBy(calls, other), other.first, delivery];
    return explainWatch(calls, anomalies.order, shown);
  }
  const event: LoggedEvent = { revision, first: delivery, widest: delivery, causes: [cause, ...others] };
  const next = events[at];
  if (next !== undefined && next.widest.from <= revision)
    return explainWatch(calls, anomalies.skipped, [...certainCause(event), delivery, next.widest]);
  events.splice(at, 0, event);
  for (const write of event.causes) unseen.delete(write);
  if (others.length === 0) eventOf.set(cause, event);
  return findStaleRead(calls, key);
}

function possibleCauses(calls: WatchedCalls, { key, value }: RegisterChange): Write[] {
  if (value === 0) return deletesOf(calls, key).filter((write) => !calls.watched.eventOf.has(write));
  const write = calls.writes.get(value);
  return write?.key === key && !isDelete(write) ? [write] : [];
}

function certainCause({ causes }: LoggedEvent): readonly Write[] {
  return causes.length === 1 ? causes : [];
}

/** Returns the call whose end shows first that an event has happened. */
function shownBy({ setup }: RecordedCalls, event: LoggedEvent): Write | Read | Watch {
  const [proof] = certainCause(event).map((write) => proofOf(setup, write));
  return proof !== undefined && proof.end < event.first.call.end ? proof : event.first.call;
}

/** Looks for a write without an event in the part of the log around an index, as far as that is known to be complete. */
function findLeftOut(calls: WatchedCalls, at: number): Contradiction | undefined {
  const { events, unseen } = calls.watched;
  const mayFollowGap = ({ widest }: LoggedEvent, i: number) => widest.from > (events[i - 1]?.revision ?? 0) + 1;
  const first = events.findLastIndex((one, i) => i <= at && mayFollowGap(one, i));
  const gap = events.findIndex((one, i) => i > at && mayFollowGap(one, i));
  const part = events.slice(Math.max(0, first), gap < 0 ? undefined : gap);
  const since = first < 0 ? -1 : Math.min(...part.map((one) => shownBy(calls, one).end));
  const until = Math.max(...part.map(({ causes }) => causes[0].start));
  for (const write of unseen) {
    const proof = proofOf(calls.setup, write);
    if (write.start < since || proof.end > until || !hasChangedKey(calls, write)) continue;
    const later = part.find(({ causes }) => causes[0].start > proof.end) as LoggedEvent;
    return explainWatch(calls, anomalies.skipped, [write, proof, later.causes[0], later.widest]);
  }
  return undefined;
}

/** A delete needs an event only if its key had a value for certain. */
function hasChangedKey(calls: WatchedCalls, write: Write): boolean {
  if (!isDelete(write)) return true;
  const endOf = (one: Write) => proofOf(calls.setup, one).end;
  const rivals = deletesOf(calls, write.key).filter((one) => one !== write && one.start < endOf(write));
  const emptiedAt = Math.max(-1, ...rivals.map(endOf));
  return [...(calls.registers.get(write.key)?.values() ?? [])].some(
    ({ write: one }) => one !== undefined && one.start > emptiedAt && endOf(one) < write.start,
  );
}

/** Looks for a read of a value that had been replaced by then, according to the log. */
export function findStaleRead(calls: WatchedCalls, key: string): Contradiction | undefined {
  const register = calls.registers.get(key);
  const events = calls.watched.events.filter(({ first }) => first.event.key === key);
  let replacing: LoggedEvent | undefined;
  // The empty register comes before all events.
  for (const event of [undefined, ...events].reverse()) {
    const version = event === undefined ? register?.get(0) : register?.get(certainCause(event)[0]?.value ?? -1);
    const read = version?.lastRead;
    if (replacing !== undefined && read !== undefined && shownBy(calls, replacing).end < read.from) {
      const shown = [event, replacing].flatMap((one) => (one === undefined ? [] : [...certainCause(one), one.first]));
      return explainWatch(calls, anomalies.disputed, [...shown, shownBy(calls, replacing), read]);
    }
    if (event !== undefined && shownBy(calls, event).end < (replacing ? shownBy(calls, replacing).end : Infinity))
      replacing = event;
  }
  return undefined;
}
