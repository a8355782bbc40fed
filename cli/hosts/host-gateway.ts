/** The API gateway of a control plane host. It shares its keys with all gateways of the cluster. */

import type { Cluster } from '../../cluster/cluster.ts';
import { publishCopies, publishKeys, readKeys } from '../../deploy/nats/cluster-keys.ts';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import { type KeyStore, makeCredentials, type ServerCredentials } from '../../gateway/live/credentials.ts';
import { writeKubeconfig } from '../../gateway/live/kubeconfig.ts';
import { LiveGateway, type LiveGatewayOptions, openServerEgress } from '../../gateway/live/live-gateway.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';
import { type ListenOptions, listenAddressOf } from '../live/listen-address.ts';
import { openGateway } from '../live/start-up.ts';

/** Options of a host's API gateway. */
export interface HostGatewayOptions extends ListenOptions {
  readonly port: number;
  readonly kubeconfig: string;
  /** The indexes of the API servers on this host. */
  readonly replicas: readonly number[];
  /** Keeps the keys of the cluster, in case NATS loses them. */
  readonly copies?: KeyStore | undefined;
  readonly gatewayOptions: LiveGatewayOptions;
}

/** An API gateway that listens, and its URL. */
export interface OpenGateway {
  readonly gateway: LiveGateway;
  readonly server: string;
}

/** Opens the API gateway and writes a kubeconfig for it. @throws InputError, KubeconfigError, HostsError */
export async function openHostGateway(
  client: NatsClient,
  cluster: Cluster,
  { port, kubeconfig, replicas, copies, gatewayOptions, ...address }: HostGatewayOptions,
): Promise<OpenGateway> {
  const { listen, certificateNames, kubeconfigHost } = listenAddressOf(address);
  const credentials = await sharedCredentials(client, cluster.spec.name, certificateNames, copies);
  const ownServers = replicas.map((index) => controlPlaneAddress(cluster.spec.name, 'apiserver', index));
  const front = new LiveGateway(cluster, credentials, { ...gatewayOptions, ownServers });
  const server = await openGateway(front, port, listen, kubeconfigHost);
  const { authority, admin } = credentials;
  writeKubeconfig(kubeconfig, { name: cluster.spec.name, server, authority: authority.certificate, user: admin });
  return { gateway: front, server };
}

/** Opens only the egress of a gateway, for an API server that serves nobody outside the cluster. @throws HostsError */
export async function openHostEgress(
  client: NatsClient,
  cluster: Cluster,
  hosts: readonly string[],
): Promise<undefined> {
  openServerEgress(cluster, await sharedCredentials(client, cluster.spec.name, []), hosts);
}

/** Returns credentials made with the keys of the cluster. The first gateway creates these keys. */
async function sharedCredentials(
  { nats }: NatsClient,
  cluster: string,
  reachedBy: readonly string[],
  copies?: KeyStore,
): Promise<ServerCredentials> {
  if (copies !== undefined) await publishCopies(nats, cluster, copies);
  const store = new Map(Object.entries((await readKeys(nats, cluster)) ?? {}));
  const keys: KeyStore = { readKey: (name) => store.get(name), storeKey: (name, pem) => store.set(name, pem) };
  const isFirst = store.size === 0;
  let credentials = await makeCredentials(Date.now(), { store: keys, reachedBy });
  if (isFirst) {
    const publishedKeys = await publishKeys(nats, cluster, Object.fromEntries(store));
    if (publishedKeys['ca.key'] !== store.get('ca.key')) {
      for (const [name, pem] of Object.entries(publishedKeys)) store.set(name, pem);
      credentials = await makeCredentials(Date.now(), { store: keys, reachedBy });
    }
  }
  for (const [name, pem] of store) if (copies?.readKey(name) !== pem) copies?.storeKey(name, pem);
  return credentials;
}
