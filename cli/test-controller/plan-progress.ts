/** Tells how many plans of a test are played and how much time is left, also while long runs say nothing. */

import { humanDuration } from '../../protocol/kubernetes/tables/age.ts';
import type { StatusLine } from '../lab/status-line.ts';

/** What is known before the first result. */
interface PlannedWork {
  readonly planned: number;
  /** Plans that an ended run of the same command has played. */
  readonly playedBefore: number;
  readonly jobs: number;
  /** ms that an undisturbed run has taken. */
  readonly runMs: number;
}

/** The interval between updates on a terminal. */
const updateMs = 1_000;
/** The interval elsewhere, where each update is a line of its own. */
const lineMs = 60_000;

/** Keeps the status line of a test up to date from its creation to `end`. */
export class PlanProgress {
  readonly #line: StatusLine;
  readonly #work: PlannedWork;
  readonly #beganAt = performance.now();
  readonly #timer: NodeJS.Timeout;
  #played = 0;
  #endsAt: number;

  constructor(line: StatusLine, isTerminal: boolean, work: PlannedWork) {
    this.#line = line;
    this.#work = work;
    this.#endsAt = this.#beganAt + Math.ceil(this.#left / work.jobs) * work.runMs;
    this.#timer = setInterval(() => this.#show(), isTerminal ? updateMs : lineMs);
    this.#show();
  }

  /** Notes that one more plan has a result. */
  add(): void {
    this.#played++;
    const now = performance.now();
    // On average, the runs of the other jobs are half done.
    const msForEach = (now - this.#beganAt) / (this.#played + (this.#work.jobs - 1) / 2);
    this.#endsAt = now + msForEach * this.#left;
    this.#show();
  }

  end(): void {
    clearInterval(this.#timer);
    this.#line.end();
  }

  get #left(): number {
    return this.#work.planned - this.#work.playedBefore - this.#played;
  }

  #show(): void {
    const { planned } = this.#work;
    if (this.#left === 0) return;
    const leftMs = Math.max(0, this.#endsAt - performance.now());
    this.#line.update(`${planned - this.#left} of ${planned} plans, ${humanDuration(leftMs)} left`);
  }
}
