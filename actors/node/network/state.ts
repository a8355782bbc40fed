/** The state of a node's network. */

import type { Self } from '../../../protocol/actor.ts';
import type { FlagValues } from '../../../protocol/flags.ts';
import type { IptablesChains } from '../../../protocol/messages/forwarding-rules.ts';
import type { AddressAllocate, HostPort, Packet } from '../../../protocol/messages/network.ts';
import { type Conntrack, emptyConntrack } from './conntrack.ts';
import type { flags } from './flags.ts';
import { parseSubnet, type Subnet } from './ipv4.ts';
import { noPolicies, type PolicyState } from './policy/policy-state.ts';
import { emptyRoutes, type NodeRoutes } from './routes.ts';
import { emptyTable, type ServiceTable } from './services.ts';

/** The input with which a node's network is spawned. */
export interface NetworkInput {
  node: string;
  nodeIP: string;
  apiserver: string;
  /** The address of the built-in DNS server. */
  dns: string;
  /** The node's cores, which set the size of its table of connections. */
  cores?: number;
  config: FlagValues<typeof flags>;
}

/** The attachment of a pod to the network, in memory and on disk. */
export interface PodAttachment {
  readonly sandboxId: string;
  readonly podUid: string;
  readonly pause: string;
  readonly hostNetwork: boolean;
  readonly ip: string;
  /** The forwarded ports of the node, as pairs of the node's and the pod's port. */
  readonly hostPorts: readonly (readonly [HostPort, number])[];
  /** The addresses that it has added to the node. */
  readonly addresses?: readonly string[];
  /** False after the pause container died, which has taken down the link. */
  readonly isUp: boolean;
}

/** Everything that a node's network knows. */
export interface NetworkState {
  readonly input: NetworkInput;
  /** The addresses that pods have added to the node, with their pause containers. Undefined while there were none. */
  bound?: Map<string, string>;
  podCIDR: string;
  subnet: Subnet | undefined;
  /** The last assigned address, as a number. */
  lastAddress: number;
  attachments: Map<string, PodAttachment>;
  /** Attachments of pods that are not on the host network, by IP address. */
  pods: Map<string, PodAttachment>;
  /** The latest removed sandboxes. A late copy of their first request must not attach them again. */
  released: Set<string>;
  hostPorts: Map<HostPort, { sandboxId: string; port: number }>;

  routes: NodeRoutes;
  /** The networks behind IP addresses, learned from packets as a bridge does. */
  neighbours: Map<string, string>;
  /** When the routes were last requested from the API server, with or without success. */
  routesLearnedAt: number;
  /** Packets that wait for a route. */
  waiting: Packet[];
  /** The names of the route reflectors, in a cluster that uses them. */
  reflectors?: Set<string>;

  services: ServiceTable;
  /** The sequence number of the last message that wrote the table, 0 if there was none. */
  lastWrite: number;
  /** The chains that the last kube-proxy to write knows, and those of another version that it does not know. */
  chains?: IptablesChains | undefined;
  leftovers?: readonly LeftoverChain[] | undefined;
  connections: Conntrack;
  policy: PolicyState;
  /** Undefined until a pod has left or a packet could not be delivered. */
  deadEnds?: DeadEnds;
}

/** What a node keeps about packets that it cannot deliver. Times are on the monotonic clock. */
export interface DeadEnds {
  /** When the bucket of ICMP errors is full again, by the address that they go to. */
  readonly peers: Map<string, number>;
  /** The entries of former pods in the neighbour table, by address. */
  readonly gone: Map<string, { readonly sinceMs: number; staleAtMs?: number; failsAtMs?: number }>;
  /** The packets that wait for ARP, by address and flow. The earliest is first. */
  readonly resolving: Map<string, { readonly dueMs: number; readonly packets: Map<string, Packet> }>;
  /** The SYNs that will come again, by how often they have, and by flow. The earliest is first. */
  readonly dropped: Map<string, { readonly dueMs: number; readonly packet: Packet }>[];
  /** How often the SYN that is being handled has come again. */
  resends?: number;
  dueMs?: number | undefined;
}

/** Returns the pod of a container, by the container's address. Pods on the host network have no own address. */
export function podOfContainer({ pods }: NetworkState, container: string): PodAttachment | undefined {
  for (const pod of pods.values()) if (container.startsWith(pod.pause.slice(0, -'pause'.length))) return pod;
  return undefined;
}

/** The note of a disk sync: the request that is answered once its address is stored. */
export interface AddressNote {
  readonly question: AddressAllocate;
}

/** The network's access to the engine. */
export type NetworkSelf = Self<NetworkState, AddressNote>;

/** Returns the state of a network that starts. */
export function initialState(input: NetworkInput): NetworkState {
  const { config, cores = 0 } = input;
  const podCIDR = config['pod-cidr'];
  return {
    input,
    podCIDR,
    subnet: parseSubnet(podCIDR),
    lastAddress: 0,
    attachments: new Map(),
    pods: new Map(),
    released: new Set(),
    hostPorts: new Map(),
    routes: emptyRoutes(),
    neighbours: new Map(),
    routesLearnedAt: Number.NEGATIVE_INFINITY,
    waiting: [],
    services: emptyTable(),
    lastWrite: 0,
    connections: emptyConntrack({
      entries: Math.max(config['conntrack-min'], config['conntrack-max-per-core'] * cores),
      endedMs: config['conntrack-timeout'],
      openMs: config['conntrack-tcp-timeout-established'],
    }),
    policy: noPolicies(),
  };
}

/** The chains that a Service port has left. */
export interface LeftoverChain {
  /** The key of its rule. */
  readonly key: string;
  /** Whether they jump to the chain of the Service port, which exists while it has an endpoint. */
  readonly usesService: boolean;
  /** The endpoints on this node to whose chains they jump. */
  readonly endpoints: readonly string[];
}
