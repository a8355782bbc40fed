/** What a run along the wall clock is given: its source of time, its speed, and the limits of a step. */

import type { Clock } from './clock.ts';

/** The source of real time; tests use their own. */
export interface TimeSource extends Pick<Clock, 'now' | 'wait'>, Partial<Pick<Clock, 'wall'>> {
  /** Calls a function once after other pending work of the process. Returns a function that cancels it. */
  yield(call: () => void): () => void;
}

/** The options of a run along the wall clock. */
export interface WallClockOptions {
  /** Virtual ms per real ms, or `max` for as fast as possible; 1 by default. */
  speed?: number | 'max';
  time?: TimeSource;
  /** Called with the real ms that the run is behind the clock, from time to time while it cannot keep up. */
  onLag?: (behindMs: number) => void;
}

/** The speed of a run, in virtual ms per real ms, and whether it is paused. */
export interface RunPace {
  readonly speed: number | 'max';
  readonly isPaused: boolean;
}

/** How far a step may go. */
export interface StepLimits {
  /** Virtual ms. */
  readonly forMs?: number;
  /** Real ms. */
  readonly limitMs: number;
}
