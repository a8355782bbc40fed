/** Calls a function at a time of a run that follows the wall clock. The run waits there until the call is done. */

import type { Engine } from '../engine/engine.ts';
import type { TimeSource } from '../engine/event-loop/pace.ts';

/** The real time that faults depend on; tests replace it. */
export type RealTime = Pick<TimeSource, 'now' | 'wait'>;

/** The process's own time. Its timers do not keep the process alive. */
export const systemTime: RealTime = {
  now: () => performance.now(),
  wait: (ms, call) => {
    const timeout = setTimeout(call, ms);
    timeout.unref();
    return () => clearTimeout(timeout);
  },
};

/**
 * Interval in ms of real time at which a run at full speed is checked; and the longest interval for any run, since its
 * speed may change.
 */
const checkEveryMs = 5;
const checkAtLeastEveryMs = 250;
/** ms. A blocked run stops 1 µs before the time that it may not reach, and the last digits of its clock are rounded. */
const roundingMs = 0.003;

/**
 * Calls a function at a time of the run (ms since its Unix epoch). Returns a function that cancels the call.
 *
 * The run is blocked at that time, so the call is an input at exactly that time. That holds even when this process was
 * stopped meanwhile and catches up.
 */
export function scheduleAt(engine: Engine, time: RealTime, atMs: number, call: () => void): () => void {
  const hold = engine.blockAt(atMs);
  let cancelWait = () => {};
  const cancel = () => {
    cancelWait();
    hold.release();
  };
  const check = () => {
    try {
      engine.catchUp();
      const leftMs = atMs - engine.now();
      if (leftMs <= roundingMs) {
        call();
        hold.release();
      } else cancelWait = time.wait(waitMs(leftMs, engine.time.pace.speed), check);
    } catch {
      // The run has failed and reports that itself. There is nothing left to end.
      hold.release();
    }
  };
  cancelWait = time.wait(waitMs(atMs - engine.now(), engine.time.pace.speed), check);
  return cancel;
}

function waitMs(leftMs: number, speed: number | 'max'): number {
  if (speed === 'max') return checkEveryMs;
  return Math.min(Math.max(Math.ceil(leftMs / speed), 1), checkAtLeastEveryMs);
}
