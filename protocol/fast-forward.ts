/** What an actor declares so that a run with `fastForward` can leave out its repetitions, and how such a run logs it. */

import { getOrCreate } from './memoize.ts';

/** A timer that repeats without changing anything. */
export interface Repetition {
  /** Its period. */
  readonly everyMs: number;
  /** For how long it changes nothing; by default until something else happens to the actor. */
  readonly forMs?: number | undefined;
  /**
   * What it sends each time. It is left out only while the receiver `answers` it the same way and the machine is not
   * busy, and returns as soon as any actor on its way gets an event.
   */
  readonly asks?: Question;
}

/** A message with `skipsHops`, and the time within which its answer has to come. */
export interface Question {
  readonly to: string;
  readonly message: { readonly type: string; readonly body: unknown };
  readonly withinMs: number;
}

/** For how long an answer stays the same, and the processor time of each. That time still counts as used. */
export interface SteadyAnswer {
  readonly forMs: number;
  readonly workMs: number;
}

/** The repetitions of an actor. Timers are named by their delays. No function may change or send anything. */
export interface Repetitions<Self> {
  /**
   * Heartbeats, and the timeouts that wait for them. All of them stand still together, and then continue with the time
   * that they had left. So a failure is detected after as long as it is otherwise.
   */
  readonly stops?: readonly string[];
  /**
   * Timers that nobody waits for. Each function is asked when its timer is due; undefined lets it fire. A timer that is
   * left out returns at its own phase, as soon as the actor gets any other event or fast-forwarding ends.
   */
  readonly skips?: Readonly<Record<string, (self: Self) => Repetition | undefined>>;
  /** Returns how it answers a repeated question until its next event; undefined if the answer may change or be late. */
  readonly answers?: (self: Self, question: Question, chartState: unknown) => SteadyAnswer | undefined;
  /** Returns whether fast-forwarding may begin. `calmMs` is the time since the last disturbance. */
  readonly isIdle?: (self: Self, calmMs: number) => boolean;
  /** Whether the actor gets `fast-forward.switched`, because its state has times of heartbeats. */
  readonly isTold?: boolean;
}

const delays = new Map<string, string>();

/** Returns the name of a timer's delay. XState names the timer `xstate.after.<delay>.<state>`. */
export function delayOf(timer: string): string {
  return getOrCreate(delays, timer, () => timer.split('.')[2] ?? '');
}

/** The messages of the log lines. `ended` has the fields `skippedMs` and `why`, and `refused` has `why`. */
export const fastForwardLogs = {
  began: 'fast-forward began: messages that only repeat are left out',
  ended: 'fast-forward ended',
  refused: 'fast-forward stays off',
} as const;
