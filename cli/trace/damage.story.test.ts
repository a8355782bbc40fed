/**
 * Tests `troupe trace` on traces that are cut or damaged anywhere: it prints the intact part unchanged, reports the
 * damage, and exits with 1.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { asJson } from '../../protocol/trace/as-json.ts';
import { recordShortRun } from '../../replay/rerun/testing/short-run.ts';
import { headBytes } from '../../trace/format/frame.ts';
import { preambleBytes, trailerBytes } from '../../trace/format/preamble.ts';
import { copyInSmallBlocks } from '../../trace/testing/small-blocks.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

/** A section of the file: a block header, the content of a block, or the trailer. */
interface Region {
  readonly from: number;
  readonly to: number;
  /** The index of the block of records that it belongs to, or -1. */
  readonly block: number;
}

const folder = mkdtempSync(join(tmpdir(), 'troupe-damage-'));
const run = join(folder, 'run.troupe');
const broken = join(folder, 'broken.troupe');
let bytes: Buffer;
/** The records of each block, as they are printed. */
let lines: string[][];
let regions: Region[];

beforeAll(() => {
  const long = join(folder, 'long.troupe');
  recordShortRun(long, 'inputs');
  copyInSmallBlocks(long, run, 3);
  bytes = readFileSync(run);
  const reader = new TraceReader(run);
  const { blocks } = reader.index;
  lines = blocks.map((block) => [...reader.recordsIn([block])].map((record) => asJson(record)));
  reader.close();
  const indexAt = blocks.at(-1)?.end ?? 0;
  const trailerAt = bytes.length - trailerBytes;
  const heads = [preambleBytes, ...blocks.map(({ at }) => at), indexAt, trailerAt];
  regions = heads.slice(0, -1).flatMap((at, i) => {
    const block = i > 0 && i <= blocks.length ? i - 1 : -1;
    const middle = at + headBytes;
    return [
      { from: at, to: middle, block },
      { from: middle, to: heads[i + 1] as number, block },
    ];
  });
  regions.push({ from: trailerAt, to: bytes.length, block: -1 });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const output = captureOutput();

/** Runs a subcommand of `troupe trace` on a file with these bytes. */
async function runTrace(damaged: Uint8Array, ...args: string[]): Promise<{ code: number; out: string; err: string }> {
  writeFileSync(broken, damaged);
  Object.assign(output, { out: '', err: '' });
  const code = await runTroupe(['trace', ...args, broken]);
  return { code, ...output };
}

/** Stands in the output in place of lost records. */
const lost = ['LOST'];

async function list(damaged: Uint8Array): Promise<{ code: number; out: string; err: string }> {
  const result = await runTrace(damaged, 'cat', '--all', '--json');
  return { ...result, out: result.out.replace(/^\{[^{]*"what":"records\.lost".*$/gm, 'LOST') };
}

const shown = (blocks: readonly string[][]) =>
  blocks
    .flat()
    .map((line) => `${line}\n`)
    .join('');

describe('troupe trace', () => {
  test('prints an intact trace without a warning', async () => {
    expect(lines.length).toBeGreaterThan(2);
    expect(await list(bytes)).toEqual({ code: 0, out: shown(lines), err: '' });
    expect((await runTrace(bytes, 'info')).code).toBe(0);
  });

  test('names the block with a flipped bit, and prints all others', async () => {
    for (const { from, to, block } of regions) {
      // Every byte of headers and of the trailer. Contents have one checksum, so a sample of their bytes is enough.
      const step = to - from <= headBytes ? 1 : 41;
      for (let at = from; at < to; at += step) {
        const damaged = Buffer.from(bytes);
        damaged[at] = (damaged[at] as number) ^ (1 << (at % 8));
        const { code, out, err } = await list(damaged);
        expect({ at, code, out }).toEqual({ at, code: 1, out: shown(lines.map((of, i) => (i === block ? lost : of))) });
        expect(err).toMatch(/^damaged: block \d+: .*\n$/);
        if (at !== from) continue;
        const info = await runTrace(damaged, 'info');
        expect(info.code).toBe(1);
        expect(info.out).toContain(err);
      }
    }
  });

  test('refuses a file with a flipped bit in its preamble', async () => {
    for (let at = 0; at < preambleBytes; at++) {
      const damaged = Buffer.from(bytes);
      damaged[at] = (damaged[at] as number) ^ 1;
      const { code, out, err } = await list(damaged);
      expect({ code, out }).toEqual({ code: 1, out: '' });
      expect(err).toMatch(/broken\.troupe: is .*\n {4}fix: /);
    }
  });

  test('prints a truncated trace up to its last complete block, and reports that the end is missing', async () => {
    const ends = regions.filter(({ block }, i) => block >= 0 && i % 2 === 1).map(({ to }) => to);
    for (let length = preambleBytes; length < bytes.length; length += length < (ends.at(-2) as number) ? 23 : 1) {
      const { code, out, err } = await list(bytes.subarray(0, length));
      const whole = ends.filter((end) => end <= length).length;
      expect({ length, code, out }).toEqual({ length, code: 1, out: shown(lines.slice(0, whole)) });
      expect(err).toMatch(
        /has no end: it was cut off, or is still being written|the last bytes, after all blocks, are damaged/,
      );
    }
    expect((await runTrace(bytes.subarray(0, -20), 'info')).out).toContain('has no end');
  });

  test('continues after a missing, repeated or overwritten part', async () => {
    const [, , first, , second] = regions as [Region, Region, Region, Region, Region];
    const isLost = Buffer.concat([bytes.subarray(0, first.from), bytes.subarray(second.from)]);
    expect(await list(isLost)).toMatchObject({
      code: 1,
      out: shown([lost, ...lines.slice(1)]),
      err: expect.stringMatching(/3 records are lost/),
    });
    const isTwice = Buffer.concat([bytes.subarray(0, second.from), bytes.subarray(first.from)]);
    expect(await list(isTwice)).toMatchObject({
      code: 1,
      out: shown(lines),
      err: expect.stringMatching(/not a block/),
    });
    const isEmptied = Buffer.from(bytes).fill(0, second.from);
    expect(await list(isEmptied)).toMatchObject({
      code: 1,
      out: shown([...lines.slice(0, 1), lost]),
      err: expect.stringMatching(/unknown number/),
    });
    expect(await list(Buffer.concat([bytes, bytes]))).toMatchObject({
      code: 1,
      out: shown(lines),
      err: expect.stringMatching(/last bytes/),
    });
  });
});
