/** Small backups for tests. */

import { compactSnapshotOf } from '../../../actors/control-plane/etcd/store/snapshot.ts';
import { applyCommand, emptyStore } from '../../../actors/control-plane/etcd/store/store.ts';
import type { StoredVolumes } from '../../../protocol/messages/container.ts';
import { encodeBackup } from '../backup-file.ts';
import { encodeKeptFiles } from '../host-volumes.ts';
import type { ClusterOutline } from '../saved-cluster.ts';

/** A cluster in one process. */
export const processOutline: ClusterOutline = {
  shape: { description: { version: '0.8.0', seed: 1, cluster: {}, starts: 1 }, clockMs: 5 },
  members: [{ index: 0, address: 'c.master.etcd.0' }],
  keys: { 'ca.key': 'PEM' },
  savedAt: 7,
  missingVolumes: [],
};

/** Returns a store in which these values were written, in their order. */
export function storeWith(values: readonly (readonly [key: string, value: string])[]) {
  const store = emptyStore();
  for (const [key, value] of values) {
    const txn = { compare: [], success: [{ op: 'put' as const, key, value }], failure: [] };
    applyCommand(store, { kind: 'txn', txn, valueBytes: [value.length], cost: 256 + value.length });
  }
  return store;
}

/** Returns the bytes of a backup with these values, and with the volumes of some keepers by their addresses. */
export async function backupOf(
  values: Parameters<typeof storeWith>[0],
  keepers: Readonly<Record<string, StoredVolumes>> = {},
  outline = processOutline,
): Promise<Buffer> {
  const files = Object.entries(keepers).map(([name, volumes]) => ({ name, records: [volumes], hasVolumes: true }));
  const snapshot = compactSnapshotOf(storeWith(values), values.length, 1);
  const pieces: Uint8Array[] = [];
  for await (const piece of encodeBackup({ outline, snapshot, volumes: [encodeKeptFiles(files)] }, '0.9.0'))
    pieces.push(piece);
  return Buffer.concat(pieces);
}
