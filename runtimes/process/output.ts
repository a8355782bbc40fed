/** What a process leaves for people: its output, and the crashes that may be Troupe's doing. */

import { reportOmission } from '../../protocol/assumptions.ts';
import type { KernelProcess } from './process-state.ts';

/** The output of one step. Of more, the end is kept. */
const outputLengthMax = 4 * 1024 * 1024;

/** What a process has printed in one step. */
export class StepOutput {
  readonly parts: { readonly stream: 'stdout' | 'stderr'; text: string }[] = [];
  readonly #omit: (what: string) => void;
  #length = 0;

  constructor(omit: (what: string) => void) {
    this.#omit = omit;
  }

  add(stream: 'stdout' | 'stderr', text: string): void {
    if (this.#length > outputLengthMax) {
      this.parts.length = 0;
      this.#length = 0;
      this.#omit('the log of more than 4 MiB at one moment');
    }
    this.#length += text.length;
    const last = this.parts.at(-1);
    if (last?.stream === stream) last.text += text;
    else this.parts.push({ stream, text });
  }

  /** Writes it to the container's log. */
  log(process: KernelProcess): void {
    for (const { stream, text } of this.parts) process.print(text, stream);
  }
}

/** A real process might have gone on, so the run names the crash among its assumptions. */
export function reportAssumedCrash(process: KernelProcess, what: string, place?: string): void {
  const where = place === undefined ? '' : ` at ${place}`;
  const text = `"${what}"${where} is taken as a crash of the container ${process.input.config.name}`;
  reportOmission(process.actor, { name: 'programs', subject: place ?? what, text, code: 'crash' });
}
