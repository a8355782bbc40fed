/** A fault as a trace has it. */

import type { RecordedInput } from '../engine/core/engine-input.ts';

/** One fault. Times are ms since the Unix epoch, on the common clock. */
export interface FaultSpan {
  readonly what: string;
  readonly fromMs: number;
  /** Equal to `fromMs` for an instant fault; undefined where the trace does not have its end. */
  readonly toMs: number | undefined;
}

/** A fault with what is needed to inject it again. */
export interface FaultOrigin extends FaultSpan {
  /** Its `FaultSpec`. Releases up to 0.2 record none; nor do stories, except on live clusters after 0.3. */
  readonly spec?: unknown;
  /** Whether a story has named it. All hosts may then have recorded their parts of it as well. */
  readonly isOfStory?: boolean;
  /** The engine's input, for a fault that nobody has named. */
  readonly input?: RecordedInput;
}

/** The beginning or the end of a fault, in words. */
export interface FaultMoment {
  readonly what: string;
  readonly atMs: number;
}
