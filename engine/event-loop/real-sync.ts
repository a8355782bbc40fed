/**
 * A sync of a real disk beside a live run, and how far the run may go on meanwhile.
 *
 * A disk that is on time leaves no mark in the run. One that is late stalls the simulated disk, by a recorded input.
 * Then only its actor waits, and the next sync takes all that was written meanwhile.
 */

import type { EngineCore, Pacer } from '../core/engine-core.ts';

/** ms of real time by which a disk may be late before the run goes on without it. */
const graceMs = 5;
/** ms of real time behind the clock from which a run has no time for that. */
const hurriedFromMs = 50;
/** ms of the run's time that any late sync may take. etcd's FAQ calls a disk healthy up to this. */
const healthyMs = 10;
/**
 * ms of the run's time after which the whole run waits. An etcd member is silent while it syncs, and the syncs of a
 * candidate and its voters must fit well into the election timeout of a second.
 */
const stallMaxMs = 200;

/** The simulated sync that must not end before the real one. */
interface SimulatedSync {
  /** When it ends on a disk that is not stalled (µs). */
  readonly dueUs: number;
  /** False after a crash of its actor. */
  readonly isAwaited: boolean;
  stallUntil(us: number): void;
}

/** Holds the run back until `end`, as little as it can. */
export class RealSync {
  readonly #core: EngineCore;
  readonly #pacer: Pacer;
  readonly #sync: SimulatedSync;
  readonly #beganUs: number;
  readonly #beganAt: number;
  /** ms of the run's time that the sync may take so far; 0 while it is not late. */
  #allowedMs = 0;
  #hold: { release(): void } | undefined;
  #isWaitedFor = false;
  #cancelTimer: () => void;

  constructor(core: EngineCore, pacer: Pacer, sync: SimulatedSync) {
    const { time } = pacer;
    this.#core = core;
    this.#pacer = pacer;
    this.#sync = sync;
    this.#beganUs = core.nowUs;
    this.#beganAt = time.now();
    this.moveHold();
    const lateInMs = Math.min((sync.dueUs - core.nowUs) / 1000, stallMaxMs) + graceMs;
    const allowMore = () => this.#allowMore();
    this.#cancelTimer = pacer.lagMs() > hurriedFromMs ? time.yield(allowMore) : time.wait(lateInMs, allowMore);
  }

  /** Holds the run where the simulated sync would end, or has used up its time. */
  moveHold(): void {
    this.#release();
    this.#hold = this.#core.hold(Math.max(this.#sync.dueUs, this.#beganUs + this.#allowedMs * 1000), () => {
      this.#isWaitedFor = true;
      this.#core.diskWait.set(true, this.#pacer.time.now());
    });
  }

  /** Lets the simulated sync end. */
  end(): void {
    this.#cancelTimer();
    if (this.#allowedMs > 0 && this.#isAwaited()) this.#sync.stallUntil(0);
    this.#release();
  }

  /** Allows twice the real time so far: enough to catch up, while a high speed does not make the disk look slow. */
  #allowMore(): void {
    const { time } = this.#pacer;
    if (!this.#sync.isAwaited) this.#release();
    if (!this.#isAwaited()) return;
    if (this.#allowedMs === 0) this.#sync.stallUntil(this.#beganUs + stallMaxMs * 1000);
    const realMs = Math.round(time.now() - this.#beganAt);
    this.#allowedMs = Math.min(Math.max(2 * realMs, healthyMs), stallMaxMs);
    this.moveHold();
    if (this.#allowedMs < stallMaxMs) this.#cancelTimer = time.wait(this.#allowedMs / 4, () => this.#allowMore());
  }

  #isAwaited(): boolean {
    return this.#pacer.isRunning && this.#sync.isAwaited;
  }

  #release(): void {
    if (this.#isWaitedFor) this.#core.diskWait.set(false, this.#pacer.time.now());
    this.#isWaitedFor = false;
    this.#hold?.release();
    this.#hold = undefined;
  }
}
