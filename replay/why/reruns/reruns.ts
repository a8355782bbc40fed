/** What the search for a fix needs of a run: what can be left out of it, and a way to play it without that. */

import type { RunOutcome } from '../../../story/outcome.ts';
import type { OutsideEvent } from '../facts/outside-events.ts';
import type { RunFacts } from '../facts/run-facts.ts';

/** A fault, an edit or a flow of traffic that a rerun can leave out. */
export interface CauseCandidate {
  /** At least one, in their order. */
  readonly events: readonly [OutsideEvent, ...OutsideEvent[]];
  /** The number of its step in the story, from 1 on. */
  readonly step?: number;
  /** The name of its flow. `isRise`: the flow stays, at its lowest rate. */
  readonly flow?: { readonly name: string; readonly isRise: boolean };
}

/** How a rerun differs from the recorded run. */
export interface RerunPlan {
  readonly without: readonly CauseCandidate[];
  readonly change?: 'other seed' | 'no retries';
}

export interface PlayedRerun {
  readonly facts: RunFacts;
  /** Only for a story that was played to its end. */
  readonly outcome?: RunOutcome | undefined;
  /** The numbers of the steps that could not be run. */
  readonly failedSteps: readonly number[];
  /** The candidates that have missed their targets, so that it lacks more than was planned. */
  readonly missed: readonly CauseCandidate[];
  /** What was simulated for it, as `RunFacts.cost` counts. */
  readonly cost: number;
}

export interface Reruns {
  /** The run as it was recorded. */
  readonly recorded: PlayedRerun;
  /** In the order of their times. */
  readonly candidates: readonly CauseCandidate[];
  canMake(change: NonNullable<RerunPlan['change']>): boolean;
  /** Plays until a time, or with Infinity to the end. Returns undefined if an actor fails. */
  play(plan: RerunPlan, untilMs: number): PlayedRerun | undefined;
}

/** The most snapshots that are taken of one run. */
export const snapshotsMax = 6;
