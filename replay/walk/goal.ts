/** The goals of a walk through a trace: a time, a message, an actor's state or input, a fault. */

import type { IsolatedActor } from '../../engine/isolated-actor/isolated-actor.ts';
import { isIn, statesIn } from '../../engine/statechart/state-name.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import { messageId } from '../../protocol/message.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { StarPattern } from '../../protocol/star-pattern.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { bitsOf } from '../../trace/format/trace-index.ts';
import { outlineOf } from '../../trace/outline/trace-outline.ts';
import type { FaultMoment } from '../../trace/recorded-fault.ts';
import { activitiesOf } from '../actor/activities.ts';
import { findActorIn } from './addresses.ts';
import { receiverOf } from './record-index.ts';
import type { TraceCursor } from './trace-cursor.ts';
import { WalkError } from './walk-error.ts';

/** The syntax of goals, each with its meaning. */
export const goalWords = [
  ['92.3s', 'a time since the start; +5s and -5s are relative to here'],
  ['ACTOR#12', 'the message with this id'],
  ['ACTOR enters STATE', 'an actor enters a state, or one of its syncs or requests reaches a stage'],
  ['ACTOR takes TYPE', 'an actor receives a message of this type; * is a wildcard'],
  ['fault', 'a fault begins or ends'],
] as const;

/** A walk stops this many ms after a fault's time, so that its records have happened. */
const momentMs = 0.001;
const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Moves the cursor to a goal. Times and messages may lie behind it. @throws WalkError where it is not found */
export function walkUntil(cursor: TraceCursor, goal: string): void {
  if (isReached(cursor, goal)) return;
  const where = cursor.position === 0 ? 'in this trace' : 'from here on';
  const fix =
    cursor.position === 0 ? 'see what the actor does: next ACTOR' : 'it may be earlier: run "until 0s" and retry';
  throw new WalkError(`"${goal}" does not happen ${where}`, fix);
}

function isReached(cursor: TraceCursor, goal: string): boolean {
  const [, sign = '', number, unit = 's'] = /^([+-]?)(\d+(?:\.\d+)?)(ms|s|m|h)?$/.exec(goal) ?? [];
  if (number !== undefined) return cursor.goTo(timeOf(cursor, sign, Number(number) * (unitMs[unit] ?? 1)));
  if (goal === 'fault') return walkToFault(cursor);
  const [, from, seq] = /^(\S+)#(\d+)$/.exec(goal) ?? [];
  if (from !== undefined) return walkToMessage(cursor, from, Number(seq));
  const [, actor = '', verb, pattern = ''] = /^(\S+)\s+(enters|takes)\s+(\S.*)$/.exec(goal) ?? [];
  if (verb === undefined) {
    const ways = goalWords.map(([way]) => way).join(', ');
    throw new WalkError(`"${goal}" is not a valid stopping point`, `use one of: ${ways}`);
  }
  const address = findActorIn(cursor, actor);
  return verb === 'enters' ? walkToState(cursor, address, pattern) : walkToDelivery(cursor, address, pattern);
}

function timeOf({ beginMs, nowMs }: TraceCursor, sign: string, ms: number): number {
  if (sign === '') return beginMs + ms;
  return nowMs + (sign === '-' ? -ms : ms);
}

const hasFaults = ({ kinds }: { readonly kinds: number }) => (kinds & bitsOf(['fault.told'])) !== 0;

/** Returns the beginnings and ends of the faults in a trace of several hosts, as `troupe trace info` lists them. */
export function faultMomentsOf({ header, records }: TraceCursor): FaultMoment[] | undefined {
  if (header.source !== 'hosts') return undefined;
  const { moments } = outlineOf(records.reader);
  return moments
    .map(({ what, atMs }) => ({ what, atMs: Math.max(atMs, header.epochMs) + momentMs }))
    .sort((a, b) => a.atMs - b.atMs);
}

/** Each host records its own part of a fault, and none records an outage, so their traces go by the outline. */
function walkToFault(cursor: TraceCursor): boolean {
  const moments = faultMomentsOf(cursor);
  if (moments === undefined) return cursor.next(({ what }) => what === 'fault.told', hasFaults);
  const next = moments.find(({ atMs }) => atMs > cursor.nowMs);
  if (next === undefined) return false;
  cursor.goTo(next.atMs);
  cursor.nowMs = next.atMs;
  return true;
}

function walkToState(cursor: TraceCursor, address: string, state: string): boolean {
  let before: ReadonlySet<unknown> | undefined;
  let stateNames: readonly string[] = [];
  const isWanted = (solo: IsolatedActor | undefined) => {
    if (solo !== undefined && stateNames.length === 0) stateNames = namesIn(solo.definition);
    const now = solo === undefined ? new Set() : allIn(solo, state);
    const isNew = before !== undefined && [...now].some((one) => !before?.has(one));
    before = now;
    return isNew;
  };
  const actor = cursor.actor(address);
  isWanted(actor.at(cursor.position));
  const position = actor.seek(cursor.position, isWanted);
  if (position !== undefined) return cursor.goAfter(position);
  const unknown = state.split('.').find((name) => !stateNames.includes(name));
  if (unknown === undefined || stateNames.length === 0) return false;
  const close = closestWord(unknown, stateNames);
  const fix = close === undefined ? `its states are ${stateNames.join(', ')}` : `did you mean "${close}"?`;
  throw new WalkError(`${address} has no state "${unknown}"`, fix);
}

/** Returns the names of an actor's states, and of the stages of its syncs or requests. */
function namesIn({ machine, stages = {} }: ActorDefinition): string[] {
  return [...statesIn(machine), ...Object.values(stages).flatMap((table) => Object.keys(table))];
}

/** Returns what is in a state or at a stage: the actor itself, its syncs, its requests. */
function allIn(solo: IsolatedActor, state: string): ReadonlySet<unknown> {
  const { chart } = solo;
  const there = activitiesOf(solo).filter(({ stage }) => stage === state);
  return new Set([...(isIn(chart.value(solo), state) ? [solo.address] : []), ...there.map(({ source }) => source)]);
}

function walkToDelivery(cursor: TraceCursor, address: string, type: string): boolean {
  const pattern = new StarPattern(type);
  const isWanted = (record: TraceRecord) =>
    receiverOf(record) === address && record.what === 'message.delivered' && pattern.test(record.message.type);
  return cursor.next(isWanted, cursor.records.blocksOf(address));
}

function walkToMessage(cursor: TraceCursor, actor: string, seq: number): boolean {
  const from = findActorIn(cursor, actor);
  const sent = cursor.records.positionOfMessage(from, seq);
  if (sent === undefined) {
    throw new WalkError(`${messageId({ from, seq })} is not in this trace`, `next ${actor} shows what it does`);
  }
  return cursor.goAfter(arrivalOf(cursor, from, seq, sent));
}

/** Returns the position at which a message is delivered; where it never is, the position at which it was sent. */
function arrivalOf({ records }: TraceCursor, from: string, seq: number, sent: number): number {
  for (const { position, record } of records.from(sent, records.blocksOf(from))) {
    if (record.what !== 'message.delivered' && record.what !== 'message.dropped') continue;
    if (record.message.from === from && record.message.seq === seq) {
      return record.what === 'message.delivered' ? position : sent;
    }
  }
  return sent;
}
