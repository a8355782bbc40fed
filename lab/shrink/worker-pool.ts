/** Runs trials in a fixed number of processes. A trial waits while all of them are busy. */

import type { PreparedStory } from '../story/prepared-story.ts';
import type { Trial } from '../trial/run-trial.ts';
import type { SharedBeginning } from '../trial/trial-job.ts';
import { WorkerProcess } from '../trial/worker-process.ts';

/** Processes that live until they are ended. */
export class WorkerPool {
  readonly #all: readonly WorkerProcess[];
  readonly #idle: WorkerProcess[];
  readonly #waiting: ((player: WorkerProcess) => void)[] = [];
  readonly #isWatched: boolean;

  /** `isWatched` as in `ObserverOptions`. */
  constructor(jobs: number, isWatched: boolean) {
    this.#all = Array.from({ length: jobs }, () => new WorkerProcess());
    this.#idle = [...this.#all];
    this.#isWatched = isWatched;
  }

  /** Runs a story with its seed; `soughtFailure` and `beginning` as in `TrialJob`. */
  async play(story: PreparedStory, soughtFailure?: string, beginning?: SharedBeginning): Promise<Trial> {
    const worker = this.#idle.pop() ?? (await new Promise<WorkerProcess>((resolve) => this.#waiting.push(resolve)));
    const trial = await worker.play(
      { script: story, isWatched: this.#isWatched, soughtFailure, beginning },
      story.seed,
    );
    const nextWaiting = this.#waiting.shift();
    if (nextWaiting === undefined) this.#idle.push(worker);
    else nextWaiting(worker);
    return trial;
  }

  /** Ends all processes at once. Unfinished trials are lost. */
  end(): void {
    this.#waiting.length = 0;
    for (const worker of this.#all) worker.end();
  }
}
