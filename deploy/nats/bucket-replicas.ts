/** Which NATS servers have a cluster's buckets. */

import type { PeerInfo, StreamInfo } from '@nats-io/jetstream';
import type { NatsConnection } from 'nats';
import { bucketName } from './cluster-buckets.ts';
import { jetStreamManager, undefinedIfNotFound } from './kv-bucket.ts';
import { retryWhileElecting } from './leader-election.ts';

/** The replicas of one bucket. */
export interface BucketReplicas {
  /** The names of the servers whose replica is up to date. */
  readonly current: readonly string[];
  /** How many replicas it is meant to have. */
  readonly count: number;
}

/** A follower answers a heartbeat each second, but NATS calls a silent one current for ten. In ns. */
const silentNs = 3e9;
/** A follower is behind by the writes that are under way. */
const lagMax = 10;

/** Returns the replicas of each bucket. @throws HostsError */
export function readBucketReplicas(connection: NatsConnection, cluster: string): Promise<BucketReplicas[]> {
  const read = async () => {
    const { streams } = await jetStreamManager(connection, { checkAPI: false });
    const infoOf = (content: Parameters<typeof bucketName>[1]) => streams.info(`KV_${bucketName(cluster, content)}`);
    const all = await Promise.all([infoOf('placement'), infoOf('leases'), infoOf('keys').catch(undefinedIfNotFound)]);
    return all.filter((info) => info !== undefined).map((info) => replicasOf(info, connection));
  };
  return retryWhileElecting(connection, `reading the replicas of cluster ${cluster}`, read, { isOpen: true });
}

/** Returns the replicas of a stream, from what a connection has read about it. */
export function replicasOf({ cluster: group, config }: StreamInfo, connection: NatsConnection): BucketReplicas {
  const leader = group?.leader || (connection.info?.server_name ?? '');
  const followers = (group?.replicas ?? []).filter(isCurrent).map(({ name }) => name);
  return { current: [...new Set([leader, ...followers])], count: config.num_replicas };
}

function isCurrent({ current, offline, active, lag = 0 }: PeerInfo): boolean {
  return !offline && active > 0 && active < silentNs && (current || (lag > 0 && lag < lagMax));
}
