/** Tells how a test goes and what it finds: to people, or to programs. */

import type { Reference } from '../../lab/controller/learn.ts';
import type { TestPlan, TestPlans } from '../../lab/controller/plan.ts';
import type { PlanResult } from '../../lab/controller/play.ts';
import type { ProgramCoverage } from '../../lab/controller/processes/go-coverage.ts';
import type { RecordedRun } from '../../lab/controller/recorded-run.ts';
import type { wordForTest } from '../../lab/controller/report.ts';
import { interruptedExitCode } from '../live/until-signal.ts';

/** What a whole test came to. */
export interface TestOutcome {
  readonly results: readonly PlanResult[];
  readonly planned: number;
  /** Absent where the program has no counters. */
  readonly coverage?: ProgramCoverage;
}

/** Gets each thing as soon as it is known. */
export interface TestReporter {
  /** `ms` is how long the undisturbed runs have taken. */
  learnt(reference: Reference, runs: readonly RecordedRun[], ms: number): void;
  /** Fields that turn out to differ by themselves, too. */
  masked(masks: readonly string[]): void;
  /** `goesOn` is how many plans an ended run of the same command has played. */
  begin(plans: TestPlans, goesOn: number): void;
  /** Lists the chosen ones of all plans. */
  list(chosen: TestPlans, all: readonly TestPlan[]): void;
  /** `page` is the path of the page about it, if there is one. */
  result(reference: Reference, result: PlanResult, page: string | undefined): void;
  end(outcome: TestOutcome): void;
}

/** Returns the exit code for the word that a test ends with. One in which no plan has passed is no pass. */
export function exitCodeOfTest(word: ReturnType<typeof wordForTest>, isInterrupted: boolean): number {
  if (isInterrupted && word !== 'FAILED') return interruptedExitCode;
  return word === 'PASSED' ? 0 : 1;
}
