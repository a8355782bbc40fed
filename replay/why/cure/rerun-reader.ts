/** Reads the facts of a run while it plays, also when it goes back to a snapshot. */

import { LivelockError, RunFailure } from '../../../engine/core/actor-failure.ts';
import type { Recorder } from '../../../engine/core/recorder.ts';
import type { TraceRecord } from '../../../protocol/trace/records.ts';
import type { EventRecorder } from '../../../trace/event-recorder.ts';
import { streamRecords } from '../../../trace/record-stream.ts';
import { RunFacts } from '../facts/run-facts.ts';

/** The messages that tell what the cluster has at a later time. */
const lastingTypes = new Set(['key.changed', 'kv.ranged', 'port.listen', 'process.exited', 'event.occurred']);
const lastingRecords = new Set<TraceRecord['what']>(['actor.spawned', 'actor.ended', 'input.entered', 'fault.told']);

export class RerunReader {
  readonly #recorder: EventRecorder;
  #facts: RunFacts;
  /** What a run that starts from a snapshot must know of the time before. Only the first run adds to it. */
  readonly #history: TraceRecord[] = [];
  #isFirst = true;
  #historyCount = 0;

  /** The first run is read into `facts`. */
  constructor(facts: RunFacts) {
    this.#facts = facts;
    this.#recorder = streamRecords('messages', facts.beginMs, (records) => {
      for (const record of records) {
        this.#facts.handleRecord(record);
        if (this.#isFirst && isLasting(record)) this.#history.push(record);
      }
    });
  }

  get recorder(): Recorder {
    return this.#recorder;
  }

  /** Notes a snapshot of the first run. Returns a function that begins to read a run from there. */
  mark(): () => void {
    this.#recorder.flush();
    const { length } = this.#history;
    return () => {
      this.#recorder.flush();
      this.#isFirst = false;
      this.#facts = new RunFacts(undefined, this.#facts.beginMs);
      for (const record of this.#history.slice(0, length)) this.#facts.handleRecord(record);
      this.#historyCount = this.#facts.messageCount;
    };
  }

  /** Ends the reading of a run. Its cost is the number of messages since its snapshot. */
  finish(): { facts: RunFacts; cost: number } {
    this.#recorder.flush();
    return { facts: this.#facts.finish(), cost: this.#facts.messageCount - this.#historyCount };
  }
}

function isLasting(record: TraceRecord): boolean {
  if (record.what !== 'message.sent') return lastingRecords.has(record.what);
  const { type, body } = record.message;
  return (
    lastingTypes.has(type) || (body as { resource?: string } | undefined)?.resource?.startsWith?.('events') === true
  );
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
