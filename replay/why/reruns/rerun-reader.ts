/** Reads the facts of a run while it plays, also when it goes back to a snapshot. */

import { LivelockError, RunFailure } from '../../../engine/core/actor-failure.ts';
import type { Recorder } from '../../../engine/core/recorder.ts';
import type { TraceRecord } from '../../../protocol/trace/records.ts';
import { followRecords } from '../../../trace/record-stream.ts';
import { RunFacts } from '../facts/run-facts.ts';

interface FirstRun {
  /** The most snapshots that it will take. */
  readonly snapshotCount?: number;
  /** Whether its facts are known, so that it need not be read. */
  readonly isKnown?: boolean;
  readonly header?: RunFacts['header'];
}

export class RerunReader {
  readonly recorder: Recorder;
  readonly #beginMs: number;
  #facts: RunFacts | undefined;
  /** All records up to the last snapshot. A run that starts from one reads them again, so it has the facts of a whole run. */
  readonly #history: TraceRecord[] = [];
  #snapshotsLeft: number;
  #historyCost = 0;

  constructor(beginMs: number, { snapshotCount = 0, isKnown = false, header }: FirstRun = {}) {
    this.#beginMs = beginMs;
    this.#snapshotsLeft = snapshotCount;
    this.#facts = isKnown ? undefined : new RunFacts(header, beginMs);
    this.recorder = followRecords(beginMs, (record) => {
      this.#facts?.handleRecord(record);
      if (this.#snapshotsLeft > 0) this.#history.push(record);
    });
  }

  /** Notes a snapshot of the first run. Returns a function that begins to read a run from there. */
  mark(): () => void {
    this.#snapshotsLeft--;
    const { length } = this.#history;
    return () => {
      this.#snapshotsLeft = 0;
      this.#facts = new RunFacts(undefined, this.#beginMs);
      for (const record of this.#history.slice(0, length)) this.#facts.handleRecord(record);
      this.#historyCost = this.#facts.cost;
    };
  }

  /** Ends the reading of a run. Its cost counts from its snapshot. */
  finish(): { facts: RunFacts; cost: number } {
    const facts = this.#facts!.finish();
    return { facts, cost: facts.cost - this.#historyCost };
  }
}

/** Returns undefined if an actor fails while a changed run plays. Such a run shows nothing. */
export function unlessActorFails<Result>(play: () => Result): Result | undefined {
  try {
    return play();
  } catch (error) {
    if (error instanceof RunFailure || error instanceof LivelockError) return undefined;
    throw error;
  }
}
