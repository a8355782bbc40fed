/** The changes of the pods that are bound to this node, as the informer reports them. */

import { isMirror } from '../../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import type { ObjectDelta } from '../../../protocol/messages/informer.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { handlePodRemoval, syncPod } from './pods.ts';
import type { KubeletSelf } from './state.ts';
import { handleMirrorChange, handleMirrorDeletion } from './static-pods/static-pod-source.ts';

/** Queues changes of the pods bound to this node. New pods come first, in the order of their creation. */
export function holdPodChanges({ state }: KubeletSelf, changes: readonly ObjectDelta[]): void {
  const added = changes.filter(({ type }) => type === 'ADDED');
  if (added.length > 1) added.sort(byCreation);
  state.held.push(...added, ...changes.filter(({ type }) => type !== 'ADDED'));
}

/** Handles the queued changes, until a critical pod has to wait for room. */
export function handlePodChanges(self: KubeletSelf): void {
  const { state } = self;
  while (state.preemption === undefined) {
    const change = state.held.shift();
    if (change === undefined) return;
    if (change.type === 'DELETED') handlePodDeletion(self, change.object as Pod);
    else handlePodUpdate(self, change.object as Pod);
  }
}

function handlePodUpdate(self: KubeletSelf, pod: Pod): void {
  if (isMirror(pod)) handleMirrorChange(self, pod);
  else syncPod(self, pod);
}

function handlePodDeletion(self: KubeletSelf, pod: Pod): void {
  if (isMirror(pod)) handleMirrorDeletion(self, pod);
  else handlePodRemoval(self, pod);
}

function byCreation(a: ObjectDelta, b: ObjectDelta): number {
  const left = a.object.metadata.creationTimestamp ?? '';
  const right = b.object.metadata.creationTimestamp ?? '';
  if (left !== right) return left < right ? -1 : 1;
  return objectKey(a.object) < objectKey(b.object) ? -1 : 1;
}
