/** Records a run while it is played: its set-up, every input from outside, and more at the higher trace levels. */

import type { Recorder } from '../engine/core/recorder.ts';
import type { RunCheckpoint } from '../engine/input-replay.ts';
import { currentCode } from '../engine/process/code-version.ts';
import type { TraceLevel } from '../protocol/trace/records.ts';
import type { RunHeader } from './format/header.ts';
import { TraceFile } from './trace-file.ts';
import { fileBlocks, TraceRecorder } from './trace-recorder.ts';

/** The file that a run is recorded to, and the level of detail. */
export interface RecordingOptions {
  readonly path: string;
  readonly level: TraceLevel;
}

/** A recording that is made while a run is played. */
export interface RunRecording {
  readonly recorder: Recorder;
  /** Records a checkpoint, with which a rerun can be compared. */
  recordCheckpoint(mark: RunCheckpoint): void;
  close(): void;
}

/** What a recording is told at its beginning. */
export type RecordedSetUp = Omit<RunHeader, 'level' | 'source' | 'code' | 'limitsAllStates' | 'hasOutputNotes'>;

/** Small blocks: a killed process loses the block that was not full, and inputs alone take long to fill one. */
const inputBlocks = { bytesMax: 64 * 1024, recordsMax: 16 };

/** Writes a recording. It encodes all data at once, since they may change later. */
export class RunRecorder implements RunRecording {
  readonly recorder: Recorder;
  readonly #file: TraceFile;
  readonly #trace: TraceRecorder;
  readonly #onFailure: ((error: Error) => void) | undefined;
  #hasFailed = false;

  /**
   * Creates the file, and overwrites an earlier trace. With `onFailure`, the run goes on when the file cannot be written any
   * more, and the file has its beginning.
   *
   * @throws Error of the system
   */
  constructor({ path, level }: RecordingOptions, header: RecordedSetUp, onFailure?: (error: Error) => void) {
    this.#onFailure = onFailure;
    const { epochMs, version } = header;
    const { fingerprint } = currentCode(version);
    this.#file = new TraceFile(path, {
      ...header,
      level,
      source: 'run',
      code: fingerprint,
      limitsAllStates: true,
      hasOutputNotes: true,
    });
    const clock = { host: '', baseMs: epochMs, offsetMs: 0 };
    const limits = level === 'inputs' ? inputBlocks : fileBlocks;
    this.#trace = new TraceRecorder(level, clock, (block) => this.#write(() => this.#file.add(block)), limits);
    this.recorder = this.#trace;
  }

  /** Returns the size of the file until now, in bytes. */
  get bytes(): number {
    return this.#file.bytes;
  }

  /** Writes a checkpoint, with which a rerun can be compared. */
  recordCheckpoint(mark: RunCheckpoint): void {
    this.#trace.recordCheckpoint(mark);
  }

  /** Writes all buffered records to the file. */
  flush(): void {
    this.#trace.flush();
  }

  /** Begins to take what was written to the disk. */
  sync(): void {
    this.#file.sync();
  }

  close(): void {
    this.flush();
    this.#write(() => this.#file.close());
  }

  #write(write: () => void): void {
    if (this.#hasFailed) return;
    try {
      write();
    } catch (error) {
      if (this.#onFailure === undefined) throw error;
      this.#hasFailed = true;
      this.#onFailure(error as Error);
    }
  }
}
