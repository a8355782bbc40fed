/** Puts together how the clients of a story were served, and which of their servers could have served. */

import { promiseOf, withDefaults } from '../../../protocol/client-history.ts';
import type { CallRates, WriteGap } from '../../outcome.ts';
import type { FaultInjection } from '../../play/fault-record.ts';
import type { ClientRun } from '../clients/client-run.ts';
import type { ClientRuns } from '../clients/client-runs.ts';
import { type Attempt, isDataCall } from './call-table.ts';
import { findWriteWaits } from './failure-streaks.ts';
import { isHitBy, phasesOf, sizeOf, type TimedFault, withDowntime } from './healthy-core.ts';
import type { LatePackets } from './late-packets.ts';
import { gapOf, noticedMs } from './outage-words.ts';
import { isLastingOutage, judgeService, type ServiceRecord, type ServiceVerdict } from './outages.ts';
import { longer, type Period } from './periods.ts';
import type { Party, ServedSystem } from './pod-lives.ts';

export interface ServiceResults {
  readonly longestGap: WriteGap | undefined;
  /** How long the clients have waited for a write after the end of the last fault. */
  readonly recoveryMs: number;
  judge(): ServiceVerdict[];
  /** Returns whether an outage that fails the run still goes on, so that to wait longer would show nothing new. */
  hasLastingOutage(): boolean;
  findRates(): CallRates;
}

/** The rates of a long run have wider steps. */
const stepsMax = 300;

export function findServiceResults(
  clients: ClientRuns,
  injections: readonly FaultInjection[],
  endMs: number,
): ServiceResults {
  const faults = timedFaultsOf(injections, clients.latePackets, endMs);
  const records = [...clients.runs].map(([address, run]) => recordOf(clients, address, run, faults, endMs));
  const healedMs = faults.reduce((latest, { untilMs }) => Math.max(latest, untilMs), 0);
  const waits = records.flatMap(({ waits }) => waits);
  const late = waits.filter(({ fromMs, failures }) => failures.length > 0 && fromMs < healedMs + noticedMs);
  const gaps = records.flatMap((record) => {
    const gap = longestGapOf(record.attempts, endMs);
    return gap === undefined ? [] : gapOf(record, gap);
  });
  return {
    recoveryMs: late.reduce((most, { untilMs }) => Math.max(most, untilMs - healedMs), 0),
    longestGap: gaps.reduce<WriteGap | undefined>(longer, undefined),
    judge: () => records.map(judgeService),
    hasLastingOutage: () => records.some((record) => isLastingOutage(record, endMs)),
    findRates: () =>
      ratesOf(
        records.flatMap(({ attempts }) => attempts),
        endMs,
      ),
  };
}

function recordOf(
  clients: ClientRuns,
  address: string,
  run: ClientRun,
  faults: readonly TimedFault[],
  endMs: number,
): ServiceRecord {
  const { settings, table } = run;
  const { servers, adapter } = withDefaults(settings);
  const { attempts } = table;
  const found = clients.pods.findSystem([...servers, adapter], address);
  const membersOf = new Map(
    servers.map((server) => [server, clients.pods.namesBehind(settings.adapter ?? server, address)]),
  );
  const writesAt = ({ name }: Party) =>
    attempts.filter(({ isWrite, problem, server }) => isWrite && !problem && membersOf.get(server)?.includes(name));
  const system: ServedSystem = {
    ...found,
    members: found.members.map((member) => withDiskErrors(member, faults, () => writesAt(member))),
  };
  return {
    ...promiseOf(settings),
    hasOwnBound: settings.recoveryMs !== undefined,
    attempts,
    waits: findWriteWaits(attempts),
    duties: clients.dutiesOf(run),
    phases: phasesOf(system, faults, endMs),
    faults: faults.map((fault) => withDowntime(fault, system)),
    size: sizeOf(system),
    membersOf,
  };
}

/** After a disk error, a server may refuse all writes until it is restarted. */
function withDiskErrors(member: Party, faults: readonly TimedFault[], findWrites: () => readonly Attempt[]): Party {
  const waits = faults.flatMap((fault) => {
    const { untilMs: healedMs, hasDiskErrors } = fault;
    const run = member.runs.findLast(({ fromMs }) => fromMs < healedMs);
    if (!hasDiskErrors || !isHitBy(member, fault) || run === undefined || !Number.isFinite(run.untilMs)) return [];
    const hasRecovered = findWrites().some(({ fromMs, untilMs }) => fromMs > healedMs && untilMs < run.untilMs);
    return hasRecovered || run.untilMs < healedMs ? [] : { fromMs: healedMs, untilMs: run.untilMs };
  });
  return { ...member, delays: [...member.delays, ...waits] };
}

function timedFaultsOf(injections: readonly FaultInjection[], latePackets: LatePackets, endMs: number): TimedFault[] {
  const faults = injections.flatMap(({ what, atMs, effects }) =>
    effects.map(({ reach, diskHarm, untilMs = Number.POSITIVE_INFINITY }) => ({
      what,
      reach,
      fromMs: atMs,
      untilMs,
      hasDiskErrors: diskHarm === 'errors',
    })),
  );
  const isHealed = faults.every(({ untilMs }) => Number.isFinite(untilMs));
  return faults.map((fault) => {
    const { reach } = fault;
    if (reach?.to === undefined) return fault;
    return { ...fault, reach: { ...reach, lingersMs: latePackets.delayAfter(fault, isHealed ? undefined : endMs) } };
  });
}

/** Returns the longest time from an acknowledged write to the next, or to the end of the run. */
function longestGapOf(attempts: readonly Attempt[], endMs: number): Period | undefined {
  const timesMs = attempts.flatMap(({ isWrite, problem, untilMs }) =>
    isWrite && problem === undefined ? untilMs : [],
  );
  return timesMs
    .map((fromMs, i) => ({ fromMs, untilMs: timesMs[i + 1] ?? endMs }))
    .reduce<Period | undefined>(longer, undefined);
}

function ratesOf(attempts: readonly Attempt[], endMs: number): CallRates {
  const stepMs = 1000 * Math.max(1, Math.ceil(endMs / 1000 / stepsMax));
  const served = attempts.filter(({ name, problem }) => problem === undefined && isDataCall(name));
  const count = (some: readonly Attempt[]) => {
    const sums = Array.from({ length: Math.floor(endMs / stepMs) + 1 }, () => 0);
    for (const step of some.map(({ untilMs }) => Math.floor(untilMs / stepMs))) sums[step] = (sums[step] ?? 0) + 1;
    return sums;
  };
  return { stepMs, succeeded: count(served), written: count(served.filter(({ isWrite }) => isWrite)) };
}
