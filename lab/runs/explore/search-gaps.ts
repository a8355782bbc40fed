/** Collects the evidence that a whole search did not test its claims. The rule is that of a single run. */

import type { IncompleteCause, IncompleteRun, RunWarning } from '../../../story/outcome.ts';
import { findIncompleteCauses, hasFailed, incompleteOf, keyOfCause } from '../../../story/verdict.ts';
import type { Trial } from '../trial/run-trial.ts';

/** Faults and short runs bring these about, so they count only if no run is without them. */
const ofAllRuns: readonly string[] = [
  'no-subject',
  'unchecked',
  'never-served',
  'never-done',
  'never-reached',
  'clients-unchecked',
  'traffic',
];

export class SearchGaps {
  /** Those that are about no single run. */
  readonly #warnings: RunWarning[];
  readonly #assume: readonly string[] | undefined;
  readonly #causes = new Map<string, { readonly first: readonly IncompleteCause[]; runs: number }>();
  /** How many runs have ended without a failure. */
  #runs = 0;
  /** Why the first run has not. */
  #firstFailure: string | undefined;

  /** `dropped` says what the search has left out of its story. */
  constructor(dropped: readonly RunWarning[], assume: readonly string[] | undefined) {
    this.#warnings = [...dropped];
    this.#assume = assume;
  }

  add(trial: Pick<Trial, 'passed' | 'incomplete' | 'reasons' | 'assumptions' | 'warnings'>): void {
    if (hasFailed(trial)) {
      this.#firstFailure ??= trial.reasons[0]?.what;
      return;
    }
    this.#runs++;
    for (const [key, first] of Map.groupBy(findIncompleteCauses(trial), keyOfCause)) {
      const known = this.#causes.get(key) ?? { first, runs: 0 };
      known.runs++;
      this.#causes.set(key, known);
    }
  }

  /** Notes the story of a run that has passed although a server answered nobody again. Its clients may have given up. */
  addSilence(workload: string, file: string): void {
    const name = workload.split('/').at(-1);
    const text = `${name} answered no client after the faults of ${file}, and no claim says whether it is stuck`;
    this.#warnings.push({ name: 'silent-server', text });
  }

  /** Why the search does not pass, if it has no finding. */
  get incomplete(): IncompleteRun | undefined {
    const ofRuns = [...this.#causes.values()].flatMap(({ first, runs }) =>
      first.filter(({ name }) => runs === this.#runs || !ofAllRuns.includes(name)),
    );
    const warnings = [...this.#warnings, ...this.#warnOfNoVerdict()];
    return incompleteOf([...findIncompleteCauses({ warnings }), ...ofRuns], this.#assume);
  }

  /** A step that cannot be played is no finding. */
  #warnOfNoVerdict(): RunWarning[] {
    if (this.#runs > 0 || this.#firstFailure === undefined) return [];
    return [{ name: 'unchecked', text: `no run had a verdict: ${this.#firstFailure}` }];
  }
}
