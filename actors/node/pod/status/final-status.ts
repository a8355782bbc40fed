/** How containers that were still waiting show in the status of a pod that is deleted, or has ended. */

import type { ContainerStatus, PodStatus } from '../../../../protocol/objects.ts';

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
export function endContainers(status: PodStatus): PodStatus {
  const inits = status.initContainerStatuses;
  const { containerStatuses = [], ephemeralContainerStatuses } = status;
  const ended = { ...status };
  // By now only an init container that has succeeded is ready, and no sidecar.
  const isInitialized = inits?.at(-1)?.ready ?? true;
  if (isInitialized || containerStatuses.some(hasRun)) ended.containerStatuses = containerStatuses.map(asEnded);
  if (inits !== undefined) {
    const last = Math.max(0, inits.findLastIndex(hasRun));
    ended.initContainerStatuses = inits.map((one, i) => (i <= last ? asEnded(one) : one));
  }
  if (ephemeralContainerStatuses !== undefined)
    ended.ephemeralContainerStatuses = ephemeralContainerStatuses.map(asEnded);
  return ended;
}

function hasRun({ state, lastState }: ContainerStatus): boolean {
  return state?.waiting === undefined || lastState?.terminated !== undefined;
}

function asEnded(status: ContainerStatus): ContainerStatus {
  if (status.state?.terminated !== undefined) return status;
  return { ...status, ready: false, started: false, state: { terminated: lost } };
}
