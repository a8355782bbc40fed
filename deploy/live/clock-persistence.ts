/**
 * Keeps a cluster's clock from ever going back, even after a crash: it stores a time that the clock may reach in
 * advance.
 */

import type { Engine } from '../../engine/engine.ts';
import { DataError } from './data-error.ts';
import type { DataFolder } from './data-folder.ts';

/** Interval between two writes, in ms of real time. */
const writeEveryMs = 1_000;
/** How far ahead of the clock the stored time is, in ms of real time. */
export const storedAheadMs = 3 * writeEveryMs;
/**
 * How far ahead the stored time is for a run at full speed, in ms of virtual time. The run waits where that is not
 * enough.
 */
const aheadAtFullSpeedMs = 600_000;

/** Stores the clock of a run while it advances. */
export class ClockPersistence {
  readonly #engine: Engine;
  readonly #folder: DataFolder<unknown>;
  readonly #warn: (message: string) => void;
  #isFailing = false;
  #hold: { release(): void } | undefined;
  #storedMs = 0;
  #timer: NodeJS.Timeout | undefined;

  /** `warn` is called, in words for people, when the clock cannot be stored any more. */
  constructor(
    engine: Engine,
    folder: DataFolder<unknown>,
    warn = (message: string): void => void process.stderr.write(`warning: ${message}\n`),
  ) {
    this.#warn = warn;
    this.#engine = engine;
    this.#folder = folder;
  }

  start(): void {
    this.#writeAhead();
    this.#engine.time.afterSkip.add(() => this.#handleSkip());
    this.#timer = setInterval(() => this.#writeAhead(), writeEveryMs);
  }

  /** Stores the exact time. The run must have stopped. */
  stop(): void {
    clearInterval(this.#timer);
    this.#store(this.#engine.now() + 1);
  }

  /** A skip has moved the hold too. After a short one, the stored time still lies ahead. */
  #handleSkip(): void {
    if (this.#engine.now() + writeEveryMs < this.#storedMs) this.#holdAt(this.#storedMs);
    else this.#writeAhead();
  }

  #writeAhead(): void {
    const { speed } = this.#engine.time.pace;
    const aheadMs = speed === 'max' ? aheadAtFullSpeedMs : storedAheadMs * speed;
    // A run that is behind the wall clock must be free to catch up with it.
    const beforeMs = Math.max(this.#engine.now(), Date.now()) + aheadMs;
    // A run whose clock cannot be stored goes on: to live matters more than a clock that never goes back.
    this.#holdAt(this.#store(beforeMs) ? beforeMs : undefined);
  }

  #holdAt(storedMs: number | undefined): void {
    const previousHold = this.#hold;
    this.#storedMs = storedMs ?? 0;
    this.#hold = storedMs === undefined ? undefined : this.#engine.blockAt(storedMs);
    previousHold?.release();
  }

  /** Stores a time. Returns whether that was possible; the first failure is reported. */
  #store(beforeMs: number): boolean {
    try {
      this.#folder.storeClock(beforeMs);
      this.#isFailing = false;
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      if (!this.#isFailing) this.#warn(error.message);
      this.#isFailing = true;
    }
    return !this.#isFailing;
  }
}
