/** The errors that end a run of a controller test. */

import type { StuckStep } from './recorded-run.ts';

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
