/** Finds the cluster of `troupe cluster forward`, and with several hosts the nodes that can reach the process. */

import { hostname } from 'node:os';
import { type ClusterDocument, nodesOfHost } from '../../../deploy/hosts/cluster-document.ts';
import { isThisMachine, parseAddress } from '../../../gateway/egress/reachable-hosts.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { findRun, findRuns, noRunMessage } from '../../live/find-runs.ts';
import {
  contextFor,
  currentContext,
  currentContextOf,
  type KubeconfigContext,
} from '../../live/kubeconfig-contexts.ts';
import { askRun, type ClusterArgs, isOverNats } from '../../nats/reach-cluster.ts';

const file = 'troupe cluster forward';
/** How many nodes the forwarding pod may choose from. */
const nodesMax = 20;

/** The API server of a cluster, and the document of one on several hosts. */
export interface ForwardedCluster extends Pick<KubeconfigContext, 'server' | 'tls'> {
  readonly document?: ClusterDocument | undefined;
}

/** Returns the cluster that the options choose. @throws InputError, HostsError, NatsConnectionError */
export async function findForwardedCluster(args: ClusterArgs): Promise<ForwardedCluster> {
  if (isOverNats(args)) return withApiServer(args, await readOverNats(args));
  const run = findRun(args, file);
  if (run === undefined) {
    const fix = 'start one with troupe up; for a cluster on other machines, add --nats URL and --kubeconfig FILE';
    throw new InputError([{ file, what: noRunMessage(args), fix }]);
  }
  const document =
    run.foundedAt === undefined ? undefined : await askRun<ClusterDocument>(run, file, { do: 'document' });
  if (document !== undefined && run.server === '') return withApiServer(args, document);
  return { server: run.server, tls: contextFor(run.kubeconfig ?? '', run.server)?.tls ?? {}, document };
}

/**
 * Returns the nodes on which the forwarding pod reaches an address; undefined for all. Each host connects from its own
 * machine, so only those here reach a loopback address.
 *
 * @throws InputError if there is no such node
 */
export function nodesFor({ hosts }: ClusterDocument, address: string, machine = hostname()): string[] | undefined {
  const { host = '', port } = parseAddress(address) ?? {};
  const running = Object.values(hosts).filter(({ leftAt }) => leftAt === undefined);
  const here = running.filter((entry) => entry.machine === machine);
  if (!isThisMachine(host) || here.length === running.length) return undefined;
  const nodes = here.flatMap((entry) => [...nodesOfHost(entry), ...(entry.cloudMachines ?? [])]);
  if (nodes.length > 0) return nodes.slice(0, nodesMax).map(({ name }) => name);
  const fix = `add one with troupe cluster join --nodes 1; or use --to IP:${port}, and start the hosts that have nodes with --reach IP`;
  throw new InputError([{ file, what: `no node runs on this machine, so none can reach ${address}`, fix }]);
}

async function readOverNats(args: ClusterArgs): Promise<ClusterDocument> {
  const { withCluster } = await import('../../nats/visit.ts');
  const { readCluster } = await import('../../../deploy/hosts/cluster-admin.ts');
  let document: ClusterDocument | undefined;
  await withCluster(args, file, async ({ nats }, cluster) => {
    document = await readCluster(nats, cluster);
    return 0;
  });
  if (document === undefined) throw new InputError([{ file, what: 'was interrupted' }]);
  return document;
}

/** Adds the API server of a host on this machine, or that of the user's kubeconfig, which must belong to this cluster. */
function withApiServer({ kubeconfig }: ClusterArgs, document: ClusterDocument): ForwardedCluster {
  const { name } = document.frame;
  const run = findRuns({ cluster: name }).find(
    ({ foundedAt, server }) => foundedAt === document.foundedAt && server !== '',
  );
  const own = kubeconfig === undefined && run ? contextFor(run.kubeconfig ?? '', run.server) : undefined;
  const context = own ?? (kubeconfig === undefined ? currentContext() : currentContextOf(kubeconfig));
  if (context?.cluster === name) return { ...context, document };
  const fix = 'copy the kubeconfig of a host with an API server, and name it with --kubeconfig FILE';
  throw new InputError([{ file, what: `needs a kubeconfig of cluster ${name}`, fix }]);
}
