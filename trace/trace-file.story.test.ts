/**
 * Tests of trace files: a reader returns what was recorded. From a damaged file it returns the rest, and reports the
 * loss.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Recorder } from '../engine/core/recorder.ts';
import type { TraceRecord } from '../protocol/trace/records.ts';
import { decodeHead, encodeBlock } from './format/frame.ts';
import type { TraceHeader } from './format/header.ts';
import { encodePreamble } from './format/preamble.ts';
import { TraceError } from './format/trace-error.ts';
import { baseMs, history, withoutOrigin } from './testing/random-records.ts';
import { TraceFile } from './trace-file.ts';
import { TraceReader } from './trace-reader.ts';
import { TraceRecorder } from './trace-recorder.ts';

const header: TraceHeader = {
  level: 'full',
  version: '0.1.0',
  code: 'abc',
  source: 'run',
  epochMs: baseMs,
  seed: 'a seed',
  cluster: undefined,
  boots: 2,
  isSupervised: true,
  disks: new Map([['c.master.etcd.0', new Map([['wal', [{ term: 1 }, undefined]]])]]),
};

let folder: string;
let path: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'troupe-trace-'));
  path = join(folder, 'run.troupe');
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Records calls in blocks of at most `recordsMax` records. Returns the bytes of the file. */
function record(calls: readonly ((to: Recorder) => void)[], recordsMax: number, isClosed = true): Buffer {
  rmSync(path, { force: true });
  const file = new TraceFile(path, header);
  const clock = { host: '', baseMs, offsetMs: 0 };
  const recorder = new TraceRecorder('full', clock, (block) => file.add(block), { bytesMax: 1 << 20, recordsMax });
  for (const call of calls) call(recorder);
  recorder.flush();
  if (isClosed) file.close();
  return readFileSync(path);
}

interface ReadResult {
  readonly records: TraceRecord[];
  /** The records that stand in for damaged blocks. */
  readonly lost: TraceRecord[];
  readonly isWhole: boolean;
  readonly damage: TraceReader['damage'];
}

function read(bytes?: Uint8Array): ReadResult {
  if (bytes !== undefined) writeFileSync(path, bytes);
  using reader = new TraceReader(path);
  const all = [...reader.records()];
  const records = all.filter((record) => !isGap(record));
  const lost = all.filter(isGap);
  return { records, lost, isWhole: reader.isComplete, damage: reader.verify() };
}

/** A history of twelve different records. */
const twelve = Array.from({ length: 12 }, (_, i) => (to: Recorder) => {
  to.logged?.(`c.node.n${i % 3}.kubelet`, 'info', `line ${i}`, { i }, baseMs + i);
});
const lines = (records: readonly TraceRecord[]) =>
  records.map((one) => (one.what === 'line.logged' ? (one.fields?.i as number) : -1));

describe('a trace', () => {
  test('returns any history exactly', async () => {
    await fc.assert(
      fc.property(history, fc.integer({ min: 1, max: 50 }), fc.boolean(), (expected, recordsMax, isClosed) => {
        record(
          expected.map(({ call }) => call),
          recordsMax,
          isClosed,
        );
        const { records, isWhole, damage } = read();
        expect(records.map(withoutOrigin)).toStrictEqual(expected.map((one) => one.record));
        expect({ isWhole, damage }).toEqual({ isWhole: isClosed, damage: [] });
      }),
      { numRuns: 150 },
    );
  });

  test('has its header, and knows where and when each actor occurs', () => {
    record(twelve, 4);
    const reader = new TraceReader(path);
    expect(reader.header).toEqual(header);
    expect(reader.span).toEqual({ fromMs: baseMs, toMs: baseMs + 11 });
    expect([...reader.index.actors.keys()]).toEqual(['c.node.n0.kubelet', 'c.node.n1.kubelet', 'c.node.n2.kubelet']);
    expect(lines([...reader.records({ fromMs: baseMs + 3, toMs: baseMs + 5 })])).toEqual([3, 4, 5]);
    expect(reader.index.kinds.get('line.logged')).toBe(12);
    reader.close();
  });

  test('returns an actor’s records without reading the blocks in which it does not occur', () => {
    const calls = [0, 0, 1, 1, 0, 0].map(
      (who, i) => (to: Recorder) => to.logged?.(`c.a${who}`, 'info', '', { i }, baseMs),
    );
    record(calls, 2);
    const reader = new TraceReader(path);
    expect(lines([...reader.records({ actors: (address) => address === 'c.a1' })])).toEqual([2, 3]);
    reader.close();
  });

  test('keeps an input as it was when it was recorded, even if it changes later', () => {
    const args: [string, { drop: number }] = ['c.a', { drop: 1 }];
    const input = { atUs: 5, events: 1, deed: { do: 'restart', args } } as never;
    record([(to) => to.input?.(input), () => Object.assign(args[1], { drop: 2 }), (to) => to.input?.(input)], 9);
    const found = read().records.map((one) => one.what === 'input.entered' && (one.input as { deed: unknown }).deed);
    expect(found).toEqual([
      { do: 'restart', args: ['c.a', { drop: 1 }] },
      { do: 'restart', args: ['c.a', { drop: 2 }] },
    ]);
  });
});

describe('a damaged trace', () => {
  test('is read up to the cut when it is cut at any byte', () => {
    const open = record(twelve, 4, false);
    const whole = record(twelve, 4);
    const ends = read(whole) && endsOf(whole);
    for (let length = 24; length <= whole.length; length++) {
      const { records, isWhole, damage } = read(whole.subarray(0, length));
      const blocks = ends.filter((end) => end <= length).length;
      expect(lines(records)).toEqual(Array.from({ length: blocks * 4 }, (_, i) => i));
      // Only the trailer may be missing from a file that counts as complete.
      expect(isWhole).toBe(length >= whole.length - 16);
      if (length <= open.length) expect(damage).toEqual([]);
    }
    for (let length = 0; length < 24; length++) {
      expect(() => read(whole.subarray(0, length))).toThrow(TraceError);
    }
  });

  test('never returns a wrong record when any byte is flipped, and names the damaged block', () => {
    const whole = record(twelve, 4);
    const ends = endsOf(whole);
    const firstBlock = headerEnd(whole);
    for (let i = 0; i < whole.length; i++) {
      const bytes = Buffer.from(whole);
      bytes[i] = (bytes[i] as number) ^ (1 << (i % 8));
      if (i < 24) {
        expect(() => read(bytes)).toThrow(/is not a trace|damaged/);
        continue;
      }
      const { records, lost, damage } = read(bytes);
      const hit = i < firstBlock ? -1 : ends.findIndex((end) => i < end);
      const left = Array.from({ length: 12 }, (_, n) => n).filter((n) => Math.floor(n / 4) !== hit);
      expect(lines(records)).toEqual(left);
      expect(lost).toMatchObject(hit >= 0 ? [{ block: hit + 1, count: 4 }] : []);
      expect(damage).toHaveLength(1);
      if (hit >= 0) expect(damage[0]).toMatchObject({ block: hit + 1, records: 4 });
      else if (i < firstBlock) expect(damage[0]?.block).toBe(0);
    }
  });

  test('is refused with the fix when its format is unknown', () => {
    const bytes = record(twelve, 4);
    encodePreamble(8).copy(bytes);
    expect(() => read(bytes)).toThrow(
      /run\.troupe is a trace in format 8; this version of Troupe reads formats 3 to 7/,
    );
    expect(() => read(Buffer.from('kind: Pod\n'.repeat(9)))).toThrow(/is not a trace/);
    expect(() => new TraceReader(join(folder, 'nothing'))).toThrow(/does not exist/);
  });
});

describe('a trace of format 3', () => {
  /** Messages that each have a small object of the one before. */
  const messages = Array.from({ length: 40 }, (_, i) => (to: Recorder) => {
    const body = { before: small[i], own: small[i + 1], others: Array.from({ length: 5 }, (_, n) => ({ n })) };
    const envelope = { type: 'note', body, from: 'c.a', to: 'c.b', seq: i + 1, causeFrom: '', causeSeq: 0 };
    to.sent?.({ ...envelope, sentAt: baseMs, request: 0, stream: 0, place: 0, role: 0 } as never, baseMs);
  });
  const small = Array.from({ length: 41 }, (_, n) => ({ n }));
  const asFormat3 = (bytes: Buffer) => {
    encodePreamble(3).copy(bytes);
    return bytes;
  };

  test('is read when it has today’s layout', () => {
    const expected = read(record(messages, 99)).records;
    expect(expected).toHaveLength(40);
    expect(read(asFormat3(record(messages, 99))).records).toEqual(expected);
  });
});

test('a block that says that it unpacks to more than any writer makes is not unpacked', () => {
  const block = encodeBlock({ kind: 'records', number: 1, records: 1, recordsBefore: 0, fromMs: 0, toMs: 0 }, twenty);
  expect(decodeHead(block, 0)?.number).toBe(1);
  block.writeUInt32LE(2 ** 30, 12);
  block.writeUInt32LE(crc32(block.subarray(0, 52)), 52);
  expect(decodeHead(block, 0)).toBeUndefined();
});
const twenty = Buffer.alloc(20);

function isGap(record: TraceRecord): boolean {
  return record.what === 'records.lost' && record.block !== undefined;
}

/** Returns the positions in the file at which the blocks of records end. */
function endsOf(bytes: Buffer): number[] {
  writeFileSync(path, bytes);
  const reader = new TraceReader(path);
  reader.close();
  return reader.index.blocks.map(({ end }) => end);
}

function headerEnd(bytes: Buffer): number {
  writeFileSync(path, bytes);
  const reader = new TraceReader(path);
  reader.close();
  return reader.index.blocks[0]?.at ?? 0;
}
