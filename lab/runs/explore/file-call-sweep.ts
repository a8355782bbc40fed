/**
 * The places between the file calls of the user's code, each of which gets a kill once, and a power cut where a step
 * ends. Each file gets a torn write. Rare ones come first: a log that is rotated, a snapshot, a recovery.
 */

import type { Activity } from '../coverage/activity.ts';
import type { FileCall } from '../coverage/file-calls.ts';
import type { KnownPlace } from './moment-corpus.ts';
import type { RandomChoice } from './random-choice.ts';
import type { ScheduleCandidate } from './schedule.ts';

/** A fault after a file call. */
export interface SweepPoint extends KnownPlace {
  readonly call: FileCall;
  readonly fault: 'kill' | 'power cut' | 'torn write';
  isTried: boolean;
}

/** How much each part of a program's life matters. At its first start it has nothing to lose yet. */
const phaseWeights: Readonly<Record<FileCall['phase'], number>> = { work: 5, recovery: 3, start: 1.5 };
/** There are few torn writes, and every log has to deal with them. */
const tornWeight = 10;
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
    const all = [...this.#points.values()].filter(({ fault }) => fault === 'kill');
    return { all: all.length, untried: all.filter(({ isTried }) => !isTried).length };
  }

  /** Adds the calls of a run that has passed, as far as they are new and `isUseful`. */
  add(
    { schedule, seed }: ScheduleCandidate,
    { fileCalls = [], processes }: Activity,
    isUseful: (one: FileCall) => boolean,
  ) {
    for (const { call, fault } of fileCalls.flatMap(faultsAt).filter(({ call }) => isUseful(call))) {
      const before = schedule.filter(({ atMs }) => atMs < call.atMs);
      if (new Set(before.map(({ atMs }) => atMs)).size > depthMax) continue;
      const key = `${call.process.workload} ${call.phase} ${fault} ${fault === 'torn write' ? call.file : call.what}`;
      const known = this.#points.get(key);
      if (known === undefined || (!known.isTried && before.length < known.before.length))
        this.#points.set(key, { call, fault, before, seed, processes, isTried: false });
    }
  }

  /** Chooses a point that no run has had. `aim` returns undefined for one whose fault is not allowed. */
  draw<Aimed>(aim: (point: SweepPoint) => Aimed | undefined): { point: SweepPoint; aimed: Aimed } | undefined {
    const left = new Set([...this.#points.values()].filter(({ isTried }) => !isTried));
    while (left.size > 0) {
      const phases = [...new Set([...left].map(({ call }) => call.phase))];
      const phase = this.#random.weighted(phases, (one) => phaseWeights[one]);
      const ofPhase = [...left].filter(({ call }) => call.phase === phase);
      const point = this.#random.weighted(ofPhase, weightOf) as SweepPoint;
      const aimed = aim(point);
      left.delete(point);
      if (aimed === undefined) continue;
      point.isTried = true;
      return { point, aimed };
    }
    return undefined;
  }
}

function faultsAt(call: FileCall): Pick<SweepPoint, 'call' | 'fault'>[] {
  return [
    { call, fault: 'kill' },
    ...(call.isLast ? [{ call, fault: 'power cut' } as const] : []),
    ...(call.tearable ? [{ call: { ...call, ...call.tearable }, fault: 'torn write' } as const] : []),
  ];
}

/** A change of a name or a size is more often a part of something that can be left half done. */
function weightOf({ call: { what, times }, fault, before }: SweepPoint): number {
  if (fault === 'torn write') return tornWeight;
  const isOfNames = /(^|> )(rename|create|remove|truncate|fallocate) /.test(what);
  return (isOfNames ? 2 : 1) / (times ** 0.25 * (1 + before.length / 4));
}
