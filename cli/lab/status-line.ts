/** The status line of a long task: on a terminal one line that is updated, elsewhere a new line now and then. */

import { visibleText } from '../../engine/process/visible-text.ts';
import type { TextOutput } from '../../protocol/text/text-output.ts';
import { terminalOutput } from '../shared/terminal.ts';

/** The stream that a status line is written to. */
export interface StatusOutput {
  write(text: string): void;
  /** On a terminal the line can be overwritten. */
  readonly isTerminal: boolean;
  readonly colours: TextOutput['colours'];
}

/** Standard error, so that the status does not mix with results on standard output. */
export const stderrStatus: StatusOutput = {
  write: (text) => void process.stderr.write(text),
  isTerminal: process.stderr.isTTY === true,
  colours: terminalOutput(process.stderr).colours,
};

/** Shows one status line, and prints permanent lines above it. */
export class StatusLine {
  readonly #screen: StatusOutput;
  readonly #intervalMs: number;
  #lastLineAt = performance.now();

  /** `intervalMs` is the time between two lines where the output is no terminal. */
  constructor(screen: StatusOutput, intervalMs = 10_000) {
    this.#intervalMs = intervalMs;
    this.#screen = screen;
  }

  /** Shows the first status at once, also in a log. */
  begin(text: string): void {
    if (this.#screen.isTerminal) this.update(text);
    else this.printAbove(text);
  }

  /** Shows the present status. */
  update(text: string): void {
    if (this.#screen.isTerminal) this.#screen.write(`\r\x1b[K${visibleText(text)}`);
    else if (performance.now() - this.#lastLineAt >= this.#intervalMs) this.printAbove(text);
  }

  /** Prints a line that stays. */
  printAbove(line: string): void {
    this.#lastLineAt = performance.now();
    this.#screen.write(`${this.#screen.isTerminal ? '\r\x1b[K' : ''}${visibleText(line)}\n`);
  }

  /** Clears the status line. */
  end(): void {
    if (this.#screen.isTerminal) this.#screen.write('\r\x1b[K');
  }
}
