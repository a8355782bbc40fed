/** Short names of timers. */

/** Shortens XState's name of a delayed transition, `xstate.after.backoff.informer.backingOff`, to `after backoff`. */
export function timerNameOf(timer: string): string {
  return timer.replace(/^xstate\.after\.([^.]+)\..*$/, 'after $1');
}
