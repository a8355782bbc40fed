/** The state of an API server. A crash loses all of it, and it is read again from etcd. */

import type { Self } from '../../../protocol/actor.ts';
import type { FlagValues } from '../../../protocol/flags.ts';
import { type AddressRange, parseAddressRange } from '../../../protocol/kubernetes/allocation/cluster-ip.ts';
import { type PortRange, parsePortRange } from '../../../protocol/kubernetes/allocation/node-port.ts';
import type { CustomKinds } from '../../../protocol/kubernetes/custom-resources/kinds.ts';
import { groupResource, storedKinds } from '../../../protocol/kubernetes/resources.ts';
import type { KeyChanged, KeyValue } from '../../../protocol/messages/etcd.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { PublicKey } from '../../../protocol/rest/discovery/token-issuer.ts';
import { type DeadlineHeap, makeDeadlineHeap } from '../../client-go/deadline-heap.ts';
import type { FaultsOfClients } from './client-faults/faults-in-force.ts';
import { type DefinitionQueue, makeDefinitionQueue } from './custom-resources/definitions/definition-queue.ts';
import type { ApiServerNote } from './events.ts';
import type { flags } from './flags.ts';
import { makeSeatUse, type SeatUse } from './flow-control/seat-use.ts';
import type { CachedMemory } from './load/memory.ts';
import type { InFlightRequest } from './request/in-flight-request.ts';
import { makeRecentWrites, type RecentWrites, type SentReply } from './request/recent-writes.ts';
import { makeWatchCache, type WatchCache } from './watch/watch-cache.ts';
import type { Watcher } from './watch/watcher-index.ts';

/** The input of an API server. `config` holds its parsed flags. */
export interface ApiServerInput {
  /** The addresses of the etcd members. */
  readonly etcd: readonly string[];
  /** The index of the member on this server's host, which it prefers. */
  readonly ownMember?: number;
  readonly config: ApiServerConfig;
  /** The egress of this server's host. By default the cluster has only one. */
  readonly egress?: string;
  /** By default the newest. */
  readonly version?: string;
}

/** The settings with their defaults. */
export type ApiServerConfig = FlagValues<typeof flags>;

/** The keys that are read from etcd before the watch cache is filled, page by page at one revision. */
export interface InitialList {
  revision: number;
  readonly pages: (readonly KeyValue[])[];
}

/** The changes that the caches apply with a delay of so many ms. */
interface DelayedChanges {
  byMs: number;
  waiting: { readonly dueMs: number; readonly body: KeyChanged['body'] }[];
}

/** The etcd lease for new Events. */
interface EventLease {
  id: number;
  /** After this time a new lease is requested. */
  reuseUntilMs: number;
  /** The requests that wait for the lease. */
  readonly waiting: number[];
}

/** The lock on the quotas of a namespace: the request that holds it, and those that wait, by number. */
interface QuotaLock {
  holder: number;
  readonly waiting: number[];
}

/** The state of etcd compaction (apiserver's `etcd3/compact.go`). */
interface Compaction {
  /** The version of the key that the servers use to agree on which one compacts. */
  version: number;
  /** The revision seen at the last interval, compacted at the next. */
  revision: number;
}

/** The state of an API server. */
export interface ApiServerState {
  readonly config: ApiServerConfig;
  readonly egress: string | undefined;
  readonly serviceIps: AddressRange;
  readonly nodePorts: PortRange;
  readonly members: readonly string[];
  /** The index of the member in use. */
  member: number;
  /** The member on this server's host, and whether its calls or its watch may have gone to another. */
  readonly ownMember?: { readonly index: number; isLeft: boolean };

  /** The custom resources that are served, from the cached CustomResourceDefinitions. */
  readonly kinds: CustomKinds;
  /** The work queue for the definitions themselves. */
  readonly definitions: DefinitionQueue;
  /** By group-resource. */
  readonly caches: Map<string, WatchCache>;
  /** The revision of all caches: they contain every change up to here. */
  revision: number;
  /** The number of the last watch on etcd; 0 for none. */
  keyStream: number;
  /** The same number while that watch is open and the caches get every change; otherwise 0. */
  keyWatch: number;
  /** The changes that a fault delays on their way to the caches. */
  readonly late: DelayedChanges;
  /** Objects from replies to writes whose events have not arrived from etcd yet, by revision. */
  readonly written: Map<number, { key: string; object: KubernetesObject }>;
  /** The allocated ClusterIPs and NodePorts, as far as the watch on etcd has reported them: key to holder. */
  readonly allocated: Map<string, string>;
  /** Quotas that a reply from etcd has shown at a newer version than the watch has reported, by key. */
  readonly freshQuotas: Map<string, KeyValue>;
  /** The locks on the quotas of namespaces, by namespace. */
  readonly quotaTurns: Map<string, QuotaLock>;
  /** The initial list; undefined if none is under way. */
  listing: InitialList | undefined;
  /** The numbers of the bootstrap writes without a reply. */
  readonly bootstrapping: Set<number>;

  /** The number of the last transaction that was sent to etcd. */
  lastMark: number;

  readonly pending: Map<number, InFlightRequest>;
  lastPending: number;
  /** The requests that wait until the caches reach a revision. */
  readonly awaiting: Set<number>;
  readonly inFlight: { reading: number; mutating: number };
  readonly seats: SeatUse;
  /** The answers under way, of a server with limits. */
  load?: ServerLoad;
  readonly recent: RecentWrites;
  readonly watchers: Map<string, Watcher>;
  /** Undefined before the first bookmark. */
  bookmarks: BookmarkQueue | undefined;
  /** The times when watches end or get their last bookmark, and when waiting requests time out. */
  readonly due: DeadlineHeap;
  /** The time for which the chart's timer is set. */
  armedForMs: number;
  readonly eventLease: EventLease;
  /** The addresses of all registered API servers, including this one. */
  readonly masters: Set<string>;
  /** The etcd lease that shows that this server is alive; 0 for none yet. */
  presence: number;
  readonly compaction: Compaction;
  readonly version?: string;
  /** The public key of the cluster's tokens, from the first request of a pod on. */
  tokenKey?: PublicKey;
  /** From the first fault of a client in a pod on. */
  clientFaults?: FaultsOfClients;
  /** The users of the components that lack a default permission; undefined while none does. */
  restrictedUsers?: ReadonlySet<string> | undefined;
}

/** The watches that wait for a bookmark, from `head` on. All wait equally long, so they are due in this order. */
export interface BookmarkQueue {
  readonly ids: string[];
  readonly dueMs: number[];
  head: number;
}

/** The part of the actor that decisions may use: state, clocks and randomness. */
export type DecisionContext = Pick<Self<ApiServerState>, 'state' | 'now' | 'monotonic' | 'random'>;

/** Makes the state of a new server. */
export function initialState(input: ApiServerInput): ApiServerState {
  const { config } = input;
  return {
    config,
    egress: input.egress,
    serviceIps: parseAddressRange(config['service-cluster-ip-range']),
    nodePorts: parsePortRange(config['service-node-port-range']),
    members: input.etcd,
    member: input.ownMember ?? 0,
    ...(input.ownMember !== undefined && { ownMember: { index: input.ownMember, isLeft: false } }),
    kinds: new Map(),
    definitions: makeDefinitionQueue(),
    caches: new Map(
      storedKinds.map((kind) => [
        groupResource(kind),
        makeWatchCache(kind, groupResource(kind), config['default-watch-cache-size']),
      ]),
    ),
    revision: 0,
    keyStream: 0,
    keyWatch: 0,
    late: { byMs: 0, waiting: [] },
    written: new Map(),
    allocated: new Map(),
    freshQuotas: new Map(),
    quotaTurns: new Map(),
    listing: undefined,
    bootstrapping: new Set(),
    lastMark: 0,
    pending: new Map(),
    lastPending: 0,
    awaiting: new Set(),
    inFlight: { reading: 0, mutating: 0 },
    seats: makeSeatUse(),
    recent: makeRecentWrites(),
    watchers: new Map(),
    bookmarks: undefined,
    due: makeDeadlineHeap(),
    armedForMs: Number.POSITIVE_INFINITY,
    eventLease: { id: 0, reuseUntilMs: 0, waiting: [] },
    masters: new Set(),
    presence: 0,
    compaction: { version: 0, revision: 0 },
    ...(input.version !== undefined && { version: input.version }),
  };
}

/** The answers that a server with limits makes, by the number of the request. */
export interface ServerLoad {
  readonly answering: Map<number, Answering>;
  sendingBytes: number;
  cached: CachedMemory | undefined;
}

/** A request whose answer is being made. */
export interface Answering {
  readonly work: number;
  readonly reply: SentReply;
  readonly bytes: number;
}

/** The `self` of an API server. */
export type ApiServerSelf = Self<ApiServerState, ApiServerNote>;
