/** Compares the records of a rerun with those of the file that it is played from. */

import { outputNote } from '../../protocol/trace/output-notes.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { lacksCpuNotes } from '../../trace/cpu-notes.ts';
import { readRecords } from '../../trace/format/block-reader.ts';
import type { BlockContent } from '../../trace/format/block-writer.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { fileBlocks, TraceRecorder } from '../../trace/trace-recorder.ts';
import { equalsApartFromNewSettings } from './new-settings.ts';
import type { RecordedRun } from './recorded-run.ts';

/** The first record in which two runs differ; one side is undefined where that run has no more records. */
export interface RecordDifference {
  /** The position among all records, from 0. */
  readonly place: number;
  readonly recorded: TraceRecord | undefined;
  readonly rerun: TraceRecord | undefined;
}

/** Thrown by a rerun when it differs from the recorded run. */
export class RerunDivergedError extends Error {
  override readonly name = 'RunDiffers';
  readonly difference: RecordDifference;

  constructor(difference: RecordDifference) {
    super(`record ${difference.place} of the run differs`);
    this.difference = difference;
  }
}

/**
 * Records a run as the file's writer did, block by block. Equal blocks have equal bytes, so nothing is decoded until
 * they differ. Then the decoded records decide, since equal data may be written in two ways.
 */
export class RerunComparison {
  readonly recorder: TraceRecorder;
  readonly #reader: TraceReader;
  readonly #blocks: RecordedRun['blocks'];
  /** Ends each block where the file's block ends. The states of actors come as often as there. */
  readonly #limits = {
    bytesMax: Number.POSITIVE_INFINITY,
    recordsMax: Number.POSITIVE_INFINITY,
    fullBytes: fileBlocks.bytesMax,
    limitsAllStates: false,
  };
  #next = 0;
  #records = 0;

  constructor({ path, header, blocks }: RecordedRun) {
    const { level, epochMs } = header;
    this.#reader = new TraceReader(path);
    this.#blocks = blocks;
    this.#limits.recordsMax = blocks[0]?.records ?? 0;
    this.#limits.limitsAllStates = header.limitsAllStates === true;
    const clock = { host: '', baseMs: epochMs, offsetMs: 0 };
    this.recorder = new TraceRecorder(level, clock, (block) => this.#compareBlock(block), this.#limits);
    // The run of a release without these notes may still be the same.
    const { logged } = this.recorder;
    const lacking = [...(lacksCpuNotes(header) ? ['cpu delayed'] : []), ...(header.hasOutputNotes ? [] : [outputNote])];
    if (logged !== undefined && lacking.length > 0)
      Object.assign(this.recorder, {
        logged: (...line: Parameters<typeof logged>) => lacking.includes(line[2]) || logged(...line),
      });
  }

  /** Returns how many records were compared, and were equal. */
  get records(): number {
    return this.#records;
  }

  /** Returns whether the rerun has reached the end of the record. */
  get isComplete(): boolean {
    return this.#next >= this.#blocks.length;
  }

  /** Compares the records of the last, incomplete block. @throws RerunDivergedError */
  finish(): void {
    this.recorder.flush();
    if (!this.isComplete) throw this.#missing();
  }

  close(): void {
    this.#reader.close();
  }

  #compareBlock(block: BlockContent): void {
    const place = this.#blocks[this.#next];
    // The run continues after the end of the record.
    if (place === undefined) return;
    const content = this.#reader.contentOf(place);
    if (content !== undefined && !content.equals(block.bytes)) this.#compare(content, block);
    this.#records += block.records;
    // The run has ended within a block; `finish` reports that.
    if (block.records < place.records) return;
    this.#next++;
    this.#limits.recordsMax = this.#blocks[this.#next]?.records ?? Number.POSITIVE_INFINITY;
  }

  #compare(content: Buffer, block: BlockContent): void {
    const recorded = [...readRecords(content)];
    const current = [...readRecords(Buffer.from(block.bytes))];
    const index = current.findIndex((record, i) => !equalsApartFromNewSettings(record, recorded[i]));
    if (index >= 0)
      throw new RerunDivergedError({ place: this.#records + index, recorded: recorded[index], rerun: current[index] });
  }

  /** Returns the difference for a record that the file has, and the rerun does not. */
  #missing(): RerunDivergedError {
    const place = this.#blocks[this.#next];
    const content = place && this.#reader.contentOf(place);
    const before = this.#blocks.slice(0, this.#next).reduce((sum, { records }) => sum + records, 0);
    const recorded = content && [...readRecords(content)][this.#records - before];
    return new RerunDivergedError({ place: this.#records, recorded, rerun: undefined });
  }
}
