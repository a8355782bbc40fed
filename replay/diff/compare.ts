/** The comparison of two traces: where their runs diverge, and what each did differently. */

import { deepEqual } from '../../protocol/deep-equal.ts';
import type { FieldDifference } from '../../protocol/field-differences.ts';
import { messageId } from '../../protocol/message.ts';
import type { RequestTarget } from '../../protocol/messages/api.ts';
import { dropReasons } from '../../protocol/trace/drop-reasons.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { causeChainOf } from '../../trace/causality.ts';
import type { TraceReader } from '../../trace/trace-reader.ts';
import { type ActorDifference, differingActors } from './actor-differences.ts';
import { Alignment, type AlignmentRules, type CausePosition, type Divergence } from './alignment.ts';
import type { CausalEvent } from './causal-event.ts';
import { differingFields, exactComparison } from './fields.ts';
import { differingObjects, type ObjectDifference } from './object-differences.ts';
import { pairObjects } from './object-pairs.ts';
import { RunReader } from './run-reader.ts';
import { differingSetUps, type SetUpDifference } from './set-up-differences.ts';
import { diffTimelines, type TimelineDifference } from './timeline-differences.ts';
import { type TrafficDifference, trafficOfBoth } from './traffic-totals.ts';

/** The first point where two runs diverge, and why. */
export interface FirstDifference extends Omit<Divergence, 'causes'> {
  /** The fields that differ, where both runs sent the same message with other content. */
  readonly fields: readonly FieldDifference[];
  /** What led there in each run, from an input or a timer on; empty where nothing in that run did. */
  readonly causes: readonly [readonly TraceRecord[], readonly TraceRecord[]];
}

/** All differences between two traces. The first value of each pair is the first trace's. */
export interface TraceDifference {
  /** Whether both did the same at the same times, to the last message. */
  readonly isSame: boolean;
  readonly setUp: readonly SetUpDifference[];
  /** ms since the beginning up to which both are the same to the µs; undefined where they are the same to the end. */
  readonly sameUntilMs: number | undefined;
  /** Undefined where both did the same, perhaps at other times. */
  readonly first: FirstDifference | undefined;
  readonly happened: readonly TimelineDifference[];
  readonly actors: readonly ActorDifference[];
  readonly objects: readonly ObjectDifference[];
  /** Empty where the runs are the same. */
  readonly traffic: readonly TrafficDifference[];
  /** How long each run lasted, in ms; below it, how many messages each had. */
  readonly lastedMs: readonly [number, number];
  readonly messages: readonly [number, number];
}

/** Compares two traces that contain messages, up to `toMs` after their beginning. */
export function compareTraces(a: TraceReader, b: TraceReader, { toMs }: { toMs?: number } = {}): TraceDifference {
  const runs = [new RunReader(a, toMs), new RunReader(b, toMs)] as const;
  const haveSameStart = a.header?.seed === b.header?.seed && runs[0].beginMs === runs[1].beginMs;
  const { divergence, sameUntilMs } = findDivergence(...runs, haveSameStart ? strictRules : lenientRules);
  for (const run of runs) while (run.next !== undefined) run.read();
  const [first, second] = runs;
  const objects = pairObjects(first.objects.lifetimes, second.objects.lifetimes);
  return {
    isSame: sameUntilMs === undefined,
    setUp: a.header === undefined || b.header === undefined ? [] : differingSetUps(a.header, b.header),
    sameUntilMs,
    first:
      divergence &&
      explainDivergence(divergence, [
        { reader: a, beginMs: first.beginMs },
        { reader: b, beginMs: second.beginMs },
      ]),
    happened: diffTimelines(first.timeline.entries, second.timeline.entries),
    actors: differingActors(first.actors, second.actors, objects),
    objects: differingObjects(objects),
    traffic:
      sameUntilMs === undefined
        ? []
        : trafficOfBoth(a, b, new Set([...first.generators, ...second.generators]), toMs ?? Number.POSITIVE_INFINITY),
    lastedMs: [first.lastMs, second.lastMs],
    messages: [first.messages, second.messages],
  };
}

interface TracedRun {
  readonly reader: TraceReader;
  readonly beginMs: number;
}

function explainDivergence(
  { atMs, acts, causes }: Divergence,
  [a, b]: readonly [TracedRun, TracedRun],
): FirstDifference {
  const [[first], [second]] = acts;
  const fields = first?.key === second?.key ? differingBodyFields(first, second) : [];
  return { atMs, acts, fields, causes: [causeChainTo(causes[0], a), causeChainTo(causes[1], b)] };
}

/** Returns a cause with everything that led to it. */
function causeChainTo(cause: CausePosition | undefined, { reader, beginMs }: TracedRun): readonly TraceRecord[] {
  if (cause === undefined) return [];
  const { id, byMs } = cause;
  const hash = id.lastIndexOf('#');
  const within = reader.index.blocks.findLastIndex(({ fromMs }) => fromMs <= beginMs + byMs) + 1;
  return causeChainOf(reader, { from: id.slice(0, hash), seq: Number(id.slice(hash + 1)) }, within).records;
}

/** Returns the differing fields that count; where there are none, all that differ. */
function differingBodyFields(first: CausalEvent | undefined, second: CausalEvent | undefined): FieldDifference[] {
  const [one, other] = [first, second].map((act) =>
    act?.record.what === 'message.sent' ? act.record.message.body : {},
  );
  const fields = differingFields(one, other);
  return fields.length > 0 ? fields : differingFields(one, other, exactComparison);
}

/** Rules for runs with the same seed and the same beginning: every difference counts. */
const strictRules: AlignmentRules = {
  toleranceMs: 0,
  matters: () => true,
  hasOtherContent: (event, other) =>
    event.record.what === 'message.sent' &&
    other.record.what === 'message.sent' &&
    !deepEqual(event.record.message.body, other.record.message.body),
};

/**
 * Rules for runs with different seeds or beginnings. In each run other messages cross, are late and are sent again.
 * What counts is what the actors decide.
 */
const lenientRules: AlignmentRules = {
  toleranceMs: 2_000,
  matters: (event, same) => {
    if (event.record.what === 'message.dropped') return event.record.why === dropReasons.fault;
    // The same write once more is a retry.
    if (event.record.what === 'message.sent')
      return isDecidingWrite(event.record) && (same === undefined || isDifferentWrite(event, same));
    return true;
  },
  hasOtherContent: isDifferentWrite,
};

function isDifferentWrite(event: CausalEvent, other: CausalEvent): boolean {
  return (
    isDecidingWrite(event.record) &&
    isDecidingWrite(other.record) &&
    differingFields(event.record.message.body, other.record.message.body).length > 0
  );
}

/** Returns whether a record is an API write that decides something, unlike status, Events and renewed Leases. */
function isDecidingWrite(record: TraceRecord): record is TraceRecord & { readonly what: 'message.sent' } {
  if (record.what !== 'message.sent' || !/^object\.(create|replace|patch|delete)/.test(record.message.type))
    return false;
  const { resource, subresource } = record.message.body as RequestTarget;
  return subresource !== 'status' && !/^(events|leases)/.test(resource);
}

/** The result of reading two runs side by side. */
interface DivergenceResult {
  /** Undefined where both did the same, perhaps at other times. */
  readonly divergence: Divergence | undefined;
  /** ms since the beginning up to which both are the same to the µs; undefined where they are the same to the end. */
  readonly sameUntilMs: number | undefined;
}

/**
 * Reads both runs up to the point where they diverge by the given rules, or to the end: there the first event differs
 * although its cause was the same.
 */
function findDivergence(a: RunReader, b: RunReader, measure: AlignmentRules): DivergenceResult {
  const sameUntilMs = readWhileSame(a, b);
  if (a.next === undefined && b.next === undefined) return { divergence: undefined, sameUntilMs: undefined };
  const alignment = new Alignment(measure);
  while (a.next !== undefined || b.next !== undefined) {
    const isA = a.nextMs <= b.nextMs;
    const act = (isA ? a : b).readEvent();
    if (act === undefined) continue;
    alignment.add(isA ? 0 : 1, act);
    if (alignment.firstDivergence !== undefined) return { divergence: alignment.firstDivergence, sameUntilMs };
  }
  return { divergence: alignment.finish(), sameUntilMs };
}

/** Reads on while both runs have the same records at the same times. Returns the time of the last one. */
function readWhileSame(a: RunReader, b: RunReader): number {
  while (a.next !== undefined && b.next !== undefined && a.nextMs === b.nextMs && isSameRecord(a.next, b.next)) {
    a.read();
    b.read();
  }
  return a.lastMs;
}

/** Returns whether two records are the same. The settings of a spawned actor are compared with the set-up instead. */
function isSameRecord(one: TraceRecord, other: TraceRecord): boolean {
  if (one.what === 'actor.spawned' && other.what === 'actor.spawned') {
    return one.address === other.address && one.kind === other.kind && one.incarnation === other.incarnation;
  }
  if (one.what === 'message.delivered' && other.what === 'message.delivered') {
    // The content was compared when the message was sent.
    return one.receiver === other.receiver && messageId(one.message) === messageId(other.message);
  }
  return deepEqual(one, other);
}
