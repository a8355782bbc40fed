/** Finds the cluster on NATS that the options of a command choose, or the only one there. */

import { clustersOn } from '../../deploy/nats/cluster-buckets.ts';
import type { NatsOptions } from '../../engine/nats/credentials.ts';
import { connectNats } from '../../engine/nats/nats-client.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { currentContext, currentContextOf } from '../live/kubeconfig-contexts.ts';
import { printWarning } from '../shared/terminal.ts';

/** The options that choose a cluster on NATS. */
export interface ClusterChoice {
  readonly cluster?: string | undefined;
  readonly kubeconfig?: string | undefined;
}

/**
 * Returns the name of the chosen cluster; without a choice the only one, or of several that of `KUBECONFIG`.
 *
 * @throws InputError if there is none, or several; NatsConnectionError, HostsError
 */
export async function chooseCluster(
  { cluster, kubeconfig }: ClusterChoice,
  nats: NatsOptions,
  signal: AbortSignal,
): Promise<string> {
  if (cluster !== undefined) return cluster;
  if (kubeconfig !== undefined) return currentContextOf(kubeconfig).cluster;
  return findCluster(nats, signal, { preferred: currentContext()?.cluster });
}

/** Options for finding a cluster. */
interface FindOptions {
  /** The cluster to take if there are several. */
  readonly preferred?: string | undefined;
  readonly inboxPrefix?: string;
  /** Called with problems, in words for people; by default they are printed. */
  readonly warn?: (text: string) => void;
}

/**
 * Returns the name of the only cluster on the NATS servers, or of several the preferred one.
 *
 * @throws InputError if there is none, or several; NatsConnectionError, HostsError
 */
export async function findCluster(
  nats: NatsOptions,
  signal: AbortSignal,
  { preferred, inboxPrefix, warn = printWarning }: FindOptions = {},
): Promise<string> {
  const link = await connectNats({
    ...nats,
    ...(inboxPrefix !== undefined && { inboxPrefix }),
    signal,
    onEvent: ({ what, text }) => {
      if (what === 'waiting') warn(text);
    },
  });
  try {
    const names = await clustersOn(link.nats);
    const [only] = names;
    if (only !== undefined && names.length === 1) return only;
    if (preferred !== undefined && names.includes(preferred)) return preferred;
    const file = `NATS at ${link.nats.getServer()}`;
    if (only === undefined) {
      const fix = 'start one first: troupe up --nats URL';
      throw new InputError([{ file, what: 'has no cluster', fix }]);
    }
    throw new InputError([
      { file, what: `has several clusters: ${names.join(', ')}`, fix: 'select one with --cluster NAME' },
    ]);
  } finally {
    await link.close();
  }
}
