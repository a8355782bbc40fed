/** How the time of a played story follows real time: paused, at a speed, or as fast as it can up to a moment. */

import type { RunPace } from '../../engine/event-loop/pace.ts';

/** ms of real time that a run makes up for at most, when the worker was busy with something else. */
const lagMaxMs = 250;

/** Somewhere to get as fast as possible: the goal of a step, or the moment of an address. */
export interface TimeGoal {
  /** Checked after every event. */
  readonly isReached: () => boolean;
  /** Where to stop in any case, in ms of the run. */
  readonly untilMs: number;
  /** When to give up, in ms of real time. */
  readonly giveUpAt: number;
  /** Called once, when the run stands still there. */
  readonly arrived: (isReached: boolean) => void;
}

/** The clock of a story. Real time comes as arguments. */
export class StoryTime {
  goal: TimeGoal | undefined;
  #speed: number | 'max';
  #isPaused = false;
  #isHidden = false;
  /** The real time until which the run has had its share. */
  #paidUntil: number;

  constructor(speed: number | 'max', now: number) {
    this.#speed = speed;
    this.#paidUntil = now;
  }

  get pace(): RunPace {
    return { speed: this.#speed, isPaused: this.#isPaused };
  }

  setSpeed(speed: number | 'max', now: number): void {
    this.#speed = speed;
    this.#paidUntil = now;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(now: number): void {
    this.#isPaused = false;
    this.#paidUntil = now;
  }

  /** A hidden run stands still, and goes on where it stood. */
  setHidden(isHidden: boolean, now: number): void {
    this.#isHidden = isHidden;
    this.#paidUntil = now;
  }

  /** Goes on at the speed of before, from now on. */
  endGoal(now: number, isReached: boolean): void {
    const { goal } = this;
    this.goal = undefined;
    this.#paidUntil = now;
    goal?.arrived(isReached);
  }

  /** Returns the ms of the run that are due. */
  dueMs(now: number): number {
    if (this.goal !== undefined) return Number.POSITIVE_INFINITY;
    if (this.#isPaused || this.#isHidden) return 0;
    if (this.#speed === 'max') return Number.POSITIVE_INFINITY;
    this.#paidUntil = Math.max(this.#paidUntil, now - lagMaxMs);
    return (now - this.#paidUntil) * this.#speed;
  }

  /** Notes that the run has passed some of the ms that were due. */
  pass(runMs: number): void {
    if (this.goal === undefined && this.#speed !== 'max') this.#paidUntil += runMs / this.#speed;
  }

  /** Whether time stands still for the viewer. */
  get isStanding(): boolean {
    return this.goal === undefined && (this.#isPaused || this.#isHidden);
  }
}
