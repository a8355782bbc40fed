/** The progress of a lab while its seeds are played. */

import type { Log } from '../../deploy/log/log.ts';
import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import { humanDuration } from '../../protocol/kubernetes/tables/age.ts';
import { hasFailed, verdictOf } from '../../story/verdict.ts';
import { StatusLine, type StatusOutput } from './status-line.ts';

/** Counts the seeds that were played. Each reason to fail is printed at its first occurrence, not only at the end. */
export class SeedProgress {
  readonly #line: StatusLine;
  readonly #colours: StatusOutput['colours'];
  readonly #total: number;
  readonly #log: Log;
  readonly #beganAt = performance.now();
  readonly #reasons = new Set<string>();
  #played = 0;
  #failed = 0;

  /** `total` is the number of seeds to play. The log gets each result. */
  constructor(screen: StatusOutput, total: number, log: Log) {
    this.#log = log;
    this.#line = new StatusLine(screen);
    this.#colours = screen.colours;
    this.#total = total;
  }

  /** Counts a trial that has ended. */
  countTrial(trial: Trial): void {
    const {
      seed,
      passed,
      reasons: [reason],
      fingerprint,
    } = trial;
    const result = hasFailed(trial) ? `failed: ${reason?.what}` : verdictOf(trial);
    this.#log.write(passed ? 'debug' : 'warn', `seed ${seed} ${result}`, { seed, fingerprint });
    this.#played += 1;
    if (hasFailed(trial)) this.#failed += 1;
    if (reason !== undefined && !this.#reasons.has(reason.group)) {
      this.#reasons.add(reason.group);
      this.#line.printAbove(`${this.#colours.red('✗')} seed ${seed}: ${reason.what}`);
    }
    this.#line.update(this.#inWords());
  }

  /** Prints a line that stays, such as about a worker. */
  printNotice(text: string): void {
    this.#line.printAbove(text);
    this.#log.write('info', text);
  }

  /** Clears the status line. */
  end(): void {
    this.#line.end();
  }

  #inWords(): string {
    const leftMs = ((performance.now() - this.#beganAt) / this.#played) * (this.#total - this.#played);
    return `${this.#played} of ${this.#total} seeds, ${this.#failed} failed, ${humanDuration(leftMs)} left`;
  }
}
