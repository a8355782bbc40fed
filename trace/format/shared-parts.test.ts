/**
 * Test of shared objects in the saved state of an actor: an index and a map still have the same entries after reading.
 */

import { expect, test } from 'vitest';
import type { ActorSaved, MessageSent, RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';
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

test('messages share a large object across a saved state, which has its own copy', () => {
  const body = { list: Array.from({ length: 100 }, (_, n) => n) };
  const ids = { seq: 1, causeFrom: '', causeSeq: 0, sentAt: 1, request: 0, stream: 0, place: 0, role: 0 };
  const message: RecordedMessage = { ...ids, type: 'a.b', from: 'c.a', to: 'c.b', body, options: undefined };
  const records = read((to) => {
    to.sent(message, 1);
    to.writeChangeable('actor.saved', body, 1, 'c.b');
    to.sent({ ...message, seq: 2 }, 1);
  });
  const [before, saved, after] = records as [MessageSent, ActorSaved, MessageSent];
  expect(after.message.body).toBe(before.message.body);
  expect(saved.state).toEqual(body);
  expect(saved.state).not.toBe(before.message.body);
});
