/** Plays jobs one after the other, in this process or browser tab, each from a saved moment where it can. */

import type { Story } from '../../../story/format/story.ts';
import type { SavedMoment } from '../../../story/play/saved-moment.ts';
import { watchesFromMs } from './nemesis.ts';
import { runTrial, type Trial } from './run-trial.ts';
import { keptBeginnings, type TrialJob } from './trial-job.ts';

/** Plays jobs, and keeps the moments that were used last. */
export class TrialPlayer {
  /** The one that was used last comes first. */
  #moments: readonly SavedMoment[] = [];

  /** Plays a job with a seed, and saves the end of its beginning on the way. */
  play(job: TrialJob, seed: Trial['seed']): Trial {
    const run = job.runs?.[Number(seed) % job.runs.length];
    if (run !== undefined) {
      const story = { ...job.script.story, ...run.steps } as Story;
      const manifests = { ...job.script.manifests, applied: run.applied };
      return { ...this.play({ ...run.options, script: { ...job.script, story, manifests } }, run.seed), seed };
    }
    const script = { ...job.script, seed };
    if (job.beginning === undefined) return runTrial(script, job);
    const { untilMs } = job.beginning;
    const moment = this.momentOf(job, seed);
    if (moment !== undefined) this.#use(moment);
    const isNew = untilMs > (moment?.untilMs ?? 0);
    const saving = isNew ? { untilMs, onSaved: (saved: SavedMoment) => this.#use(saved) } : undefined;
    // Parts of a trial belong to its run, which will go back to the moment.
    return structuredClone(runTrial(script, { ...job, moment, saving }));
  }

  /** Returns the latest saved moment that a job can start from. */
  momentOf({ script, isWatched, nemesis }: TrialJob, seed: Trial['seed']): SavedMoment | undefined {
    return this.#moments
      .filter(({ observed }) => observed.script.seed === seed && (observed.invariants !== undefined) === isWatched)
      .filter(({ untilMs }) => nemesis === undefined || untilMs <= watchesFromMs(nemesis))
      .sort((a, b) => b.untilMs - a.untilMs)
      .find((moment) => moment.isBeginningOf(script));
  }

  #use(moment: SavedMoment): void {
    this.#moments = [moment, ...this.#moments.filter((one) => one !== moment)].slice(0, keptBeginnings);
  }
}
