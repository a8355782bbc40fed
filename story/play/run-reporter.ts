/** The interface of those who report a run to its user. */

import type { Step } from '../format/step.ts';
import type { RunOutcome } from '../outcome.ts';
import type { PreparedStory } from '../prepared-story.ts';
import type { TimelineLine } from '../timeline/timeline-grouping.ts';
import type { FaultInjection } from './fault-record.ts';

/** A table as kubectl prints it. */
export interface PrintedTable {
  /** `kubectl get pods -o wide`. */
  readonly title: string;
  readonly rows: readonly (readonly string[])[];
}

/** An action as it was done. */
export interface ResolvedAction {
  /** Steps with the same effect but without random choices: the actual time, and one step for each target. */
  readonly steps: readonly Step[];
  /** The faults that it injected. At the end they know how long they lasted. */
  readonly faults: readonly FaultInjection[];
  /** The names that the story has given by then. */
  readonly names: ReadonlyMap<string, string>;
}

/** Receives what happens, in order. */
export interface RunReporter {
  begin(story: PreparedStory): void;
  line(line: TimelineLine): void;
  table(table: PrintedTable): void;
  /** Called after each action. */
  actionDone?(deed: ResolvedAction): void;
  end(outcome: RunOutcome): void;
}

/** Tells nobody. */
export const silentReporter: RunReporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };
