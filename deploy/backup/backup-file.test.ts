/** The file of a backup: what was written is read, and any damage is refused. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { snapshotOf } from '../../actors/control-plane/etcd/store/snapshot.ts';
import { applyCommand, emptyStore } from '../../actors/control-plane/etcd/store/store.ts';
import { encodeBlob } from '../../engine/disk/journal.ts';
import { encodeBackup, readBackup } from './backup-file.ts';
import type { ClusterOutline } from './saved-cluster.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-backup-'));
afterAll(() => rmSync(folder, { recursive: true }));

const outline: ClusterOutline = {
  shape: { description: { version: '0.8.0', seed: 1, cluster: {}, starts: 1 }, clockMs: 5 },
  members: [{ index: 0, address: 'c.master.etcd.0' }],
  keys: { 'ca.key': 'PEM' },
  savedAt: 7,
};

function backupOf(keys: number): Buffer {
  const store = emptyStore();
  for (let i = 0; i < keys; i++) {
    const txn = { compare: [], success: [{ op: 'put' as const, key: `/${i}`, value: { i } }], failure: [] };
    applyCommand(store, { kind: 'txn', txn, valueBytes: [8], cost: 264 });
  }
  return Buffer.concat([...encodeBackup(outline, snapshotOf(store, keys, 1), '0.8.0')]);
}

function read(bytes: Buffer | string) {
  writeFileSync(join(folder, 'backup'), bytes);
  return readBackup(join(folder, 'backup'));
}

test('has the outline and all keys', () => {
  const { etcd, ...rest } = read(backupOf(2_500));
  expect(rest).toEqual(outline);
  expect(etcd.store.mvcc.histories.size).toBe(2_500);
  expect(etcd.store.mvcc.histories.get('/2499')?.head.value).toEqual({ i: 2499 });
});

test('is refused if any byte is changed, or if it ends anywhere early', () => {
  const whole = backupOf(3);
  for (let at = 0; at < whole.length; at++) {
    const changed = Buffer.from(whole);
    changed[at] = (changed[at] ?? 0) ^ (1 << (at % 8));
    for (const bytes of [changed, whole.subarray(0, at)]) expect(() => read(bytes), `byte ${at}`).toThrow(/damaged/);
  }
});

test('of a later format names the version that reads it, and another file is no backup', () => {
  const later = Buffer.concat([...encodeBlob(['{"backupFormat":2,"version":"9.0.0"}'])]);
  expect(() => read(later)).toThrow(expect.objectContaining({ fix: 'use Troupe 9.0.0, which wrote it' }));
  for (const other of ['kind: Pod\n', Buffer.concat([...encodeBlob([{ format: 1 }])])])
    expect(() => read(other)).toThrow('is not a backup');
  expect(() => readBackup(join(folder, 'none'))).toThrow('does not exist');
});
