/** The buckets of clusters on real NATS servers. */

import type { NatsConnection } from 'nats';
import { systemClock } from '../../engine/event-loop/clock.ts';
import { changeServer } from '../../engine/nats/nats-client.ts';
import type { BucketStore } from './bucket-store.ts';
import { addMissingReplicas, openBuckets, removeBuckets } from './cluster-buckets.ts';
import { publishCopies } from './cluster-keys.ts';
import { retryWhileElecting } from './leader-election.ts';

/** Returns the store behind a connection. */
export function natsStore(connection: NatsConnection, clock = systemClock): BucketStore {
  const store: BucketStore = {
    connection,
    clock,
    random: Math.random,
    changeServer: () => changeServer(connection),
    async open(cluster, options) {
      const open = () => openBuckets(connection, cluster, options);
      const activity = `opening the buckets of cluster ${cluster}`;
      return { ...(await retryWhileElecting(connection, activity, open, { clock })), store };
    },
    addMissingReplicas: (cluster) => addMissingReplicas(connection, cluster),
    restoreKeys: (cluster, copies) => publishCopies(connection, cluster, copies),
    remove: (cluster) => removeBuckets(connection, cluster),
  };
  return store;
}
