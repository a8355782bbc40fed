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
    variables: expect.not.arrayContaining(['VITEST']),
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

test('no way leads to the real files', () => {
  const outside = mkdtempSync(join(tmpdir(), 'troupe-outside-'));
  onTestFinished(() => rmSync(outside, { recursive: true }));
  writeFileSync(join(outside, 'secret.cjs'), 'module.exports = 1');
  const missing = 'ENOENT';
  expect(pods.resultOf(['machine', 'escapes', outside])).toEqual({
    ...{ readFile: missing, parent: missing, loadEnvFile: missing, openAsBlob: missing, opendir: missing },
    ...{ require: 'MODULE_NOT_FOUND', import: 'ERR_MODULE_NOT_FOUND', internals: 'MODULE_NOT_FOUND' },
    ...{ child: 'none', addOn: 'ERR_DLOPEN_FAILED', snapshot: missing },
  });
  expect(readdirSync(outside)).toEqual(['secret.cjs']);
});

test('child processes, worker threads, a cluster, SQLite and a native add-on work', () => {
  const parts = { child: 'child', worker: 'worker', cluster: 'cluster', sqlite: 3, addOn: true };
  expect([pods.resultOf(['machine', 'parts']), pods.omissions]).toEqual([parts, []]);
});

test('it sees the cores of its node, and the memory that it has touched', () => {
  const script = '[os.cpus().length, (Buffer.alloc(1e8, 1), Math.floor(process.memoryUsage.rss() / 1e8))].join()';
  expect(pods.run(['-p', script]).log).toEqual(['4,1']);
});

test('fs.watch hears of the files that a child writes', () => {
  expect(pods.resultOf(['machine', 'watches'])).toEqual(['rename', 'made']);
});

test('a program that keeps Buffers is killed at its memory limit', () => {
  const resources = { limits: { memory: '128Mi' } };
  expect(pods.run(['-e', 'for (const all = []; ; ) all.push(Buffer.alloc(1e7, 1))'], { resources }).code).toBe(137);
});

test('its folder belongs to the user of the container', () => {
  const securityContext = { runAsUser: 1000 };
  const script = "fs.writeFileSync('made', ''); console.log(os.homedir(), fs.statSync('.').uid); fs.mkdirSync('/made')";
  const { log } = pods.run(['-e', script], { securityContext });
  expect([log[0], log.join()]).toEqual(['/home/node 1000', expect.stringContaining('EACCES')]);
});

test('a hook runs at once, while the program waits for its startupMs', () => {
  const lifecycle = { postStart: { exec: { command: ['sh', '-c', 'date +%s%3N > /tmp/hook'] } } };
  const { log } = pods.run(['-p', "[process.pid, Date.now() - fs.readFileSync('/tmp/hook') > 400].join()"], {
    lifecycle,
  });
  expect(log).toEqual(['1,true']);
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
  expect(tookMs.map((ms) => ms >= 295)).toEqual([true, true]);
});

test.each(['writeFile', 'copyFile'])('a read can find a file empty while %s replaces its text', (how) => {
  expect(pods.resultOf(['machine', 'overlaps', '/tmp/file', how])).toContain('');
});
