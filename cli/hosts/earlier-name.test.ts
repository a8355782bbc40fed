/** Tests of a host's name after its machine was renamed. `troupe up --serve-nats` must not create an empty cluster then. */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { defaultHostFolder, HostFolder } from '../../deploy/hosts/host-folder.ts';
import { emptyDocument } from '../../deploy/hosts/testing/example.ts';
import { describeEarlierHosts, servingHostName } from './earlier-name.ts';

const renamed = { cluster: 'c', host: 'after' };

beforeEach(() => {
  const home = mkdtempSync(join(tmpdir(), 'troupe-names-'));
  vi.stubEnv('XDG_STATE_HOME', home);
  return () => {
    vi.unstubAllEnvs();
    rmSync(home, { recursive: true });
  };
});

function addFolder(host: string, { cluster = 'c', serves = true, hasJoined = true, isRunning = false } = {}): string {
  const path = defaultHostFolder(cluster, host);
  const folder = new HostFolder(path, { cluster, host }, '0.4.0', { since: 0, server: '', control: '' });
  if (serves) mkdirSync(join(path, 'nats'));
  if (hasJoined) folder.storeDocument(emptyDocument);
  if (!isRunning) folder.lock.release();
  return path;
}

test('the only stopped cluster that the machine has served is continued', () => {
  addFolder('other-cluster', { cluster: 'd' });
  addFolder('joined', { serves: false });
  addFolder('running', { isRunning: true });
  addFolder('after', { hasJoined: false });
  expect(servingHostName(renamed)).toBe('after');
  addFolder('before');
  expect(servingHostName(renamed)).toBe('before');
});

test("among several the user chooses, unless the data folder or the machine's name does", () => {
  const dataDir = addFolder('one');
  addFolder('two');
  expect(() => servingHostName(renamed)).toThrow('has served it as one and two');
  expect(servingHostName({ ...renamed, dataDir })).toBe('one');
  expect(servingHostName({ ...renamed, host: 'two' })).toBe('two');
});

test("a host on the user's NATS is told of the data under another name", () => {
  expect(describeEarlierHosts(renamed)).toBeUndefined();
  addFolder('before', { serves: false });
  expect(describeEarlierHosts(renamed)).toContain('add --name before');
  expect(describeEarlierHosts({ ...renamed, host: 'before' })).toBeUndefined();
});
