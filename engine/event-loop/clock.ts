/** The clocks and timers of a process. Hosts get them passed in, so that tests can run them in virtual time. */

/** A source of time. */
export interface Clock {
  /** Monotonic ms: it never decreases, and may stand still while the machine sleeps. */
  now(): number;
  /** ms since the Unix epoch. It may be set forward or back. */
  wall(): number;
  /** Calls a function once after `ms`, unless the returned function is called. A background timer lets Node exit. */
  wait(ms: number, call: () => void, isBackground?: boolean): () => void;
}

/** The real time of this process. */
export const systemClock: Clock = {
  now: () => performance.now(),
  wall: () => Date.now(),
  wait: (ms, call, isBackground = false) => {
    const timeout = setTimeout(call, ms);
    if (isBackground) timeout.unref();
    return () => clearTimeout(timeout);
  },
};

/** Waits for `ms`, or until the signal aborts. */
export function sleep(clock: Clock, ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      cancel();
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const cancel = clock.wait(signal?.aborted ? 0 : ms, end);
    signal?.addEventListener('abort', end);
  });
}

/** Calls a function every `ms` in the background, until the returned function is called. */
export function every(clock: Clock, ms: number, call: () => void): () => void {
  const tick = () => {
    cancel = clock.wait(ms, tick, true);
    call();
  };
  let cancel = clock.wait(ms, tick, true);
  return () => cancel();
}
