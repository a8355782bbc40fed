/** The errors that end a run of a controller test. */

import type { RecordedRun, StuckStep } from './recorded-run.ts';

/** Thrown where a run cannot go on. */
export class TrialError extends Error {
  override readonly name = 'TrialError';
  readonly stuck: StuckStep | undefined;

  constructor(message: string, stuck?: StuckStep) {
    super(message);
    this.stuck = stuck;
  }
}

/** Thrown where a run says nothing about the controller, whatever came before. */
export class UnfairTrialError extends TrialError {}

/** Makes the error for a step that has timed out. */
export function stuckError(stuck: StuckStep): TrialError {
  return new TrialError(`${stuck.step} timed out: ${stuck.seen}`, stuck);
}

/** How a run has ended. */
export type TrialEnd = Pick<RecordedRun, 'isSettled' | 'problem' | 'isUnfair' | 'stuck'>;

/** Returns how an error ends a run. What happens after the fault is the controller's doing, and is judged. */
export function endByError(error: unknown, wasDisturbed: boolean): TrialEnd {
  if (!(error instanceof TrialError)) throw error;
  const { message, stuck } = error;
  if (error instanceof UnfairTrialError) return { isSettled: false, problem: message, isUnfair: true };
  return { isSettled: false, ...(wasDisturbed ? stuck && { stuck } : { problem: message }) };
}
