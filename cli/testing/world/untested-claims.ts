/** Holds a test to the rule of stories: with evidence that it did not test its claims, it does not pass. */

import { whyUnchecked } from '../../../story/conditions/conditions.ts';
import type { Condition } from '../../../story/format/condition.ts';
import type { IncompleteCause } from '../../../story/outcome.ts';
import { injectedFaults } from '../../../story/play/actions/fault-effect.ts';
import type { StoryRun } from '../../../story/play/play-story.ts';
import { courseOf } from '../../../story/play/run-course.ts';
import { trafficRows } from '../../../story/play/traffic-rows.ts';
import { incompleteLines } from '../../../story/report/incomplete-lines.ts';
import { findIncompleteCauses, incompleteOf, keyOfCause } from '../../../story/verdict.ts';

export class UntestedClaims {
  readonly #run: StoryRun;
  /** The conditions that the test has expected, by their texts. */
  readonly #expected = new Map<string, Condition>();
  readonly #reported = new Set<string>();

  constructor(run: StoryRun) {
    this.#run = run;
  }

  /** Adds an expectation that has held. Its subject may still come, so it is judged at the end. */
  addExpectation(text: string, condition: Condition): void {
    this.#expected.set(text, condition);
  }

  /** Describes the new evidence that nothing later in the test can undo. Not every test ends its world. */
  describeSoFar(): string | undefined {
    const assumptions = this.#findAssumptions().filter(({ name }) => name !== 'traffic');
    const warnings = this.#run.context.warnings.added;
    return this.#describe(findIncompleteCauses({ assumptions, warnings }));
  }

  /** Describes all new evidence. */
  describeAtEnd(): string | undefined {
    const { context, claims } = this.#run;
    claims.warnOfUnchecked();
    for (const [text, condition] of this.#expected)
      context.warnings.addUnchecked(text, whyUnchecked(context, condition));
    const { warnings } = context.warnings.find(context, true);
    return this.#describe(findIncompleteCauses({ assumptions: this.#findAssumptions(), warnings }));
  }

  #findAssumptions() {
    const { context } = this.#run;
    const results = { passed: true, verdicts: [], stop: undefined };
    return this.#run.findAssumptions(
      courseOf(context, { ...results, faults: injectedFaults(context), traffic: trafficRows(context) }),
    );
  }

  #describe(causes: readonly IncompleteCause[]): string | undefined {
    const fresh = causes.filter((cause) => !this.#reported.has(keyOfCause(cause)));
    for (const cause of fresh) this.#reported.add(keyOfCause(cause));
    const incomplete = incompleteOf(fresh, this.#run.context.story.assume);
    if (incomplete === undefined) return undefined;
    const names = incomplete.assume.map((name) => `'${name}'`).join(', ');
    const lines = [...incompleteLines(incomplete), `to accept that, write: cluster({ assume: [${names}] })`];
    return ['incomplete: the test has not shown what it claims', ...lines].join('\n  ');
  }
}
