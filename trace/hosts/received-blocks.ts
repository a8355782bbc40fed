/** Decodes the blocks that hosts have published, and finds what is missing between them. */

import type { RecordsLost, TraceRecord } from '../../protocol/trace/records.ts';
import { readRecords } from '../format/block-reader.ts';
import { decodeContent, decodeHead, headBytes } from '../format/frame.ts';
import { MalformedError } from '../format/value-reader.ts';
import { lossReasons } from './loss-reasons.ts';

/** A published block, with the values of its headers. */
export interface PublishedBlock {
  readonly host: string;
  readonly recording: string;
  readonly reachedMs: number;
  readonly epochMs: number;
  /** How many blocks and records the recording had at that time. */
  readonly blocks: number;
  readonly records: number;
  /** How many of these records the host had given up. */
  readonly dropped: number;
  /** For how long the block waited on its host. */
  readonly waitedMs?: number;
  /** Empty where nothing new was recorded. */
  readonly bytes: Uint8Array;
}

/** A position in a recording, as its host reports it. */
export interface ReportedPosition {
  readonly recording: string;
  readonly blocks: number;
  readonly records: number;
  readonly lostRecords: number;
  readonly atMs: number;
}

/** The position in a host's recording up to which its blocks are here. */
interface RecordingPosition {
  blocks: number;
  records: number;
  /** How many records the host had given up until then. */
  dropped: number;
  /** The time of its last records: ms since the Unix epoch on the host's clock. */
  atMs: number;
  offsetMs: number;
  /** When the host's process began; unknown until a block has arrived. */
  epochMs?: number;
  /** `ended`: the host has said that nothing more follows. `cut off`: the trace says that its end is missing. */
  state: 'open' | 'ended' | 'cut off';
}

/** A recording that begins this many ms after the end of another one only continues it at another level. */
const continuesWithinMs = 1;

/** The received part of each host's recordings. */
export class ReceivedBlocks {
  /** By the ID of the recording. A copy of a block may arrive when its host has long begun another recording. */
  readonly #places = new Map<string, RecordingPosition>();
  /** The present recording of each host. */
  readonly #latest = new Map<string, RecordingPosition>();
  #lost = 0;
  #uncountedGaps = 0;

  /** Returns how many records are known to be missing. */
  get lost(): number {
    return this.#lost;
  }

  /** Returns in how many places an unknown number of records is missing. */
  get uncountedGaps(): number {
    return this.#uncountedGaps;
  }

  /** Returns whether all of a recording up to a block is here, or reported as lost. */
  hasReceived({ recording, blocks }: ReportedPosition): boolean {
    return (this.#places.get(recording)?.blocks ?? 0) >= blocks;
  }

  /** Returns whether a host has said that its recording is over. */
  hasEnded(host: string): boolean {
    return this.#latest.get(host)?.state === 'ended';
  }

  /** Sets the position from which a host's recording is expected. What came before it does not count as lost. */
  expect(host: string, { recording, blocks, records, lostRecords, atMs }: ReportedPosition, offsetMs: number): void {
    if (this.#latest.has(host)) return;
    const place: RecordingPosition = { blocks, records, dropped: lostRecords, atMs, offsetMs, state: 'open' };
    this.#places.set(recording, place);
    this.#latest.set(host, place);
  }

  /**
   * Handles a block. Returns its records, after a record for those that are missing before them. For a recording that
   * began before this session, its first received block is the beginning. `offsetMs` is how far the host's clock is
   * ahead.
   */
  decodeBlock(block: PublishedBlock, offsetMs: number): TraceRecord[] {
    const { host, bytes, recording, dropped } = block;
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const head = buffer.length === 0 ? undefined : decodeHead(buffer.subarray(0, headBytes), 0);
    const start = { blocks: head?.number ?? block.blocks, records: head?.recordsBefore ?? block.records };
    const before = this.#places.has(recording) ? [] : this.#begin(block, offsetMs, start, head?.fromMs);
    const place = this.#places.get(recording) as RecordingPosition;
    // A repeated block is here already.
    if (start.blocks < place.blocks) return before;
    place.offsetMs = offsetMs;
    place.epochMs = block.epochMs;
    const gap = this.#moveTo(host, place, start, reasonOfGap(place, start.records, dropped));
    if (gap.length > 0) place.dropped = dropped;
    const content = head && decodeContent(buffer);
    const found = buffer.length === 0 ? [] : content && recordsIn(content);
    if (found === undefined) return [...before, ...gap, ...this.#moveTo(host, place, block, lossReasons.damaged)];
    const received = found.map((record) => ({ ...record, host, clockMs: record.atMs - offsetMs }));
    Object.assign(place, { blocks: block.blocks, records: block.records, atMs: block.reachedMs });
    if (received.length > 0) place.state = received.at(-1)?.what === 'host.ended' ? 'ended' : 'open';
    return [...before, ...gap, ...received];
  }

  /**
   * Compares the end of a recording with what is here. Returns a record for what is missing. `isAllRead` says whether
   * the stream was read to its end.
   */
  close(host: string, status: ReportedPosition, isAllRead: boolean): TraceRecord[] {
    const place = this.#places.get(status.recording);
    if (place === undefined) return this.handleLostHost(host, isAllRead ? lossReasons.gone : lossReasons.unread);
    const why = isAllRead ? reasonOfGap(place, status.records, status.lostRecords) : lossReasons.unread;
    return this.#moveTo(host, place, status, why);
  }

  /** Handles a host that is gone. Unless it has ended its recording, an unknown number of records is missing. */
  handleLostHost(host: string, why: string): RecordsLost[] {
    const place = this.#latest.get(host);
    if (place?.state !== 'open') return [];
    place.state = 'cut off';
    this.#uncountedGaps++;
    return [lostRecordsAt(host, place, -1, why)];
  }

  /** Handles a host that does not answer. If no recording of it is known, an unknown number of records is missing. */
  handleSilentHost(host: string, atMs: number): RecordsLost[] {
    if (this.#latest.has(host)) return [];
    this.#uncountedGaps++;
    return [lostRecordsAt(host, { atMs, offsetMs: 0 }, -1, lossReasons.silent)];
  }

  /** Starts on a recording of which no block has arrived yet. Returns a record if something is missing before it. */
  #begin(
    { host, recording, reachedMs, epochMs, dropped }: PublishedBlock,
    offsetMs: number,
    start: { blocks: number; records: number },
    fromMs = reachedMs,
  ): RecordsLost[] {
    const last = this.#latest.get(host);
    const lost = this.handleLostHost(host, lossReasons.gone);
    if (last?.state === 'ended' && last.epochMs === epochMs && fromMs > last.atMs + continuesWithinMs) {
      this.#uncountedGaps++;
      lost.push(lostRecordsAt(host, last, -1, lossReasons.paused));
    }
    // A recording that began during this session is expected from its beginning.
    const from = last === undefined ? { ...start, dropped } : { blocks: 0, records: 0, dropped: 0 };
    const place: RecordingPosition = { ...from, atMs: fromMs, offsetMs, state: 'open' };
    this.#places.set(recording, place);
    this.#latest.set(host, place);
    return lost;
  }

  /** Moves to a position in a recording, and reports the records between as lost. */
  #moveTo(host: string, place: RecordingPosition, to: { blocks: number; records: number }, why: string): RecordsLost[] {
    if (to.blocks <= place.blocks) return [];
    const count = to.records - place.records;
    Object.assign(place, { blocks: to.blocks, records: to.records });
    this.#lost += count;
    return [lostRecordsAt(host, place, count, why)];
  }
}

/** Returns who has lost the records between a position and a later count of them: the host, NATS, or both. */
function reasonOfGap(place: RecordingPosition, records: number, dropped: number): string {
  if (dropped === place.dropped) return lossReasons.discarded;
  return dropped - place.dropped >= records - place.records ? lossReasons.dropped : lossReasons.notStored;
}

/** Returns the records of a block; undefined where its writer has made an error. */
function recordsIn(content: Buffer): TraceRecord[] | undefined {
  try {
    return [...readRecords(content)];
  } catch (error) {
    if (error instanceof MalformedError) return undefined;
    throw error;
  }
}

function lostRecordsAt(
  host: string,
  { atMs, offsetMs }: Pick<RecordingPosition, 'atMs' | 'offsetMs'>,
  count: number,
  why: string,
): RecordsLost {
  return { what: 'records.lost', count, why, atMs, clockMs: atMs - offsetMs, host };
}
