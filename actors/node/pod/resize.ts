/** The resize of a running pod: its conditions, and its end when all containers have their new resources. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import { withMeta } from '../../../protocol/kubernetes/meta.ts';
import type { ContainerReported, PodResize, PodResized, PodSync } from '../../../protocol/messages/pod-worker.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { withResourcesOf } from './allocated-resources.ts';
import { describeResize } from './resize-message.ts';
import { containersOf, type PodWorkerSelf, type ResizeConditions, recordPodEvent } from './state.ts';
import { refreshStatus } from './status/status-writer.ts';

/** Returns the conditions that an earlier kubelet has written. */
export function resizeConditionsOf({ status }: Pod): ResizeConditions {
  const found: ResizeConditions = {};
  for (const condition of status?.conditions ?? []) {
    if (condition.type === 'PodResizePending') found.pending = condition;
    if (condition.type === 'PodResizeInProgress') found.inProgress = condition;
  }
  return found;
}

/** Returns the conditions of a pod after a decision about its resize. */
export function decidedConditions(
  before: ResizeConditions,
  { spec, pending, generation }: PodResize['body'],
  now: string,
): ResizeConditions {
  const base = { status: 'True', lastTransitionTime: now, observedGeneration: generation };
  const conditions: ResizeConditions = before.inProgress === undefined ? {} : { inProgress: before.inProgress };
  if (pending !== undefined) {
    const lastTransitionTime = (before.pending?.reason === pending.reason && before.pending.lastTransitionTime) || now;
    conditions.pending = { type: 'PodResizePending', ...base, ...pending, lastTransitionTime };
  }
  if (spec !== undefined) conditions.inProgress = { type: 'PodResizeInProgress', ...base };
  return conditions;
}

/** Handles the kubelet's decision about a resize. Allocated resources are given to the containers. */
export function handleResize(self: PodWorkerSelf, event: PodResize): void {
  const { state } = self;
  const { spec, generation } = event.body;
  state.decidedGeneration = generation;
  if (generation > (state.pod.metadata.generation ?? generation)) state.pod = withMeta(state.pod, { generation });
  state.resize = decidedConditions(state.resize, event.body, toRfc3339(self.now()));
  if (spec !== undefined) {
    state.actuated ??= state.pod.spec.resources;
    state.pod = withResourcesOf(state.pod, spec);
    for (const worker of state.workers.values()) self.send<PodSync>(worker, 'pod.sync', { pod: state.pod });
    // A container that does not run sends no report about it.
    if (deepEqual(state.actuated, spec.resources)) continueResize(self, {});
  }
  refreshStatus(self);
}

/** Handles a container's report while the pod is resized. Some containers get their resources only by a restart. */
export function continueResize(
  self: PodWorkerSelf,
  { resizeError }: Pick<ContainerReported['body'], 'resizeError'>,
): void {
  const { state } = self;
  const { inProgress } = state.resize;
  if (inProgress === undefined) return;
  const generation = inProgress.observedGeneration ?? 0;
  if (resizeError !== undefined) {
    if (inProgress.message === resizeError) return;
    state.resize = { ...state.resize, inProgress: { ...inProgress, reason: 'Error', message: resizeError } };
    const text = describeResize(state.pod, 'Pod resize error', generation, resizeError);
    recordPodEvent(self, 'Warning', 'ResizeError', text);
  } else if (isResized(self)) {
    const { inProgress, ...rest } = state.resize;
    state.resize = rest;
    state.actuated = undefined;
    recordPodEvent(self, 'Normal', 'ResizeCompleted', describeResize(state.pod, 'Pod resize completed', generation));
    self.send<PodResized>(state.input.place.kubelet, 'pod.resized', { uid: state.pod.metadata.uid ?? '' });
  }
}

function isResized({ state }: PodWorkerSelf): boolean {
  return containersOf(state.pod).every(({ name, resources = {} }) => {
    const report = state.reports.get(name);
    // One that is restarted for the resize has its resources when it runs again.
    if (report?.isResizing && (report.stage === 'running' || report.stage === 'due')) return false;
    return report?.stage !== 'running' || deepEqual(report.status.resources ?? {}, resources);
  });
}
