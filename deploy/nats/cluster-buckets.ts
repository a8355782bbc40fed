/**
 * The two JetStream buckets of a cluster, for its document and for its hosts' leases.
 *
 *   troupe-<cluster>-placement   the key `cluster`: the document, and its last versions
 *   troupe-<cluster>-leases      a key for each process of a host; it expires when it is not renewed
 *
 * Both are read from the leaders of their streams, not from the nearest server, so that a read sees the last write.
 */

import type { NatsConnection } from 'nats';
import type { ClusterBuckets, OpenOptions, ServerConnection } from './bucket-store.ts';
import { HostsError } from './hosts-error.ts';
import {
  addReplicas,
  type BucketSettings,
  jetStreamManager,
  type OpenBucket,
  openBucket,
  undefinedIfNotFound,
} from './kv-bucket.ts';
import { retryWhileElecting } from './leader-election.ts';
import { checkNoLiveCluster } from './live-cluster-probe.ts';
import { explainNatsError } from './nats-error.ts';

/** The key of the document. */
export const documentKey = 'cluster';
/**
 * How long a lease lives without renewal, in ms. When a server dies, JetStream takes up to nine seconds to elect
 * another leader (nats-server's `maxElectionTimeout`). A lease outlives that, so that no host has to stop for it.
 */
export const leaseMaxAgeMs = 20_000;
/** How many versions of the document are kept, for people: nats kv history. */
const versionsKept = 16;
// Reserved bytes. A lack of space shows at once, and other streams with limits cannot take it.
const placementBytes = 16 * 1024 * 1024;
const leasesBytes = 1024 * 1024;

/** Returns the name of a cluster's bucket. */
export function bucketName(cluster: string, content: 'placement' | 'leases' | 'keys'): string {
  return `troupe-${escapeKey(cluster)}-${content}`;
}

/**
 * Turns any name into a token of bucket names and keys: bytes other than letters, digits and `-` become `_` and two
 * digits.
 */
export function escapeKey(name: string): string {
  if (name === '') return '_';
  return name.replace(/[^A-Za-z0-9-]/gu, (character) =>
    [...new TextEncoder().encode(character)]
      .map((byte) => `_${byte.toString(16).toUpperCase().padStart(2, '0')}`)
      .join(''),
  );
}

/** Returns the name that `escapeKey` made into a token. */
export function unescapeKey(token: string): string {
  return token === '_' ? '' : decodeURIComponent(token.replaceAll('_', '%'));
}

/** Returns the clusters that these NATS servers know, sorted. @throws HostsError where NATS does not answer */
export function clustersOn(connection: NatsConnection): Promise<string[]> {
  return retryWhileElecting(connection, 'looking for clusters', async () => {
    const manager = await jetStreamManager(connection);
    const clusters: string[] = [];
    for await (const name of manager.streams.names()) {
      const [, token] = /^KV_troupe-(.*)-placement$/.exec(name) ?? [];
      if (token !== undefined) clusters.push(unescapeKey(token));
    }
    return clusters.sort();
  });
}

/** Opens the buckets of a cluster, as `BucketStore.open` does, without retries. */
export async function openBuckets(
  connection: NatsConnection,
  cluster: string,
  options: OpenOptions,
): Promise<Omit<ClusterBuckets, 'store'>> {
  const manager = await jetStreamManager(connection);
  const bucketOf = (bucket: string, creates: boolean, settings: BucketSettings) =>
    openBucket(manager, connection, bucket, { creates, replicates: options.isHost === true, settings });
  const openPlacement = (creates: boolean) =>
    bucketOf(bucketName(cluster, 'placement'), creates, {
      history: versionsKept,
      max_bytes: placementBytes,
      description: `Troupe's cluster ${cluster}: which host has what`,
    });
  let placement = await openPlacement(false);
  if (placement === undefined && options.isRestoring !== true) await checkNoLiveCluster(connection, cluster);
  if (placement === undefined && options.isFounding) placement = await openPlacement(true);
  if (placement === undefined) throw clusterNotFound(connection, cluster);
  // A missing lease bucket is created again, since no host can join without one.
  const leases = await bucketOf(bucketName(cluster, 'leases'), true, {
    history: 1,
    max_bytes: leasesBytes,
    ttl: options.leaseMaxAgeMs ?? leaseMaxAgeMs,
    description: `Troupe's cluster ${cluster}: which hosts live`,
  });
  const { bucket, info } = leases as OpenBucket;
  return {
    cluster,
    placement: placement.bucket,
    leases: bucket,
    leaseMaxAgeMs: info.config.max_age / 1e6,
    leasesSince: Date.parse(String(info.created)),
    replicas: placement.info.config.num_replicas,
  };
}

/** Adds the missing replicas to a cluster's buckets, where there are enough servers by now. */
export async function addMissingReplicas(connection: NatsConnection, cluster: string): Promise<void> {
  const manager = await jetStreamManager(connection);
  for (const content of ['keys', 'leases', 'placement'] as const) {
    const info = await manager.streams.info(`KV_${bucketName(cluster, content)}`).catch(undefinedIfNotFound);
    if (info !== undefined) await addReplicas(manager, info);
  }
}

/** Deletes a cluster's buckets: its keys, then all leases, and the document last. */
export async function removeBuckets(connection: NatsConnection, cluster: string): Promise<void> {
  try {
    const manager = await jetStreamManager(connection);
    for (const content of ['keys', 'leases', 'placement'] as const) {
      await manager.streams.delete(`KV_${bucketName(cluster, content)}`).catch(undefinedIfNotFound);
    }
  } catch (error) {
    throw explainNatsError(error, connection, `removing the buckets of cluster ${cluster}`);
  }
}

/** Returns the error for a cluster that does not exist. */
export function clusterNotFound(connection: ServerConnection, cluster: string): HostsError {
  return new HostsError(
    'no-cluster',
    `NATS at ${connection.getServer()}`,
    `has no cluster ${cluster}`,
    'start it first: troupe up --nats URL; or choose another one with --cluster NAME',
  );
}
