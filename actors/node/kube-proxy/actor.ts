/** kube-proxy's actor definition: it collects changed Services and writes their forwarding rules. */

import { defineActor, type Self } from '../../../protocol/actor.ts';
import { deepEqual } from '../../../protocol/deep-equal.ts';
import { serviceKeyOf } from '../../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import { isDeleting, objectKey } from '../../../protocol/kubernetes/meta.ts';
import { memoizeByPair } from '../../../protocol/memoize.ts';
import type {
  EndpointsLocate,
  EndpointsLocated,
  ForwardingRule,
  IptablesChains,
  RulesApply,
  RulesRefused,
} from '../../../protocol/messages/forwarding-rules.ts';
import type {
  InformerChanged,
  InformerInput,
  InformerSynced,
  ObjectDelta,
} from '../../../protocol/messages/informer.ts';
import type { EndpointSlice, Node, Service } from '../../../protocol/objects.ts';
import { childAddress, clusterOf, nodeAddress } from '../../../protocol/subjects.ts';
import { isBefore } from '../../../protocol/versions.ts';
import { applyChange, byIndex, byService, makeStore, type Store } from '../../client-go/store.ts';
import { countEndpoints } from '../../network/known-endpoints.ts';
import type { KubeProxyConfig } from './flags.ts';
import { replyHealth, serveHealth } from './health-server.ts';
import { machine } from './machine.ts';
import { balancingOf, rulesOf } from './rules.ts';

/** The input with which kube-proxy is spawned. */
export interface KubeProxyInput {
  node: string;
  nodeIP: string;
  /** The address of the API servers' queue group. */
  apiserver: string;
  config: KubeProxyConfig;
  /** Its version of Kubernetes, if that is not the newest. */
  version?: string;
  /** Whether the API server may send it changes of EndpointSlices in batches. */
  acceptsBatches?: boolean;
}

/** The state of a kube-proxy. */
export interface KubeProxyState {
  input: KubeProxyInput;
  services: Store<Service>;
  slices: Store<EndpointSlice>;
  /** The zone of the node, empty if it has none. */
  zone: string;
  synced: Set<string>;
  /** Services whose rules may have changed since the last write. */
  changed: Set<string>;
  /** Whether the next write replaces the whole table. */
  isAnew: boolean;
  /** The rules of each Service, as last written. */
  written: Map<string, readonly ForwardingRule[]>;
  lastSyncAt: number;
  /** Whether the node is about to be deleted. */
  isLeaving?: boolean;
}

type KubeProxySelf = Self<KubeProxyState>;

const slicesResource = 'endpointslices.discovery.k8s.io';
const watchedResources = ['services', slicesResource, 'nodes'];
/** The slices of headless Services and of those that another proxy handles are not needed. */
const sliceSelector = '!service.kubernetes.io/headless,!service.kubernetes.io/service-proxy-name';
const sliceIndexers = { service: byService };

/** The cluster autoscaler sets it on a node before it deletes it. */
const scaleDownTaint = 'ToBeDeletedByClusterAutoscaler';

/** The timeout of a write in ms. It is short because the network is on the same machine. */
const writeTimeoutMs = 5000;

/** The time after which a write that has failed is repeated (`--iptables-sync-period`). */
const retryPeriodMs = 30_000;

/** The kube-proxy of a node. */
export const kubeProxy = defineActor({
  kind: 'kube-proxy',
  machine,
  initialState: (input: KubeProxyInput): KubeProxyState => ({
    input,
    services: makeStore(),
    slices: makeStore(),
    zone: '',
    synced: new Set(),
    changed: new Set(),
    isAnew: true,
    written: new Map(),
    lastSyncAt: Number.NEGATIVE_INFINITY,
  }),
  readings: { endpoints: ({ state }) => countEndpoints(state.written.keys(), state.slices) },
  implementations: {
    actions: {
      watch,
      handleChanges,
      handleSynced: ({ state }, { body }: InformerSynced) => state.synced.add(body.resource),
      writeRules,
      replyHealth,
      serveHealth,
      locateEndpoints,
      logRefusal: (self, { body }: RulesRefused) => self.log('error', 'Sync failed', { err: body.message }),
      replaceAll: ({ state }) => {
        state.isAnew = true;
      },
    },
    guards: {
      isSynced: ({ state }) => watchedResources.every((resource) => state.synced.has(resource)),
      hasChanges: ({ state }) => state.changed.size > 0,
      hasWork: ({ state }) => state.isAnew || state.changed.size > 0,
    },
    delays: {
      retryPeriod: () => retryPeriodMs,
      untilSync: (self) => {
        const { lastSyncAt, input } = self.state;
        return Math.max(0, lastSyncAt + input.config['iptables-min-sync-period'] - self.monotonic());
      },
    },
  },
});

function watch(self: KubeProxySelf): void {
  const { apiserver, node, acceptsBatches } = self.state.input;
  const selections: Readonly<Record<string, Partial<InformerInput>>> = {
    [slicesResource]: { labelSelector: sliceSelector, ...(acceptsBatches && { acceptsBatches }) },
    nodes: { fieldSelector: `metadata.name=${node}` },
  };
  for (const resource of watchedResources) {
    const input: InformerInput = { resource, apiserver, ...selections[resource] };
    self.spawn(childAddress(self.address, 'informer', resource), 'informer', input);
  }
}

function handleChanges({ state }: KubeProxySelf, { body }: InformerChanged): void {
  for (const change of body.changes) {
    if (body.resource === 'services') {
      applyChange(state.services, change);
      state.changed.add(objectKey(change.object));
    } else if (body.resource === 'nodes') handleNodeChange(state, change);
    else handleSliceChange(state, change);
  }
}

/** Records the zone of the node. Another zone may need other endpoints of every Service. */
function handleNodeChange(state: KubeProxyState, { type, object }: ObjectDelta): void {
  const { metadata, spec } = object as Node;
  const zone = metadata.labels?.['topology.kubernetes.io/zone'] ?? '';
  if (isDeleting(object) || spec?.taints?.some(({ key }) => key === scaleDownTaint)) state.isLeaving = true;
  else delete state.isLeaving;
  if (type === 'DELETED' || zone === state.zone) return;
  state.zone = zone;
  for (const key of state.services.objects.keys()) state.changed.add(key);
}

function handleSliceChange(state: KubeProxyState, change: ObjectDelta): void {
  applyChange(state.slices, change, sliceIndexers);
  const service = serviceKeyOf(change.object as EndpointSlice);
  const before = change.old && serviceKeyOf(change.old as EndpointSlice);
  if (service !== undefined) state.changed.add(service);
  if (before !== undefined && before !== service) state.changed.add(before);
}

/**
 * Writes the rules that have changed. A change that leaves all rules as they are causes no write, and no delay.
 *
 * kube-proxy v1.36 delays the next write after such a change too, so that a pod that becomes ready soon after its start
 * gets traffic up to a second later. Here a Service that is ready is served at once.
 */
function writeRules(self: KubeProxySelf): void {
  const { state } = self;
  const { isAnew } = state;
  const keys = isAnew ? state.services.objects.keys() : state.changed;
  if (isAnew) state.written.clear();
  const set: ForwardingRule[] = [];
  const remove: string[] = [];
  for (const key of keys) {
    const { changed, gone } = rewrite(state, key);
    set.push(...changed);
    remove.push(...gone);
  }
  state.changed = new Set();
  state.isAnew = false;
  if (!isAnew && set.length + remove.length === 0) {
    self.raise({ type: 'rules.unchanged' });
    return;
  }
  state.lastSyncAt = self.monotonic();
  const network = nodeAddress(clusterOf(self.address), state.input.node, 'network');
  const body: RulesApply['body'] = { replace: isAnew, set, remove };
  if (state.input.config['old-behaviours']?.includes('kubernetes#125467')) body.keepsFlows = true;
  const chains = chainsOf(state.input);
  if (chains !== undefined) body.chains = chains;
  self.request<RulesApply>(network, 'rules.apply', body, { deadlineMs: writeTimeoutMs });
}

function chainsOf({ config, version }: KubeProxyInput): IptablesChains | undefined {
  if (config['proxy-mode'] !== 'iptables') return undefined;
  return isBefore(version, '1.24') ? 'old' : isBefore(version, '1.28') ? 'both' : undefined;
}

/** Returns a Service's changed rules and the names of its removed rules, and records the current ones as written. */
function rewrite(state: KubeProxyState, key: string): { changed: ForwardingRule[]; gone: string[] } {
  const service = state.services.objects.get(key);
  const view = { node: state.input.node, zone: state.zone, balancing: balancingOf(state.input.config) };
  const slices = [...byIndex(state.slices, 'service', key).values()];
  const rules = service === undefined ? [] : rulesOf(service, slices, view);
  const written = state.written.get(key) ?? [];
  if (rules.length > 0) state.written.set(key, rules);
  else state.written.delete(key);
  return {
    changed: rules.filter((rule) => !written.some((old) => old.key === rule.key && isSameRule(old, rule))),
    gone: written.filter((old) => !rules.some((rule) => rule.key === old.key)).map((old) => old.key),
  };
}

/** Most nodes compare the same two rules. */
const isSameRule = memoizeByPair((old: ForwardingRule, rule: ForwardingRule) => deepEqual(old, rule));

function locateEndpoints(self: KubeProxySelf, event: EndpointsLocate): void {
  const nodes = new Map<string, string>();
  for (const { endpoints = [] } of self.state.slices.objects.values()) {
    for (const { addresses, nodeName } of endpoints) {
      const [ip] = addresses;
      if (ip !== undefined && nodeName) nodes.set(ip, nodeName);
    }
  }
  self.reply<EndpointsLocated>(event, 'endpoints.located', { nodes });
}
