/** Changes of a running pod on a hollow node: new images, and resizes, which the kubelet's own rules decide. */

import { podRequests } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { PodResize } from '../../../protocol/messages/pod-worker.ts';
import type { PodSpec } from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { releaseUse, reserveUse } from '../kubelet/admission/pod-resource-use.ts';
import { findResizeRefusal } from '../kubelet/pod-resize.ts';
import { hasSameResources, withResourcesOf } from '../pod/allocated-resources.ts';
import { containerResources } from '../pod/container-worker/config/container-config.ts';
import { needsRestart } from '../pod/container-worker/resources.ts';
import { decidedConditions } from '../pod/resize.ts';
import { describeResize } from '../pod/resize-message.ts';
import { isRunning, showResources } from './container-run.ts';
import { recordPodEvent } from './events.ts';
import { reportPodOmissions, reportProgramOmissions } from './omissions.ts';
import { admissionFactsOf, podsOf } from './pod-admission.ts';
import type { HollowContainer, HollowPod, HollowSelf } from './state.ts';

/** Follows the spec that the API has for a pod, as far as the node has room for it. */
export function followSpec(self: HollowSelf, played: HollowPod): void {
  const { pod, holds } = played;
  if (holds === undefined || played.stoppedMs !== undefined) return;
  const pods = podsOf(self);
  const generation = pod.metadata.generation ?? 0;
  const isResized = !hasSameResources(pod.spec, played.spec);
  const pending = isResized ? findResizeRefusal(played, admissionFactsOf(self)) : undefined;
  const decision: PodResize['body'] = { generation };
  if (pending !== undefined) {
    decision.pending = pending;
    const text = describeResize(pod, `Pod resize ${pending.reason}`, generation, pending.message);
    if (played.generation !== generation) recordPodEvent(self, played, 'Warning', `Resize${pending.reason}`, text);
  } else if (isResized) {
    decision.spec = pod.spec;
    played.holds = { requests: podRequests(pod), ports: holds.ports };
    releaseUse(pods, holds);
    reserveUse(pods, played.holds);
    pods.hasNewRoom = true;
    recordPodEvent(self, played, 'Normal', 'ResizeStarted', describeResize(pod, 'Pod resize started', generation));
  }
  played.generation = pod.metadata.generation;
  played.resize = decidedConditions(played.resize ?? {}, decision, toRfc3339(self.now()));
  const before = played.spec;
  played.spec = pending === undefined ? pod.spec : withResourcesOf(pod, before).spec;
  for (const container of played.containers) changeContainer(self, played, container, before);
  reportPodOmissions(self, pod);
}

function changeContainer(self: HollowSelf, played: HollowPod, container: HollowContainer, ofPod: PodSpec): void {
  const { spec: before, role } = container;
  const list = role === 'main' ? played.spec.containers : played.spec.initContainers;
  const spec = list?.find(({ name }) => name === before.name) ?? before;
  container.spec = spec;
  const isNewImage = spec.image !== before.image;
  // A new image does not wait for the back-offs of the old one.
  if (isNewImage) {
    container.backOff = undefined;
    container.pullBackOff = undefined;
    container.pullMs = undefined;
    container.image = undefined;
    if (!isRunning(container)) container.startMs = self.monotonic();
  }
  if (isRunning(container) && container.replacedMs === undefined) {
    const isReplaced = isNewImage && role !== 'init';
    if (isReplaced || needsRestart(spec, containerResources(spec, played.spec), containerResources(before, ofPod))) {
      container.replacedMs = self.monotonic();
      const why = isReplaced ? 'definition changed, will be restarted' : 'resize requires restart';
      recordPodEvent(self, { pod: played.pod, container }, 'Normal', 'Killing', `Container ${spec.name} ${why}`);
    }
    reportProgramOmissions(self, container, played.containers);
  }
  if (isRunning(container)) showResources(container);
}

/** Ends a resize once no container has to stop for it any more. */
export function finishResize(self: HollowSelf, played: HollowPod): void {
  if (played.resize?.inProgress === undefined) return;
  if (played.containers.some(({ replacedMs }) => replacedMs !== undefined)) return;
  const { inProgress, ...rest } = played.resize;
  played.resize = rest;
  const text = describeResize(played.pod, 'Pod resize completed', inProgress.observedGeneration ?? 0);
  recordPodEvent(self, played, 'Normal', 'ResizeCompleted', text);
}
