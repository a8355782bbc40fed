/** Looks whether the store of three NATS servers takes writes, and whether one server has its share of it. */

import type { NatsConnection } from 'nats';
import { readGreeting } from '../../engine/nats/greeting.ts';
import { type BucketReplicas, replicasOf } from '../nats/bucket-replicas.ts';
import { jetStreamManager } from '../nats/kv-bucket.ts';
import type { StoreCheck } from './store-recovery.ts';

/** Checks the streams in the account of each connection, for the server with this name and address. It never throws. */
export async function checkStore(
  { name, address }: { readonly name: string; readonly address: string },
  connections: readonly Promise<NatsConnection>[],
): Promise<StoreCheck> {
  const reading = Promise.all(connections.map(async (connection) => readBuckets(await connection)));
  const buckets = (await reading.catch(() => undefined))?.flat();
  const works = buckets?.every(({ current, count }) => current.length > count / 2) === true;
  return {
    works,
    isCurrent: works && buckets.every(({ current, count }) => count === 1 || current.includes(name)),
    // The server logs an error for each connection that only reads its greeting.
    hasMajority: works || ((await readGreeting([address]))?.announced ?? 0) >= 2,
    atMs: performance.now(),
  };
}

/** Returns the replicas of all buckets. @throws where JetStream or any stream has no leader */
async function readBuckets(connection: NatsConnection): Promise<BucketReplicas[]> {
  const { streams } = await jetStreamManager(connection);
  const buckets: BucketReplicas[] = [];
  // A list with the streams' states would hold up JetStream while one of them has no leader.
  for await (const name of streams.names()) {
    const info = await streams.info(name);
    if (!info.cluster?.leader) throw new Error(`${name} has no leader`);
    // The followers of a busy recording are often far behind, and yet keep up.
    if (name.startsWith('KV_')) buckets.push(replicasOf(info, connection));
  }
  return buckets;
}
