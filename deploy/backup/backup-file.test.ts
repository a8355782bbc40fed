/** The file of a backup: what was written is read, its records are small, and any damage is refused. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { compactSnapshotOf, readSnapshot, snapshotOf } from '../../actors/control-plane/etcd/store/snapshot.ts';
import { encodeBlob } from '../../engine/disk/journal.ts';
import type { FoundBlob } from '../../engine/disk/named-blobs.ts';
import { storedVolumes } from '../../protocol/messages/volume-log.ts';
import { openBackup } from './backup-file.ts';
import { backupOf, processOutline, storeWith } from './testing/example-backup.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-backup-'));
afterAll(() => rmSync(folder, { recursive: true }));

const volumes = { 'node:notes': { a: 'kept' } };
const keepers = { 'c.node.n1.runtime': volumes };
const valuesOf = (count: number) => Array.from({ length: count }, (_, i) => [`/${i}`, `${i}`] as const);

function read(bytes: Buffer | string) {
  writeFileSync(join(folder, 'backup'), bytes);
  const saved = openBackup(join(folder, 'backup'));
  onTestFinished(saved.close);
  return saved;
}

test('has the outline, all keys and the volumes', async () => {
  const saved = read(await backupOf(valuesOf(2_500), keepers));
  expect(saved.outline).toEqual(processOutline);
  const { histories } = readSnapshot([...saved.snapshot])?.store.mvcc ?? {};
  expect([histories?.size, histories?.get('/2499')?.head.value]).toEqual([2_500, '2499']);
  const found = (saved.volumes as FoundBlob[]).map(({ name, records }) => [name, storedVolumes([...records])]);
  expect(Object.fromEntries(found)).toEqual(keepers);
});

test('has only the last of many versions, and no block of a snapshot has many large ones', () => {
  const large = 'x'.repeat(1_000_000);
  const rewritten = storeWith(Array.from({ length: 150 }, () => ['/state', large]));
  expect(compactSnapshotOf(rewritten, 1, 1).slice(1).flat()).toHaveLength(1);
  const many = storeWith(valuesOf(150).map(([key]) => [key, large]));
  for (const [, ...blocks] of [snapshotOf(rewritten, 1, 1), compactSnapshotOf(many, 1, 1)])
    expect(blocks.map((block) => (block as unknown[]).length)).toEqual(Array(30).fill(5));
});

test.each([
  [2, () => backupOf(valuesOf(1), keepers)],
  [1, async () => Buffer.concat([...encodeBlob(['{"backupFormat":1}', ...snapshotOf(storeWith(valuesOf(1)), 1, 1)])])],
])('of format %i is refused if any byte is changed, or if it ends anywhere early', async (_, make) => {
  const whole = await make();
  expect(read(whole).snapshot.length).toBe(2);
  for (let at = 0; at < whole.length; at++) {
    const changed = Buffer.from(whole);
    changed[at] = (changed[at] ?? 0) ^ (1 << (at % 8));
    for (const bytes of [changed, whole.subarray(0, at)]) expect(() => read(bytes), `byte ${at}`).toThrow(/damaged/);
  }
});

test('of a later format names the version that reads it, and another file is no backup', () => {
  const later = Buffer.concat([...encodeBlob(['{"backupFormat":3,"version":"9.0.0"}'])]);
  expect(() => read(later)).toThrow(expect.objectContaining({ fix: 'use Troupe 9.0.0, which wrote it' }));
  for (const other of ['kind: Pod\n', Buffer.concat([...encodeBlob([{ format: 1 }])])])
    expect(() => read(other)).toThrow('is not a backup');
  expect(() => openBackup(join(folder, 'none'))).toThrow('does not exist');
});
