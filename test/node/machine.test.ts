/** Nothing of the real machine reaches a program, and nothing of a program reaches that. */

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { mainScript, NodePods, withVolume } from './pods.ts';

const pods = new NodePods(mainScript);
afterAll(() => pods.release());

function withSeed(seed: number, name: string): Record<string, unknown> {
  const own = new NodePods(mainScript, { seed });
  onTestFinished(() => own.release());
  return own.resultOf(['machine', name]) as Record<string, unknown>;
}

test('all that a program can find out follows from the seed', () => {
  const [first, again, other] = [withSeed(1, 'facts'), withSeed(1, 'facts'), withSeed(2, 'facts')];
  expect(again).toEqual(first);
  expect(first).toMatchObject({
    folder: '/app',
    user: ['root', '/root', 'run-1', 1, 0],
    zone: 0,
    locale: '1,234.5',
    year: [2026, 2026, '2026'],
    context: [2026, expect.any(Number), expect.any(Number)],
    ownDate: 'mine',
    variables: ['TZ', 'HOME', 'PATH', 'HOSTNAME'],
    collected: 0,
    waitAsync: 'timed-out',
  });
  expect(first.stack).toMatch(/^Error: here\n {4}at stack \(file:\/\/\/app\/machine\.mjs:/);
  expect(first.stack).not.toContain('.cjs');
  for (const [i, value] of (first.chance as unknown[]).entries())
    expect((other.chance as unknown[])[i]).not.toBe(value);
  expect(other.key).not.toBe(first.key);
});

test('the seed lets some jobs of the thread pool overtake others', () => {
  const [first, again, other] = [withSeed(1, 'jobs'), withSeed(1, 'jobs'), withSeed(2, 'jobs')];
  expect(again).toEqual(first);
  expect(other).not.toEqual(first);
});

test('the time zone is that of the container', () => {
  expect(pods.resultOf(['machine', 'facts'], { env: [{ name: 'TZ', value: 'Asia/Tokyo' }] })).toMatchObject({
    zone: -540,
  });
});

test('no way leads to the real files, processes or threads', () => {
  const outside = mkdtempSync(join(tmpdir(), 'troupe-outside-'));
  onTestFinished(() => rmSync(outside, { recursive: true }));
  writeFileSync(join(outside, 'secret.cjs'), 'module.exports = 1');
  const [missing, refused] = ['ENOENT', 'ERR_NOT_SIMULATED'];
  expect(pods.resultOf(['machine', 'escapes', outside])).toEqual({
    ...{ readFile: missing, parent: missing, loadEnvFile: missing, openAsBlob: missing, opendir: missing },
    ...{ require: 'MODULE_NOT_FOUND', import: 'ERR_MODULE_NOT_FOUND', internals: 'MODULE_NOT_FOUND' },
    ...{ binding: refused, spawn: refused, execFileSync: refused, worker: refused, addOn: refused, snapshot: refused },
  });
  expect(readdirSync(outside)).toEqual(['secret.cjs']);
  expect(pods.omissions.join('\n')).toMatch(/a worker thread \(machine\.mjs:\d+\) is not simulated/);
});

test('each module of Node can be loaded', () => {
  expect(pods.resultOf(['machine', 'modules'])).toEqual([]);
});

test('a program can change the files of its image, unless its root is read-only', () => {
  const changed = { isAppended: true, names: ['made', 'machine.mjs'], moved: '// Plays' };
  expect(pods.resultOf(['machine', 'overlay'])).toEqual(changed);
  expect(pods.resultOf(['machine', 'overlay'])).toEqual(changed);
  const securityContext = { readOnlyRootFilesystem: true };
  expect(() => pods.resultOf(['machine', 'overlay'], { securityContext })).toThrow(/EROFS/);
});

test('a mount lies over the image', () => {
  pods.create('ConfigMap', 'settings', { data: { level: 'debug' } });
  const mounted = withVolume('/app/config/live', { configMap: { name: 'settings' } });
  expect(pods.resultOf(['machine', 'read', 'config/live/level'], ...mounted)).toBe('debug');
});

test('a sync returns only when the disk has done it', () => {
  const own = new NodePods(mainScript);
  onTestFinished(() => own.release());
  own.cluster.engine.setDisk('node-1', { fsyncMs: 300 });
  const tookMs = own.resultOf(['machine', 'syncs', '/data/file'], ...withVolume('/data')) as number[];
  expect(tookMs.map((ms) => ms >= 300)).toEqual([true, true]);
});

test.each(['writeFile', 'copyFile'])('a read can find a file empty while %s replaces its text', (how) => {
  expect(pods.resultOf(['machine', 'overlaps', '/tmp/file', how])).toContain('');
});
