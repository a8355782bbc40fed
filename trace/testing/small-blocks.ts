/** Copies a trace into smaller blocks: a short run fills only one block, and tests of damage need several. */

import type { TraceRecord } from '../../protocol/trace/records.ts';
import { BlockWriter } from '../format/block-writer.ts';
import { writeRecord } from '../format/write-record.ts';
import { TraceFile } from '../trace-file.ts';
import { TraceReader } from '../trace-reader.ts';

/** Copies a trace, in blocks of at most `recordsMax` records. `change` returns what takes the place of a record. */
export function copyInSmallBlocks(
  from: string,
  to: string,
  recordsMax: number,
  change: (record: TraceRecord) => readonly TraceRecord[] = (record) => [record],
): void {
  const reader = new TraceReader(from);
  if (reader.header === undefined) throw new Error(`${from} has no header`);
  const file = new TraceFile(to, reader.header);
  const baseMs = reader.header.epochMs;
  let clock = { host: '', baseMs, offsetMs: 0 };
  const writer = new BlockWriter(clock);
  const cut = () => {
    const block = writer.finishBlock();
    if (block !== undefined) file.add(block);
  };
  for (const record of [...reader.records()].flatMap(change)) {
    const { host, atMs, clockMs } = record;
    if (host !== clock.host || atMs - clockMs !== clock.offsetMs) {
      clock = { host, baseMs, offsetMs: atMs - clockMs };
      writer.setClock(clock);
    }
    writeRecord(writer, record);
    if (writer.records >= recordsMax) cut();
  }
  cut();
  file.close();
  reader.close();
}
