/** Virtual time for code that awaits: one timeline, and a clock for each process on it. */

import type { Clock } from '../event-loop/clock.ts';

interface Timer {
  readonly at: number;
  readonly call: () => void;
}

/** Waits until no promise has anything left to do: Node runs `nextTick` only after its queue of microtasks is empty. */
async function settle(): Promise<void> {
  await undefined;
  await new Promise((resolve) => process.nextTick(resolve));
}

/** A timeline that moves only while a test awaits `pass`, `until` or `run`. */
export class VirtualTime implements Clock {
  /** Called whenever everything has reacted to a timer, to check what must always hold. */
  afterStep = () => {};
  #ms = 0;
  /** In the order in which they fire. */
  readonly #timers: Timer[] = [];

  now(): number {
    return this.#ms;
  }

  wall(): number {
    return Date.UTC(2026, 0, 1) + Math.floor(this.#ms);
  }

  wait(ms: number, call: () => void): () => void {
    const timer = { at: this.#ms + Math.max(0, ms), call };
    this.#timers.splice(this.#timers.findLastIndex(({ at }) => at <= timer.at) + 1, 0, timer);
    return () => {
      const index = this.#timers.indexOf(timer);
      if (index >= 0) this.#timers.splice(index, 1);
    };
  }

  /** Lets `ms` pass. */
  async pass(ms: number): Promise<void> {
    await settle();
    await this.run(new Promise<void>((resolve) => this.wait(ms, resolve)), ms);
  }

  /** Lets time pass until a condition holds. @throws Error if it does not within `limitMs` */
  async until(holds: () => boolean, limitMs = 600_000): Promise<void> {
    const endMs = this.#ms + limitMs;
    for (await settle(); !holds(); this.afterStep()) {
      const [timer] = this.#timers;
      if (timer === undefined || timer.at > endMs) throw new Error(`not true within ${limitMs} ms: ${holds}`);
      this.#timers.shift();
      this.#ms = timer.at;
      timer.call();
      await settle();
    }
  }

  /** Lets time pass until a promise settles, and returns it. */
  async run<Result>(promise: Promise<Result>, limitMs?: number): Promise<Result> {
    let isSettled = false;
    const end = () => {
      isSettled = true;
    };
    promise.then(end, end);
    await this.until(() => isSettled, limitMs);
    return promise;
  }
}

/** The clock of one process. It can be stopped like the process, and its wall clock can be set. */
export class ProcessClock implements Clock {
  /** How far its wall clock is ahead, in ms. */
  wallOffsetMs = 0;
  readonly #time: VirtualTime;
  #sleptMs = 0;
  #asleepSince: number | undefined;
  /** While it is stopped: the timers that have become due. */
  #held: (() => void)[] | undefined;

  constructor(time: VirtualTime) {
    this.#time = time;
  }

  get isStopped(): boolean {
    return this.#held !== undefined;
  }

  now(): number {
    return (this.#asleepSince ?? this.#time.now()) - this.#sleptMs;
  }

  wall(): number {
    return this.#time.wall() + this.wallOffsetMs;
  }

  wait(ms: number, call: () => void): () => void {
    const dueAt = this.now() + ms;
    let isCancelled = false;
    const fire = () => {
      if (isCancelled) return;
      if (this.#held !== undefined) this.#held.push(fire);
      // The machine has slept in between.
      else if (dueAt - this.now() > 0.001) this.#time.wait(dueAt - this.now(), fire);
      else call();
    };
    const cancel = this.#time.wait(ms, fire);
    return () => {
      isCancelled = true;
      cancel();
    };
  }

  /** Holds back all timers, as SIGSTOP does. Without `resume` this is a crash. */
  stop(): void {
    this.#held ??= [];
  }

  /** Stops the monotonic clock too, as in a suspended machine. */
  suspend(): void {
    this.stop();
    this.#asleepSince ??= this.#time.now();
  }

  resume(): void {
    this.#sleptMs += this.#time.now() - (this.#asleepSince ?? this.#time.now());
    for (const fire of this.#held ?? []) this.#time.wait(0, fire);
    this.#held = undefined;
    this.#asleepSince = undefined;
  }
}
