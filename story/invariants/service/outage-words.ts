/** Puts outages into words. */

import { listWords } from '../../../protocol/text/lists.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import type { WriteGap } from '../../outcome.ts';
import { replayName } from './call-table.ts';
import type { Scope, Streak } from './failure-streaks.ts';
import type { HealthPhase, TimedFault } from './healthy-core.ts';
import { lengthOf, overlaps, type Period } from './periods.ts';

/** Clients notice a fault within this time. */
export const noticedMs = 2000;

const namesMax = 4;

/** The course of a run. */
interface Course {
  readonly phases: readonly HealthPhase[];
  readonly faults: readonly TimedFault[];
  readonly size: number;
}

/**
 * Returns a period with its faults, and the members that were healthy throughout. Its faults include those that have
 * ended just before, since a write can still succeed after the fault that stops the next ones.
 */
export function gapOf({ phases, faults, size }: Course, period: Period): WriteGap {
  const [first, ...later] = phases.filter((phase) => overlaps(phase, period));
  const healthy = first?.healthy.filter((name) => later.every((phase) => phase.healthy.includes(name))) ?? [];
  const { fromMs, untilMs } = period;
  const near = faults.filter((fault) => overlaps(fault, { fromMs: fromMs - noticedMs, untilMs }));
  return { fromMs, untilMs, faults: [...new Set(near.map(({ what }) => what))], healthy, members: size };
}

export function describeOutage(course: Course, outage: Streak & { readonly whole: Streak }): string {
  const { whole } = outage;
  const { failures } = outage.failures.length > 0 ? outage : whole;
  const { healthy } = gapOf(course, outage);
  const { faults } = gapOf(course, whole);
  const part = lengthOf(whole) - lengthOf(outage) < 1000 ? '' : ` for ${formatSeconds(lengthOf(outage))} of that`;
  const who = `${listWords(healthy, namesMax)} ${healthy.length === 1 ? 'was healthy' : 'were healthy and connected'}`;
  const fault = faults.length === 0 ? '' : ` It came with ${listFaults(faults)}.`;
  const { problem = 'a write took that long' } =
    failures.findLast(({ isUnmade }) => !isUnmade) ?? failures.at(-1) ?? {};
  const state = course.size === 0 ? 'there was no fault' : who;
  return `${describeStreak(whole)}, although ${state}${part}.${fault} The last error: ${problem}`;
}

/** Describes a streak: `no write of k3 at db-1 for 25 s from 0:20.0`. */
export function describeStreak(streak: Streak): string {
  return `no ${describeScope(streak.scope)} for ${formatSeconds(lengthOf(streak))} from ${formatElapsed(streak.fromMs)}`;
}

export function describeScope({ name = 'write', key, server }: Scope): string {
  const call = name === replayName ? 'watch of old events' : name;
  return [call, ...(key ? [`of ${key}`] : []), ...(server ? [`at ${server}`] : [])].join(' ');
}

/** Says which line of the story accepts an outage. */
export function describeAcceptance({ whole }: { readonly whole: Period }, needsFailover: boolean): string {
  const line = `"recoveryMs: ${10_000 * Math.ceil(lengthOf(whole) / 10_000 + 0.5)}"`;
  return needsFailover
    ? `If the system has no failover, write "tolerates: nothing" under clients; if it is this slow, ${line}`
    : `If the system is this slow, write ${line} under clients`;
}

/** Describes a gap: `12 s from 0:20.0, with the fault "pause db-0"; healthy throughout: db-1 and db-2, of 3 members`. */
export function describeGap(gap: WriteGap): string {
  const { fromMs, faults, healthy, members } = gap;
  const cause = faults.length === 0 ? 'without a fault' : `with ${listFaults(faults)}`;
  const some = healthy.length === 0 ? 'no member' : `${listWords(healthy, namesMax)}, of ${members} members`;
  const who = members === 0 ? '' : `; healthy throughout: ${healthy.length === members ? 'all members' : some}`;
  return `${formatSeconds(lengthOf(gap))} from ${formatElapsed(fromMs)}, ${cause}${who}`;
}

function listFaults(faults: readonly string[]): string {
  const quoted = faults.map((what) => `"${what}"`);
  return `the ${faults.length === 1 ? 'fault' : 'faults'} ${listWords(quoted, namesMax)}`;
}

export function formatSeconds(ms: number): string {
  return `${ms < 9950 ? (ms / 1000).toFixed(1) : Math.round(ms / 1000)} s`;
}
