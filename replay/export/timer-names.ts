/** Short names of timers. */

/** Shortens XState's name of a delayed transition, `xstate.after.backoff.informer.backingOff`, to `after backoff`. */
export function timerNameOf(timer: string): string {
  return timer.replace(/^xstate\.after\.([^.]+)\..*$/, 'after $1');
}

/** The settings of waits, by the last token of an actor's address or by the name of a delay. */
const settings: ReadonlyMap<string, string> = new Map([
  ['taint-eviction-controller', 'tolerationSeconds'],
  ['jitteredRetryPeriod', 'leader-elect-retry-period, with jitter'],
]);

/** Returns the setting that decides how long a timer waits, or else the name of its delay. */
export function settingOf(address: string, timer: string): string {
  const actor = address.slice(address.lastIndexOf('.') + 1);
  const delay = timerNameOf(timer).replace(/^after /, '');
  // Work queues have one timer for all their keys.
  return delay === 'untilNextDue' ? (settings.get(actor) ?? actor) : (settings.get(delay) ?? delay);
}
