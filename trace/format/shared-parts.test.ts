/**
 * Test of shared objects in the saved state of an actor: an index and a map still have the same entries after reading.
 */

import { expect, test } from 'vitest';
import type { ActorSaved, TraceRecord } from '../../protocol/trace/records.ts';
import { readRecords } from './block-reader.ts';
import { BlockWriter } from './block-writer.ts';
import { writeRecord } from './write-record.ts';

const clock = { host: '', baseMs: 0, offsetMs: 0 };

function read(write: (to: BlockWriter) => void): TraceRecord[] {
  const writer = new BlockWriter(clock);
  write(writer);
  return [...readRecords(Buffer.from(writer.finishBlock()?.bytes ?? []))];
}

test('small entries that come again late are still the same objects, even after a merge of traces', () => {
  const entries = Array.from({ length: 600 }, (_, n) => ({ n }));
  const state = { index: entries, byNumber: new Map(entries.map((entry) => [entry.n, entry])) };
  const [first] = read((to) => to.writeChangeable('actor.saved', state, 1, 'c.a'));
  const [again] = read((to) => writeRecord(to, first as TraceRecord));
  for (const record of [first, again]) {
    const { index, byNumber } = (record as ActorSaved).state as typeof state;
    expect(index).toHaveLength(600);
    expect(index.every((entry) => byNumber.get(entry.n) === entry)).toBe(true);
  }
});
