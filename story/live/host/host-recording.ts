/** Records a host while a story plays. Its blocks go to the runner, which merges those of all hosts. */

import type { Engine } from '../../../engine/engine.ts';
import { systemClock } from '../../../engine/event-loop/clock.ts';
import { currentCode } from '../../../engine/process/code-version.ts';
import { version } from '../../../engine/process/version.ts';
import type { TraceLevel } from '../../../protocol/trace/records.ts';
import { encodeBlock } from '../../../trace/format/frame.ts';
import { recordHostNotes, type WatchNotes } from '../../../trace/hosts/host-notes.ts';
import type { PublishedBlock } from '../../../trace/hosts/received-blocks.ts';
import { TraceRecorder } from '../../../trace/trace-recorder.ts';
import { realNow, recordingNameOf } from '../story-protocol.ts';

/** How long a block that is not full may wait, in ms of real time. */
const flushEveryMs = 250;

/** The recording of one host. */
export class HostRecording {
  readonly #engine: Engine;
  readonly #host: string;
  readonly #name: string;
  readonly #trace: TraceRecorder;
  #stop: (() => void) | undefined;
  readonly #waiting: PublishedBlock[] = [];
  #blocks = 0;
  #records = 0;
  /** The first block goes at once, so that the trace knows what ran on a host that dies early. */
  #flushedAt = Number.NEGATIVE_INFINITY;

  constructor(engine: Engine, host: string, level: TraceLevel, returns?: number, watchNotes?: WatchNotes) {
    const { seed, epochMs } = engine;
    this.#engine = engine;
    this.#host = host;
    this.#name = recordingNameOf(host, returns);
    this.#trace = new TraceRecorder(
      level,
      { host, baseMs: epochMs, offsetMs: 0 },
      ({ records, fromMs, toMs, bytes }) => {
        const head = {
          kind: 'records',
          number: this.#blocks++,
          records,
          recordsBefore: this.#records,
          fromMs,
          toMs,
        } as const;
        this.#records += records;
        this.#add(encodeBlock(head, bytes));
      },
    );
    const actors = engine.actors().map((address) => [address, engine.summarizeActor(address)?.kind ?? ''] as const);
    const code = currentCode(version()).fingerprint;
    this.#trace.begin({ version: version(), code, seed, epochMs, level, actors }, engine.now());
    const stopRecording = engine.record(this.#trace);
    const stopNotes =
      watchNotes && recordHostNotes({ clock: systemClock, watchNotes }, () => engine.now(), this.#trace);
    this.#stop = () => {
      stopRecording();
      stopNotes?.();
    };
  }

  /** Returns the blocks since the last call. */
  take(): PublishedBlock[] {
    if (this.#stop !== undefined && realNow() - this.#flushedAt >= flushEveryMs) {
      this.#flushedAt = realNow();
      if (this.#trace.waiting > 0) this.#trace.flush();
      else this.#add(new Uint8Array());
    }
    return this.#waiting.splice(0);
  }

  end(): void {
    if (this.#stop === undefined) return;
    this.#stop();
    this.#stop = undefined;
    this.#trace.end('the recording was stopped', this.#engine.now());
    this.#trace.flush();
  }

  #add(bytes: Uint8Array): void {
    const counts = { blocks: this.#blocks, records: this.#records, dropped: 0 };
    const times = { reachedMs: this.#engine.now(), epochMs: this.#engine.epochMs };
    this.#waiting.push({ host: this.#host, recording: this.#name, ...times, ...counts, bytes });
  }
}
