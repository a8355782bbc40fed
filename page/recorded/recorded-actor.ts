/**
 * What an actor of a trace did before a moment: its last transitions, its last messages, and the stages of its syncs or
 * requests. The trace has the level `full`.
 */

import type { AppContainerState } from '../../actors/node/container/app/state.ts';
import type { LoggedActivity } from '../../engine/activity-log.ts';
import type { SavedActor } from '../../engine/core/saved-actor.ts';
import { messageId } from '../../protocol/message.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { availableComponents } from '../../replay/rerun/recorded-addons.ts';
import { lifeOf } from '../../replay/walk/actor-life.ts';
import { containerLog } from '../../replay/walk/container-log.ts';
import { TraceCursor } from '../../replay/walk/trace-cursor.ts';
import type { TraceRecords } from '../../trace/trace-range.ts';
import {
  type ActorEvent,
  type ActorReport,
  endEvent,
  type ShownContainer,
  type ShownMachine,
} from '../snapshot/page-messages.ts';
import { recentEvents } from '../snapshot/recent-events.ts';
import { groupMembers } from '../snapshot/selected-address.ts';
import { lostEventOf, subjectOf } from '../watch/message-subject.ts';
import { machinesAfter, type TimedStep } from '../watch/program-machines.ts';
import { isContainer, shownContainer, unknownContainer } from '../watch/shown-containers.ts';

/** The transitions, and the messages, that are returned. */
const eachMax = 60;
/** The parts of the run that are read, one after the other, until there are enough events; in ms before the moment. */
const spansMs = [2_000, 20_000, 200_000, Number.POSITIVE_INFINITY];

/** All syncs and requests of so many ms before the moment are known. */
const activitiesMs = 2_000;
/** Records have whole µs. */
const halfUs = 0.0005;

/** Reports on the actors of one trace. */
export class RecordedActors {
  readonly #reader: TraceRecords;
  readonly #epochMs: number;
  readonly #cursor: TraceCursor | undefined;
  /** Whether an actor works on syncs or requests, by its address. */
  readonly #haveActivities = new Map<string, boolean>();

  constructor(reader: TraceRecords, epochMs: number) {
    this.#reader = reader;
    this.#epochMs = epochMs;
    if (reader.header !== undefined) this.#cursor = new TraceCursor(reader, reader.header);
  }

  /** Reports on an actor at a time in ms since the start, as the page wants it. An empty address has no report. */
  report(address: string, atMs: number): ActorReport | undefined {
    if (address === '') return undefined;
    const events = lastEventsOf(this.#reader, address, atMs, this.#epochMs);
    const members = groupMembers(address, this.#reader.index.actors.keys());
    const containers = this.#containersOf(members.filter(isContainer), atMs);
    return { address, events, members, activities: this.#activitiesOf(address, atMs), containers };
  }

  /** The containers handle their messages again, up to this moment. */
  #containersOf(addresses: readonly string[], atMs: number): ShownContainer[] {
    const cursor = this.#cursor;
    if (cursor === undefined || addresses.length === 0) return [];
    cursor.goTo(this.#epochMs + atMs + halfUs);
    return addresses.flatMap((address) => {
      const life = lifeOf(cursor, address);
      if (life === undefined) return [];
      const shown =
        life.actor === undefined || !life.isExact
          ? unknownContainer(address, 'Its log cannot be rebuilt from this trace; troupe trace walk tells why.')
          : shownContainer(life.actor.state as AppContainerState, containerLog(cursor, address, false));
      return [{ ...shown, machines: this.#machinesOf(address, atMs) }];
    });
  }

  /** Returns the machines inside a container that runs at a time. */
  #machinesOf(address: string, atMs: number): ShownMachine[] {
    const kinds = ['evidence.reported', 'actor.ended'] as const;
    const toMs = this.#epochMs + atMs + halfUs;
    let steps: TimedStep[] = [];
    for (const record of this.#reader.records({ toMs, kinds, actors: (one) => one === address })) {
      if (record.what === 'actor.ended' && record.address === address) steps = [];
      else if (
        record.what === 'evidence.reported' &&
        record.address === address &&
        record.evidence.type === 'statechart.stepped'
      )
        steps.push({ atMs: record.clockMs - this.#epochMs, step: record.evidence });
    }
    return machinesAfter(steps);
  }

  /** The trace has only messages: the actor handles them again, up to this moment. */
  #activitiesOf(address: string, atMs: number): readonly LoggedActivity[] {
    if (this.#cursor === undefined || !this.#hasActivities(address)) return [];
    const { records } = this.#cursor;
    const endMs = this.#epochMs + atMs + halfUs;
    const actor = this.#cursor.actor(address);
    const { recent } = actor.activitiesSince(records.firstAt(endMs - activitiesMs), records.firstAt(endMs));
    // Other code than the recorded one may do something else.
    return actor.difference === undefined ? recent : [];
  }

  #hasActivities(address: string): boolean {
    const known = this.#haveActivities.get(address);
    if (known !== undefined) return known;
    const kind = kindOf(this.#reader, address);
    const { definitions } = availableComponents(this.#reader.header);
    const has = definitions.some((definition) => definition.kind === kind && definition.activities !== undefined);
    this.#haveActivities.set(address, has);
    return has;
  }
}

/** Returns the kind of the first actor at an address. One that is older than the trace has its state there. */
function kindOf(reader: TraceRecords, address: string): string | undefined {
  for (const record of reader.records({ actors: (one) => one === address })) {
    if (record.what === 'actor.spawned' && record.address === address) return record.kind;
    if (record.what === 'actor.saved' && record.address === address) return (record.state as SavedActor).kind;
  }
  return undefined;
}

/** Returns the last events of an actor before a time in ms since the start. */
function lastEventsOf(reader: TraceRecords, address: string, atMs: number, epochMs: number): ActorEvent[] {
  let events: ActorEvent[] = [];
  for (const spanMs of spansMs) {
    const range = { fromMs: epochMs + atMs - spanMs, toMs: epochMs + atMs, actors: (one: string) => one === address };
    events = [];
    let state: unknown;
    for (const record of reader.records(range)) {
      const event = eventOf(record, address, epochMs);
      if (event === undefined || (event.is === 'transition' && JSON.stringify(event.state) === state)) continue;
      if (event.is === 'transition') state = JSON.stringify(event.state);
      events.push(event);
    }
    if (events.length >= 2 * eachMax) break;
  }
  return recentEvents(events, eachMax);
}

function eventOf(record: TraceRecord, address: string, epochMs: number): ActorEvent | undefined {
  const atMs = record.clockMs - epochMs;
  if (record.what === 'actor.stepped' && record.address === address)
    return { atMs, is: 'transition', event: record.event, state: record.state };
  if (record.what === 'actor.ended' && record.address === address)
    return { atMs, is: 'transition', event: endEvent, state: null };
  if (record.what === 'message.dropped') return lostEventOf(record.message, record.receiver, record.why, address, atMs);
  if (record.what !== 'message.delivered' && record.what !== 'message.sent') return undefined;
  const { message } = record;
  const { type, from, to, body } = message;
  const about = subjectOf(body);
  const event = {
    atMs,
    event: type,
    ...(about !== '' && { about }),
    ...(message.seq > 0 && { id: messageId(message) }),
  };
  if (record.what === 'message.sent') return from === address ? { ...event, is: 'sent', peer: to } : undefined;
  if (record.receiver === address) return { ...event, is: 'received', peer: from };
  return message.options?.via?.includes(address) ? { ...event, is: 'passed', peer: record.receiver } : undefined;
}
