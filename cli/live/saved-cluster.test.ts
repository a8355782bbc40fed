/** Which version of Troupe a data folder names after an upgrade. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { HostFolder } from '../../deploy/hosts/host-folder.ts';
import { DataFolder } from '../../deploy/live/data-folder.ts';
import type { StoryCluster } from '../../story/format/story.ts';
import { decideClusterToStart } from './saved-cluster.ts';

const root = mkdtempSync(join(tmpdir(), 'troupe-saved-cluster-'));
afterAll(() => rmSync(root, { recursive: true }));
const state = { control: '', since: 0, server: '' };

function openFolder(name: string): DataFolder<StoryCluster> {
  const folder = new DataFolder<StoryCluster>(join(root, name), state);
  folder.lock.release();
  return folder;
}

// A release that cannot read the folder prints `version` as the one to use. That must not be its own.
test('a folder names the version that wrote it last, and remembers the one that created it', () => {
  const folder = openFolder('alone');
  folder.storeDescription({ version: '0.4.0', seed: 1, cluster: {}, starts: 1 });
  for (const version of ['0.6.0', '0.7.0']) {
    expect(decideClusterToStart({ set: [] }, folder, version).dataVersion).toBe('0.4.0');
    expect(folder.readDescription()?.version).toBe(version);
  }
});

test('so does the folder of a host', () => {
  for (const version of ['0.4.0', '0.6.0', '0.7.0']) {
    const folder = new HostFolder(join(root, 'host'), { cluster: 'c', host: 'a' }, version, state);
    folder.lock.release();
    expect(folder.version).toBe('0.4.0');
    expect(openFolder('host').readDescription()?.version).toBe(version);
  }
});
