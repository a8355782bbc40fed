/** Tests the output, files and exit codes of `troupe trace export`. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { recordShortRun } from '../../replay/rerun/testing/short-run.ts';
import { headBytes } from '../../trace/format/frame.ts';
import { copyInSmallBlocks } from '../../trace/testing/small-blocks.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-export-cli-'));
const path = join(folder, 'run.troupe');
const pathOf = (name: string) => join(folder, name);

beforeAll(() => {
  recordShortRun(path, 'full');
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const output = captureOutput();

describe('troupe trace export', () => {
  test('chooses the format by the file extension or --format, and writes to a file or standard output', async () => {
    expect(await runTroupe(['trace', 'export', path, '-o', pathOf('run.csv'), '--type', 'object.*'])).toBe(0);
    expect(readFileSync(pathOf('run.csv'), 'utf8')).toMatch(/^seconds,time,/);
    expect(output.out).toBe('');
    expect(await runTroupe(['trace', 'export', path, '--format', 'csv', '-o', '-', '--type', 'object.*'])).toBe(0);
    expect(output.out).toBe(readFileSync(pathOf('run.csv'), 'utf8'));
  });

  test('exports the readable part of a damaged trace, and reports the damage', async () => {
    copyInSmallBlocks(path, pathOf('blocks.troupe'), 1000);
    const reader = new TraceReader(pathOf('blocks.troupe'));
    const [, { at } = { at: 0 }] = reader.index.blocks;
    reader.close();
    const bytes = readFileSync(pathOf('blocks.troupe'));
    bytes[at + headBytes] = (bytes[at + headBytes] as number) ^ 1;
    writeFileSync(pathOf('broken.troupe'), bytes);
    for (const format of ['jsonl', 'perfetto', 'otlp']) {
      output.err = '';
      expect(
        await runTroupe(['trace', 'export', pathOf('broken.troupe'), '--format', format, '-o', pathOf('broken')]),
      ).toBe(1);
      expect(output.err).toMatch(/damaged: block 2: .*; 1000 records are lost/);
      expect(readFileSync(pathOf('broken'), 'utf8').length).toBeGreaterThan(10_000);
    }
  });

  test('exports only the causes or the consequences of a message', async () => {
    await runTroupe([
      'trace',
      'export',
      path,
      '--format',
      'csv',
      '--type',
      'object.create',
      '--subject',
      'client.user',
    ]);
    const id = /c\.client\.user#\d+/.exec(output.out)?.[0] ?? '';
    const idsOf = async (...selection: string[]) => {
      output.out = '';
      expect(await runTroupe(['trace', 'export', path, '--format', 'csv', ...selection])).toBe(0);
      return output.out
        .split('\r\n')
        .slice(1, -1)
        .map((line) => line.split(',')[8] ?? '');
    };
    const came = await idsOf('--cause', id);
    expect(came.length).toBeGreaterThan(50);
    expect(came[0]).toBe(id);
    const last = came.at(-1) ?? '';
    const steps = [...new Set(await idsOf('--why', last))];
    expect([steps[0], steps.at(-1)]).toEqual([id, last]);
    expect(steps.every((step) => came.includes(step))).toBe(true);
    expect(await runTroupe(['trace', 'export', path, '--format', 'csv', '--cause', 'client.user#999'])).toBe(1);
    expect(output.err).toContain('has no message or timer c.client.user#999');
  });

  test('refuses bad input with a fix, and then writes no file', async () => {
    expect(await runTroupe(['trace', 'export'])).toBe(2);
    expect(await runTroupe(['trace', 'export', path])).toBe(2);
    expect(await runTroupe(['trace', 'export', path, '--format', 'pdf'])).toBe(2);
    expect(await runTroupe(['trace', 'export', path, '-o', pathOf('run.json')])).toBe(2);
    expect(await runTroupe(['trace', 'export', path, '--format', 'csv', '-o', path])).toBe(2);
    expect(await runTroupe(['trace', 'export', path, '-o', pathOf('run.mmd')])).toBe(1);
    expect(await runTroupe(['trace', 'export', path, '-o', pathOf('none/run.csv')])).toBe(1);
    expect(await runTroupe(['trace', 'export', pathOf('none.troupe'), '--format', 'csv'])).toBe(1);
    expect(output.err).toContain(
      '--format must be an export format, not "pdf"\n    fix: the formats are html, perfetto, otlp, mermaid, csv, jsonl',
    );
    expect(output.err).toContain('run.json cannot be inferred');
    expect(output.err).toContain('cannot be read and written at once');
    expect(output.err).toMatch(/more messages in that range than .*\n {4}fix: narrow it with --start/);
    expect(output.err).toMatch(/none\/run\.csv: cannot be written/);
    expect(output.out).toBe('');
    expect(existsSync(pathOf('run.mmd'))).toBe(false);
  });
});
