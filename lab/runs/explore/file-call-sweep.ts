/**
 * The places between the file calls of the user's code, each of which gets a kill once, and a power cut where a step
 * ends. Each file gets a torn write. Rare ones come first: a log that is rotated, a snapshot, a recovery. A long search
 * tries them again with other seeds, since what a fault does there depends on the data too.
 */

import type { Activity } from '../coverage/activity.ts';
import type { FileCall } from '../coverage/file-calls.ts';
import type { KnownPlace } from './moment-corpus.ts';
import type { RandomChoice } from './random-choice.ts';
import type { ScheduleCandidate } from './schedule.ts';

/** A fault after a file call. */
export interface SweepPoint extends KnownPlace {
  readonly call: FileCall;
  readonly fault: 'kill' | 'kill at the trigger' | 'power cut' | 'torn write';
  /** The seeds with which it has been tried. */
  readonly triedSeeds: number[];
}

/** How much each part of a program's life matters. At its first start it has nothing to lose yet. */
const phaseWeights: Readonly<Record<FileCall['phase'], number>> = { work: 5, recovery: 3, start: 1.5 };
/** There are few torn writes and few triggers, and every log has to deal with them. */
const firstWeight = 10;
/** How often a point is tried again when none is new. */
const repeatShare = 0.3;
/** The most times at which faults begin before a point. */
const depthMax = 2;

export class FileCallSweep {
  readonly #random: RandomChoice;
  readonly #points = new Map<string, SweepPoint>();

  constructor(random: RandomChoice) {
    this.#random = random;
  }

  /** How many places for a kill are known, and how many of them no run has had. */
  get kills(): { all: number; untried: number } {
    const all = [...this.#points.values()].filter(({ fault }) => fault.startsWith('kill'));
    return { all: all.length, untried: all.filter(isNew).length };
  }

  /** Adds the calls of a run that has passed, as far as they are new and `isUseful`. */
  add(
    { schedule, seed }: ScheduleCandidate,
    { fileCalls = [], processes }: Activity,
    isUseful: (one: FileCall) => boolean,
  ) {
    for (const { call, fault } of fileCalls.flatMap(faultsAt).filter(({ call }) => isUseful(call))) {
      const before = schedule.filter(({ atMs }) => atMs < call.atMs);
      const key = `${call.process.workload} ${call.phase} ${fault} ${fault === 'torn write' ? call.file : call.what}`;
      const known = this.#points.get(key);
      if (fault === 'kill' && call.hasHadKill && known && isNew(known)) known.triedSeeds.push(seed);
      if (new Set(before.map(({ atMs }) => atMs)).size > depthMax) continue;
      const point = { call, fault, before, seed, processes, triedSeeds: known?.triedSeeds ?? [] };
      const isBetter = known === undefined || !isDue(known) || before.length < known.before.length;
      if (isBetter && isDue(point)) this.#points.set(key, point);
    }
  }

  /** Chooses a new point, or sometimes an old one. `aim` returns undefined for one whose fault is not allowed. */
  draw<Aimed>(aim: (point: SweepPoint) => Aimed | undefined): { point: SweepPoint; aimed: Aimed } | undefined {
    const due = [...this.#points.values()].filter(isDue);
    const drawn = this.#drawFrom(due.filter(isNew), aim);
    if (drawn !== undefined || due.every(isNew) || !this.#random.chance(repeatShare)) return drawn;
    return this.#drawFrom(due, aim);
  }

  #drawFrom<Aimed>(points: readonly SweepPoint[], aim: (point: SweepPoint) => Aimed | undefined) {
    const left = new Set(points);
    while (left.size > 0) {
      const phases = [...new Set([...left].map(({ call }) => call.phase))];
      const phase = this.#random.weighted(phases, (one) => phaseWeights[one]);
      const ofPhase = [...left].filter(({ call }) => call.phase === phase);
      const point = this.#random.weighted(ofPhase, weightOf) as SweepPoint;
      const aimed = aim(point);
      left.delete(point);
      if (aimed === undefined) continue;
      point.triedSeeds.push(point.seed);
      return { point, aimed };
    }
    return undefined;
  }
}

function isNew({ triedSeeds }: SweepPoint): boolean {
  return triedSeeds.length === 0;
}

function isDue({ triedSeeds, seed }: SweepPoint): boolean {
  return !triedSeeds.includes(seed);
}

function faultsAt(call: FileCall): Pick<SweepPoint, 'call' | 'fault'>[] {
  return [
    { call, fault: 'kill' },
    ...(call.trigger ? [{ call: { ...call, ...call.trigger }, fault: 'kill at the trigger' } as const] : []),
    ...(call.isLast ? [{ call, fault: 'power cut' } as const] : []),
    ...(call.tearable ? [{ call: { ...call, ...call.tearable }, fault: 'torn write' } as const] : []),
  ];
}

/** A change of a name or a size is more often a part of something that can be left half done. */
function weightOf({ call: { what, times }, fault, before, triedSeeds }: SweepPoint): number {
  if (triedSeeds.length > 0) return 1 / triedSeeds.length ** 2;
  if (fault === 'torn write' || (fault === 'kill at the trigger' && before.length === 0)) return firstWeight;
  const isOfNames = /(^|> )(rename|create|remove|truncate|fallocate) /.test(what);
  return (isOfNames ? 2 : 1) / (times ** 0.25 * (1 + before.length / 4));
}
