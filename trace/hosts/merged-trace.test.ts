/** Tests of what a merged trace says about hosts that fall silent, restart or repeat themselves. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { encodeBlock } from '../format/frame.ts';
import { hostsHeader } from '../testing/hosts-header.ts';
import { TraceReader } from '../trace-reader.ts';
import { TraceRecorder } from '../trace-recorder.ts';
import { lossReasons } from './loss-reasons.ts';
import { MergedTrace } from './merged-trace.ts';
import type { PublishedBlock } from './received-blocks.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-merged-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Returns a function that makes the next block of a recording, with one record: a checkpoint, or the end. */
function recordingOf(host: string, recording: string, epochMs = 0) {
  let blocks = 0;
  return (atMs: number, isEnd = false): PublishedBlock => {
    let bytes = Buffer.alloc(0);
    const recorder = new TraceRecorder('inputs', { host, baseMs: 0, offsetMs: 0 }, (block) => {
      const head = { number: blocks, records: 1, recordsBefore: blocks, fromMs: atMs, toMs: atMs };
      bytes = Buffer.from(encodeBlock({ kind: 'records', ...head }, block.bytes));
    });
    if (isEnd) recorder.end('over', atMs);
    else recorder.recordCheckpoint({ atUs: atMs * 1000 });
    recorder.flush();
    blocks++;
    return { host, recording, epochMs, reachedMs: atMs, blocks, records: blocks, dropped: 0, bytes };
  };
}

/** Merges blocks that NATS stored as soon as it could. Returns the trace's records as short lines. */
function merge(blocks: readonly PublishedBlock[]): string[] {
  const path = join(folder, 'merged.troupe');
  const trace = new MergedTrace(path, { ...hostsHeader, epochMs: 0 }, () => {});
  let storedMs = 0;
  for (const block of blocks) {
    storedMs = Math.max(storedMs, block.reachedMs);
    trace.add(block, storedMs);
  }
  trace.close();
  const reader = new TraceReader(path);
  const lines = [...reader.records()].map((record) =>
    record.what === 'records.lost' ? `${record.host} ${record.count}: ${record.why}` : `${record.host} ${record.atMs}`,
  );
  reader.close();
  return lines;
}

function seconds(from: number, to: number): number[] {
  return Array.from({ length: to - from }, (_, i) => (from + i) * 1000);
}

test('the records that a host buffered while it was cut off get their place in the order', () => {
  const a = recordingOf('a', 'a1');
  const b = recordingOf('b', 'b1');
  const lines = merge([b(1), ...seconds(1, 60).map((ms) => a(ms)), b(1500), b(60_000)]);
  expect(lines.slice(0, 4)).toEqual(['b 1', 'a 1000', 'b 1500', 'a 2000']);
  expect(lines).toHaveLength(62);
});

test('the end of a host that stays silent is marked where its records stop', () => {
  const a = recordingOf('a', 'a1');
  const b = recordingOf('b', 'b1');
  const lines = merge([b(1), ...seconds(1, 100).map((ms) => a(ms))]);
  expect(lines.slice(0, 3)).toEqual(['b 1', `b -1: ${lossReasons.gone}`, 'a 1000']);
});

test('an outage of NATS makes no host count as gone', () => {
  const a = recordingOf('a', 'a1');
  const b = recordingOf('b', 'b1');
  expect(merge([a(1), b(2), a(300_000), b(300_001)])).toEqual(['a 1', 'b 2', 'a 300000', 'b 300001']);
});

test('a late copy of a block is skipped, also when its host has restarted since', () => {
  const first = recordingOf('a', 'a1');
  const second = recordingOf('a', 'a2', 5000);
  const early = first(1);
  const lines = merge([early, first(2), early, second(5001), early, second(5002)]);
  expect(lines).toEqual(['a 1', 'a 2', `a -1: ${lossReasons.gone}`, 'a 5001', 'a 5002']);
});

test('a pause between two recordings of one process is marked, and a change of level is not', () => {
  const first = recordingOf('a', 'a1');
  const second = recordingOf('a', 'a2');
  const third = recordingOf('a', 'a3');
  const lines = merge([first(1, true), second(1), second(2, true), third(9000)]);
  expect(lines).toEqual(['a 1', 'a 1', 'a 2', `a -1: ${lossReasons.paused}`, 'a 9000']);
});

test('a gap says whether the host or NATS has lost its records', () => {
  const a = recordingOf('a', 'a1');
  const first = a(1);
  a(2);
  const third = a(3);
  a(4);
  const fifth = a(5);
  const gaps = merge([first, { ...third, dropped: 1 }, { ...fifth, dropped: 1 }]).filter((line) => line.includes(':'));
  expect(gaps).toEqual([`a 1: ${lossReasons.dropped}`, `a 1: ${lossReasons.discarded}`]);
});
