/** The updates that a pod's worker gets from the API: the pod itself, and the mirror of a static pod. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import { withMeta } from '../../../protocol/kubernetes/meta.ts';
import type { RequestSucceeded } from '../../../protocol/messages/api.ts';
import type { MirrorSync, PodSync } from '../../../protocol/messages/pod-worker.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { withResourcesOf } from './allocated-resources.ts';
import type { PodWorkerSelf } from './state.ts';
import { refreshStatus } from './status/status-writer.ts';

/** Handles a new version of the pod from its source. */
export function updateFromSource(self: PodWorkerSelf, event: PodSync): void {
  handleObject(self, event.body.pod);
}

/** Handles the reply to a status patch, which has the patched object. */
export function handleStatusPatched(self: PodWorkerSelf, event: RequestSucceeded): void {
  handleObject(self, event.body.object as Pod);
}

/** Stores the mirror pod, or that there is none. */
export function updateMirror(self: PodWorkerSelf, event: MirrorSync): void {
  const { state } = self;
  const { mirror } = event.body;
  const isAnother = mirror?.metadata.uid !== state.apiObject?.metadata.uid;
  state.apiObject = mirror;
  if (mirror !== undefined) self.raise({ type: isAnother ? 'status.changed' : 'status.seen' });
}

/** Stores a version of the object that has the pod's status, unless the same or a newer one is known. */
function handleObject(self: PodWorkerSelf, pod: Pod): void {
  const { state } = self;
  const current = state.apiObject;
  if (current !== undefined && (isOutdated(pod, current) || pod.metadata.uid !== current.metadata.uid)) return;
  state.apiObject = pod;
  if (state.input.source !== 'static') updatePod(self, pod);
  self.raise({ type: 'status.seen' });
}

/** Compares resource versions as numbers. This is valid only between versions of the same object. */
function isOutdated({ metadata: { resourceVersion } }: Pod, current: Pod): boolean {
  const currentVersion = current.metadata.resourceVersion;
  if (resourceVersion === currentVersion) return currentVersion !== undefined;
  return Number(resourceVersion ?? 0) < Number(currentVersion ?? 0);
}

function updatePod(self: PodWorkerSelf, pod: Pod): void {
  const { state } = self;
  const before = state.pod;
  // A resize takes effect when the kubelet has allocated its resources.
  state.pod = withResourcesOf(pod, before.spec);
  // Clients take an observed generation without a resize condition for a finished resize.
  if (state.pod !== pod && (state.decidedGeneration ?? 0) < (pod.metadata.generation ?? 0))
    state.pod = withMeta(state.pod, { generation: before.metadata.generation ?? 0 });
  const { labels, annotations } = before.metadata;
  const isOther =
    !deepEqual(state.pod.spec, before.spec) ||
    !deepEqual(pod.metadata.labels, labels) ||
    !deepEqual(pod.metadata.annotations, annotations);
  if (isOther) {
    // As the kubelet's `UpdatePod`. Without a sync it would not see the phase, and write its own back.
    const phase = pod.status?.phase;
    if (!state.isTerminal && (phase === 'Succeeded' || phase === 'Failed')) state.keptPhase = phase;
    state.isSyncDue = true;
    self.raise({ type: 'pod.changed' });
    for (const worker of state.workers.values()) self.send<PodSync>(worker, 'pod.sync', { pod: state.pod });
    if (pod.spec.activeDeadlineSeconds !== before.spec.activeDeadlineSeconds) self.raise({ type: 'deadline.changed' });
  }
  const isAsked = pod.metadata.deletionTimestamp !== before.metadata.deletionTimestamp;
  const isNewSpec = !isAsked && pod.metadata.generation !== before.metadata.generation;
  if (isNewSpec || (pod.spec.readinessGates?.length ?? 0) > 0) refreshStatus(self);
}
