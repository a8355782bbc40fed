/**
 * Tests of causes in both directions: from a message to all its consequences, and from a message back to its first
 * cause.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { causeId, messageId } from '../../protocol/message.ts';
import type { RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';
import { recordShortRun } from '../../replay/rerun/testing/short-run.ts';
import { CausedEvents, causeChainOf } from '../../trace/causality.ts';
import { messageOf } from '../../trace/record-filter.ts';
import { copyInSmallBlocks } from '../../trace/testing/small-blocks.ts';
import { TraceReader } from '../../trace/trace-reader.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-causes-'));
let reader: TraceReader;
let records: TraceRecord[];

beforeAll(() => {
  const whole = join(folder, 'whole.troupe');
  const parted = join(folder, 'parted.troupe');
  recordShortRun(whole, 'messages');
  copyInSmallBlocks(whole, parted, 200);
  reader = new TraceReader(parted);
  records = [...reader.records()];
});
afterAll(() => {
  reader.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Returns the first delivery of a type of message, optionally to one receiver. */
function delivered(type: string, by = ''): Extract<TraceRecord, { what: 'message.delivered' }> {
  for (const record of records) {
    if (record.what === 'message.delivered' && record.message.type === type && record.receiver.includes(by))
      return record;
  }
  throw new Error(`nobody received ${type}`);
}

describe('the consequences of a message', () => {
  test('include everything up to the image that is pulled because a user has created a pod', () => {
    const consequences = new CausedEvents({ from: 'c.client.user', seq: 1 });
    const types = new Set(records.filter((record) => consequences.has(record)).map((one) => messageOf(one)?.type));
    expect([...types]).toEqual(expect.arrayContaining(['object.create', 'kv.txn', 'sandbox.run', 'image.fetch']));
    expect(types).not.toContain('object.list');
    expect(consequences.isEmpty).toBe(false);
  });

  test('are empty where the trace does not have the message', () => {
    const consequences = new CausedEvents({ from: 'c.client.user', seq: 99 });
    expect(records.some((record) => consequences.has(record))).toBe(false);
    expect(consequences.isEmpty).toBe(true);
  });

  test('are all messages that have it as their origin, and no others', () => {
    const root = { from: 'c.client.user', seq: 1 };
    const consequences = new CausedEvents(root);
    const its = new Set(records.filter((record) => consequences.has(record)));
    const some = records.filter((record) => record.what === 'message.delivered' && record.message.seq > 0);
    for (const record of some.filter((_, i) => i % 20 === 0)) {
      const message = messageOf(record);
      if (message === undefined) continue;
      const steps = causeChainOf(reader, message).records.map(messageOf);
      const isOfIt = steps.some((step) => step?.from === root.from && step.seq === root.seq);
      expect({ id: messageId(message), isOfIt }).toEqual({ id: messageId(message), isOfIt: its.has(record) });
    }
  });
});

describe('the causes of a message', () => {
  test('are returned step by step from the first input, each the cause of the next', () => {
    const fetched = delivered('image.fetch');
    const { records, missing } = causeChainOf(reader, fetched.message);
    expect(missing).toBeUndefined();
    expect(records[0]).toMatchObject({ what: 'input.entered', input: { deed: { by: 'c.client.user', say: 'ask' } } });
    const messages = records.slice(1).map((step) => messageOf(step));
    expect(messages[0]).toMatchObject({ type: 'object.create', from: 'c.client.user' });
    expect(messages.at(-1)).toEqual(fetched.message);
    const causes = messages.slice(1).map((message) => message && causeId(message));
    expect(causes).toEqual(messages.slice(0, -1).map((message) => message && messageId(message)));
  });

  test('continue through timers, and include only the last round of a repeated one', () => {
    const renewals = records.filter(
      (record) => record.what === 'message.delivered' && record.message.type === 'object.replace',
    );
    const steps = causeChainOf(reader, messageOf(renewals.at(-1) as TraceRecord) as RecordedMessage).records;
    expect(steps[0]?.what).toBe('actor.spawned');
    const timers = steps.flatMap((step) => (step.what === 'timer.fired' ? [`${step.address} ${step.timer}`] : []));
    expect(timers.length).toBeGreaterThan(0);
    expect(new Set(timers).size).toBe(timers.length);
  });

  test('begin with the request for an answer, whatever its sender had to wait for', () => {
    const { records } = causeChainOf(reader, delivered('image.fetched').message);
    expect(records.slice(-2).map((step) => messageOf(step)?.type)).toEqual(['image.fetch', 'image.fetched']);
  });

  test('can begin with the spawning of the sender', () => {
    const first = records.find((record) => record.what === 'message.sent' && record.message.causeFrom === '');
    const message = first && messageOf(first);
    if (message === undefined) throw new Error('all messages have a cause');
    const [birth, sending] = causeChainOf(reader, message).records;
    expect(birth).toMatchObject({ what: 'actor.spawned', address: message.from });
    expect(sending && messageOf(sending)).toEqual(message);
  });

  test('are empty where the trace does not have the message', () => {
    const wanted = { from: 'c.client.nobody', seq: 1 };
    expect(causeChainOf(reader, wanted)).toEqual({ records: [], missing: 'c.client.nobody#1' });
  });
});
