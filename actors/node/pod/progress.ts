/** The order in which a pod's containers start, and the decision when the pod is complete. */

import { isSidecar } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { ContainerStage } from '../../../protocol/messages/pod-worker.ts';
import type { ContainerStatus, PodSpec } from '../../../protocol/objects.ts';

/** The last report of a container's worker. */
export interface ContainerReport {
  stage: ContainerStage;
  status: ContainerStatus;
  isResizing?: true;
}

/** The progress of a pod. */
export interface PodProgress {
  /** The container that may start now, if any. */
  next: string | undefined;
  /** All init containers have succeeded, and all sidecars have started. */
  isInitialized: boolean;
  /** Nothing more will be started: all containers have finished, or an init container has failed for good. */
  isComplete: boolean;
}

/**
 * Decides which container starts next. Init containers run one after the other. Then the main containers start, each as
 * soon as the one before it has started (and its postStart hook has ended) or cannot be started now.
 */
export function progressOf(
  spec: PodSpec,
  reports: ReadonlyMap<string, ContainerReport>,
  begun: ReadonlySet<string>,
  wasInitialized: boolean,
): PodProgress {
  for (const container of spec.initContainers ?? []) {
    const report = reports.get(container.name);
    if (!begun.has(container.name)) return { next: container.name, isInitialized: wasInitialized, isComplete: false };
    if (wasInitialized) continue;
    if (hasFailed(report)) return { next: undefined, isInitialized: false, isComplete: true };
    const isPassed = isSidecar(container) ? report?.status.started === true : report?.stage === 'finished';
    if (!isPassed) return { next: undefined, isInitialized: false, isComplete: false };
  }
  return mainProgress(spec, reports, begun);
}

function hasFailed(report: ContainerReport | undefined): boolean {
  return report?.stage === 'finished' && report.status.state?.terminated?.exitCode !== 0;
}

function mainProgress(
  spec: PodSpec,
  reports: ReadonlyMap<string, ContainerReport>,
  begun: ReadonlySet<string>,
): PodProgress {
  for (const { name } of spec.containers) {
    if (!begun.has(name)) return { next: name, isInitialized: true, isComplete: false };
    const stage = reports.get(name)?.stage;
    if (stage === undefined || stage === 'starting') return { next: undefined, isInitialized: true, isComplete: false };
  }
  const isComplete = spec.containers.every(({ name }) => reports.get(name)?.stage === 'finished');
  return { next: undefined, isInitialized: true, isComplete };
}
