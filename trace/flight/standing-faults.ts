/** The faults that are in force on a host. A trace that begins in the middle of a run repeats them at its beginning. */

import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';

/** Follows the inputs of one host. */
export class StandingFaults {
  /** By ID: the input with which each lasting fault began. */
  readonly #begun = new Map<string, RecordedInput>();
  /** By address: the input that paused each process, and the end of the pause in ms since the Unix epoch. */
  readonly #paused = new Map<string, { input: RecordedInput; untilMs: number }>();

  handleInput(input: RecordedInput, atMs: number): void {
    const { deed } = input;
    if (!('do' in deed)) return;
    if (deed.do === 'pause' || deed.do === 'resume') {
      this.#paused.set(deed.args[0], { input, untilMs: atMs + deed.args[1] });
    } else if (deed.do === 'tellFault') {
      const [, { id, is }] = deed.args;
      if (is === 'begin') this.#begun.set(id, input);
      else this.#begun.delete(id);
    }
  }

  /** Returns the records that begin these faults at a time, in ms since the Unix epoch. */
  recordsAt(when: Pick<TraceRecord, 'atMs' | 'clockMs' | 'host'>): TraceRecord[] {
    const records: TraceRecord[] = [];
    for (const [address, { input, untilMs }] of this.#paused) {
      const deed = { do: 'pause', args: [address, untilMs - when.atMs] };
      if (untilMs > when.atMs) records.push({ what: 'input.entered', input: { ...input, deed }, ...when });
      else this.#paused.delete(address);
    }
    for (const input of this.#begun.values()) records.push({ what: 'input.entered', input, ...when });
    return records;
  }
}
