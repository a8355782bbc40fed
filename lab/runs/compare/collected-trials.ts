/** Collects the trials of several stories that are played at once, and says when they answer precisely enough. */

import { hasFailed } from '../../../story/verdict.ts';
import type { Trial } from '../trial/run-trial.ts';
import type { ComparedLab } from './comparison.ts';
import { type Precision, seedsUntilPrecise } from './precision.ts';
import { chooseMeasure } from './winner.ts';

/** What is asked of the trials. */
export interface StudyQuestion {
  /** The seeds to play, with both ends included. */
  readonly range: { readonly from: number; readonly to: number };
  /** The measure that decides; undefined for the default. */
  readonly measure: string | undefined;
  readonly until: Precision | undefined;
}

/** The trials of several stories with the same seeds. */
export class CollectedTrials {
  /** One for each story. */
  readonly labs: readonly ComparedLab[];
  /** How many of the first seeds have answered precisely enough. */
  precise: number | undefined;
  readonly #trials: readonly Map<Trial['seed'], Trial>[];
  readonly #question: StudyQuestion;
  /** The number of seeds from the first on that all stories have played. */
  #complete = 0;
  #isMeasureKnown = false;

  /** `known` has the trials that each story has already. @throws InputError as `add` */
  constructor(names: readonly string[], known: readonly (readonly Trial[])[], question: StudyQuestion) {
    this.#question = question;
    this.#trials = names.map(() => new Map());
    const trials = this.#trials;
    this.labs = names.map((name, i) => ({
      name,
      get trials() {
        return [...(trials[i]?.values() ?? [])];
      },
    }));
    const { from, to } = question.range;
    for (const [story, some] of known.entries())
      for (const trial of some) if (Number(trial.seed) >= from && Number(trial.seed) <= to) this.#keep(story, trial);
    this.#look();
  }

  /** The number of trials that are still to be played. */
  get missing(): number {
    const { from, to } = this.#question.range;
    return this.#trials.reduce((sum, { size }) => sum + to - from + 1 - size, 0);
  }

  has(story: number, seed: number): boolean {
    return this.#trials[story]?.has(seed) === true;
  }

  /** Keeps a trial. @throws InputError where there is no such measure, or the precision does not fit it */
  add(story: number, trial: Trial): void {
    this.#keep(story, trial);
    this.#look();
  }

  #keep(story: number, trial: Trial): void {
    this.#trials[story]?.set(trial.seed, trial);
    // A mistyped name must not cost an hour. A trial that has not failed has all measures.
    if (!hasFailed(trial) && !this.#isMeasureKnown) {
      chooseMeasure([{ name: '', trials: [trial] }], this.#question.measure);
      this.#isMeasureKnown = true;
    }
  }

  /** Only the first seeds count, without a gap: which trial ends first is chance, and must not change the answer. */
  #look(): void {
    const { range, measure, until } = this.#question;
    const before = this.#complete;
    while (this.#trials.every((trials) => trials.has(range.from + this.#complete))) this.#complete += 1;
    if (until === undefined || this.precise !== undefined || this.#complete === before) return;
    const first = this.#trials.map((trials, i) => ({
      name: String(i),
      trials: Array.from({ length: this.#complete }, (_, seed) => trials.get(range.from + seed) as Trial),
    }));
    this.precise = seedsUntilPrecise(first, chooseMeasure(first, measure), until, before);
  }
}
