/** Writes the records of several hosts into one trace, in causal order, while they arrive. */

import { type TraceLevel, type TraceRecord, traceLevels } from '../../protocol/trace/records.ts';
import { keepEarlierTrace } from '../earlier-trace.ts';
import { BlockWriter, type HostClock } from '../format/block-writer.ts';
import type { TraceHeader } from '../format/header.ts';
import { writeRecord } from '../format/write-record.ts';
import { TraceFile } from '../trace-file.ts';
import { fileBlocks } from '../trace-recorder.ts';
import { CausalMerge } from './causal-merge.ts';
import { lossReasons } from './loss-reasons.ts';
import { type PublishedBlock, ReceivedBlocks, type ReportedPosition } from './received-blocks.ts';

/** The counts of what was merged until now. */
export interface MergedCounts {
  readonly records: number;
  readonly messages: number;
  readonly bytes: number;
  readonly hosts: number;
  /** Missing records, and deliveries whose sending is missing. */
  readonly lost: number;
  readonly unordered: number;
  /** The places at which an unknown number of records is missing. */
  readonly uncountedGaps: number;
}

// How long the others wait for a host that is silent, and for one that has ended its recording and may begin another,
// in ms. A host that was only cut off sends what it has buffered, which then still gets its place in the order.
const silentMsMax = 90_000;
const endedMsMax = 5_000;
/** A longer time between two blocks is an outage of NATS, in which no host counts as silent. In ms. */
const stepMsMax = 1_000;

/** The lowest level that has records of a kind; `inputs` for all others. */
const levelOfKind: Partial<Record<TraceRecord['what'], TraceLevel>> = {
  'message.sent': 'messages',
  'message.delivered': 'messages',
  'message.dropped': 'messages',
  'timer.fired': 'messages',
  'actor.spawned': 'messages',
  'actor.ended': 'messages',
  'line.logged': 'messages',
  'evidence.reported': 'messages',
  'disk.found': 'messages',
  'clocks.set': 'messages',
  'actor.saved': 'messages',
  'actor.stepped': 'full',
  'disk.written': 'full',
};

/** A trace of several hosts that is being written. */
export class MergedTrace {
  readonly received = new ReceivedBlocks();
  readonly #file: TraceFile;
  readonly #level: number;
  readonly #merge = new CausalMerge();
  readonly #writer: BlockWriter;
  /** The clock of each host, and its last measured offset. */
  readonly #clocks = new Map<string, HostClock>();
  readonly #offsets = new Map<string, number>();
  readonly #warn: (line: string) => void;
  /** The hosts that are waited for, with the time of their last block on `#streamMs`. */
  readonly #heardMs = new Map<string, number>();
  /** For how long the stream has stored blocks, and when it stored the last one. A slow reader does not change these. */
  #streamMs = 0;
  #storedMs = Number.POSITIVE_INFINITY;
  #messages = 0;
  #unordered = 0;

  /** Creates the file, and keeps an existing one under another name. @throws Error of the system */
  constructor(path: string, header: TraceHeader, warn: (line: string) => void) {
    const earlier = keepEarlierTrace(path);
    if (earlier !== undefined) warn(earlier.notice);
    this.#warn = warn;
    this.#file = new TraceFile(path, header);
    this.#level = traceLevels.indexOf(header.level);
    this.#writer = new BlockWriter({ host: '', baseMs: header.epochMs, offsetMs: 0 });
  }

  get counts(): MergedCounts {
    return {
      records: this.#file.records + this.#writer.records,
      messages: this.#messages,
      bytes: this.#file.bytes,
      hosts: this.#clocks.size,
      lost: this.received.lost,
      unordered: this.#unordered,
      uncountedGaps: this.received.uncountedGaps,
    };
  }

  /** Sets how far a host's clock is ahead, from now on. */
  setOffset(host: string, offsetMs: number): void {
    this.#offsets.set(host, offsetMs);
  }

  /** Handles the position of a host's recording. From now on the records of other hosts wait for this one. */
  expect(host: string, status: ReportedPosition): void {
    this.received.expect(host, status, this.#offsets.get(host) ?? 0);
    this.#merge.reached(host, Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY);
    this.#heardMs.set(host, this.#streamMs);
  }

  /** Handles a block that NATS stored at `storedMs`. */
  add(block: PublishedBlock, storedMs: number): void {
    const { host, reachedMs } = block;
    const offsetMs = this.#offsets.get(host) ?? 0;
    const clock = this.#clocks.get(host);
    if (clock === undefined || clock.offsetMs !== offsetMs || clock.baseMs !== block.epochMs) {
      this.#clocks.set(host, { host, baseMs: block.epochMs, offsetMs });
    }
    this.#add(host, this.received.decodeBlock(block, offsetMs));
    this.#merge.reached(host, reachedMs, reachedMs - offsetMs);
    this.#streamMs += Math.max(0, Math.min(storedMs - this.#storedMs, stepMsMax));
    this.#storedMs = storedMs;
    this.#heardMs.set(host, this.#streamMs);
    for (const [other, heardMs] of this.#heardMs) {
      const waitMs = this.received.hasEnded(other) ? endedMsMax : silentMsMax;
      if (this.#streamMs - heardMs > waitMs) this.handleLostHost(other, lossReasons.gone);
    }
    this.#write(this.#merge.take());
  }

  /** Handles the next records of a host that come from its files. Without any, the other hosts wait for it. */
  addRecords(clock: HostClock, records: readonly TraceRecord[]): void {
    this.#clocks.set(clock.host, clock);
    this.#merge.add(clock.host, records);
    this.#write(this.#merge.take());
  }

  /** Handles the end of a host's recording. What it had recorded and has not arrived is lost. */
  end(host: string, status: ReportedPosition, isAllRead: boolean): void {
    this.#add(host, this.received.close(host, status, isAllRead));
    this.endHost(host);
  }

  /** Handles a host from which nothing more is expected. Unless it has ended its recording, the end of it is missing. */
  handleLostHost(host: string, why: string): void {
    this.#add(host, this.received.handleLostHost(host, why));
    this.endHost(host);
  }

  /** Handles a host that has not answered. If it never has, all of its records are missing. */
  handleSilentHost(host: string, atMs: number): void {
    this.#add(host, this.received.handleSilentHost(host, atMs));
    this.endHost(host);
  }

  #add(host: string, records: readonly TraceRecord[]): void {
    for (const record of records) {
      if (record.what === 'records.lost')
        this.#warn(`${record.count < 0 ? '' : `${record.count} `}records of host ${host} are lost: ${record.why}`);
      if (record.what === 'host.begun' && traceLevels.indexOf(record.about.level) < this.#level)
        this.#warn(`host ${host} recorded only at level ${record.about.level}`);
    }
    this.#merge.add(host, records);
  }

  /** Stops waiting for a host. */
  endHost(host: string): void {
    this.#heardMs.delete(host);
    this.#merge.end(host);
    this.#write(this.#merge.take());
  }

  /** Begins to take what is in order to the disk, so that a power cut keeps it. */
  sync(): void {
    this.#finishBlock();
    this.#file.sync();
  }

  /** Writes the remaining records, and closes the file. */
  close(): void {
    this.#write(this.#merge.take(true));
    this.#finishBlock();
    this.#file.close();
  }

  #write(records: Iterable<TraceRecord>): void {
    let last: HostClock | undefined;
    for (const record of records) {
      if (traceLevels.indexOf(levelOfKind[record.what] ?? 'inputs') > this.#level) continue;
      const clock = this.#clockOf(record);
      if (clock !== last) this.#writer.setClock(clock);
      last = clock;
      if (record.what === 'message.sent') this.#messages++;
      if (record.what === 'message.delivered' && record.isUnordered) this.#unordered++;
      writeRecord(this.#writer, record);
      if (this.#writer.isFull(fileBlocks)) this.#finishBlock();
    }
  }

  /** Returns the clock that a record was converted with; its host's offset may have been measured again since. */
  #clockOf({ host, atMs, clockMs }: TraceRecord): HostClock {
    const clock = this.#clocks.get(host) ?? { host, baseMs: atMs, offsetMs: 0 };
    return atMs - clock.offsetMs === clockMs ? clock : { ...clock, offsetMs: atMs - clockMs };
  }

  #finishBlock(): void {
    const block = this.#writer.finishBlock();
    if (block !== undefined) this.#file.add(block);
  }
}
