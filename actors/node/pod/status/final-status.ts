/** How containers that were still waiting show in the status of a pod that is deleted, or has ended. */

import { isSidecar } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { ContainerStatus, PodSpec, PodStatus } from '../../../../protocol/objects.ts';

const lost = {
  exitCode: 137,
  reason: 'ContainerStatusUnknown',
  message: 'The container could not be located when the pod was terminated',
};

/** Shows the last exit of a container that waited for a restart. In a deleted pod it gets none. */
export function withoutBackOff(status: ContainerStatus): ContainerStatus {
  const terminated = status.state?.waiting && status.lastState?.terminated;
  return terminated === undefined ? status : { ...status, state: { terminated }, lastState: {} };
}

/** Marks the containers that had their turn and show no exit as lost, as the status manager's `TerminatePod` does. */
export function endContainers(status: PodStatus, spec: PodSpec, before: PodStatus = {}): PodStatus {
  const inits = status.initContainerStatuses;
  const { containerStatuses = [], ephemeralContainerStatuses } = status;
  const ended = { ...status };
  if (wasInitialized(spec, before) || containerStatuses.some(hasRun))
    ended.containerStatuses = containerStatuses.map(asEnded);
  if (inits !== undefined) {
    const last = Math.max(0, inits.findLastIndex(hasRun));
    ended.initContainerStatuses = inits.map((one, i) => (i <= last ? asEnded(one) : one));
  }
  if (ephemeralContainerStatuses !== undefined)
    ended.ephemeralContainerStatuses = ephemeralContainerStatuses.map(asEnded);
  return ended;
}

/** As `hasPodInitialized`, which reads the status from before the containers were stopped. */
function wasInitialized({ initContainers }: PodSpec, before: PodStatus): boolean {
  const last = initContainers?.at(-1);
  if (last === undefined || before.containerStatuses?.some(hasRun)) return true;
  if (before.phase === 'Failed') return false;
  const status = before.initContainerStatuses?.at(-1);
  return (isSidecar(last) ? status?.started : status?.ready) === true;
}

function hasRun({ state, lastState }: ContainerStatus): boolean {
  return state?.waiting === undefined || lastState?.terminated !== undefined;
}

function asEnded(status: ContainerStatus): ContainerStatus {
  if (status.state?.terminated !== undefined) return status;
  return { ...status, ready: false, started: false, state: { terminated: lost } };
}
