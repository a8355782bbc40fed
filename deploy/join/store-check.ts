/** Looks whether the store of three NATS servers takes writes. */

import type { NatsConnection } from 'nats';
import { readGreeting } from '../../engine/nats/greeting.ts';
import { replicasOf } from '../nats/bucket-replicas.ts';
import { jetStreamManager } from '../nats/kv-bucket.ts';
import type { StoreCheck } from './store-recovery.ts';

/** Checks the server at an address, and the streams in the account of each connection. It never throws. */
export async function checkStore(
  address: string,
  connections: readonly Promise<NatsConnection>[],
): Promise<StoreCheck> {
  const works = Promise.all(connections.map(async (connection) => haveMajorities(await connection))).then(
    (results) => results.every(Boolean),
    () => false,
  );
  const hasMajority = ((await readGreeting([address]))?.announced ?? 0) >= 2;
  return { hasMajority, works: hasMajority && (await works), atMs: performance.now() };
}

/** @throws errors of JetStream, also where it has no leader */
async function haveMajorities(connection: NatsConnection): Promise<boolean> {
  const { streams } = await jetStreamManager(connection);
  // A list with the streams' states would hold up JetStream while one of them has no leader.
  for await (const name of streams.names()) {
    const info = await streams.info(name);
    if (!info.cluster?.leader) return false;
    // The followers of a busy recording are often far behind, and yet keep up.
    const { current, count } = replicasOf(info, connection);
    if (name.startsWith('KV_') && current.length <= count / 2) return false;
  }
  return true;
}
