/** The cache of the node-lifecycle controller: nodes, their leases and pods, their health, and their zones. */

import { alsoRenewsAnnotation, renewedNodes } from '../../../../protocol/hollow-nodes.ts';
import { objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { Lease, Node, Pod } from '../../../../protocol/objects.ts';
import { applyChange, byIndex, type Indexers, makeStore, type Store } from '../../../client-go/store.ts';
import { add } from '../../../client-go/work-queue.ts';
import { configOf } from '../controller/config.ts';
import { type ControllerSelf, recordControllerEvent } from '../controller/reconciler.ts';
import { flags } from './flags.ts';
import type { NodeHealth } from './health.ts';
import { type EvictionZone, makeZone, zoneOf } from './zones.ts';

/** The caches of the node-lifecycle controller. */
export interface NodeCache {
  nodes: Store<Node>;
  /** The leases in kube-node-lease, by node. That of a hollow node is the one that was last renewed for it. */
  leases: Map<string, Lease>;
  pods: Store<Pod>;
  health: Map<string, NodeHealth>;
  /** The nodes that existed at the last health check. */
  known: Map<string, Node>;
  zones: Map<string, EvictionZone>;
  /** The nodes whose NoExecute taint is being written. */
  evicting: Set<string>;
  /** The nodes with pods that still have to be marked as not ready. */
  unmarked: Set<string>;
  /** When the next health check was due as fast-forwarding began. */
  nextCheckMs?: number;
}

/** The `self` of the node-lifecycle controller. */
export type NodeController = ControllerSelf<NodeCache>;

const leaseNamespace = 'kube-node-lease';

/** Indexes pods by their node. */
export const podIndexers: Indexers<Pod> = { node: ({ spec: { nodeName } }) => (nodeName ? [nodeName] : []) };

/** Makes an empty cache. */
export function makeCache(): NodeCache {
  return {
    nodes: makeStore(),
    leases: new Map(),
    pods: makeStore(),
    health: new Map(),
    known: new Map(),
    zones: new Map(),
    evicting: new Set(),
    unmarked: new Set(),
  };
}

/** The keys of the work queue: the health check of all nodes, the due evictions, one node, or one pod. */
export const healthKey = 'health';
export const evictionsKey = 'evictions';
const nodePrefix = 'node:';
const podPrefix = 'pod:';

/**
 * Updates the cache with a change, and queues the node or pod. Heartbeats queue nothing, since the health check sees
 * them.
 */
export function handleChange({ state }: NodeController, resource: string, change: ObjectDelta): void {
  const { known, queue } = state;
  if (resource === 'leases.coordination.k8s.io') handleLeaseChange(known, change);
  else if (resource === 'nodes') {
    applyChange(known.nodes, change);
    const { name } = change.object.metadata;
    if (change.type === 'DELETED') known.unmarked.delete(name);
    else add(queue, nodePrefix + name);
  } else {
    applyChange(known.pods, change, podIndexers);
    const pod = change.object as Pod;
    const old = change.old as Pod | undefined;
    const isPlaced = Boolean(pod.spec.nodeName) && pod.spec.nodeName !== old?.spec.nodeName;
    if (isPlaced && change.type !== 'DELETED') add(queue, podPrefix + objectKey(pod));
  }
}

function handleLeaseChange({ leases, nodes }: NodeCache, { type, object }: ObjectDelta): void {
  const { namespace, name, annotations } = object.metadata;
  if (namespace !== leaseNamespace) return;
  if (type === 'DELETED') leases.delete(name);
  else leases.set(name, object as Lease);
  if (type !== 'MODIFIED' || annotations?.[alsoRenewsAnnotation] === undefined) return;
  for (const node of renewedNodes(object)) if (nodes.objects.has(node)) leases.set(node, object as Lease);
}

/** Parses a key of the work queue. The name is that of a node, or the key of a pod. */
export function readKey(key: string): { about: 'health' | 'evictions' | 'node' | 'pod'; name: string } {
  if (key === healthKey || key === evictionsKey) return { about: key, name: '' };
  const about = key.startsWith(nodePrefix) ? 'node' : 'pod';
  return { about, name: key.slice(about === 'node' ? nodePrefix.length : podPrefix.length) };
}

/** Returns the pods on a node. */
export function podsOn({ pods }: NodeCache, node: string): Iterable<Pod> {
  return byIndex(pods, 'node', node).values();
}

/** Returns the zone of a node, and creates it if it is new. */
export function zoneFor(self: NodeController, node: Node): EvictionZone {
  const { known, input } = self.state;
  const name = zoneOf(node);
  return known.zones.getOrInsertComputed(name, () => makeZone(configOf(input, flags)['node-eviction-rate']));
}

/** Records an event about a node. */
export function recordNodeEvent(
  self: NodeController,
  { metadata: { name, uid } }: Node,
  reason: string,
  message: string,
): void {
  const regarding = { kind: 'Node', apiVersion: 'v1', name, ...(uid === undefined ? {} : { uid }) };
  recordControllerEvent(self, { regarding, type: 'Normal', reason, message });
}
