/**
 * Divides a run into phases, and finds the healthy core of each: the members that run, have no fault, and reach each
 * other and the clients. As in TigerBeetle's simulator, a core that is a majority must serve while the rest stays broken.
 */

import type { Tolerance } from '../../../protocol/client-history.ts';
import type { FaultEnd, FaultReach } from '../../play/fault-record.ts';
import { covers, overlaps, type Period } from './periods.ts';
import type { Party, ServedSystem } from './pod-lives.ts';

export interface TimedFault extends Period {
  /** As in the timeline. */
  readonly what: string;
  readonly reach: FaultReach | undefined;
  readonly hasDiskErrors?: boolean;
}

/** What a system may have to tolerate, from the least to the most. No story can promise the last. */
export const demands = ['nothing', 'minority', 'partial-partitions', 'slow-members'] as const;
export type Demand = Tolerance | 'slow-members';

export interface HealthPhase extends Period {
  /** The names of the members that are healthy and connected. */
  readonly healthy: readonly string[];
  /** Those of them for which nothing has to be waited any more, such as a lost packet or the DNS. */
  readonly core: readonly string[];
  /** The members that have not been ready since their start. */
  readonly starting: readonly string[];
  /** What a system must tolerate to serve now; undefined if none can be expected to. */
  readonly demand: Demand | undefined;
  /** Why it is not known whether the system can serve. */
  readonly caveat: string | undefined;
  /** Whether it begins with a new fault or the end of a member, after which a system may have to start over. */
  readonly isNewTrouble: boolean;
}

/** A server that is still starting owes nothing, for up to this long. */
export const startMsMax = 60_000;
/** The cluster gets this long to get over a fault of one of its components. */
const settleMs = 30_000;

/** Returns the most members that a system had at once. */
export function sizeOf({ members }: ServedSystem): number {
  return Math.max(0, ...members.map(({ createdMs }) => members.filter((one) => exists(one, createdMs)).length));
}

/** Returns the phases of a run, in order. */
export function phasesOf(system: ServedSystem, faults: readonly TimedFault[], endMs: number): HealthPhase[] {
  const { members, clients, others } = system;
  const troubles = new Set([
    ...faults.filter(({ reach }) => reach?.effect !== 'none').map(({ fromMs }) => fromMs),
    ...members.flatMap(({ runs, deletedMs }) => [
      deletedMs,
      ...runs.flatMap((run) => (run.hasExited ? [] : run.untilMs)),
    ]),
  ]);
  const periods = [...members, ...others, ...(clients ? [clients] : [])].flatMap((party) => [
    { fromMs: party.createdMs, untilMs: party.deletedMs },
    ...party.runs,
    ...party.delays,
    ...startsOf(party),
  ]);
  const edges = [...periods, ...faults, ...faults.map(withAftermath)].flatMap((one) => [one.fromMs, one.untilMs]);
  const times = [...new Set([0, ...edges])].filter((ms) => ms < endMs).sort((a, b) => a - b);
  const size = sizeOf(system);
  let core: readonly Party[] = [];
  return times.map((fromMs, i) => {
    const moment = new Moment(system, faults, fromMs, core);
    const { demand, caveat } = moment.judge(size);
    core = demand === undefined ? [] : moment.core;
    const healthy = namesOf(moment.findHealthy());
    const untilMs = times[i + 1] ?? endMs;
    const starting = namesOf(
      members.filter((one) => exists(one, fromMs) && startsOf(one).some((start) => covers(start, fromMs))),
    );
    const isNewTrouble = troubles.has(fromMs);
    return { fromMs, untilMs, healthy, core: namesOf(moment.found), starting, demand, caveat, isNewTrouble };
  });
}

function startsOf({ starts }: Party): Period[] {
  return starts.map(({ fromMs, untilMs }) => ({ fromMs, untilMs: Math.min(untilMs, fromMs + startMsMax) }));
}

function namesOf(parties: readonly Party[]): string[] {
  return parties.map(({ name }) => name).sort();
}

function withAftermath(fault: TimedFault): TimedFault {
  const { untilMs, reach } = fault;
  return { ...fault, untilMs: untilMs + (reach === undefined ? settleMs : (reach.lingersMs ?? 0)) };
}

export function isHitBy(party: Party, fault: TimedFault): boolean {
  return effectsOn(party, [fault]).length > 0;
}

/**
 * Returns a kill with the time in which its pods were down, and any other fault as it is. A kill can wait for a file
 * call, and the restart for its back-off.
 */
export function withDowntime(fault: TimedFault, { members, others }: ServedSystem): TimedFault {
  const { reach } = fault;
  if (reach?.effect !== 'kills') return fault;
  const killed = [...members, ...others].filter((party) => isNamed(party, reach.at));
  const downtimes = killed.flatMap(({ runs, deletedMs }) => {
    const i = runs.findLastIndex(({ fromMs }) => fromMs < fault.fromMs);
    const run = runs[i];
    if (run === undefined || run.hasExited || !Number.isFinite(run.untilMs) || deletedMs < fault.fromMs) return [];
    return { fromMs: run.untilMs, untilMs: runs[i + 1]?.fromMs ?? deletedMs };
  });
  if (downtimes.length === 0) return fault;
  const fromMs = Math.max(fault.fromMs, Math.min(...downtimes.map((one) => one.fromMs)));
  return { ...fault, fromMs, untilMs: Math.max(fromMs, fault.untilMs, ...downtimes.map((one) => one.untilMs)) };
}

/** A system and its faults at one moment. */
class Moment {
  /** It leaves out the members that may still feel a fault which has ended. */
  readonly core: readonly Party[];
  /** Those of the core that have no delay either, other than after an exit that was their own fault. */
  readonly found: readonly Party[];
  readonly #atMs: number;
  readonly #clients: Party | undefined;
  readonly #members: readonly Party[];
  /** The clients, and all else that is no member. */
  readonly #outside: readonly Party[];
  /** The faults that have begun, those of them that last, and those that last or may still be felt. */
  readonly #begun: readonly TimedFault[];
  readonly #lasting: readonly TimedFault[];
  readonly #felt: readonly TimedFault[];
  readonly #coreBefore: readonly Party[];

  constructor(system: ServedSystem, faults: readonly TimedFault[], atMs: number, coreBefore: readonly Party[]) {
    const { members, clients, others } = system;
    this.#atMs = atMs;
    this.#clients = clients;
    this.#members = members.filter((one) => exists(one, atMs));
    this.#outside = [...others.filter((one) => exists(one, atMs)), ...(clients ? [clients] : [])];
    this.#begun = faults.filter(({ fromMs, reach }) => fromMs <= atMs && reach?.effect !== 'none');
    this.#lasting = this.#begun.filter((fault) => covers(fault, atMs));
    this.#felt = this.#begun.filter((fault) => covers(withAftermath(fault), atMs));
    this.#coreBefore = coreBefore;
    this.core = this.findHealthy(this.#felt);
    this.found = this.core.filter(
      (one) => !one.delays.some((period) => covers(period, atMs)) || this.#hasGivenUp(one, 1),
    );
  }

  findHealthy(faults = this.#lasting): Party[] {
    const isFit = (one: Party) => this.#isHealthy(one, faults) && isLinked(one, this.#outside, faults);
    return connectedOf(this.#members.filter(isFit), faults);
  }

  judge(size: number): { demand?: Demand; caveat?: string } {
    const { found } = this;
    if (size === 0 && this.#felt.length > 0) return { caveat: 'no pod or Service has the name of a server' };
    if ((size > 0 && found.length <= size / 2) || !(this.#clients && this.#isHealthy(this.#clients, this.#felt)))
      return {};
    const caveat = this.#findCaveat();
    if (caveat !== undefined) return { caveat };
    if (found.length === size) return { demand: 'nothing' };
    const asked = this.#members.filter((one) => !found.includes(one)).map((one) => this.#demandOf(one));
    return { demand: demands.findLast((demand) => asked.includes(demand)) ?? 'minority' };
  }

  #findCaveat(): string | undefined {
    const felt = this.#felt;
    const unknown = felt.find(({ reach }) => reach === undefined);
    if (unknown !== undefined) return `"${unknown.what}" is not a fault of certain members`;
    // A faulty link names at least one of its ends, so a large cluster needs no look at all its pairs.
    const ends = felt.flatMap(({ reach }) => (reach?.to === undefined ? [] : [...reach.at, ...reach.to]));
    const isCutOff = (one: Party) => isNamed(one, ends) && !isLinked(one, this.#outside, felt);
    const broken = this.#outside.find((one) => !this.#isHealthy(one, felt) || isCutOff(one));
    return broken && `${broken.name} was not healthy or not reachable, and the servers may need it`;
  }

  /** Returns what a system must tolerate because of a member outside its core. */
  #demandOf(member: Party): Demand {
    const lasting = this.#lasting;
    const effects = effectsOn(member, lasting);
    const isCutOff = this.core.every((one) => linkOf(member, one, lasting) === 'cut');
    if (!this.#runs(member) || effects.includes('stops') || isCutOff) return 'minority';
    if (effects.includes('slows')) return 'slow-members';
    return isLinked(member, [...this.core, ...this.#outside], lasting) ? 'minority' : 'partial-partitions';
  }

  #isHealthy(party: Party, faults: readonly TimedFault[]): boolean {
    return effectsOn(party, faults).length === 0 && (this.#runs(party) || this.#hasGivenUp(party));
  }

  #runs({ runs }: Party): boolean {
    return runs.some((run) => covers(run, this.#atMs));
  }

  /** A pod that exits by itself cannot blame the outage on that, unless it has had a fault in this start or the last one. */
  #hasGivenUp(party: Party, startsAgo = 0): boolean {
    const i = party.runs.findLastIndex(({ fromMs }) => fromMs <= this.#atMs) - startsAgo;
    const couldServe = this.#coreBefore.includes(party) || (this.#outside.includes(party) && party !== this.#clients);
    const lately = { fromMs: party.runs[i - 1]?.fromMs ?? 0, untilMs: Number.POSITIVE_INFINITY };
    const faults = this.#begun.filter((fault) => overlaps(withAftermath(fault), lately));
    return party.runs[i]?.hasExited === true && couldServe && effectsOn(party, faults).length === 0;
  }
}

/** Drops the member with the most faulty links, until no such link is left. */
function connectedOf(members: Party[], faults: readonly TimedFault[]): Party[] {
  const counts = members.map((one) => members.filter((other) => linkOf(one, other, faults) !== 'whole').length);
  const most = Math.max(0, ...counts);
  return most === 0 ? members : connectedOf(members.toSpliced(counts.lastIndexOf(most), 1), faults);
}

function isLinked(party: Party, others: readonly Party[], faults: readonly TimedFault[]): boolean {
  return others.every((other) => linkOf(party, other, faults) === 'whole');
}

function linkOf(one: Party, other: Party, faults: readonly TimedFault[]): 'whole' | 'cut' | 'disturbed' {
  const effects = faults.flatMap(({ reach }) => (reach && isBetween(reach, one, other) ? reach.effect : []));
  return effects.includes('cuts') ? 'cut' : effects.length > 0 ? 'disturbed' : 'whole';
}

function effectsOn(party: Party, faults: readonly TimedFault[]): FaultReach['effect'][] {
  const isHit = ({ at, to }: FaultReach) => to === undefined && (at.includes('*') || isNamed(party, at));
  return faults.flatMap(({ reach }) => (reach && isHit(reach) ? reach.effect : []));
}

function isBetween({ at, to }: FaultReach, one: Party, other: Party): boolean {
  if (to === undefined || one === other) return false;
  const isAt = (party: Party, ends: readonly FaultEnd[], opposite: readonly FaultEnd[]) =>
    isNamed(party, ends) || (ends.includes('*') && !isNamed(party, opposite));
  return (isAt(one, at, to) && isAt(other, to, at)) || (isAt(other, at, to) && isAt(one, to, at));
}

function isNamed({ podUid, machine }: Party, ends: readonly FaultEnd[]): boolean {
  return ends.some((end) => end !== '*' && ('podUid' in end ? end.podUid === podUid : end.machine === machine));
}

function exists({ createdMs, deletedMs }: Party, atMs: number): boolean {
  return createdMs <= atMs && atMs < deletedMs;
}
