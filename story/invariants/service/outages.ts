/**
 * Judges service during faults, by one rule: what works without faults works during those that are tolerated. It holds for
 * each kind of call and each key, at each healthy server that owes it, or else at any one.
 */

import type { Tolerance } from '../../../protocol/client-history.ts';
import type { RunWarning } from '../../outcome.ts';
import type { Attempt } from './call-table.ts';
import { findCallStreaks, isBadLuck, longestChainOf, retryMsMax, type Streak } from './failure-streaks.ts';
import { type Demand, demands, type HealthPhase, type TimedFault } from './healthy-core.ts';
import { describeAcceptance, describeOutage, describeStreak, formatSeconds, noticedMs } from './outage-words.ts';
import { lengthOf, longer, overlaps, type Period } from './periods.ts';
import type { Duties } from './roles.ts';

export interface ServiceRecord {
  readonly tolerates: Tolerance;
  readonly recoveryMs: number;
  /** Whether the story has set `recoveryMs`. */
  readonly hasOwnBound: boolean;
  readonly attempts: readonly Attempt[];
  readonly waits: readonly Streak[];
  readonly duties: Duties;
  readonly phases: readonly HealthPhase[];
  readonly faults: readonly TimedFault[];
  /** The number of members. */
  readonly size: number;
  /** The names of the members that each server stands for. */
  readonly membersOf: ReadonlyMap<string, readonly string[]>;
}

export interface ServiceVerdict {
  readonly violation?: { readonly atMs: number; readonly what: string };
  readonly warning?: RunWarning;
}

/** A part of a streak in which the servers could have served. */
export interface Outage extends Streak {
  readonly whole: Streak;
  readonly phases: readonly HealthPhase[];
}

export function judgeService(record: ServiceRecord): ServiceVerdict {
  const { tolerates, recoveryMs, waits } = record;
  const streaks = [...waits.filter((one) => lengthOf(one) > recoveryMs), ...streaksOfCalls(record, recoveryMs)];
  const find = (counts: (phase: HealthPhase) => boolean) => findOutage(record, streaks, counts);
  const upTo = (most: Demand) => find((phase) => isUpTo(most, phase));
  const broken = upTo(tolerates);
  if (broken !== undefined) {
    const accepted = describeAcceptance(broken, tolerates !== 'nothing' && upTo('nothing') === undefined);
    const what = `${describeOutage(record, broken)}. The bound is ${formatSeconds(recoveryMs)}. ${accepted}`;
    return { violation: { atMs: broken.fromMs + recoveryMs, what } };
  }
  const warn = (text: string): ServiceVerdict => ({ warning: { name: 'outage', text: `The clients had ${text}` } });
  for (const demand of tolerates === 'nothing' ? [] : (['partial-partitions', 'slow-members'] as const)) {
    const outage = upTo(demand);
    if (outage !== undefined) return warn(`${describeOutage(record, outage)}. ${remarks[demand]}`);
  }
  const unjudged = find(({ demand, caveat }) => (demand ?? caveat) !== undefined);
  const caveat = unjudged?.phases.find((phase) => phase.caveat !== undefined)?.caveat;
  return unjudged && caveat ? warn(`${describeStreak(unjudged.whole)}. That was not judged, since ${caveat}.`) : {};
}

/** Returns whether an outage that is not tolerated still goes on, far beyond the bound. */
export function isLastingOutage(record: ServiceRecord, nowMs: number): boolean {
  const { tolerates, recoveryMs, waits } = record;
  const leastMs = Math.max(3 * recoveryMs, 60_000);
  const lasts = (period: Period) => lengthOf(period) > leastMs && period.untilMs > nowMs - retryMsMax;
  const streaks = [...waits, ...streaksOfCalls(record, leastMs)].filter(lasts);
  const outage = findOutage(record, streaks, (phase) => isUpTo(tolerates, phase));
  return outage !== undefined && lasts(outage);
}

const remarks = {
  'partial-partitions':
    'A member had partial, one-way or bad links, which can stall a sound Raft. If the system should serve then, set clients.tolerates to partial-partitions.',
  'slow-members': 'A member was slow or had a wrong clock, which few systems promise to tolerate.',
} as const;

function streaksOfCalls({ attempts, faults }: ServiceRecord, leastMs: number): Streak[] {
  return findCallStreaks(attempts, Math.min(...faults.map(({ fromMs }) => fromMs)), leastMs);
}

function isUpTo(most: Demand, { demand }: HealthPhase): boolean {
  return demand !== undefined && demands.indexOf(demand) <= demands.indexOf(most);
}

/** Returns the longest outage beyond the bound whose phases all count, among those of the widest scope that has one. */
function findOutage(record: ServiceRecord, streaks: readonly Streak[], counts: (phase: HealthPhase) => boolean) {
  const widthOf = ({ scope: { name, key, server } }: Streak) =>
    (name === undefined ? 4 : 0) + (server === undefined ? 2 : 0) + (key === undefined ? 1 : 0);
  const outages = streaks.flatMap((streak) => outagesOf(record, streak, counts));
  return outages
    .filter((outage) => lengthOf(outage) > record.recoveryMs)
    .sort((one, other) => widthOf(other) - widthOf(one) || lengthOf(other) - lengthOf(one))
    .find((outage) => isOwed(record, outage));
}

function isOwed({ duties, attempts }: ServiceRecord, outage: Outage): boolean {
  const { name, server } = outage.scope;
  if (name === undefined) return true;
  if (isBadLuck(attempts, outage)) return false;
  return server === undefined || outage.failures.some((failure) => isOwedBy(duties, failure));
}

/** A server that accepts a watch owes its events, whatever its role is. */
export function isOwedBy(duties: Duties, failure: Attempt): boolean {
  return failure.silentSinceMs !== undefined || duties.isOwed(failure);
}

/** Returns the longest part of a streak whose phases count, if that may be beyond the bound. */
function outagesOf(record: ServiceRecord, whole: Streak, counts: (phase: HealthPhase) => boolean): Outage[] {
  let stretch: HealthPhase[] = [];
  let longest: Outage | undefined;
  for (const phase of record.phases.filter((one) => overlaps(one, whole))) {
    const isCounted = counts(phase) && canServe(record, whole.scope.server, phase);
    stretch = isCounted ? [...stillCounting(record, stretch, phase), phase] : [];
    if (stretch[0] === undefined) continue;
    const period = {
      fromMs: Math.max(stretch[0].fromMs, whole.fromMs),
      untilMs: Math.min(phase.untilMs, whole.untilMs),
    };
    if (lengthOf(period) <= record.recoveryMs) continue;
    longest = longer(longest, { ...whole, ...shownPartOf(record, whole, period, stretch), whole, phases: stretch });
  }
  return longest === undefined ? [] : [longest];
}

/** Returns whether a server leads to a healthy member; without one, whether any server does. */
function canServe(record: ServiceRecord, server: string | undefined, phase: HealthPhase): boolean {
  const { core, starting, demand } = phase;
  if (server === undefined) return [...record.membersOf.keys()].some((one) => reaches(record, one, core));
  const members = record.membersOf.get(server) ?? [];
  if (members.length === 0) return demand === 'nothing';
  return members.some((name) => core.includes(name) && !starting.includes(name));
}

function reaches({ membersOf }: ServiceRecord, server: string, core: readonly string[]): boolean {
  const members = membersOf.get(server) ?? [];
  return members.length === 0 || members.some((name) => core.includes(name));
}

/**
 * Returns the part of a period that the calls to healthy servers prove. One server may be a follower, so a kind of call is out
 * everywhere only for as long as each of them has failed it. One call that is lost proves no more than a short timeout does.
 */
function shownPartOf(record: ServiceRecord, streak: Streak, period: Period, phases: readonly HealthPhase[]) {
  const { scope, last } = streak;
  const isHealthy = (server: string) => phases.every(({ core }) => reaches(record, server, core));
  const isShown = (one: Attempt) => overlaps(one, period) && isHealthy(one.server) && isTelling(record, one);
  const failures = streak.failures.filter(isShown);
  const servers = scope.server === undefined ? [...record.membersOf.keys()].filter(isHealthy) : [scope.server];
  const periodAt = (server: string) => {
    const own = failures.filter((one) => one.server === server);
    const { fromMs = 0, untilMs = 0 } = own[0] ?? {};
    return { fromMs: Math.max(fromMs, untilMs - noticedMs), untilMs: own.at(-1)?.untilMs ?? 0 };
  };
  const parts =
    scope.name === undefined
      ? [longestChainOf([...failures, ...(last && isShown(last) ? [last] : [])])]
      : servers.map(periodAt);
  return {
    fromMs: Math.max(period.fromMs, ...parts.map((part) => part?.fromMs ?? 0)),
    untilMs: Math.min(period.untilMs, ...parts.map((part) => part?.untilMs ?? 0)),
    failures,
  };
}

/** A watch that has been silent since its server had a fault may only have a dead connection. */
function isTelling(record: ServiceRecord, { silentSinceMs, server, untilMs }: Attempt): boolean {
  if (silentSinceMs === undefined) return true;
  const since = record.phases.filter((phase) => overlaps(phase, { fromMs: silentSinceMs, untilMs }));
  const members = record.membersOf.get(server) ?? [];
  return since.every(({ core, demand }) => demand === 'nothing' || members.every((name) => core.includes(name)));
}

/**
 * Returns the earlier phases that count with a new one: those in which the same majority was healthy. A story's own
 * bound has no margin for a second failover, so it starts again with each fault.
 */
function stillCounting(
  { hasOwnBound, size }: ServiceRecord,
  earlier: readonly HealthPhase[],
  phase: HealthPhase,
): HealthPhase[] {
  if (hasOwnBound && phase.isNewTrouble) return [];
  let common = phase.core;
  const lastOther = earlier.findLastIndex(({ core }) => {
    common = common.filter((name) => core.includes(name));
    return size > 0 && common.length <= size / 2;
  });
  return earlier.slice(lastOther + 1);
}
