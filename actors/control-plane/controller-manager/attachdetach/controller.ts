/**
 * The attach-detach controller: it attaches the volumes of CSI drivers to the nodes whose pods need them, and detaches them
 * when the last pod is gone and the kubelet has unmounted them.
 *
 * It only writes VolumeAttachments, which the driver carries out, and the list of attached volumes in the status of nodes,
 * for which kubelets wait. Its queue has keys of volumes, and of nodes whose list is to be written.
 */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { claimNamesOf } from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import {
  csiResources,
  nodeVolumeName,
  type VolumeAttachment,
} from '../../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import { keyOf } from '../../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { KubernetesObject, Node, PersistentVolumeClaim, Pod } from '../../../../protocol/objects.ts';
import { applyChange, type Store } from '../../../client-go/store.ts';
import { add } from '../../../client-go/work-queue.ts';
import { createCall, patchCall } from '../controller/patches.ts';
import type { Reconciler } from '../controller/reconciler.ts';
import type { StageTable } from '../controller/stages.ts';
import { failureOf, finishSync, isRefusedAs } from '../controller/sync.ts';
import {
  type AttachDetachCache,
  type AttachDetachSelf,
  attachableSource,
  makeCache,
  podIndexers,
  podsByNode,
  putAttachment,
  watched,
} from './cache.ts';
import { isHealthy, isOutOfService, recordFailure, tellPods, volumesToList } from './operations.ts';
import { enter, nodePrefix, type Stages, stage, syncVolume } from './volume-sync.ts';

const stages: StageTable<AttachDetachCache, Stages> = {
  begin: stage({
    next: ['attaching', 'checking', 'detaching', 'listing'],
    after: (self, key) =>
      key.startsWith(nodePrefix) ? listVolumes(self, key.slice(nodePrefix.length)) : syncVolume(self, key),
  }),

  attaching: stage({
    calls: (_self, { object }) => [createCall(csiResources.attachments, object)],
    after(self, { node }, answers, key) {
      const { known } = self.state;
      const failure = failureOf(answers, ['AlreadyExists']);
      const attachment = putAttachment(known, key, node, self.monotonic());
      if (failure === undefined) Object.assign(attachment, { state: 'attaching', sinceMs: self.monotonic() });
      else {
        recordFailure(attachment, self.monotonic());
        const volume = known.volumes.objects.get(key);
        const error = `kubernetes.io/csi: attacher.Attach failed: ${answers[0].refusal?.message}`;
        if (volume !== undefined)
          tellPods(self, podsByNode(known, volume).get(node) ?? [], volume, 'AttachVolume.Attach failed', { error });
      }
      return again(self, key);
    },
  }),

  /** Reads the node itself: only its kubelet knows whether a volume is still mounted. */
  checking: stage({
    next: ['detaching'],
    calls: (_self, { node }) => [{ type: 'object.get', body: { resource: 'nodes', name: node } }],
    after(self, { node, name }, [answer], key) {
      const { known } = self.state;
      const volume = known.volumes.objects.get(key);
      const source = volume === undefined ? undefined : attachableSource(known, volume);
      const inUse = (answer.object as Node | undefined)?.status?.volumesInUse ?? [];
      const isUsed = source !== undefined && inUse.includes(nodeVolumeName(source));
      if ((answer.refusal === undefined && !isUsed) || isRefusedAs(answer, 'NotFound'))
        return enter('detaching', { node, name });
      recordFailure(putAttachment(known, key, node, self.monotonic()), self.monotonic());
      return again(self, key);
    },
  }),

  detaching: stage({
    calls: (_self, { name }) => [{ type: 'object.delete', body: { resource: csiResources.attachments, name } }],
    after(self, { node }, answers, key) {
      const attachment = putAttachment(self.state.known, key, node, self.monotonic());
      if (failureOf(answers, ['NotFound']) === undefined)
        Object.assign(attachment, { state: 'detaching', sinceMs: self.monotonic() });
      else recordFailure(attachment, self.monotonic());
      return again(self, key);
    },
  }),

  /** Writes the list of attached volumes into the status of a node. */
  listing: stage({
    calls(_self, { node, volumes }) {
      const volumesAttached = volumes.map((name) => ({ name, devicePath: '' }));
      return [patchCall('nodes', node, { status: { volumesAttached } }, 'status')];
    },
    after({ state: { known, queue } }, { node, volumes }, answers) {
      const failure = failureOf(answers, ['NotFound']);
      if (failure !== undefined) return failure;
      known.listed.set(node.metadata.name, volumes);
      // Those that are no longer listed can be detached now.
      for (const volume of known.onNode.get(node.metadata.name) ?? [])
        if (known.attached.get(volume)?.get(node.metadata.name)?.isWithdrawn) add(queue, volume);
      return finishSync;
    },
  }),
};

/** The reconciler of `persistentvolume-attach-detach-controller`. */
export const attachDetachReconciler: Reconciler<AttachDetachCache> = {
  kind: 'persistentvolume-attach-detach-controller',
  olderName: 'attachdetach',
  component: 'attachdetach-controller',
  onDemandFor: 'disks',
  watched: Object.keys(watched),
  changeFilter: (resource) => (resource === 'pods' ? { hasClaims: true } : undefined),
  // The real one has no limit.
  workers: () => 100,
  initialCache: makeCache,
  onChange: handleChange,
  onSynced: findAttachments,
  stages,
};

/** Takes over what another leader has attached. */
function findAttachments(self: AttachDetachSelf): void {
  const { known, queue } = self.state;
  for (const { spec } of known.objects.objects.values()) {
    const name = spec.source.persistentVolumeName ?? '';
    const volume = known.volumes.objects.get(name);
    const source = volume === undefined ? undefined : attachableSource(known, volume);
    if (source === undefined) continue;
    const listed = known.nodes.objects.get(spec.nodeName)?.status?.volumesAttached ?? [];
    const attachment = putAttachment(known, name, spec.nodeName, self.monotonic());
    if (listed.some((one) => one.name === nodeVolumeName(source))) attachment.state = 'attached';
    known.listed.set(
      spec.nodeName,
      listed.map((one) => one.name),
    );
    add(queue, name);
  }
}

/** Queues the volumes that a change concerns. */
function handleChange({ state: { known, queue } }: AttachDetachSelf, resource: string, change: ObjectDelta): void {
  const store = known[watched[resource as keyof typeof watched]] as Store;
  const old = store.objects.get(change.object.metadata.name);
  applyChange(store, change, resource === 'pods' ? (podIndexers as never) : {});
  const { object } = change;
  if (resource === 'persistentvolumes') add(queue, object.metadata.name);
  else if (resource === 'persistentvolumeclaims') addVolume(queue, object as PersistentVolumeClaim);
  else if (resource === csiResources.attachments)
    add(queue, (object as VolumeAttachment).spec.source.persistentVolumeName ?? '');
  else if (resource === 'pods') {
    for (const name of claimNamesOf(object as Pod))
      addVolume(queue, known.claims.objects.get(keyOf(object.metadata.namespace, name)));
  } else if (resource === 'nodes') handleNode(known, queue, change, old);
}

type Queue = AttachDetachSelf['state']['queue'];

function addVolume(queue: Queue, claim: PersistentVolumeClaim | undefined): void {
  if (claim?.spec?.volumeName) add(queue, claim.spec.volumeName);
}

function handleNode(
  known: AttachDetachCache,
  queue: Queue,
  { type, object }: ObjectDelta,
  old?: KubernetesObject,
): void {
  const { name } = object.metadata;
  const node = object as Node;
  if (type === 'DELETED') {
    known.lostMounts.set(name, node.status?.volumesInUse ?? []);
    known.listed.delete(name);
  } else known.lostMounts.delete(name);
  const before = old as Node | undefined;
  const isSame =
    type === 'MODIFIED' &&
    isHealthy(before) === isHealthy(node) &&
    isOutOfService(before) === isOutOfService(node) &&
    deepEqual(before?.status?.volumesInUse, node.status?.volumesInUse);
  const volumes = known.onNode.get(name);
  if (isSame || volumes === undefined) return;
  for (const volume of volumes) add(queue, volume);
  if (type === 'ADDED') add(queue, nodePrefix + name);
}

function listVolumes({ state: { known } }: AttachDetachSelf, name: string) {
  const node = known.nodes.objects.get(name);
  const volumes = volumesToList(known, name);
  if (node !== undefined && !deepEqual(volumes, known.listed.get(name) ?? []))
    return enter('listing', { node, volumes });
  return finishSync;
}

/** Ends a sync, and begins another one of the same volume at once. */
function again({ state: { queue } }: AttachDetachSelf, key: string) {
  add(queue, key);
  return finishSync;
}
