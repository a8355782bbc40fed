/** The data of restarted etcd members is compared with what was committed before. */

import { expect, test } from 'vitest';
import { compact } from '../../../actors/control-plane/etcd/store/compaction.ts';
import { emptyMvcc, type Mvcc, putVersion } from '../../../actors/control-plane/etcd/store/mvcc.ts';
import { CommittedLog } from './committed-log.ts';

/** Writes keys, each with its own revision. */
function write(store: Mvcc, ...keys: readonly string[]): void {
  for (const key of keys) {
    putVersion(store, key, { of: key }, 0, 1);
    store.revision++;
  }
}

/** Returns a log that has read five writes of a member, which has then lost its state. */
function begun(): { log: CommittedLog; store: Mvcc } {
  const log = new CommittedLog();
  const before = emptyMvcc();
  write(before, 'a', 'b', 'c', 'd', 'e');
  log.read(new Map([['one', before]]), () => {});
  const store = emptyMvcc();
  log.read(new Map([['one', store]]), () => {});
  expect(differences(log)).toEqual([]);
  return { log, store };
}

function differences(log: CommittedLog): string[] {
  const found: string[] = [];
  log.compare((member, was, is) => found.push(`${member} ${was.modRevision}: ${was.key}, now ${is?.key}`));
  return found;
}

test('a member that has written the same again is equal, even after a compaction', () => {
  // Regression: its first remaining change was compared with the very first one.
  const { log, store } = begun();
  write(store, 'a', 'b', 'c', 'd', 'e');
  compact(store, 4);
  expect(differences(log)).toEqual([]);
});

test('a member that has lost its last write and accepted another is reported once', () => {
  const { log, store } = begun();
  write(store, 'a', 'b', 'c', 'd', 'x');
  expect(differences(log)).toEqual(['one 6: e, now x']);
  expect(differences(log)).toEqual([]);
});
