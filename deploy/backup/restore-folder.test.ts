/** A restore works inside its folder, wherever that is, and divides the volumes of several hosts. */

import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { peekDocument } from '../hosts/host-folder.ts';
import { emptyDocument, joinRequest, withJoinedHost } from '../hosts/testing/example.ts';
import { openBackup } from './backup-file.ts';
import { HeldVolumes } from './held-volumes.ts';
import { restoreFolder } from './restore-folder.ts';
import { readSurvivor } from './surviving-folder.ts';
import { backupOf, processOutline } from './testing/example-backup.ts';
import { contentsOf } from './testing/folder-contents.ts';

let root = '';
const at = (...names: string[]) => join(root, ...names);
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'troupe-restore-'));
});
afterEach(() => rmSync(root, { recursive: true }));

async function restore(to: string, name: string, keepers = {}, outline = processOutline): Promise<string | undefined> {
  writeFileSync(at('backup'), await backupOf([['/name', name]], keepers, outline));
  const saved = openBackup(at('backup'));
  try {
    return restoreFolder(saved, at(to), false);
  } finally {
    saved.close();
  }
}
const nameIn = (path: string) => contentsOf(path).values[0]?.[1];

test('a link stays a link, on a new disk and over a cluster, and the files of the user stay where they are', async () => {
  mkdirSync(at('disk', 'lost+found'), { recursive: true });
  symlinkSync(at('disk'), at('link'));
  expect(await restore('link', 'old')).toBeUndefined();
  writeFileSync(at('disk', 'notes.txt'), '');
  const aside = await restore('link', 'new');
  expect([nameIn(at('disk')), nameIn(aside ?? '')]).toEqual(['new', 'old']);
  expect(lstatSync(at('link')).isSymbolicLink()).toBe(true);
  expect(readdirSync(at('disk'))).toEqual(expect.arrayContaining(['lost+found', 'notes.txt']));
});

test('the cluster that was replaced can be restored in turn', async () => {
  await restore('data', 'old');
  const aside = (await restore('data', 'new')) ?? '';
  const again = restoreFolder(readSurvivor(aside, false), at('data'), false) ?? '';
  expect([at('data'), aside, again].map(nameIn)).toEqual(['old', 'old', 'new']);
});

test.each([
  ['has lost its description', (path: string) => rmSync(path)],
  ['has a damaged one', (path: string) => writeFileSync(path, '{')],
])('a folder that %s can be restored', async (_, damage) => {
  await restore('data', 'old');
  damage(at('data', 'cluster.json'));
  expect(existsSync(join((await restore('data', 'new')) ?? '', 'etcd'))).toBe(true);
  expect(nameIn(at('data'))).toBe('new');
});

test('a link to nothing, a folder of something else and a part on another disk are refused, and stay as they are', async () => {
  symlinkSync(at('unmounted'), at('link'));
  await expect(restore('link', 'new')).rejects.toThrow('which does not exist');
  await expect(restore('.', 'new')).rejects.toThrow('is not the data folder of a cluster');
  await restore('data', 'old');
  renameSync(at('data', 'etcd'), at('fast'));
  symlinkSync(at('fast'), at('data', 'etcd'));
  await expect(restore('data', 'new')).rejects.toThrow('is a link or a mount point');
  expect([nameIn(at('data')), readdirSync(root).sort()]).toEqual(['old', ['backup', 'data', 'fast', 'link']]);
});

test('a host gets the volumes of its own nodes, and holds the others until it runs their actors', async () => {
  const withA = withJoinedHost(emptyDocument, 'a', joinRequest('controller-manager,etcd=1', 1));
  const document = withJoinedHost(withA, 'b', joinRequest('etcd=0', 1));
  const addresses = ['c.host.a.cloud', 'c.node.node-1.runtime', 'c.node.node-2.runtime'];
  const keepers = Object.fromEntries(addresses.map((address) => [address, { volume: { file: address } }]));
  await restore('data', 'new', keepers, { ...processOutline, shape: { document, host: 'b' } });
  expect(Object.keys(contentsOf(at('data')).volumes)).toEqual(addresses.slice(2));
  expect(peekDocument(at('data'))?.hosts.b?.heldVolumes).toEqual(addresses.slice(0, 2));

  const held = new HeldVolumes(at('data'));
  held.adopt(new Map([['c.host.a.cloud', 'c.host.b.cloud']]));
  expect(contentsOf(at('data')).volumes).toEqual({
    'c.host.b.cloud': keepers['c.host.a.cloud'],
    'c.node.node-2.runtime': keepers['c.node.node-2.runtime'],
  });
  expect(held.addresses()).toEqual(['c.node.node-1.runtime']);
});
