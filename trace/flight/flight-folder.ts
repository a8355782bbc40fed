/** The folder of a flight recorder. It deletes the oldest segments before a write, so it never exceeds its size. */

import { chmodSync, existsSync, rmSync } from 'node:fs';
import { makeFolder } from '../../engine/disk/durable-files.ts';
import type { TraceHeader } from '../format/header.ts';
import { TraceFile } from '../trace-file.ts';
import { listSegments, type SegmentPart, segmentParts, segmentPath } from './segment-files.ts';

/** Where a flight recorder keeps its records, and how many. */
export interface FlightOptions {
  readonly folder: string;
  /** It keeps at least this many ms of records, if they fit. */
  readonly keepMs: number;
  readonly bytesMax: number;
}

/** Thrown when a write does not fit even without all earlier segments. */
export class NoRoomError extends Error {}

interface KeptSegment {
  readonly number: number;
  bytes: number;
  lastsMs: number;
}

/** What the two files of a segment may take on a disk beyond their length, in bytes. */
const overheadBytes = 2 * 4096;

/** The segments of one host. The newest one is being written. */
export class FlightFolder {
  readonly #options: FlightOptions;
  #segments: KeptSegment[] = [];
  #lastNumber = 0;
  /** The files of the newest two segments. */
  #files: TraceFile[] = [];
  /** Whether the last `beginSegment` has succeeded. */
  #hasBegun = false;

  constructor(options: FlightOptions) {
    this.#options = options;
  }

  /** Adds a segment, and creates the folder if it is not there. @throws Error of the system */
  beginSegment(): void {
    const { folder } = this.#options;
    this.#hasBegun = false;
    makeFolder(folder);
    // Messages contain Secrets.
    chmodSync(folder, 0o700);
    const known = new Map(this.#segments.map(({ number, lastsMs }) => [number, lastsMs]));
    this.#segments = listSegments(folder).map(({ number, bytes, lastsMs }) => ({
      number,
      bytes: bytes.states + bytes.messages + overheadBytes,
      lastsMs: known.get(number) ?? lastsMs,
    }));
    this.#lastNumber = Math.max(this.#lastNumber, this.#segments.at(-1)?.number ?? 0) + 1;
    this.#segments.push({ number: this.#lastNumber, bytes: overheadBytes, lastsMs: 0 });
    this.#hasBegun = true;
  }

  /** Creates a file of the newest segment. @throws NoRoomError, Error of the system; so does every write to the file */
  createFile(part: SegmentPart, header: TraceHeader): TraceFile {
    const path = segmentPath(this.#options.folder, this.#lastNumber, part);
    const file = new TraceFile(path, header, (bytes) => this.#reserve(bytes));
    this.#files = [...this.#files, file].slice(-2 * segmentParts.length);
    return file;
  }

  /** Begins to take what was written to the disk, so that a trace can show the moments before a power cut. */
  sync(): void {
    for (const file of this.#files) file.sync();
  }

  /** Deletes the segment that was begun last, if that is possible. */
  discardSegment(): void {
    try {
      if (this.#hasBegun) this.#delete(this.#segments.length - 1);
    } catch {
      // It is deleted later, when it is the oldest.
    }
    this.#hasBegun = false;
  }

  /** Returns whether somebody has deleted the segment that is being written. */
  get isDeleted(): boolean {
    return !existsSync(segmentPath(this.#options.folder, this.#lastNumber, 'messages'));
  }

  /**
   * Sets how long the newest segment lasts, and deletes those that are too old. Only recorded time counts, so the last
   * minutes of a host that crashed are still there when it starts again the next day.
   *
   * @throws Error of the system
   */
  expire(lastsMs: number): void {
    this.#newest.lastsMs = lastsMs;
    const keptWithoutOldestMs = () => this.#segments.slice(1).reduce((sum, one) => sum + one.lastsMs, 0);
    while (this.#segments.length > 1 && keptWithoutOldestMs() >= this.#options.keepMs) this.#delete(0);
  }

  get #newest(): KeptSegment {
    return this.#segments.at(-1) as KeptSegment;
  }

  #reserve(bytes: number): void {
    const { bytesMax } = this.#options;
    if (this.#newest.bytes + bytes > bytesMax) throw new NoRoomError();
    while (this.#segments.reduce((sum, one) => sum + one.bytes, bytes) > bytesMax) this.#delete(0);
    this.#newest.bytes += bytes;
  }

  #delete(index: number): void {
    const { number } = this.#segments[index] as KeptSegment;
    for (const part of segmentParts) rmSync(segmentPath(this.#options.folder, number, part), { force: true });
    this.#segments.splice(index, 1);
  }
}
