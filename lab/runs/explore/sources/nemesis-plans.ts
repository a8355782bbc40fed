/**
 * Draws the runs with many short faults. As in the simulators of FoundationDB and TigerBeetle, each has only a few kinds
 * of faults and one rhythm: a run with all kinds would seldom have the same one three times in a row.
 */

import { formatMs } from '../../../../story/value-formats.ts';
import type { UserProcess } from '../../coverage/user-process.ts';
import type { NemesisLog, NemesisPlan, Strike } from '../../trial/nemesis.ts';
import { restartMs, withinLimit } from '../faults/fault-limit.ts';
import { type FaultTargets, linkOf } from '../faults/fault-targets.ts';
import { startAt } from '../faults/schedule.ts';
import { drawNamedFault, type FaultName } from '../faults/workload-faults.ts';

type FaultWeights = Partial<Record<FaultName, number>>;

/** The faults that can depose a leader, with their weights. Kills are rare, since the kubelet's back-off slows them. */
const outages: FaultWeights = {
  minority: 10,
  driftAndPartition: 20,
  oneWay: 2,
  bridge: 1,
  isolate: 1,
  pause: 2,
  reboot: 2,
  power: 1,
  crash: 0.5,
  killAtCall: 0.5,
};
/** The faults that last beside those. */
const disturbances: FaultWeights = { duplicate: 4, reorder: 4, delay: 2, lose: 1, disk: 1, clock: 1 };

/** How long a fault lasts once the system has recovered, and the rest after it. Both are multiples of its recovery time. */
interface Rhythm {
  readonly awaits: readonly Strike['awaits'][];
  readonly linger: readonly number[];
  readonly rest: readonly number[];
  /** The share of the faults that aim at the leader. The others hit any member. */
  readonly leaderShare: number;
  /** How many kinds of outages a run may have. */
  readonly kinds: readonly number[];
  /** The kind that it always has, where that is allowed. */
  readonly needs?: FaultName;
  /** Whether the old leader restarts too after a rare step, and every second fault waits for a write instead. */
  readonly changesMajority?: true;
  /** Whether every second run with this rhythm has slow disks. */
  readonly mayBeSlow?: true;
}

/**
 * Each leader gets a little work done, while the one before it is still cut off. Only then does a lease show that lasts
 * too long, so if clocks may drift, every second run has this rhythm.
 */
const leaseRhythm: Rhythm = {
  awaits: ['write'],
  linger: [0, 0.05, 0.2, 0.5],
  rest: [0, 0, 0, 0.5],
  leaderShare: 0.9,
  kinds: [1, 1, 2],
  needs: 'driftAndPartition',
  mayBeSlow: true,
};

/** The runs use these in turn. */
const rhythms: readonly Rhythm[] = [
  leaseRhythm,
  // Each leader is deposed as soon as it leads.
  {
    awaits: ['leader', 'call', 'call'],
    linger: [0, 0, 0, 0.02],
    rest: [0],
    leaderShare: 1,
    kinds: [1, 1, 1, 2],
    mayBeSlow: true,
  },
  {
    awaits: ['leader', 'call', 'write'],
    linger: [0, 0.1, 0.5, 1, 3],
    rest: [0, 0, 0.1, 1],
    leaderShare: 0.5,
    kinds: [2, 3],
  },
  // A member restarts right after a rare step, such as a vote, and the one that was cut off returns soon after it.
  { awaits: ['rare step'], linger: [0.2, 0.4, 0.7], rest: [0.5, 1], leaderShare: 0.8, kinds: [1, 1, 2] },
  // The old leader restarts with that member. The two then go on without the new leader, from what is on their disks.
  {
    awaits: ['rare step'],
    linger: [0],
    rest: [0],
    leaderShare: 1,
    kinds: [1],
    needs: 'minority',
    changesMajority: true,
  },
];

/** The recovery time until one has been measured, and the limits of what counts. */
const usualRecoveryMs = 4000;
const recoveryMsMin = 500;
const recoveryMsMax = 10_000;
/** The length of a run, and the longest wait for a recovery, in recovery times. */
const runLength = 30;
const patience = 4;
/** How long a kill gets to meet its file call. */
const armedMs = 2000;
const runMsMax = 90_000;
const strikesMax = 100;
const membersMax = 9;

export class NemesisPlans {
  /** How many of these runs have ended. */
  played = 0;
  /** Whether the last draw has found no fault that is allowed. */
  isForbidden = false;
  readonly #recoveriesMs: number[] = [];
  #drawn = 0;

  learn({ recoveriesMs }: NemesisLog): void {
    this.played++;
    this.#recoveriesMs.unshift(...recoveriesMs);
    this.#recoveriesMs.splice(strikesMax);
  }

  /** The median of the latest times that the system has taken to recover. */
  get recoveryMs(): number {
    const sorted = this.#recoveriesMs.toSorted((a, b) => a - b);
    return Math.min(Math.max(sorted[sorted.length >> 1] ?? usualRecoveryMs, recoveryMsMin), recoveryMsMax);
  }

  /** Returns a plan for some members; undefined if none of these faults is allowed. */
  draw(all: FaultTargets, members: readonly UserProcess[], fromMs: number): NemesisPlan | undefined {
    const { random, aim, processes } = all;
    const { recoveryMs } = this;
    const targets = { ...all, members };
    const fitting = rhythmsFor(aim, members);
    const round = Math.floor(this.#drawn / fitting.length);
    const rhythm = fitting[this.#drawn++ % fitting.length] as Rhythm;
    const main = members.length > 1 ? outages : { killAtCall: 3, reboot: 1, pause: 0.2 };
    const needed = rhythm.needs ? chooseFaults(targets, { [rhythm.needs]: 1 }, 1) : [];
    const kinds = members.length > 1 ? (random.oneOf(rhythm.kinds) ?? 1) : 2;
    const chosen = [...needed, ...chooseFaults(targets, main, kinds - needed.length)];
    const beside = chooseFaults(targets, disturbances, chosen.length === 0 ? 2 : (random.oneOf([0, 0, 1]) ?? 0));
    this.isForbidden = chosen.length + beside.length === 0;
    if (this.isForbidden) return undefined;
    const hasAdapter = processes.some(({ runs }) => runs === 'clients');
    const scaled = (factors: readonly number[]) =>
      Math.round(((random.oneOf(factors) ?? 0) * recoveryMs * random.ms(70, 140)) / 100);
    let restarts = 0;
    const restartOf = (one: UserProcess) =>
      drawNamedFault(targets, 'reboot', one) ?? drawNamedFault(targets, 'crash', one) ?? [];
    const drawWait = (number: number): Pick<Strike, 'awaits' | 'restarts'> => {
      if (!rhythm.awaits.includes('rare step'))
        return { awaits: (hasAdapter && random.oneOf(rhythm.awaits)) || 'leader' };
      const acts = members.map(restartOf);
      if (!rhythm.changesMajority)
        return { awaits: 'rare step', restarts: { acts, skips: random.oneOf([0, 0, 1, 2]) ?? 0 } };
      if (number % 2 === 1) return { awaits: hasAdapter ? 'write' : 'leader' };
      return { awaits: 'rare step', restarts: { acts, skips: 0, hitsLeader: true } };
    };
    const drawStrike = (number: number): Strike => {
      const isBeside = beside.length > 0 && (chosen.length === 0 || random.chance(0.3));
      const name = random.oneOf(isBeside ? beside : chosen) as FaultName;
      const timeoutMs = isBeside ? 0 : scaled([patience]);
      const lingerMs = name === 'killAtCall' ? armedMs : scaled(isBeside ? [0.5] : rhythm.linger);
      const lengthMs = isBeside ? scaled([1, 3]) : timeoutMs + lingerMs + 2;
      const offset = random.chance(rhythm.leaderShare) ? 0 : random.below(members.length);
      const acts = members.map((_, i) => {
        const hit = members[(i + offset) % members.length] as UserProcess;
        const drawn = drawNamedFault({ ...targets, lengthMs }, name, hit) ?? [];
        return withinLimit(startAt(0, drawn), processes, aim.atOnce).map(({ act }) => act);
      });
      const strike = { acts, ...drawWait(number), timeoutMs, lingerMs };
      if (!Number.isFinite(aim.atOnce)) return isBeside ? strike : { ...strike, restMs: scaled(rhythm.rest) };
      // Within a limit no faults overlap, and each pod gets its time to restart.
      const isRestart = acts.flat().some(({ crash }) => crash !== undefined);
      return { ...strike, restMs: isRestart ? restartMs * 2 ** restarts++ : scaled(rhythm.rest) };
    };
    const lengthMs = Math.round(Math.min(runLength * recoveryMs, runMsMax));
    const isSlow = round % 2 === 1 && rhythm.mayBeSlow && members.length > 1 && !Number.isFinite(aim.atOnce);
    return {
      members: members.map(({ target }) => String(target.pod)),
      strikes: [
        ...(isSlow ? slowDisks({ ...targets, lengthMs }, members) : []),
        ...Array.from({ length: strikesMax }, (_, i) => drawStrike(i)),
      ],
      fromMs,
      untilMs: fromMs + lengthMs,
    };
  }
}

/** Slows all disks for the whole run. What a new leader has not yet synced then lasts long enough for a client to meet it. */
function slowDisks(targets: FaultTargets, members: readonly UserProcess[]): Strike[] {
  const fsync = formatMs(Math.round(targets.random.ms(100, 400)));
  const drawn = members.flatMap((one) => drawNamedFault(targets, 'disk', one) ?? []);
  const acts = [...new Map(drawn.map((act) => [act.disk?.node, { ...act, disk: { ...act.disk, fsync } }])).values()];
  return acts.length === 0 ? [] : [{ acts: members.map(() => acts), awaits: 'leader', timeoutMs: 0, lingerMs: 0 }];
}

function rhythmsFor({ atOnce, drift }: FaultTargets['aim'], members: readonly UserProcess[]): readonly Rhythm[] {
  const hitsTwo = members.length > 1 && !Number.isFinite(atOnce);
  const fitting = rhythms.filter(({ awaits }) => hitsTwo || !awaits.includes('rare step'));
  return drift === undefined ? fitting : fitting.slice(1).flatMap((other) => [leaseRhythm, other]);
}

/** Chooses some of the faults that are possible and allowed. */
function chooseFaults(targets: FaultTargets, weights: FaultWeights, count: number): FaultName[] {
  const { random, members = [] } = targets;
  const left = new Set(
    (Object.keys(weights) as FaultName[]).filter((name) => members.some((one) => drawNamedFault(targets, name, one))),
  );
  return Array.from({ length: Math.min(count, left.size) }, () => {
    const name = random.weighted([...left], (one) => weights[one] ?? 0) as FaultName;
    left.delete(name);
    return name;
  });
}

/**
 * Returns the members of the system that a process is part of, one for each pod: its replicas if those talk to each
 * other, and otherwise the servers that it talks to as well.
 */
export function membersOf(
  process: UserProcess,
  servers: readonly UserProcess[],
  links: ReadonlySet<string>,
): UserProcess[] {
  const isReplicated = links.has(linkOf(process, process));
  const isMember = (one: UserProcess) =>
    one.workload === process.workload
      ? one === process || (isReplicated && one.target.container === process.target.container)
      : !isReplicated && links.has(linkOf(process, one));
  return [...new Map(servers.filter(isMember).map((one) => [one.target.pod, one])).values()].slice(0, membersMax);
}
