/** A recorder that turns the events of an engine into blocks of bytes. */

import type { TraceLevel } from '../protocol/trace/records.ts';
import { type BlockSink, EventRecorder } from './event-recorder.ts';
import { type BlockLimits, BlockWriter, type HostClock } from './format/block-writer.ts';

/** Limits for files: such a block is read in a few ms, and still compresses well by itself. */
export const fileBlocks: BlockLimits = { bytesMax: 256 * 1024, recordsMax: 16_384 };

/** Records the events of an engine for a file, or for another host. */
export class TraceRecorder extends EventRecorder {
  constructor(level: TraceLevel, clock: HostClock, sink: BlockSink, limits = fileBlocks) {
    super(level, clock, sink, limits, new BlockWriter(clock));
  }
}
