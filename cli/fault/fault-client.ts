/** Connects `troupe fault` to a cluster: the one on this machine, or one of several hosts over NATS. */

import type { ClusterDocument } from '../../deploy/hosts/cluster-document.ts';
import { hostsIn } from '../../deploy/hosts/document-inventory.ts';
import { requestControl } from '../../deploy/live/control.ts';
import type { ParsedOptions } from '../../faults/commands/fault-arguments.ts';
import type { FaultClient } from '../../faults/commands/fault-client.ts';
import type { FaultAnswer } from '../../faults/commands/fault-requests.ts';
import { localHost } from '../../faults/make-inventory.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { findRun, noRunMessage, type RunArgs } from '../live/find-runs.ts';
import { isOnNats, type NatsArgs } from '../nats/options.ts';
import { askRun } from '../nats/reach-cluster.ts';

/** The hosts of a cluster; `close` disconnects from them. */
export interface ClusterAccess {
  readonly hosts: FaultClient;
  close(): Promise<void>;
}

/**
 * Connects to the cluster that the options select.
 *
 * @throws InputError if there is no cluster; NatsConnectionError, HostsError
 */
export async function connectHosts(args: ParsedOptions, signal: AbortSignal): Promise<ClusterAccess> {
  const named = args as RunArgs & NatsArgs;
  // Only a cluster on this machine is chosen by a port or a folder, whatever NATS_URL says.
  const isHere = named.nats === undefined && (named.port ?? named['data-dir']) !== undefined;
  if (!isOnNats(named) || isHere) return connectLocally(named);
  const { connectOverNats } = await import('./nats-hosts.ts');
  return connectOverNats(named, signal);
}

function connectLocally(args: RunArgs): ClusterAccess {
  const run = findRun(args, 'troupe fault');
  if (run === undefined) {
    const fix = 'start one with troupe up, or pass the NATS servers with --nats URL';
    throw new InputError([{ file: 'troupe fault', what: noRunMessage(args), fix }]);
  }
  const isHost = run.foundedAt !== undefined;
  const hosts: FaultClient = {
    cluster: run.server,
    hostNames: async () =>
      isHost ? hostsIn(await askRun<ClusterDocument>(run, 'troupe fault', { do: 'document' })).toSorted() : [localHost],
    request: async (host, request) => {
      const sent = requestControl(run.control, isHost ? { do: 'relay', host, request } : request);
      const reply = ((await sent) ?? undefined) as FaultAnswer | { error: string } | undefined;
      if (reply === undefined || !('error' in reply)) return reply;
      throw new InputError([{ file: 'troupe fault', what: reply.error }]);
    },
  };
  return { hosts, close: async () => {} };
}
