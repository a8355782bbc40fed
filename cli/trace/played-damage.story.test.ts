/** Tests the commands that play traces of which parts are missing: they say neither SAME nor DIFFERENT because of that. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { rerunAndCompare } from '../../replay/rerun/compared-rerun.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { castWith, recordShortRun } from '../../replay/rerun/testing/short-run.ts';
import { headBytes } from '../../trace/format/frame.ts';
import { preambleBytes } from '../../trace/format/preamble.ts';
import type { BlockPlace } from '../../trace/format/trace-index.ts';
import { copyInSmallBlocks } from '../../trace/testing/small-blocks.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-played-damage-'));
const broken = join(folder, 'broken.troupe');
const whole = join(folder, 'messages');

/** A recorded trace with small blocks, and the position of each block. */
interface Recorded {
  readonly bytes: Buffer;
  readonly blocks: readonly BlockPlace[];
}

function recordRun(level: 'inputs' | 'messages', recordsMax: number): Recorded {
  const long = join(folder, `long-${level}`);
  const path = join(folder, level);
  recordShortRun(long, level);
  copyInSmallBlocks(long, path, recordsMax);
  const reader = new TraceReader(path);
  reader.close();
  return { bytes: readFileSync(path), blocks: reader.index.blocks };
}

let inputs: Recorded;
let messages: Recorded;
beforeAll(() => {
  inputs = recordRun('inputs', 3);
  messages = recordRun('messages', 400);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const output = captureOutput();

/** Returns a copy with one flipped bit in the byte at `at`. */
function flipBit(bytes: Buffer, at: number): Buffer {
  const damaged = Buffer.from(bytes);
  damaged[at] = (damaged[at] as number) ^ 1;
  return damaged;
}

async function play(command: string, bytes: Uint8Array, ...words: string[]): Promise<number> {
  writeFileSync(broken, bytes);
  Object.assign(output, { out: '', err: '' });
  return runTroupe(['trace', command, broken, ...words]);
}

describe('a recorded run', () => {
  test('is read up to its last block when that block is cut or has a wrong byte', () => {
    const { bytes, blocks } = inputs;
    writeFileSync(broken, bytes);
    const all = readRecordedRun(broken).entries;
    const last = blocks.at(-1) as BlockPlace;
    const reader = new TraceReader(broken);
    const isEntry = ({ what }: TraceRecord) => what === 'input.entered' || what === 'run.marked';
    const before = all.slice(0, -[...reader.recordsIn([last])].filter(isEntry).length);
    reader.close();
    for (let at = last.at; at < last.end; at++) {
      for (const damaged of [bytes.subarray(0, at), flipBit(bytes, at)]) {
        writeFileSync(broken, damaged);
        const { entries, isComplete } = readRecordedRun(broken);
        expect({ at, isWhole: isComplete, entries }).toEqual({ at, isWhole: false, entries: before });
      }
    }
  });

  test('is played up to the damaged part by troupe trace rerun, and is the same until there', async () => {
    const { bytes, blocks } = messages;
    const middle = blocks[Math.floor(blocks.length / 2)] as BlockPlace;
    for (const damaged of [
      flipBit(bytes, middle.at + 20),
      flipBit(bytes, middle.at + headBytes + 20),
      bytes.subarray(0, middle.end - 1),
    ]) {
      expect(await play('rerun', damaged)).toBe(1);
      expect(output.out).toMatch(/^damaged: block|has no end/m);
      expect(output.out).toMatch(/^INCOMPLETE {3}no difference up to /m);
    }
    expect(await play('rerun', flipBit(bytes, preambleBytes + headBytes + 20))).toBe(1);
    expect(output.err).toMatch(/has a damaged header.*\n {4}fix: /);
  });
});

test('troupe trace replay skips a damaged block, and continues after it with the saved states of actors', async () => {
  const { bytes, blocks } = messages;
  for (const block of [blocks[0], blocks[Math.floor(blocks.length / 2)], blocks.at(-1)] as BlockPlace[]) {
    for (const at of [block.at + 20, block.at + headBytes + 20]) {
      const code = await play('replay', flipBit(bytes, at));
      expect({ code, out: output.out }).toEqual({ code: 1, out: expect.stringMatching(/^INCOMPLETE /m) });
      expect(output.out).toMatch(new RegExp(`^damaged: block ${block.number}: .* records are lost$`, 'm'));
    }
  }
});

/** Returns the trace of messages in each way in which it can lack what happened at some time after its 9th second. */
function withLosses(): Record<string, Buffer> {
  const { bytes, blocks } = messages;
  const beginMs = blocks[0]?.fromMs ?? 0;
  const block = blocks.at(-2) as BlockPlace;
  expect(block.fromMs - beginMs).toBeGreaterThan(9_000);
  let lost = 0;
  copyInSmallBlocks(whole, broken, 400, (record) => {
    if (record.clockMs < block.fromMs || lost === 100) return [record];
    return lost++ > 0 ? [] : [{ ...record, what: 'records.lost', count: 100, why: 'NATS has not stored them' }];
  });
  const damaged = flipBit(bytes, block.at + headBytes + 20);
  return {
    'missing: 100 records after': readFileSync(broken),
    'its checksum does not match': damaged,
    'has no end': bytes.subarray(0, block.end - 1),
    // Without the index at the end, readers do not know the place of the damaged block.
    'records are lost': damaged.subarray(0, blocks.at(-1)?.end),
  };
}

describe('whatever is missing', () => {
  test.each([
    ['info', [], 1, /^messages +\d+/m],
    ['cat', [], 1, /object\.create/],
    ['export', ['--format', 'csv'], 1, /object\.create/],
    ['replay', [], 1, /^INCOMPLETE /m],
    ['diff', [whole], 2, /^INCOMPLETE {3}no difference up to 0:\d\d\.\d; the rest is unknown/m],
    ['walk', ['until 9s', 'get pods'], 1, /^web /m],
  ])('troupe %s names it', async (command, words, code, printed) => {
    for (const [name, bytes] of Object.entries(withLosses())) {
      expect(await play(command, bytes, ...words), name).toBe(code);
      expect(output.out + output.err).toContain(name);
      expect(output.out).toMatch(printed);
    }
  });

  test('what comes before it has a verdict, and so has a difference', async () => {
    const other = join(folder, 'other');
    recordShortRun(other, 'messages', { seed: 6 });
    for (const [name, bytes] of Object.entries(withLosses())) {
      expect(await play('replay', bytes, '--until', '9s'), name).toBe(0);
      expect(await play('diff', bytes, whole, '--until', '9s'), name).toBe(0);
      expect(await play('diff', bytes, other), name).toBe(1);
      expect(output.out).toContain(name);
    }
  });

  test('troupe trace whatif answers only up to there', async () => {
    // This fault changes nothing.
    const change = ['--at', '8.5s', '--fault', 'hold: { node: node-1, message: nothing }', '--json'];
    for (const [name, bytes] of Object.entries(withLosses()).slice(1)) {
      expect(await play('whatif', bytes, ...change), name).toBe(1);
      const { messages, missing } = JSON.parse(output.out);
      expect(messages[0]).toBe(messages[1]);
      expect(missing.join()).toContain(name);
      expect(await play('whatif', bytes, ...change, '--for', '0.4s'), name).toBe(0);
      expect(await play('whatif', bytes, '--at', '17.9s', ...change.slice(2)), name).toBe(1);
      expect(output.err).toContain('is cut off or damaged before 0:17.9');
    }
  });

  test('troupe trace walk does not make up the state of an actor after it', async () => {
    for (const [name, bytes] of Object.entries(withLosses())) {
      if (name === 'has no end') continue;
      for (const command of ['actor etcd.0', 'get pods']) {
        expect(await play('walk', bytes, 'until 1h', command), name).toBe(1);
        expect(output.err).toContain('the state of c.master.etcd.0 is unknown here: records are missing');
      }
    }
  });
});

test('troupe trace replay finds no difference in a step that is cut off', async () => {
  for (const { end } of messages.blocks.slice(0, 6)) {
    expect(await play('replay', messages.bytes.subarray(0, end))).toBe(1);
    expect(output.out).toMatch(/^INCOMPLETE /m);
  }
});

test('nothing is the same where nothing was compared', async () => {
  expect(await play('rerun', messages.bytes.subarray(0, messages.blocks[0]?.at))).toBe(1);
  expect(output.out).toMatch(/^INCOMPLETE {3}the file has nothing to compare with$/m);
  expect(await play('replay', messages.bytes, '--actor', 'client.user')).toBe(1);
  expect(output.out).toMatch(/^INCOMPLETE {3}nothing could be replayed$/m);
});

test('a rerun that fails where the recorded run went on is another run', () => {
  const definitions = castWith('kubelet', 'renewLease', () => {
    throw new Error('a new bug');
  });
  const run = readRecordedRun(join(folder, 'inputs'));
  expect(() => rerunAndCompare(run, { definitions })).toThrow(/the recorded run continued, but here .* a new bug/);
});
