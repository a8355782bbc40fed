/** A container's writes reach their volumes in order, a sync waits for all before it, and a fetch forgets only what it has. */

import { expect, test } from 'vitest';
import type { FileChange } from '../../protocol/files/changes.ts';
import type { VolumeWrite } from '../../protocol/messages/container.ts';
import type { ContainerConfig } from '../../protocol/messages/cri.ts';
import { storeFile, takeVolumes } from './page-cache.ts';
import { initialAccounts, type VolumeHost } from './volume-host.ts';
import {
  awaitWrites,
  confirm,
  confirmedCount,
  sendChanges,
  sendFiles,
  sendSyncs,
  takeEndedSyncs,
} from './write-back.ts';

function start(hasProgram = true) {
  const sent: (VolumeWrite['body'] & { awaited: number | undefined })[] = [];
  const counted = new Map<string, number>();
  const host: VolumeHost<string> = {
    config: { name: 'main', image: 'a', volumes: { '/data': 'data', '/logs': 'logs' } } as unknown as ContainerConfig,
    containerId: 'c',
    hasProgram,
    accounts: initialAccounts(),
    written: new Map(),
    monotonic: () => 1000,
    read: (key) => (key === '/etc/image' ? 'of the image' : undefined),
    send: (write, awaited) => sent.push({ ...write, awaited }),
    countFile: (path, bytes) => counted.set(path, bytes),
    reportLossless() {},
  };
  const store = (path: string, text?: string) => storeFile(host, path, text, undefined, false);
  return { host, accounts: host.accounts, sent, counted, store };
}

const write = (path: string): FileChange => ({ do: 'write', path, at: 0, bytes: 'x' });

test('a step sends one batch to each volume, which names the last one that is not confirmed', () => {
  const { host, accounts, sent } = start();
  sendChanges(host, [
    write('/data/a'),
    write('/tmp/a'),
    write('/logs/a'),
    { do: 'rename', path: '/data/a', to: '/data/b' },
  ]);
  confirm(accounts, 2, false);
  sendChanges(host, [write('/data/b'), write('/logs/a')]);
  expect(
    sent.map(({ volume, awaited, batch, isCached, isSynced }) => [
      volume,
      awaited,
      batch?.number,
      batch?.after,
      isCached,
      isSynced,
    ]),
  ).toEqual([
    ['data', 1, 1, 0, true, undefined],
    ['logs', 2, 2, 0, true, undefined],
    ['data', 3, 3, 1, true, undefined],
    ['logs', 4, 4, 0, true, undefined],
  ]);
  expect(sent[0]?.batch?.changes).toEqual([write('a'), { do: 'rename', path: 'a', to: 'b' }]);
});

test('a sync ends when all writes before it are confirmed, and fails with one of them', () => {
  const { host, accounts } = start();
  for (const purpose of ['first', 'second', 'third']) {
    sendChanges(host, [write('/data/a')]);
    awaitWrites(accounts, { purpose, onFailure: `${purpose} fails` });
  }
  const endedBy = (number: number, hasFailed: boolean) => {
    confirm(accounts, number, hasFailed);
    return [confirmedCount(accounts), ...takeEndedSyncs(accounts).map(({ purpose }) => purpose)];
  };
  expect([endedBy(2, true), endedBy(1, false), endedBy(3, false)]).toEqual([
    [0],
    [2, 'first', 'second fails'],
    [3, 'third'],
  ]);
});

test("a program's whole file is cached until a sync, and its first sync covers what an earlier container wrote", () => {
  const { host, sent, store } = start();
  sendSyncs(host);
  expect(sent.splice(0).map(({ volume }) => volume)).toEqual(['data', 'logs']);
  store('/data/a', 'x');
  sendFiles(host, 1000);
  store('/logs/a', 'y');
  sendFiles(host, 1000, true);
  sendSyncs(host);
  sendSyncs(host);
  expect(sent).toEqual([
    { volume: 'data', path: 'a', content: 'x', isCached: true, awaited: 3 },
    { volume: 'logs', path: 'a', content: 'y', isSynced: true, awaited: 4 },
    { volume: 'data', path: '', isSynced: true, isOnlySync: true, awaited: 5 },
  ]);
});

test.each([
  [false, 16_384, Number.POSITIVE_INFINITY],
  [false, 16_448, 1257],
  [true, 16_448, Number.POSITIVE_INFINITY],
])('with a program %s, a file of %i bytes is next due at %d', (hasProgram, size, nextMs) => {
  const { host, sent, store } = start(hasProgram);
  store('/data/a', 'x'.repeat(size));
  sendFiles(host, 1000);
  store('/data/a', 'y');
  expect(sendFiles(host, 1000)).toBe(nextMs);
  expect([sendFiles(host, 1257), sent.length, sent[1]?.content]).toEqual([Number.POSITIVE_INFINITY, 2, 'y']);
});

test('files are counted and listed, and a removed one is remembered only if it would show through', () => {
  const { host, accounts, counted, sent, store } = start();
  expect([store('/tmp/x/a', 'abc'), store('/tmp/x/a', 'abcde'), store('/tmp/b', 'ab')]).toEqual([true, true, true]);
  expect([accounts.bytes, accounts.names?.get('/tmp')]).toEqual([7, new Set(['x', 'b'])]);
  store('/tmp/b');
  store('/etc/image');
  sendFiles(host, 1000);
  expect([accounts.bytes, accounts.names?.get('/tmp'), sent]).toEqual([5, new Set(['x']), []]);
  expect([...host.written.keys()]).toEqual(['/tmp/x/a', '/etc/image']);
  expect(Object.fromEntries(counted)).toEqual({ '/tmp/x/a': 5, '/tmp/b': 0, '/etc/image': 0 });
});

test('fetched contents replace the writes that they have, and older contents are refused', () => {
  const { host, accounts, store } = start();
  for (const name of 'abc') store(`/data/${name}`, 'x');
  sendFiles(host, 1000);
  store('/data/a', 'not sent');
  expect([takeVolumes(host, {}, 2), takeVolumes(host, {}, 1), takeVolumes(host, {}, 2)]).toEqual([true, false, true]);
  expect([[...'abc'].filter((name) => host.written.has(`/data/${name}`)), accounts.listsAtMs]).toEqual([
    ['a', 'c'],
    1100,
  ]);
});
