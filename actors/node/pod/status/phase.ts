/** The phase of a pod, computed from its spec and its container statuses as in the kubelet's `getPhase`. */

import { isSidecar } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { isRestartedAfter, restartingAll } from '../../../../protocol/kubernetes/kinds/core/pod/restart-policy.ts';
import type { Container, ContainerState, ContainerStatus, PodSpec } from '../../../../protocol/objects.ts';

/** The phases of a pod. */
export type Phase = 'Pending' | 'Running' | 'Succeeded' | 'Failed';

type Statuses = ReadonlyMap<string, ContainerStatus>;
type ContainerEnd = NonNullable<ContainerState['terminated']>;
type KnownStatus = Partial<ContainerStatus>;

const unknown: KnownStatus = {};

/** Main containers and sidecars by what they do. Sidecars that have ended do not matter to the phase. */
interface ContainerCounts {
  running: number;
  waiting: number;
  unknown: number;
  stopped: number;
  succeeded: number;
  /** Those of the stopped ones that are restarted. */
  restarting: number;
  /** Sidecars that have not started yet. */
  startingSidecars: number;
}

/** Returns the phase. `isTerminal`: the pod has ended, and nothing of it starts again. */
export function phaseOf(spec: PodSpec, statuses: Statuses, isTerminal: boolean): Phase {
  const init = countInitContainers(spec, statuses);
  if (init.failedForGood > 0) return 'Failed';
  const tally = countContainers(spec, statuses);
  const isPending = init.pending > 0 || (tally.startingSidecars > 0 && !hasBegun(spec, statuses));
  if (isPending || tally.waiting > 0) return 'Pending';
  if (tally.unknown > 0 || tally.running + tally.stopped === 0) return 'Pending';
  if (tally.running > 0) return 'Running';
  if (!isTerminal && tally.restarting > 0) return 'Running';
  return tally.stopped === tally.succeeded ? 'Succeeded' : 'Failed';
}

/** Returns the end of a container that does not run now. */
function endOf({ state, lastState }: KnownStatus): ContainerEnd | undefined {
  return state?.terminated ?? (state?.waiting && lastState?.terminated);
}

function hasBegun(spec: PodSpec, statuses: Statuses): boolean {
  return spec.containers.some(({ name }) => {
    const status = statuses.get(name) ?? unknown;
    return status.state?.running !== undefined || endOf(status) !== undefined;
  });
}

function countInitContainers(spec: PodSpec, statuses: Statuses) {
  let pending = 0;
  let failedForGood = 0;
  for (const container of spec.initContainers ?? []) {
    if (isSidecar(container)) continue;
    const end = endOf(statuses.get(container.name) ?? unknown);
    if (end === undefined) pending += 1;
    else if (end.exitCode !== 0 && !isRestarted(spec, container, end)) failedForGood += 1;
  }
  return { pending, failedForGood };
}

function countContainers(spec: PodSpec, statuses: Statuses): ContainerCounts {
  const tally = { running: 0, waiting: 0, unknown: 0, stopped: 0, succeeded: 0, restarting: 0, startingSidecars: 0 };
  for (const container of spec.initContainers ?? []) {
    if (!isSidecar(container)) continue;
    const status = statuses.get(container.name) ?? unknown;
    const { running, waiting } = status.state ?? {};
    if (endOf(status) !== undefined) continue;
    if (running !== undefined) tally.running += 1;
    else if (waiting !== undefined) tally.waiting += 1;
    else tally.unknown += 1;
    if (statuses.has(container.name) && !(running !== undefined && status.started === true))
      tally.startingSidecars += 1;
  }
  for (const container of spec.containers) {
    const status = statuses.get(container.name) ?? unknown;
    const end = endOf(status);
    if (status.state?.running !== undefined) tally.running += 1;
    else if (end !== undefined) {
      tally.stopped += 1;
      if (status.state?.terminated?.exitCode === 0) tally.succeeded += 1;
      if (isRestarted(spec, container, end)) tally.restarting += 1;
    } else if (status.state?.waiting !== undefined) tally.waiting += 1;
    else tally.unknown += 1;
  }
  return tally;
}

function isRestarted(spec: PodSpec, container: Container, { exitCode, reason }: ContainerEnd): boolean {
  return reason === restartingAll || isRestartedAfter(spec, container, exitCode);
}
