/**
 * A flight recorder: keeps the last minutes of a host's messages on its disk, so that a trace can be taken afterwards.
 *
 * It writes one segment after the other (`segment-files.ts`). No failure of the disk reaches the host: the segment ends
 * there, and the next one says why.
 */

import type { RecordedInput } from '../../engine/core/engine-input.ts';
import { isFullDiskError } from '../../engine/disk/file-operations.ts';
import type { Engine } from '../../engine/engine.ts';
import type { Clock } from '../../engine/event-loop/clock.ts';
import { hostStopped } from '../../protocol/trace/records.ts';
import { mergedHeader, type SegmentDescription, type TraceHeader } from '../format/header.ts';
import { recordHostNotes, type WatchNotes } from '../hosts/host-notes.ts';
import type { TraceFile } from '../trace-file.ts';
import { FlightFolder, type FlightOptions, NoRoomError } from './flight-folder.ts';
import { InitialStates } from './initial-states.ts';
import { OpenSegment } from './open-segment.ts';
import { segmentParts } from './segment-files.ts';
import { StandingFaults } from './standing-faults.ts';

/** The host that a flight recorder records. */
export interface RecordedHost {
  readonly engine: Engine;
  readonly host: string;
  /** The seed of its engine. */
  readonly seed: number | string;
  /** The number after which its actors number their requests and streams. */
  readonly numbersFrom: number;
  readonly version: string;
  /** The fingerprint of Troupe's code. */
  readonly code: string;
  /** Returns the whole cluster as it is now. */
  readonly describe: () => Pick<TraceHeader, 'cluster' | 'seed'> & Pick<SegmentDescription, 'foundedAt' | 'hosts'>;
  readonly clock: Clock;
  /** Reports the host's notes on its machine and network. Absent for a cluster in one process. */
  readonly watchNotes?: WatchNotes;
  /** Called with problems, in words for people. */
  readonly warn: (line: string) => void;
}

/** How soon records are written after something has happened, in ms. A host that is killed loses those in memory. */
export const flushAfterMs = 1_000;
/** How often a quiet host writes, in ms. A write costs as much as a few seconds of its records. */
export const quietFlushEveryMs = 5_000;
/** Blocks under this share of the size limit are not compressed, which would cost more than encoding them. */
const plainShare = 1 / 4096;
/** A segment lasts until it has a record for this many bytes of states, so that saving them costs little. */
const stateBytesPerRecord = 4;
/** The shortest segment in ms, unless it is full. Each one costs the states of all actors. */
const segmentMsMin = 60_000;
// The shares of the size limit that the states and the messages of a segment may take, so that two segments fit.
const statesShare = 1 / 3;
const messagesShare = 1 / 6;
/** How long idle actors are saved at a time. */
const sliceMs = 20;
/** How long the host then runs undisturbed. */
const betweenSlicesMs = 60;
/** The delay after the first failure. It doubles with each further one. */
const retryMsMin = 1_000;
const retryMsMax = 60_000;

/** The segment that is being written, and when it began: on the process's clock, and on the engine's. */
interface CurrentSegment {
  readonly segment: OpenSegment;
  readonly states: InitialStates;
  readonly messages: TraceFile;
  readonly sinceMs: number;
  readonly atMs: number;
}

/** A host's flight recorder, which runs from `start` to `close`. */
export class FlightRecorder {
  readonly options: FlightOptions;
  readonly #host: RecordedHost;
  readonly #folder: FlightFolder;
  readonly #faults = new StandingFaults();
  #current: CurrentSegment | undefined;
  #segments = 0;
  /** Why it does not record, and when it tries again. */
  #failure: { readonly why: string; readonly retryAtMs: number } | undefined;
  #retryMs = retryMsMin;
  #lastWarning = '';
  #stop = () => {};
  #cancelTask = () => {};
  #cancelTick = () => {};
  #isTickSoon = false;

  constructor(options: FlightOptions, host: RecordedHost) {
    this.options = options;
    this.#host = host;
    this.#folder = new FlightFolder(options);
  }

  /** Returns why it is not recording at the moment. */
  get trouble(): string | undefined {
    return this.#failure?.why;
  }

  start(): void {
    this.#stop = this.#host.engine.record({ input: (input) => this.#handleInput(input) });
    this.#tickSoon();
    this.#begin();
  }

  /** Writes all records until now. */
  flush(): void {
    try {
      this.#host.engine.catchUp();
    } catch {
      // The run has failed, and reports that itself.
    }
    this.#current?.segment.flush();
  }

  close(): void {
    this.#stop();
    this.#end(hostStopped);
    this.#cancelTick();
  }

  #handleInput(input: RecordedInput): void {
    const { deed } = input;
    // Messages from other hosts are recorded when they are delivered. As inputs, only a rerun would need them.
    if ('do' in deed && (deed.do === 'arrive' || deed.do === 'refuse')) return;
    this.#faults.handleInput(input, this.#host.engine.now());
    this.#current?.segment.recordInput(input);
  }

  #tickSoon(): void {
    if (!this.#isTickSoon) this.#tickAfter(flushAfterMs);
  }

  #tickAfter(ms: number): void {
    this.#cancelTick();
    this.#cancelTick = this.#host.clock.wait(ms, () => this.#tick(), true);
    this.#isTickSoon = ms === flushAfterMs;
  }

  #tick(): void {
    const { engine, clock } = this.#host;
    this.flush();
    this.#folder.sync();
    this.#tickAfter(this.#current === undefined ? flushAfterMs : quietFlushEveryMs);
    if (this.#current === undefined) {
      if (clock.now() >= (this.#failure?.retryAtMs ?? 0)) this.#begin();
      return;
    }
    // Neither a pause nor a higher speed shortens the time that people have to take a trace.
    const lastsMs = Math.min(clock.now() - this.#current.sinceMs, engine.now() - this.#current.atMs);
    try {
      if (this.#folder.isDeleted) throw new Error('its files were deleted');
      this.#folder.expire(lastsMs);
    } catch (error) {
      this.#handleFailure(error as Error);
      return;
    }
    if (lastsMs >= retryMsMax / 2) this.#retryMs = retryMsMin;
    const { states, messages } = this.#current;
    const isWorthStates = messages.records * stateBytesPerRecord >= states.bytes;
    if (lastsMs >= Math.max(segmentMsMin, this.options.keepMs) && isWorthStates) this.#beginNext();
  }

  #beginNext(): void {
    this.#end();
    if (this.#failure === undefined) this.#begin();
  }

  #begin(): void {
    const { engine, host, clock } = this.#host;
    const files: TraceFile[] = [];
    try {
      const { header, start } = this.#describeStart();
      this.#folder.beginSegment();
      for (const part of segmentParts) files.push(this.#folder.createFile(part, header));
      const [statesFile, messages] = files as [TraceFile, TraceFile];
      const states = new InitialStates(engine, statesFile, start, this.options.bytesMax * statesShare);
      const onBlock = () => {
        // This may be the middle of an event, and the states of actors are whole only between two.
        if (messages.bytes > this.options.bytesMax * messagesShare) this.#schedule(0, () => this.#beginNext());
      };
      const onFailure = (error: Error) => this.#handleFailure(error, messages.records === 0);
      const plainBytesMax = this.options.bytesMax * plainShare;
      const onActivity = () => this.#tickSoon();
      const segment = new OpenSegment({
        engine,
        host,
        states,
        messages,
        plainBytesMax,
        onActivity,
        recordNotes: (recorder) =>
          this.#host.watchNotes ? recordHostNotes(this.#host, () => engine.now(), recorder) : () => {},
        onBlock,
        onFailure,
      });
      this.#current = { segment, states, messages, sinceMs: clock.now(), atMs: start.atMs };
    } catch (error) {
      for (const file of files) file.abandon();
      this.#handleFailure(error as Error, true);
      return;
    }
    const hadFailed = this.#failure !== undefined;
    this.#failure = undefined;
    this.#segments++;
    this.#saveIdleActors();
    if (hadFailed && this.#failure === undefined) this.#warn('it is recording again');
  }

  #describeStart() {
    const { engine, host, seed, numbersFrom, version, code } = this.#host;
    const atMs = engine.now();
    const epochMs = engine.epochMs;
    const gap = this.#failure && { gap: `its flight recorder had stopped: ${this.#failure.why}` };
    const { foundedAt, hosts, ...cluster } = this.#host.describe();
    const header: TraceHeader = {
      ...mergedHeader({ ...cluster, level: 'messages', version, code, epochMs: atMs }),
      leavesOutPackets: true,
      segment: { foundedAt, hosts, host, processEpochMs: epochMs, index: this.#segments, ...gap },
    };
    const actors = engine.actors().map((address) => [address, engine.summarizeActor(address)?.kind ?? ''] as const);
    const about = { version, code, seed, epochMs, level: header.level, numbersFrom, actors };
    return { header, start: { host, about, atMs, faults: this.#faults.recordsAt({ atMs, clockMs: atMs, host }) } };
  }

  #saveIdleActors(): void {
    const { clock } = this.#host;
    const { segment, states } = this.#current ?? {};
    const untilMs = clock.now() + sliceMs;
    if (segment?.saveIdle(() => clock.now() < untilMs)) this.#schedule(betweenSlicesMs, () => this.#saveIdleActors());
    else if (states?.isTooLarge) this.#warn('the states of all actors do not fit; raise --flight-recorder-size');
  }

  #schedule(ms: number, task: () => void): void {
    this.#cancelTask();
    this.#cancelTask = this.#host.clock.wait(ms, task, true);
  }

  #end(why?: string): void {
    this.#current?.segment.close(why);
    this.#current = undefined;
    this.#cancelTask();
  }

  /** Stops recording for a while. `isEmpty`: the segment has no messages, and only takes up space. */
  #handleFailure(error: Error, isEmpty = false): void {
    const why = describeFailure(error);
    this.#current?.segment.abandon();
    this.#current = undefined;
    this.#cancelTask();
    this.#failure = { why, retryAtMs: this.#host.clock.now() + this.#retryMs };
    this.#tickSoon();
    this.#retryMs = Math.min(retryMsMax, 2 * this.#retryMs);
    this.#warn(`${why}; the cluster keeps running, and recording is retried`);
    if (isEmpty) this.#folder.discardSegment();
  }

  #warn(line: string): void {
    if (line !== this.#lastWarning) this.#host.warn(`flight recorder in ${this.options.folder}: ${line}`);
    this.#lastWarning = line;
  }
}

function describeFailure(error: Error): string {
  if (error instanceof NoRoomError) return 'a burst of messages was larger than --flight-recorder-size';
  return isFullDiskError(error) ? 'its disk is full' : error.message;
}
