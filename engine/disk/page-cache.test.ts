/** The log of a volume on a simulated disk: the order of batches, rewrites, power cuts, and logs of earlier releases. */

import { expect, test } from 'vitest';
import { type FileChange, isSync } from '../../protocol/files/changes.ts';
import { textOf } from '../../protocol/files/pages.ts';
import type { VolumeWrite } from '../../protocol/messages/container.ts';
import { applyWrite, endSync, readVolumes, syncVolumes } from '../../protocol/messages/volume-log.ts';
import { SimulatedDisk } from './disk.ts';

/** Returns a keeper with a log as 0.4.0 wrote it. */
function startKeeper() {
  const log = [{ v: { db: '' } }, { volume: 'v', path: 'db', content: 'é', isCached: true }];
  const disk = new SimulatedDisk(() => {}, undefined, new Map([['log', log]]));
  const replies: unknown[] = [];
  const reply = (_event: unknown, _type: string, body: object) => void replies.push(Object(body).hasFailed);
  const clock = { ms: 0 };
  const self = { disk, boot: 1, monotonic: () => clock.ms, log() {}, reply } as Parameters<typeof readVolumes>[0];
  const files = readVolumes(self, 'log');
  return {
    replies,
    clock,
    syncAll: () => syncVolumes(self, 'log'),
    send(number: number, after: number, ...changes: FileChange[]) {
      const batch = { writer: 'w', number, after, changes };
      const body = { volume: 'v', path: '', isCached: true, isSynced: changes.some(isSync), batch };
      const writes = applyWrite(files, self, 'log', { body } as unknown as VolumeWrite);
      for (const write of writes) if (write.body.isSynced) disk.sync(write);
      return writes.length;
    },
    endSync(isGood = true) {
      for (const { note } of disk.finishSync(isGood)) endSync(files, self, 'log', note as VolumeWrite, !isGood);
    },
    /** This seed loses all that it may. */
    cutPower: (more = {}) =>
      disk.losePower(undefined, (unsynced) => ({
        damage: 'torn',
        powerCut: { at: { boot: 1, ms: 1 }, unsynced, seed: 0, ...more },
      })),
    read: () => textOf(readVolumes(self, 'log').volumes.v?.db),
  };
}

const write = (bytes: string, at = 2): FileChange => ({ do: 'write', path: 'db', at, bytes });
const sync: FileChange = { do: 'sync', path: 'db' };

test('batches take effect once, and in their order', () => {
  const { send, read } = startKeeper();
  expect([send(2, 1, write('b')), send(1, 0, write('a')), send(1, 0, write('a'))]).toEqual([0, 2, 1]);
  expect(read()).toBe('éb');
});

test('neither a rewrite of the log nor a sync that has not ended saves a write', () => {
  const { send, endSync, cutPower, read } = startKeeper();
  for (let number = 1; number <= 150; number++) {
    send(number, 0, write('x', 1 + number), ...(number === 2 ? [sync] : []));
    endSync();
  }
  send(151, 0, sync);
  expect(read()).toHaveLength(151);
  cutPower();
  expect(read()).toBe('éxx');
  cutPower();
  expect(read()).toBe('éxx');
});

/** Returns a keeper whose second batch has written `b`, and whose sync of that has failed. */
function keeperAfterFailure() {
  const keeper = startKeeper();
  keeper.send(1, 0, write('a'), sync);
  keeper.endSync();
  keeper.send(2, 0, write('b'), sync);
  keeper.endSync(false);
  return keeper;
}

test.each<[string, Parameters<ReturnType<typeof startKeeper>['send']>, boolean, string]>([
  ['a sync of another file', [3, 0, { do: 'sync', path: 'other' }], false, 'éa'],
  ['the same request again', [2, 0, write('b'), sync], true, 'éa'],
  ['a new sync of the file', [3, 0, sync], false, 'éa'],
  ['the same write and a new sync', [3, 0, write('b'), sync], false, 'éb'],
  ['a write to the same page and a new sync', [3, 0, write('\xc3', 0), sync], false, 'éb'],
])('after a failed sync and %s, a power cut leaves what was confirmed', (_, batch, hasFailed, content) => {
  const { send, endSync, cutPower, read, replies } = keeperAfterFailure();
  send(...batch);
  endSync();
  expect([replies, read()]).toEqual([[false, true, hasFailed], 'éb']);
  cutPower();
  expect(read()).toBe(content);
});

test.each([
  [{}, 'éb'],
  [{ isFailing: true }, 'éa'],
])('only a disk that works writes old data back: %j', (disk, content) => {
  const { send, endSync, cutPower, read } = startKeeper();
  send(1, 0, write('a'), sync);
  endSync();
  send(2, 0, write('b'));
  cutPower({ at: { boot: 1, ms: 60_000 }, ...disk });
  expect(read()).toBe(content);
});

test.each([
  [[], 'éa'],
  [[write('c', 3), sync], 'ébc'],
])('neither time, rewrites of the log nor a shutdown save the page of a failed sync; then %j', (changes, content) => {
  const { send, endSync, syncAll, cutPower, read, clock } = keeperAfterFailure();
  for (let number = 3; number < 400; number++) {
    clock.ms += 1000;
    send(number, 0, sync);
    endSync();
  }
  expect(read()).toBe('éb');
  send(400, 0, ...changes);
  endSync();
  syncAll();
  endSync();
  cutPower({ at: { boot: 1, ms: clock.ms } });
  expect(read()).toBe(content);
});
