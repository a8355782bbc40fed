/** Which of several running clusters a command talks to. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { stringify } from 'yaml';
import { findRun, findRuns } from './find-runs.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-runs-'));

/** Writes a kubeconfig as `troupe up` does, and returns its path. */
function writeKubeconfig(name: string, server: string): string {
  const path = join(folder, name);
  const config = {
    clusters: [{ name: 'troupe', cluster: { server } }],
    contexts: [{ name: 'troupe', context: { cluster: 'troupe' } }],
    'current-context': 'troupe',
  };
  writeFileSync(path, stringify(config));
  return path;
}

beforeAll(() => {
  const runs = join(folder, 'troupe');
  mkdirSync(runs);
  for (const [i, cluster] of ['shop', 'bank'].entries()) {
    const run = { pid: process.pid, since: i, server: `https://127.0.0.1:${6443 + i}`, control: '', cluster };
    writeFileSync(join(runs, `${i}.json`), JSON.stringify(run));
  }
});
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

/** Finds a run while this user has the two clusters above, and this `KUBECONFIG`. */
function findWith(args: Parameters<typeof findRun>[0], kubeconfig = ''): string | undefined {
  vi.stubEnv('XDG_STATE_HOME', folder);
  vi.stubEnv('KUBECONFIG', kubeconfig);
  return findRun(args, 'troupe down')?.cluster;
}

test('a port, a name and a kubeconfig choose', () => {
  expect(findWith({ port: '6444' })).toBe('bank');
  expect(findWith({ cluster: 'shop' })).toBe('shop');
  expect(findWith({ kubeconfig: writeKubeconfig('bank', 'https://127.0.0.1:6444') })).toBe('bank');
  expect(findWith({ cluster: 'shop', port: '6444' })).toBeUndefined();
  expect(findRuns({})).toHaveLength(2);
});

test('without an option it is the cluster that kubectl uses', () => {
  const shop = writeKubeconfig('shop', 'https://127.0.0.1:6443');
  const gone = join(folder, 'gone');
  expect(findWith({}, `${gone}:${shop}`)).toBe('shop');
});

test('where nothing chooses, all are named with the way to choose', () => {
  expect(() => findWith({})).toThrow(
    'troupe down: 2 clusters are running: https://127.0.0.1:6443, cluster shop, no data; ' +
      'https://127.0.0.1:6444, cluster bank, no data\n' +
      '    fix: select one with --port, --kubeconfig, --cluster or --data-dir, such as --port 6443',
  );
  expect(() => findWith({ kubeconfig: join(folder, 'gone') })).toThrow(/gone: cannot be read: .*\n {4}fix: /);
});
