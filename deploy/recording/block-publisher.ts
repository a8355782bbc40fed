/** Numbers the blocks of one recording, hands them to the host's queue, and counts those that could not be stored. */

import type { BlockContent } from '../../trace/format/block-writer.ts';
import { encodeBlock } from '../../trace/format/frame.ts';
import { blockHeaders } from '../../trace/hosts/recording-protocol.ts';
import type { BlockQueue } from './block-queue.ts';

/** The counts of one recording. */
export interface PublishedCounts {
  blocks: number;
  records: number;
  bytes: number;
  lostBlocks: number;
  lostRecords: number;
  trouble: string | undefined;
}

/** The options of a publisher. */
export interface PublisherOptions {
  readonly queue: BlockQueue;
  readonly host: string;
  /** Distinguishes this recording from others of the host. */
  readonly recording: string;
  readonly epochMs: number;
}

/** Publishes the blocks of one recording. */
export class BlockPublisher {
  readonly counts: PublishedCounts = {
    blocks: 0,
    records: 0,
    bytes: 0,
    lostBlocks: 0,
    lostRecords: 0,
    trouble: undefined,
  };
  readonly #options: PublisherOptions;
  /** Counts the blocks, also those without records. */
  #sent = 0;

  constructor(options: PublisherOptions) {
    this.#options = options;
  }

  /** Publishes a block. `reachedMs` is the time on the host's clock up to which everything is recorded. */
  publish(block: BlockContent, reachedMs: number): void {
    const { counts } = this;
    const number = counts.blocks++;
    const recordsBefore = counts.records;
    counts.records += block.records;
    const { records, fromMs, toMs } = block;
    const bytes = encodeBlock({ kind: 'records', number, records, recordsBefore, fromMs, toMs }, block.bytes);
    this.#send(bytes, reachedMs, records);
  }

  /** Publishes the time up to which everything is recorded, where there is no new block. */
  publishReached(reachedMs: number): void {
    if (this.#options.queue.isEmpty) this.#send(new Uint8Array(), reachedMs, 0);
  }

  #send(bytes: Uint8Array, reachedMs: number, records: number): void {
    const { queue, host, recording, epochMs } = this.#options;
    const { counts } = this;
    const headers = {
      // Names may contain characters that a header may not.
      [blockHeaders.host]: encodeURIComponent(host),
      [blockHeaders.recording]: recording,
      [blockHeaders.reached]: String(reachedMs),
      [blockHeaders.epoch]: String(epochMs),
      [blockHeaders.blocks]: String(counts.blocks),
      [blockHeaders.records]: String(counts.records),
    };
    queue.add({
      id: `${recording}.${this.#sent++}`,
      bytes,
      headers: () => ({ ...headers, [blockHeaders.dropped]: String(counts.lostRecords) }),
      onStored: () => {
        counts.bytes += bytes.length;
      },
      onDropped: (why) => {
        if (records > 0) counts.lostBlocks++;
        counts.lostRecords += records;
        counts.trouble = why;
      },
    });
  }
}
