import { expect, test } from 'vitest';
import { SimulatedDisk } from '../../../engine/disk/disk.ts';
import type { RaftEntry } from '../../../protocol/messages/raft.ts';
import { emptyRaftLog, lastIndex, type RaftLog, termAt, truncateAfter } from './raft/raft-log.ts';
import { snapshotOf } from './store/snapshot.ts';
import { applyCommand, type EtcdStore, emptyStore, type StoreCommand } from './store/store.ts';
import {
  beginSync,
  emptyWal,
  hasUnsynced,
  markDurable,
  type RecoveredLog,
  recordTruncation,
  recoverLog,
  replaceAll,
  rewriteUnsynced,
  writeEntries,
  writeSnapshot,
  writeState,
} from './wal.ts';

function put(key: string): StoreCommand {
  const txn = { compare: [], success: [{ op: 'put' as const, key, value: key }], failure: [] };
  return { kind: 'txn', txn, valueBytes: [key.length + 2], cost: 256 };
}

/** Creates a log with its store and disk, to be driven step by step. */
function makeTestLog() {
  const disk = new SimulatedDisk(() => {});
  const wal = emptyWal();
  const log = emptyRaftLog();
  const store = emptyStore();
  const add = (key: string, term = 1) => {
    log.entries.push({ term, command: put(key), proposer: '', number: 0 });
    writeEntries(wal, disk, log);
  };
  let applied = 0;
  const sync = (isGood = true) => {
    const point = beginSync(wal);
    disk.sync();
    disk.finishSync(isGood);
    if (!isGood) {
      disk.forgetChanges();
      return;
    }
    markDurable(wal, disk, point);
    for (applied = Math.max(applied, log.offset); applied < wal.durable; applied++)
      applyTo(store, log.entries[applied - log.offset]!);
  };
  const snapshot = () => writeSnapshot(wal, disk, store, applied, termAt(log, applied)!);
  return { disk, wal, log, store, add, sync, snapshot };
}

function applyTo(store: EtcdStore, { command }: RaftEntry): void {
  applyCommand(store, command as StoreCommand);
}

function recoverStore(disk: SimulatedDisk): RecoveredLog {
  const found = recoverLog(disk);
  if ('corrupt' in found) throw new Error(found.corrupt);
  return found;
}

const keysOf = ({ entries }: RaftLog) =>
  entries.map(({ command }) => (command as { txn: { success: { key: string }[] } }).txn.success[0]!.key);

test('a power loss loses exactly what was not synced', () => {
  const { disk, wal, add, sync } = makeTestLog();
  add('a');
  add('b');
  sync();
  add('c');
  expect(hasUnsynced(wal)).toBe(true);
  disk.losePower();
  const found = recoverStore(disk);
  expect(keysOf(found.log)).toEqual(['a', 'b']);
  expect(found).toMatchObject({ applied: 0, wal: { written: 2, durable: 0 } });
});

test('the hard state is restored, and lost like everything else if it was not synced', () => {
  const { disk, wal, sync } = makeTestLog();
  expect(recoverStore(disk).state).toEqual({ term: 0, vote: '' });
  writeState(wal, disk, { term: 2, vote: 'b' });
  expect(hasUnsynced(wal)).toBe(true);
  sync();
  expect(hasUnsynced(wal)).toBe(false);
  writeState(wal, disk, { term: 3, vote: 'c' });
  disk.losePower();
  expect(recoverStore(disk).state).toEqual({ term: 2, vote: 'b' });
});

test('the entries that replaced truncated ones are restored', () => {
  const { disk, wal, log, add, sync } = makeTestLog();
  for (const key of ['a', 'b', 'c']) add(key);
  sync();
  truncateAfter(log, 1);
  recordTruncation(wal, 1);
  expect(wal.durable).toBe(1);
  add('x', 2);
  sync();
  disk.losePower();
  const found = recoverStore(disk);
  expect(keysOf(found.log)).toEqual(['a', 'x']);
  expect(found.log.entries.map(({ term }) => term)).toEqual([1, 2]);
});

test('a sync does not make entries durable that were truncated while it ran', () => {
  const { disk, wal, log, add } = makeTestLog();
  for (const key of ['a', 'b', 'c']) add(key);
  const point = beginSync(wal);
  disk.sync();
  truncateAfter(log, 1);
  recordTruncation(wal, 1);
  add('x', 2);
  add('y', 2);
  disk.finishSync(true);
  markDurable(wal, disk, point);
  expect(wal).toMatchObject({ durable: 1, written: 3 });
});

test('a snapshot from the leader replaces everything on the disk', () => {
  const { disk, wal, log, add, sync } = makeTestLog();
  for (const key of ['a', 'b']) add(key);
  sync();
  const leader = makeTestLog();
  for (const key of ['p', 'q', 'r']) leader.add(key, 2);
  leader.sync();
  replaceAll(wal, disk, snapshotOf(leader.store, 3, 2), 3);
  Object.assign(log, { offset: 3, offsetTerm: 2, entries: [] });
  add('s', 2);
  sync();
  disk.losePower();
  const found = recoverStore(disk);
  expect(found.store).toEqual(leader.store);
  expect(found).toMatchObject({ applied: 3, log: { offset: 3, offsetTerm: 2 }, wal: { written: 4 } });
  expect(keysOf(found.log)).toEqual(['s']);
});

test('a snapshot shortens the log once it is durable, and recovery continues from it', () => {
  const { disk, store, log, add, sync, snapshot } = makeTestLog();
  for (const key of ['a', 'b', 'c']) add(key);
  sync();
  add('d');
  snapshot();
  expect(disk.files()).toEqual(['snapshot', 'wal-0000000000000001']);
  add('e');
  sync();
  expect(disk.files()).toEqual(['snapshot', 'wal-0000000000000001', 'wal-0000000000000002']);
  expect(disk.read('wal-0000000000000001')).toMatchObject([{ index: 4 }]);
  expect(keysOf(recoverStore(disk).log)).toEqual(['d', 'e']);
  snapshot();
  add('f');
  const asWritten = structuredClone(store);
  sync();
  expect(disk.files()).toEqual(['snapshot', 'wal-0000000000000003']);
  disk.losePower();
  const found = recoverStore(disk);
  expect(found.store).toEqual(asWritten);
  expect(keysOf(found.log)).toEqual(['f']);
  expect(lastIndex(found.log)).toBe(lastIndex(log));
});

test('log files are read in the order of their creation, even if entries were truncated in between', () => {
  const { disk, wal, log, add, sync, snapshot } = makeTestLog();
  add('a');
  sync();
  // Written, never committed, and truncated by the next leader.
  for (const key of ['b', 'c', 'd']) add(key);
  snapshot();
  truncateAfter(log, 1);
  recordTruncation(wal, 1);
  add('x', 2);
  snapshot();
  add('y', 2);
  expect(keysOf(recoverStore(disk).log)).toEqual(['x', 'y']);
  expect(recoverStore(disk).log.offset).toBe(1);
});

test('truncated entries do not return behind a snapshot that was written after the truncation', () => {
  const { disk, wal, log, add, sync, snapshot } = makeTestLog();
  add('a');
  sync();
  add('b');
  add('c');
  truncateAfter(log, 1);
  recordTruncation(wal, 1);
  add('x', 2);
  sync();
  snapshot();
  const found = recoverStore(disk);
  expect(found).toMatchObject({ applied: 2, log: { offset: 2, offsetTerm: 2, entries: [] } });
});

test('a snapshot that is lost in a power loss leaves the log that it would have replaced', () => {
  const { disk, add, sync, snapshot } = makeTestLog();
  add('a');
  sync();
  snapshot();
  add('b');
  disk.losePower();
  expect(keysOf(recoverStore(disk).log)).toEqual(['a']);
});

test('after a failed sync everything it covered is written again', () => {
  const { disk, wal, add, sync, snapshot } = makeTestLog();
  add('a');
  sync();
  snapshot();
  add('b');
  writeState(wal, disk, { term: 1, vote: 'a' });
  sync(false);
  expect(wal.durable).toBe(1);
  rewriteUnsynced(wal, disk);
  sync();
  disk.losePower();
  const found = recoverStore(disk);
  expect(found).toMatchObject({ applied: 1, state: { term: 1, vote: 'a' } });
  expect(keysOf(found.log)).toEqual(['b']);
});

test('a log with a gap, or half a snapshot, is reported as corrupt', () => {
  const { disk, add, sync, snapshot } = makeTestLog();
  for (const key of ['a', 'b', 'c']) add(key);
  sync();
  const file = 'wal-0000000000000001';
  const records = [...disk.read(file)];
  disk.replace(file, [records[0], records[2]]);
  expect(recoverLog(disk)).toEqual({ corrupt: `${file}: record 3 after 1` });
  disk.replace(file, records);
  snapshot();
  disk.replace('snapshot', disk.read('snapshot').slice(0, 1));
  expect(recoverLog(disk)).toEqual({ corrupt: 'snapshot: not whole' });
});

test('half a record at the end is removed, and the next record replaces it', () => {
  const { disk, wal, log, add, sync } = makeTestLog();
  for (const key of ['a', 'b']) add(key);
  sync();
  for (const key of ['c', 'd']) add(key);
  disk.losePower(() => 1);
  const found = recoverStore(disk);
  expect(keysOf(found.log)).toEqual(['a', 'b', 'c']);
  expect(disk.read('wal-0000000000000001')).toHaveLength(3);
  Object.assign(wal, found.wal);
  Object.assign(log, found.log);
  add('x', 2);
  sync();
  disk.losePower();
  expect(keysOf(recoverStore(disk).log)).toEqual(['a', 'b', 'c', 'x']);
});

test('an entry of a later term than the hard state shows that the term was entered', () => {
  const { disk, wal, add, sync } = makeTestLog();
  writeState(wal, disk, { term: 1, vote: 'a' });
  add('a');
  sync();
  writeState(wal, disk, { term: 2, vote: 'b' });
  add('b', 2);
  disk.losePower(() => 1);
  expect(recoverStore(disk).state).toEqual({ term: 2, vote: '' });
});

test('a decayed record is never treated as one that was not written', () => {
  for (const place of [0, 1, 2]) {
    const { disk, add, sync } = makeTestLog();
    for (const key of ['a', 'b', 'c']) add(key);
    sync();
    disk.damage('wal-0000000000000001', place);
    expect(recoverLog(disk)).toEqual({ corrupt: 'wal-0000000000000001: record checksum does not match' });
  }
});

test('a decayed snapshot or hard state is reported as corrupt, too', () => {
  const { disk, wal, add, sync, snapshot } = makeTestLog();
  for (const key of ['a', 'b', 'c']) add(key);
  sync();
  snapshot();
  writeState(wal, disk, { term: 1, vote: '' });
  sync();
  disk.damage('hard-state', 0);
  expect(recoverLog(disk)).toEqual({ corrupt: 'hard-state: record checksum does not match' });
  writeState(wal, disk, { term: 1, vote: '' });
  disk.damage('snapshot', 1);
  expect(recoverLog(disk)).toEqual({ corrupt: 'snapshot: not whole' });
});
