/** Connects a command to a cluster on NATS for a few requests, and disconnects afterwards. */

import { connectNats, type NatsClient } from '../../engine/nats/nats-client.ts';
import { untilSignal } from '../live/until-signal.ts';
import { type ClusterChoice, chooseCluster } from './find-cluster.ts';
import { operatorNatsOptions } from './operator-options.ts';
import type { NatsArgs } from './options.ts';

/** The timeout for connecting to NATS, in ms: short, as a user is waiting. */
const natsTimeoutMs = 5_000;

/**
 * Connects to the cluster that the options choose, and runs `visit`. Returns the exit code.
 *
 * @throws the error of the task, with a message and a fix if it is an expected one
 */
export async function withCluster(
  args: NatsArgs & ClusterChoice,
  command: string,
  visit: (link: NatsClient, cluster: string, signal: AbortSignal) => Promise<number>,
): Promise<number> {
  const nats = operatorNatsOptions(args, command);
  let code = 0;
  const ended = await untilSignal(async (signal) => {
    const cluster = await chooseCluster(args, nats, signal);
    const link = await connectNats({ ...nats, signal, connectTimeoutMs: natsTimeoutMs });
    try {
      code = await visit(link, cluster, signal);
    } finally {
      await link.close();
    }
  });
  return ended === 0 ? code : ended;
}
