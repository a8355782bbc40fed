/** The error that stops a valid story during its run. */

import type { RunQuestion, TimedOutWait } from '../outcome.ts';

/** Thrown when a story cannot continue: a target does not exist, or a condition is not reached in time. */
export class StoryError extends Error {
  override readonly name = 'StoryError';
}

/** Thrown when a step has waited in vain. */
export class StepTimeout extends StoryError {
  readonly wait: TimedOutWait;
  readonly asks: readonly RunQuestion[] | undefined;

  constructor(step: string, within: string, awaited: string, seen: string | undefined, asks?: readonly RunQuestion[]) {
    const what = `step ${step} waited ${within} for this and timed out: ${awaited}`;
    super(seen === undefined ? what : `${what} (${seen})`);
    this.wait = { step, what, within, seen: seen ?? awaited };
    this.asks = asks;
  }
}
