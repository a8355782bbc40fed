/** What the attach-detach controller knows: the objects that it watches, and what it has attached where. */

import { claimNamesOf } from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import {
  type CSIDriver,
  type CsiSource,
  csiResources,
  csiSourceOf,
  needsAttachment,
  type VolumeAttachment,
} from '../../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import { keyOf } from '../../../../protocol/kubernetes/meta.ts';
import { removeFrom } from '../../../../protocol/multimap.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '../../../../protocol/objects.ts';
import { byIndex, type Indexers, makeStore, type Store } from '../../../client-go/store.ts';
import type { ControllerSelf } from '../controller/reconciler.ts';
import { isEnded } from '../pods/pod-state.ts';

/** A volume on a node. */
export interface Attachment {
  /** `uncertain`: an operation has failed, and nobody knows how far it came. */
  state: 'attaching' | 'attached' | 'detaching' | 'uncertain';
  /** When the operation in progress began. All times are in ms since boot. */
  sinceMs: number;
  /** When the last pod ceased to need it. */
  unneededMs?: number;
  /** The node's status no longer lists it, so that the kubelet does not mount it again. */
  isWithdrawn?: boolean;
  /** How many operations have failed in a row, and when the next one may begin. */
  failures: number;
  retryMs: number;
}

/** The cache of the controller. */
export interface AttachDetachCache {
  pods: Store<Pod>;
  nodes: Store<Node>;
  claims: Store<PersistentVolumeClaim>;
  volumes: Store<PersistentVolume>;
  drivers: Store<CSIDriver>;
  objects: Store<VolumeAttachment>;
  /** By the name of the PersistentVolume, and by node. */
  attached: Map<string, Map<string, Attachment>>;
  /** The names of the PersistentVolumes in `attached`, by node. */
  onNode: Map<string, Set<string>>;
  /** The volumes that the status of each node lists, as it was written last. */
  listed: Map<string, readonly string[]>;
  /** The nodes whose pods were told that another node has the volume, by volume. */
  told: Map<string, Set<string>>;
  /** The volumes that deleted nodes had mounted. Nobody has unmounted them. */
  lostMounts: Map<string, readonly string[]>;
}

export type AttachDetachSelf = ControllerSelf<AttachDetachCache>;

/** Makes the cache of a controller that starts. */
export function makeCache(): AttachDetachCache {
  return {
    pods: makeStore(),
    nodes: makeStore(),
    claims: makeStore(),
    volumes: makeStore(),
    drivers: makeStore(),
    objects: makeStore(),
    attached: new Map(),
    onNode: new Map(),
    listed: new Map(),
    told: new Map(),
    lostMounts: new Map(),
  };
}

export const podIndexers: Indexers<Pod> = {
  claim: (pod) => claimNamesOf(pod).map((name) => keyOf(pod.metadata.namespace, name)),
};

/** The watched resources, and the field of the cache that has each. */
export const watched = {
  pods: 'pods',
  nodes: 'nodes',
  persistentvolumeclaims: 'claims',
  persistentvolumes: 'volumes',
  [csiResources.drivers]: 'drivers',
  [csiResources.attachments]: 'objects',
} as const;

/** Returns the driver of a volume whose volumes are attached; undefined if this one needs no attachment. */
export function attachableSource({ drivers }: AttachDetachCache, volume: PersistentVolume): CsiSource | undefined {
  const source = csiSourceOf(volume);
  return source !== undefined && needsAttachment(drivers.objects.get(source.driver)) ? source : undefined;
}

/** Returns the pods that need a volume, by node. A node that is deleted counts for as long as its pods are there. */
export function podsByNode(known: AttachDetachCache, { metadata, spec }: PersistentVolume): Map<string, Pod[]> {
  const { pods, nodes, attached } = known;
  const byNode = new Map<string, Pod[]>();
  const { namespace, name } = spec?.claimRef ?? {};
  if (name === undefined) return byNode;
  for (const pod of byIndex(pods, 'claim', keyOf(namespace, name)).values()) {
    const { nodeName } = pod.spec;
    if (!nodeName || hasStopped(pod)) continue;
    const others = byNode.get(nodeName);
    if (others !== undefined) others.push(pod);
    else if (nodes.objects.has(nodeName) || attached.get(metadata.name)?.has(nodeName)) byNode.set(nodeName, [pod]);
  }
  return byNode;
}

/**
 * Returns whether a pod uses its volumes no more (`IsPodTerminated`). On a dead node nobody reports that, so a pod that is
 * being deleted there needs its volumes until its object is gone.
 */
export function hasStopped(pod: Pod): boolean {
  if (isEnded(pod)) return true;
  const { containerStatuses = [], initContainerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  const all = [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses];
  return pod.metadata.deletionTimestamp !== undefined && all.every(({ state }) => state?.waiting ?? state?.terminated);
}

/** Records a volume on a node, and returns the record. */
export function putAttachment(known: AttachDetachCache, volume: string, node: string, nowMs: number): Attachment {
  const { attached, onNode } = known;
  const byNode = attached.get(volume) ?? new Map<string, Attachment>();
  const attachment: Attachment = byNode.get(node) ?? { state: 'uncertain', sinceMs: nowMs, failures: 0, retryMs: 0 };
  attached.set(volume, byNode.set(node, attachment));
  onNode.set(node, (onNode.get(node) ?? new Set()).add(volume));
  return attachment;
}

/** Forgets a volume on a node. */
export function removeAttachment({ attached, onNode }: AttachDetachCache, volume: string, node: string): void {
  removeFrom(attached, volume, node);
  removeFrom(onNode, node, volume);
}
