/** Generated scripts of calls give the same under Node itself and in a pod. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { mainScript, NodePods, withVolume } from './pods.ts';

const pods = new NodePods(mainScript);
afterAll(() => pods.release());

async function compare(name: string, script: fc.Arbitrary<unknown>, count: number): Promise<void> {
  const scripts = await fc.sample(script, { seed: 1, numRuns: count });
  const args = ['scripts', name, JSON.stringify(scripts)];
  const folder = mkdtempSync(join(tmpdir(), 'troupe-scripts-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const real = JSON.parse(execFileSync(process.execPath, [mainScript, ...args, folder], { encoding: 'utf8' }));
  const simulated = pods.resultOf([...args, '/data'], ...withVolume('/data')) as unknown[];
  for (const [i, one] of scripts.entries()) expect(simulated[i], JSON.stringify(one)).toEqual(real[i]);
}

test('calls for files', async () => {
  const path = fc.constantFrom('a', 'b', 'd', 'd/a', 'd/e', 'd/e/a');
  const text = fc.constantFrom('', 'one', 'zwölf');
  const call = (name: string, ...args: fc.Arbitrary<unknown>[]) => fc.tuple(fc.nat(2), fc.constant(name), ...args);
  const calls = fc.oneof(
    call('writeFile', path, text, fc.record({ flag: fc.constantFrom('w', 'wx', 'r+') })),
    call('appendFile', path, text),
    call('readFile', path),
    call('mkdir', path, fc.record({ recursive: fc.boolean() })),
    call('readdir', fc.constantFrom('.', 'd', 'a')),
    call('chmod', path, fc.constantFrom(0o700, 0o755)),
    call('truncate', path, fc.nat(9)),
    ...['rename', 'symlink'].map((name) => call(name, path, path)),
    ...['stat', 'lstat', 'unlink', 'rmdir', 'readlink', 'access'].map((name) => call(name, path)),
  );
  await compare('files', fc.array(calls, { minLength: 25, maxLength: 25 }), 60);
});

test('the order of ticks, promises and immediates', async () => {
  const way = fc.constantFrom('tick', 'promise', 'immediate');
  const task = (depth: number): fc.Arbitrary<unknown> =>
    fc.tuple(way, depth === 0 ? fc.constant([]) : fc.array(task(depth - 1), { maxLength: 3 }));
  await compare('tasks', fc.array(task(3), { minLength: 1, maxLength: 3 }), 60);
});

test('the events of a TCP connection', async () => {
  const call = fc.constantFrom('write', 'write', 'write', 'end', 'destroy', 'resetAndDestroy');
  const step = fc.tuple(fc.nat(1), call, fc.constantFrom(1, 1000, 200_000));
  await compare('sockets', fc.array(step, { minLength: 1, maxLength: 6 }), 40);
});

test.each(['throws', 'rejects', 'recovers', 'setsCode', 'waitsForEver'])('the end of a process that %s', (name) => {
  const { status, stdout, stderr } = spawnSync(process.execPath, [mainScript, 'endings', name], { encoding: 'utf8' });
  const { code, log } = pods.run(['main.mjs', 'endings', name]);
  expect(code).toBe(status);
  const printed = `${stdout}${stderr}`.replaceAll(dirname(mainScript), '/app');
  expect(log.filter(Boolean)).toEqual(printed.split('\n').filter(Boolean));
});
