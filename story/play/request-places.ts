/** Decides where requests count: in which phase of a fault, in which change, and in which window of time. */

import { type LateResults, wholeSecond } from '../../actors/outside/traffic/measurements.ts';
import { quantileMs } from '../../protocol/latency-buckets.ts';
import type { FailureKind, TrafficSecond } from '../../protocol/messages/traffic.ts';
import type { FaultPhase } from '../format/condition-fields.ts';
import type { CauseCounts } from './causes/cause-counts.ts';
import { type ChangePeriod, type ChangePosition, positionFinder } from './change-periods.ts';
import type { FaultPhases } from './phase-times.ts';

/** The results of a flow by the second in which requests were sent, and again those that ended in a later one. */
export interface FlowResults {
  readonly seconds: readonly TrafficSecond[];
  readonly late: readonly LateResults[];
}

/** The faults and changes of a run. */
export interface RunPhases {
  readonly faultPhases: FaultPhases;
  readonly changePeriods: { readonly all: readonly ChangePeriod[] };
}

/** Requests that count in one second, with its place among the faults and the changes. */
export interface PlacedSecond extends ChangePosition {
  readonly second: TrafficSecond;
  readonly causes: CauseCounts | undefined;
  readonly phase: FaultPhase;
}

/** Returns the phase of a second. The second in which the fault begins and the one in which it heals belong to it. */
export function phaseOf(second: number, { faultAt, routedAt }: FaultPhases): FaultPhase {
  if (faultAt === undefined || second + 1000 <= faultAt) return 'before';
  return routedAt !== undefined && second >= routedAt ? 'after' : 'fault';
}

/**
 * Returns the results of the requests that have ended in the seconds from a time on, whenever they were sent: one that
 * times out after a minute would otherwise be in no shorter window. It searches from the end.
 */
export function endedSince({ seconds, late }: FlowResults, fromMs: number): FlowResults {
  const recent = late.slice(late.findLastIndex(({ endedAt }) => endedAt < fromMs) + 1);
  const sent = seconds.slice(seconds.findLastIndex(({ at }) => at < fromMs) + 1);
  return { seconds: [...mergeSeconds(recent.filter(({ at }) => at < fromMs)), ...sent], late: recent };
}

/**
 * Returns the requests that are overdue, as if they timed out now: those that have waited more than a second, and twice
 * as long as the slowest answer before the first fault or change. `sentTimes` are those of all requests in flight.
 * Without this, a long timeout would hide all requests that hang.
 */
export function overdueRequests(
  seconds: readonly TrafficSecond[],
  sentTimes: readonly number[],
  { faultPhases: { faultAt = Number.POSITIVE_INFINITY }, changePeriods }: RunPhases,
  now: number,
): LateResults[] {
  const old = sentTimes.filter((sentAt) => now - sentAt > 1000);
  if (old.length === 0) return [];
  const calmUntil = Math.min(faultAt, changePeriods.all[0]?.beganAt ?? faultAt);
  const calm = seconds.filter(({ at, ok }) => ok > 0 && at + 1000 <= calmUntil);
  const usual = calm.length > 0 ? calm : seconds;
  const slowestMs = usual.reduce((most, { latency }) => Math.max(most, quantileMs(latency, 1) || 0), 0);
  const timedOut = old
    .filter((sentAt) => now - sentAt > 2 * slowestMs)
    .map((sentAt) => ({ at: wholeSecond(sentAt), ok: 0, failed: 1, failures: { timeout: 1 }, latency: {} }));
  return mergeSeconds(timedOut).map((second) => ({ ...second, endedAt: wholeSecond(now) }));
}

/** Adds up the results that have the same second, and sorts them. */
export function mergeSeconds(all: readonly TrafficSecond[]): TrafficSecond[] {
  const bySecond = new Map<number, TrafficSecond>();
  for (const one of all) {
    const before = bySecond.get(one.at);
    bySecond.set(one.at, before === undefined ? one : combined(before, one, 1));
  }
  return [...bySecond.values()].sort((a, b) => a.at - b.at);
}

/** Returns results with their places, in order. `causesOf` returns the causes of the failures of a second. */
export function placeSeconds(
  { seconds, late }: FlowResults,
  phases: RunPhases,
  causesOf: (second: number) => CauseCounts | undefined,
): PlacedSecond[] {
  const placeOf = placeFinder(phases);
  const moved = new Map<number, TrafficSecond[]>();
  for (const one of late) {
    const at = placeOf(one);
    if (at !== one.at) moved.getOrInsert(one.at, []).push({ ...one, at });
  }
  const all = seconds.flatMap((second) => {
    const others = mergeSeconds(moved.get(second.at) ?? []);
    const parts = [others.reduce((rest, one) => combined(rest, one, -1), second), ...others];
    // Causes are known only for the whole second.
    const worst = parts.reduce((a, b) => (b.failed > a.failed ? b : a));
    return parts.map((part) => ({ second: part, causes: part === worst ? causesOf(second.at) : undefined }));
  });
  const positionOf = positionFinder(phases.changePeriods.all);
  return all
    .sort((a, b) => a.second.at - b.second.at)
    .map(({ second, causes }) => ({
      second,
      causes,
      phase: phaseOf(second.at, phases.faultPhases),
      ...positionOf(second.at),
    }));
}

/**
 * Returns a function that finds the second in which requests count. That is the one in which they were sent, unless a
 * fault or change began while they were in flight. Requests that have been through the startup, a fault or a whole
 * change stay there: what comes later is not why they have waited.
 */
function placeFinder({ faultPhases, changePeriods }: RunPhases): (results: LateResults) => number {
  const secondsOf = (times: readonly (number | undefined)[], offsetMs: number) =>
    new Set(times.flatMap((ms) => (ms === undefined ? [] : wholeSecond(ms + offsetMs))));
  const begins = secondsOf([faultPhases.faultAt, ...changePeriods.all.map(({ beganAt }) => beganAt)], 0);
  const lasts = secondsOf([faultPhases.startedAt, ...changePeriods.all.map(({ settledAt }) => settledAt)], -0.001);
  return ({ at, endedAt }) => {
    let place = at;
    for (let second = at; second <= endedAt && phaseOf(place, faultPhases) !== 'fault'; second += 1000) {
      if (begins.has(second)) place = second;
      if (lasts.has(second)) break;
    }
    return place;
  };
}

/** Returns the results of a second with others added to them, or with the factor -1 taken from them. */
function combined(second: TrafficSecond, other: TrafficSecond, factor: 1 | -1): TrafficSecond {
  const sumOf = <Key extends FailureKind | number>(...[own, more]: Partial<Record<Key, number>>[]) => {
    const sum = { ...own } as Record<Key, number>;
    for (const [key, count] of Object.entries(more ?? {}) as [Key, number][]) {
      sum[key] = (sum[key] ?? 0) + factor * count;
      if (sum[key] === 0) delete sum[key];
    }
    return sum;
  };
  return {
    ...second,
    ok: second.ok + factor * other.ok,
    failed: second.failed + factor * other.failed,
    failures: sumOf(second.failures, other.failures),
    latency: sumOf(second.latency, other.latency),
  };
}
