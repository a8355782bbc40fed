/** The hosts of a cluster on NATS, for `troupe fault`. Only such a cluster needs these modules, which take long to load. */

import { readCluster } from '../../deploy/hosts/cluster-admin.ts';
import { hostsIn } from '../../deploy/hosts/document-inventory.ts';
import { natsFaultClient } from '../../deploy/hosts/nats-faults.ts';
import { connectNats } from '../../engine/nats/nats-client.ts';
import type { RunArgs } from '../live/find-runs.ts';
import { chooseCluster } from '../nats/find-cluster.ts';
import { operatorNatsOptions } from '../nats/operator-options.ts';
import type { NatsArgs } from '../nats/options.ts';
import { printWarning } from '../shared/terminal.ts';
import type { ClusterAccess } from './fault-client.ts';

const connectionName = 'troupe fault';

/** Connects to the hosts of the chosen cluster. @throws NatsConnectionError, HostsError, InputError */
export async function connectOverNats(args: RunArgs & NatsArgs, signal: AbortSignal): Promise<ClusterAccess> {
  const options = operatorNatsOptions(args, connectionName);
  const cluster = await chooseCluster(args, options, signal);
  const link = await connectNats({
    ...options,
    signal,
    onEvent: ({ what, text }) => {
      if (what !== 'connected' && what !== 'closed') printWarning(text);
    },
  });
  try {
    // By name, as `troupe cluster hosts` lists them: the document has them in the order in which they joined.
    const readNames = async () => hostsIn(await readCluster(link.nats, cluster)).toSorted();
    let hostNames = await readNames();
    // While the cluster document cannot be read, the last known hosts are used.
    const names = async () => {
      hostNames = await readNames().catch(() => hostNames);
      return hostNames;
    };
    return { hosts: natsFaultClient(link.nats, cluster, names), close: () => link.close() };
  } catch (error) {
    await link.close();
    throw error;
  }
}
