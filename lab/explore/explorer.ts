/** Decides what to try next and learns from the results. It runs nothing itself, and is deterministic for a seed. */

import { componentsOf } from '../../cluster/components.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import { newTransitions } from '../coverage/component-coverage.ts';
import { addCoverage, type Coverage } from '../coverage/coverage.ts';
import type { PreparedStory } from '../story/prepared-story.ts';
import type { Trial } from '../trial/run-trial.ts';
import { ActionGenerator } from './action-generator.ts';
import { Corpus } from './corpus.ts';
import { DistinctFailures } from './distinct-failures.ts';
import { RandomChoice } from './random-choice.ts';
import type { ScheduleCandidate } from './schedule.ts';
import { ScheduleGenerator } from './schedule-generator.ts';
import { SearchStrategies } from './search-strategies.ts';
import { namePoolOf } from './world-names.ts';

/** What was new in a trial. */
export interface TrialNovelty {
  /** Number of new behaviors, and the new transitions. */
  readonly fresh: number;
  readonly transitions: readonly string[];
  /** Whether it was added to the corpus. */
  readonly isKept: boolean;
  /** Whether it failed for a new reason. */
  readonly isFinding: boolean;
}

/** Options of an explorer. */
export interface ExplorerOptions {
  readonly seed: number | string;
  /** Whether it learns from results. Otherwise every schedule is generated anew, as a baseline. */
  readonly isGuided?: boolean;
}

/** Explores one base story. */
export class Explorer {
  readonly corpus = new Corpus();
  readonly findings = new DistinctFailures();
  /** Number of trials whose story could not continue, for example without a target. */
  invalidTrials = 0;
  /** The coverage of all trials. */
  coverage: Coverage = {};
  /** Number of trials added to the corpus. */
  kept = 0;
  readonly #random: RandomChoice;
  readonly #generator: ScheduleGenerator;
  readonly #definitions: readonly ActorDefinition[];
  readonly #isGuided: boolean;
  readonly #strategies = new SearchStrategies();

  constructor(world: Pick<PreparedStory, 'story' | 'manifests'>, { seed, isGuided = true }: ExplorerOptions) {
    this.#random = new RandomChoice(seed);
    this.#generator = new ScheduleGenerator(
      this.#random,
      new ActionGenerator(this.#random, namePoolOf(world), world.story.cluster),
    );
    this.#isGuided = isGuided;
    this.#definitions = componentsOf(world.story.cluster?.addons).definitions;
  }

  /** Returns the next schedule to try. */
  next(): ScheduleCandidate {
    const corpusEntry =
      this.#isGuided && this.#strategies.draw(this.#random) === 'onwards' ? this.corpus.draw(this.#random) : undefined;
    return corpusEntry === undefined ? this.#generator.generate() : this.#generator.mutate(corpusEntry);
  }

  /** Learns from a trial. */
  learn({ schedule, seed, strategy }: ScheduleCandidate, trial: Trial): TrialNovelty {
    const [reason] = trial.reasons;
    // A failed run is not continued: most of its neighbors fail for the same reason.
    const fresh = this.corpus.add(trial.footprint ?? new Map(), reason === undefined ? { schedule, seed } : undefined);
    if (strategy !== undefined) this.#strategies.learn(strategy, fresh);
    if (reason?.isOfStory === true) {
      this.invalidTrials += 1;
      return { fresh, transitions: [], isKept: false, isFinding: false };
    }
    const isKept = reason === undefined && fresh > 0;
    if (isKept) this.kept += 1;
    const transitions = newTransitions(this.coverage, trial.coverage ?? {}, this.#definitions);
    this.coverage = addCoverage([this.coverage, trial.coverage ?? {}]);
    const isFinding = reason !== undefined && this.findings.add({ schedule, seed }, trial, reason);
    return { fresh, transitions, isKept, isFinding };
  }
}
