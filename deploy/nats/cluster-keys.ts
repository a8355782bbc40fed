/**
 * The keys that all API gateways of a cluster share: that of its certificate authority, and the one that signs service
 * account tokens. They have a bucket of their own, so that only control-plane hosts need the permission to read it.
 */

import type { NatsConnection } from 'nats';
import type { Bucket, KeyCopies } from './bucket-store.ts';
import { bucketName } from './cluster-buckets.ts';
import { HostsError } from './hosts-error.ts';
import { jetStreamManager, type OpenBucket, openBucket } from './kv-bucket.ts';
import { retryWhileElecting } from './leader-election.ts';

const bucketBytes = 1024 * 1024;
/**
 * The one entry of the bucket. The authority and the service account key are written together, so that they always
 * match.
 */
const pkiKey = 'pki';

/** The keys as PEM, by the names of kubeadm's files (`ca.crt`, `ca.key`, `sa.key`). */
export type KeyFiles = Readonly<Record<string, string>>;

/** Reads the cluster's keys; undefined while it has none. @throws HostsError */
export async function readKeys(connection: NatsConnection, cluster: string): Promise<KeyFiles | undefined> {
  const read = async () => (await bucketOf(connection, cluster)).get(pkiKey);
  const entry = await retryWhileElecting(connection, `reading the keys of cluster ${cluster}`, read);
  return entry && (JSON.parse(entry.value) as KeyFiles);
}

/**
 * Stores the cluster's keys, unless another host was faster. Returns the keys that the cluster has.
 *
 * @throws HostsError
 */
export async function publishKeys(connection: NatsConnection, cluster: string, keys: KeyFiles): Promise<KeyFiles> {
  const create = async () => (await bucketOf(connection, cluster)).create(pkiKey, JSON.stringify(keys));
  try {
    const activity = `storing the keys of cluster ${cluster}`;
    if ((await retryWhileElecting(connection, activity, create, { isWrite: true })) !== undefined) return keys;
    throw new HostsError('nats', `cluster ${cluster}`, 'lost its keys while they were being stored', 'try again');
  } catch (error) {
    const existingKeys = await readKeys(connection, cluster);
    if (existingKeys !== undefined) return existingKeys;
    throw error;
  }
}

/** Stores the keys that a host has copies of, where NATS has none any more. @throws HostsError */
export async function publishCopies(connection: NatsConnection, cluster: string, copies: KeyCopies): Promise<void> {
  const keys = ['ca.crt', 'ca.key', 'sa.key'].map((name) => [name, copies.readKey(name)] as const);
  if (keys.some(([, pem]) => pem === undefined)) return;
  await publishKeys(connection, cluster, Object.fromEntries(keys) as KeyFiles);
}

/** Returns the name of the bucket. */
export function keysBucket(cluster: string): string {
  return bucketName(cluster, 'keys');
}

async function bucketOf(connection: NatsConnection, cluster: string): Promise<Bucket> {
  const settings = {
    history: 1,
    max_bytes: bucketBytes,
    description: `Troupe's cluster ${cluster}: the keys of its doors`,
  };
  const open = { creates: true, replicates: true, settings };
  const opened = await openBucket(await jetStreamManager(connection), connection, keysBucket(cluster), open);
  return (opened as OpenBucket).bucket;
}
