/** A server and its adapter in Node.js, from `troupe init` to a finding. */

import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../../cli/troupe.ts';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-node-store-')));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();
const at = (name: string) => join(folder, name);

beforeAll(() => {
  cpSync(join(import.meta.dirname, 'store'), folder, { recursive: true });
  symlinkSync(join(import.meta.dirname, '../../node_modules'), at('node_modules'));
});

async function run(...options: string[]): Promise<number> {
  const powerCut = 'story=[{ at: 10s, crash: { node: { most: app=db } }, for: 1s }]';
  output.out = '';
  return runTroupe(['run', at('story.yaml'), '--quiet', '--set', powerCut, '--set', 'end=18s', ...options]);
}

test('troupe init writes their story', async () => {
  expect(await runTroupe(['init', folder, '--adapter', at('adapter.mjs'), '--server', at('server.mjs')])).toBe(0);
  expect(readFileSync(at('story.yaml'), 'utf8')).toContain('node: ./adapter.mjs');
});

test('a server that syncs survives a power cut, and the rerun is the same', async () => {
  expect(await run('--record', at('run.troupe')), output.out).toBe(0);
  expect(output.out).toMatch(/Calls: [1-9]\d+ succeeded/);
  expect(
    await runTroupe([
      'trace',
      'rerun',
      at('run.troupe'),
      '--addon',
      `node:${at('server.mjs')}`,
      '--addon',
      `node:${at('adapter.mjs')}`,
    ]),
    output.err,
  ).toBe(0);
  expect(output.out).toContain('SAME');
});

test('one that does not loses a write', async () => {
  const manifests = readFileSync(at('manifests.yaml'), 'utf8');
  writeFileSync(at('careless.yaml'), manifests.replace('env: [', 'env: [{ name: NO_SYNC, value: "1" }, '));
  expect(await run('--set', 'manifests=careless.yaml'), output.out).toBe(1);
  expect(output.out).toContain('an acknowledged write is missing from a later read');
});
