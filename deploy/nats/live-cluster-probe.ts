/** Finds a cluster that lives although JetStream knows none: its document is in another domain, or was lost. */

import type { NatsConnection } from 'nats';
import { headerBytes, LOCATE, writeFrameHeader } from '../../engine/nats/frame.ts';
import { controlPlaneGroup, unescapeToken } from '../../protocol/subjects.ts';
import { HostsError } from './hosts-error.ts';
import { serverOf } from './nats-error.ts';

/** Timeout for the answer of a host, in ms. Where there is no host, NATS says so at once. */
const timeoutMs = 2_000;

/**
 * Checks that no host of a cluster answers that JetStream does not know. A second cluster of the same name would share
 * its subjects, and the API servers and nodes of both would mix.
 *
 * @throws HostsError when one answers
 */
export async function checkNoLiveCluster(connection: NatsConnection, cluster: string): Promise<void> {
  const host = await findApiServer(connection, cluster);
  if (host === undefined) return;
  throw new HostsError(
    'no-cluster',
    serverOf(connection),
    `has no cluster ${cluster}, but its host ${host} is reachable from here`,
    'with leaf nodes, set the JetStream domain that stores it: --nats-domain NAME; if NATS has just lost its data, try again in a minute; for another cluster, choose another name: --cluster NAME',
  );
}

/** Returns a host with an API server of the cluster. Each transport says where it receives fragments. */
async function findApiServer(connection: NatsConnection, cluster: string): Promise<string | undefined> {
  const question = writeFrameHeader(new Uint8Array(headerBytes), LOCATE);
  try {
    const answer = await connection.request(controlPlaneGroup(cluster, 'apiserver'), question, { timeout: timeoutMs });
    return unescapeToken(answer.string().split('.')[2] ?? '');
  } catch {
    // Nobody is there, or this user may not ask.
    return undefined;
  }
}
