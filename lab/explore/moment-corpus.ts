/** The behaviours of the user's code that an exploration has seen, each with the shortest ways to reach it again. */

import { getOrCreate } from '../../protocol/memoize.ts';
import type { Activity, Moment, UserProcess } from '../coverage/activity.ts';
import type { RandomChoice } from './random-choice.ts';
import type { Schedule, ScheduleCandidate } from './schedule.ts';

/** A moment of an earlier run. With the same seed and the same faults before it, a run has it again. */
export interface KnownMoment {
  readonly moment: Moment;
  readonly before: Schedule;
  readonly seed: number;
  readonly processes: readonly UserProcess[];
}

interface Behaviour {
  readonly workload: string;
  /** All have equally many faults before them. */
  moments: KnownMoment[];
  /** In how many runs it was seen, and how often it was chosen for a fault. */
  runs: number;
  tries: number;
}

/** The most moments that are kept of a behaviour, and the most faults before one. */
const [momentsMax, faultsMax] = [6, 6];

/** Between a write and the next step is where programs are most often wrong. */
const kindWeights: Readonly<Record<Moment['kind'], number>> = {
  write: 4,
  answer: 2,
  call: 2,
  api: 2,
  receive: 1,
  state: 2,
};

/** Collects the moments of all runs. */
export class MomentCorpus {
  readonly #behaviours = new Map<number, Behaviour>();

  /** Returns the number of different behaviours of a workload. */
  reachOf(workload: string): number {
    return [...this.#behaviours.values()].filter((one) => one.workload === workload).length;
  }

  /** Adds the moments of a run, of which those that `isUseful` can be chosen later. Returns the number of new behaviours. */
  add(
    { schedule, seed }: ScheduleCandidate,
    { moments, processes }: Activity,
    isUseful: (one: Moment) => boolean,
  ): number {
    const sizeBefore = this.#behaviours.size;
    const seen = new Set<Behaviour>();
    for (const moment of moments) {
      const { workload } = moment.process;
      const known = getOrCreate(this.#behaviours, moment.behaviour, () => ({
        workload,
        moments: [],
        runs: 0,
        tries: 0,
      }));
      if (!seen.has(known)) known.runs++;
      seen.add(known);
      const before = schedule.filter(({ atMs }) => atMs < moment.atMs);
      const fewest = known.moments[0]?.before.length ?? faultsMax;
      // What comes before the first fault is known from the run without any.
      if (!isUseful(moment) || before.length > fewest || (before.length === 0 && schedule.length > 0)) continue;
      const others = before.length < fewest ? [] : known.moments.slice(1 - momentsMax);
      known.moments = [...others, { moment, before, seed, processes }];
    }
    return this.#behaviours.size - sizeBefore;
  }

  /**
   * Returns a moment to inject a fault at: one of a run without faults, or one that faults have led to. Behaviours that
   * are rare, or were seldom tried, are more likely (as in AFLFast).
   */
  draw(random: RandomChoice, isAfterFaults: boolean): KnownMoment | undefined {
    const all = [...this.#behaviours.values()].filter(
      ({ moments: [first] }) => first !== undefined && first.before.length > 0 === isAfterFaults,
    );
    const chosen = random.weighted(all, ({ moments, runs, tries }) => {
      const { moment, before } = moments[0] as KnownMoment;
      const rarity = isAfterFaults ? 1 / (Math.sqrt(runs) * before.length) : 1;
      return (kindWeights[moment.kind] * (moment.isOrder ? 0.3 : 1) * rarity) / (1 + tries) ** 2;
    });
    if (chosen !== undefined) chosen.tries++;
    return random.oneOf(chosen?.moments ?? []);
  }
}
