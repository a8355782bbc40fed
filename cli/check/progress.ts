/** The progress bar of a check. */

import type { CheckProgress } from '../../check/scenarios/scenario-player.ts';
import { StatusLine, type StatusOutput } from '../lab/status-line.ts';

const barWidth = 24;

/** Shows how far each stage has come: as a bar on a terminal, elsewhere in a line now and then. */
export class CheckProgressBar {
  readonly #line: StatusLine;
  readonly #isTerminal: boolean;

  constructor(screen: StatusOutput) {
    this.#line = new StatusLine(screen);
    this.#isTerminal = screen.isTerminal;
  }

  /** Shows how many runs of a stage are done. */
  update({ stage, done, total }: CheckProgress): void {
    const filled = Math.min(barWidth, Math.round((barWidth * done) / Math.max(1, total)));
    const bar = this.#isTerminal ? `${'█'.repeat(filled)}${'░'.repeat(barWidth - filled)} ` : '';
    this.#line.update(`${bar}${stage}: ${done} of ${total}`);
  }

  /** Clears the bar. */
  end(): void {
    this.#line.end();
  }
}
