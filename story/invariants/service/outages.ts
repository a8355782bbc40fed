/** Judges the times in which clients have waited for a write, against what their story says that the system tolerates. */

import type { ClientsProgram } from '../../../protocol/client-history.ts';
import { listWords } from '../../../protocol/text/lists.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import type { RunWarning, WriteGap } from '../../outcome.ts';
import { type Demand, demands, type HealthPhase, type TimedFault } from './healthy-core.ts';
import { lengthOf, longer, type Period, type Wait } from './write-gaps.ts';

/** Unless the story sets a bound, it is this, or so many times the outage after a clean kill if that is longer. */
export const usualBoundMs = 20_000;
const margin = 5;

/** Clients notice a fault within this time. */
export const noticedMs = 2000;

export interface ServiceRecord extends Pick<ClientsProgram, 'tolerates' | 'recoveryMs'> {
  readonly waits: readonly Wait[];
  readonly phases: readonly HealthPhase[];
  readonly faults: readonly TimedFault[];
  /** The number of members. */
  readonly size: number;
}

export interface ServiceVerdict {
  readonly violation?: { readonly atMs: number; readonly what: string };
  readonly warning?: RunWarning;
}

/** A part of a wait in which the system could have served. */
interface Outage extends Wait {
  readonly whole: Wait;
  readonly phases: readonly HealthPhase[];
}

/** `measureKills` returns the longest time without a write when each member is killed in turn, if that can be measured. */
export function judgeService(record: ServiceRecord, measureKills: () => number | undefined): ServiceVerdict {
  const { tolerates, recoveryMs } = record;
  const leastMs = recoveryMs ?? usualBoundMs;
  const find = (counts: (phase: HealthPhase) => boolean) => findOutage(record, counts, leastMs);
  const upTo = (most: Demand) => find(({ demand }) => demand !== undefined && rankOf(demand) <= rankOf(most));
  const warn = (outage: Outage, remark: string): ServiceVerdict => ({
    warning: { name: 'outage', text: `The clients had ${describeOutage(record, outage)}. ${remark}` },
  });
  const promised = tolerates && upTo(tolerates);
  if (promised !== undefined) {
    const killMs = recoveryMs === undefined ? measureKills() : undefined;
    const boundMs = Math.max(leastMs, margin * (killMs ?? 0));
    const afterKill = killMs === undefined ? '' : `, where a clean kill costs ${formatSeconds(killMs)}`;
    const bound = `The bound is ${formatSeconds(boundMs)}${afterKill}`;
    if (lengthOf(promised) <= boundMs) return warn(promised, `${bound}. Set clients.recoveryMs for a tighter one.`);
    return { violation: { atMs: promised.fromMs + boundMs, what: `${describeOutage(record, promised)}. ${bound}` } };
  }
  if (tolerates !== 'nothing')
    for (const demand of demands) {
      const outage = upTo(demand);
      if (outage !== undefined) return warn(outage, remarks[demand]);
    }
  const unjudged = tolerates && find(({ demand, doubt }) => (demand ?? doubt) !== undefined);
  const doubt = unjudged?.phases.find((phase) => phase.doubt !== undefined)?.doubt;
  if (unjudged === undefined || doubt === undefined) return {};
  const text = `The clients had ${describeLength(unjudged.whole)}. That was not judged, since ${doubt}.`;
  return { warning: { name: 'outage', text } };
}

const remarks: Readonly<Record<Demand, string>> = {
  nothing: 'The run fails for this once the story sets clients.tolerates.',
  minority: 'If the system should serve then, set clients.tolerates to minority; if not, to nothing.',
  'partial-partitions':
    'A member had partial, one-way or bad links, which can stall a sound Raft. If the system should serve then, set clients.tolerates to partial-partitions.',
  'slow-members': 'A member was slow or had a wrong clock, which few systems promise to tolerate.',
};

function rankOf(demand: Demand): number {
  return demands.indexOf(demand);
}

/** Returns the longest outage whose phases all count, if it is longer than `leastMs`. */
function findOutage(record: ServiceRecord, counts: (phase: HealthPhase) => boolean, leastMs: number) {
  const { waits, phases } = record;
  let longest: Outage | undefined;
  for (const whole of waits.filter((one) => lengthOf(one) > leastMs)) {
    let stretch: HealthPhase[] = [];
    for (const phase of phases.filter((one) => overlaps(one, whole))) {
      stretch = counts(phase) ? [...stillCounting(record, stretch, phase), phase] : [];
      if (stretch[0] === undefined) continue;
      const fromMs = Math.max(stretch[0].fromMs, whole.fromMs);
      const untilMs = Math.min(phase.untilMs, whole.untilMs);
      longest = longer(longest, { ...whole, fromMs, untilMs, whole, phases: stretch });
    }
  }
  return longest !== undefined && lengthOf(longest) > leastMs ? longest : undefined;
}

/**
 * Returns the earlier phases that count with a new one: those in which the same majority was healthy. A story's own
 * bound has no margin for a second failover, so it starts again with each fault.
 */
function stillCounting(
  { recoveryMs, size }: ServiceRecord,
  earlier: readonly HealthPhase[],
  phase: HealthPhase,
): HealthPhase[] {
  if (recoveryMs !== undefined && phase.isNewTrouble) return [];
  let common = phase.core;
  const lastOther = earlier.findLastIndex(({ core }) => {
    common = common.filter((name) => core.includes(name));
    return size > 0 && common.length <= size / 2;
  });
  return earlier.slice(lastOther + 1);
}

/**
 * Returns a period with its faults, and the members that were healthy throughout. Its faults include those that have
 * ended just before, since a write can still succeed after the fault that stops the next ones.
 */
export function gapOf({ phases, faults, size }: ServiceRecord, period: Period): WriteGap {
  const [first, ...later] = phases.filter((phase) => overlaps(phase, period));
  const healthy = first?.healthy.filter((name) => later.every((phase) => phase.healthy.includes(name))) ?? [];
  const { fromMs, untilMs } = period;
  const near = faults.filter((fault) => overlaps(fault, { fromMs: fromMs - noticedMs, untilMs }));
  return { fromMs, untilMs, faults: [...new Set(near.map(({ what }) => what))], healthy, members: size };
}

function describeOutage(record: ServiceRecord, outage: Outage): string {
  const { whole, problem } = outage;
  const { healthy } = gapOf(record, outage);
  const { faults } = gapOf(record, whole);
  const part = lengthOf(whole) - lengthOf(outage) < 1000 ? '' : ` for ${formatSeconds(lengthOf(outage))} of that`;
  const who = `${listWords(healthy, namesMax)} ${healthy.length === 1 ? 'was healthy' : 'were healthy and connected'}`;
  const fault = faults.length === 0 ? '' : ` It came with ${listFaults(faults)}.`;
  return `${describeLength(whole)}, although ${who}${part}.${fault} The last error: ${problem}`;
}

function describeLength(period: Period): string {
  return `no write for ${formatSeconds(lengthOf(period))} from ${formatElapsed(period.fromMs)}`;
}

/** Describes a gap: `12 s from 0:20.0, with the fault "pause db-0"; healthy throughout: db-1 and db-2, of 3 members`. */
export function describeGap(gap: WriteGap): string {
  const { fromMs, faults, healthy, members } = gap;
  const cause = faults.length === 0 ? 'without a fault' : `with ${listFaults(faults)}`;
  const some = healthy.length === 0 ? 'no member' : `${listWords(healthy, namesMax)}, of ${members} members`;
  const who = members === 0 ? '' : `; healthy throughout: ${healthy.length === members ? 'all members' : some}`;
  return `${formatSeconds(lengthOf(gap))} from ${formatElapsed(fromMs)}, ${cause}${who}`;
}

const namesMax = 4;

function listFaults(faults: readonly string[]): string {
  const quoted = faults.map((what) => `"${what}"`);
  return `the ${faults.length === 1 ? 'fault' : 'faults'} ${listWords(quoted, namesMax)}`;
}

function formatSeconds(ms: number): string {
  return `${ms < 9950 ? (ms / 1000).toFixed(1) : Math.round(ms / 1000)} s`;
}

function overlaps(one: Period, other: Period): boolean {
  return one.fromMs < other.untilMs && other.fromMs < one.untilMs;
}
