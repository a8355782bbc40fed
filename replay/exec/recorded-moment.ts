/** A recorded run, played again up to a moment and left there: its later steps and faults never happen. */

import { RunFailure } from '../../engine/core/actor-failure.ts';
import type { Engine } from '../../engine/engine.ts';
import type { ContainerInput } from '../../protocol/messages/container.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { TraceError } from '../../trace/format/trace-error.ts';
import { followRecords } from '../../trace/record-stream.ts';
import { containerInputOf } from '../log/container-starts.ts';
import { rerunUntil } from '../rerun/compared-rerun.ts';
import { explainRerunError } from '../rerun/other-troupe.ts';
import type { RecordedRun } from '../rerun/recorded-run.ts';

/** Longer than any command runs. */
const trafficPauseMs = 365 * 24 * 3_600_000;

export interface RunningContainer {
  readonly address: string;
  readonly machine: string;
  readonly input: ContainerInput;
}

export class RecordedMoment {
  readonly engine: Engine;
  /** The containers that run at the moment, by their addresses. */
  readonly containers = new Map<string, RunningContainer>();
  readonly #traffic = new Set<string>();

  /** `onRecord` gets the records up to the moment. @throws TraceError if the rerun is not the recorded run */
  constructor(run: RecordedRun, atMs: number, onRecord: (record: TraceRecord) => void) {
    const recorder = followRecords(run.header.epochMs, (record) => {
      this.#handleRecord(record);
      onRecord(record);
    });
    try {
      this.engine = rerunUntil(run, atMs, { recorder }).engine;
    } catch (error) {
      if (!(error instanceof RunFailure)) throw explainRerunError(error, run);
      throw new TraceError(
        run.path,
        `stops before that time: ${error.message.split('\n')[0]}`,
        'choose an earlier time',
      );
    }
    // New requests would change what the command is to look at. A pause closes no connection.
    for (const address of this.#traffic) this.engine.pause(address, trafficPauseMs);
  }

  [Symbol.dispose](): void {
    this.engine.release();
  }

  #handleRecord(record: TraceRecord): void {
    if (record.what === 'actor.spawned') {
      const { address, machine, kind } = record;
      const input = containerInputOf(record);
      if (input !== undefined) this.containers.set(address, { address, machine, input });
      if (kind === 'traffic') this.#traffic.add(address);
    } else if (record.what === 'actor.ended') {
      this.containers.delete(record.address);
      this.#traffic.delete(record.address);
    } else if (record.what === 'message.sent' && record.message.type === 'process.exited')
      this.containers.delete(record.message.from);
  }
}
