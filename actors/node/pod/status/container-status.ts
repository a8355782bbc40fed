/** The status of a container as the API shows it, from the runtime's status and the kubelet's current step. */

import { decodeBytes, encodeBytes } from '../../../../protocol/byte-text.ts';
import { restartingAll, restartingAllMessage } from '../../../../protocol/kubernetes/kinds/core/pod/restart-policy.ts';
import { memoizeByObject, memoizeByPair } from '../../../../protocol/memoize.ts';
import type { RuntimeContainerStatus } from '../../../../protocol/messages/cri.ts';
import type {
  Container,
  ContainerState,
  ContainerStatus,
  PodSpec,
  ResourceRequirements,
} from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';

/** The reason why a container does not run now, such as `CrashLoopBackOff`, and a message. */
export interface WaitingReason {
  reason: string;
  message?: string;
}

/** The facts that a container's status is made from. */
export interface ContainerFacts {
  pod: PodSpec;
  container: Container;
  latest: RuntimeContainerStatus | undefined;
  /** The container before `latest`. */
  previous: RuntimeContainerStatus | undefined;
  /** The reason for waiting. It replaces the end of the last run, which moves to `lastState`. */
  waiting: WaitingReason | undefined;
  ready: boolean;
  started: boolean;
  /** The status in the API, used where the runtime no longer knows the container. */
  shown: ContainerStatus | undefined;
  /** Its pod has init containers. Then all containers wait with the reason PodInitializing. */
  hasInit: boolean;
  /** The resources that the container has, and those that are allocated to it. They differ during a resize. */
  resources: ResourceRequirements | undefined;
  allocated: ResourceRequirements | undefined;
}

/** Returns a container's id as the API writes it. */
function containerIdOf(container: RuntimeContainerStatus): string {
  return `containerd://${container.containerId}`;
}

/** Returns the status of a container that was not created yet. */
export function untouchedStatus(container: Container, hasInit: boolean): ContainerStatus {
  const { name, image = '' } = container;
  const reason = hasInit ? 'PodInitializing' : 'ContainerCreating';
  const status: ContainerStatus = {
    name,
    state: { waiting: { reason } },
    lastState: {},
    ready: false,
    restartCount: 0,
    image,
    imageID: '',
    started: false,
  };
  addMounts(status, container);
  return status;
}

function addMounts(status: ContainerStatus, container: Container): void {
  const mounts = mountStatusesOf(container);
  if (mounts.length > 0) status.volumeMounts = mounts;
}

/** Returns the status of a container that was removed because all containers of its pod start again. */
export function removedStatus(status: ContainerStatus): ContainerStatus {
  if (status.state?.waiting !== undefined) return status;
  const why = { reason: restartingAll, message: restartingAllMessage };
  const state = { waiting: why };
  const lastState = { terminated: { exitCode: 137, ...why } };
  return { ...status, state, lastState, ready: false, started: false, restartCount: status.restartCount + 1 };
}

const noResources: ResourceRequirements = {};

/** Returns the status of a container. */
export function containerStatus(facts: ContainerFacts): ContainerStatus {
  const { latest, previous, waiting, shown } = facts;
  const hasRun = latest !== undefined && latest.state !== 'created';
  const notYet = { reason: facts.hasInit ? 'PodInitializing' : 'ContainerCreating' };
  const state: ContainerState =
    waiting !== undefined || latest === undefined || !hasRun
      ? { waiting: waiting ?? notYet }
      : runtimeState(latest, facts.pod);
  const ended = state.waiting !== undefined && latest?.state === 'exited' ? latest : previous;
  const lastState = ended === undefined ? (shown?.lastState ?? {}) : runtimeState(ended, facts.pod);
  const known = latest ?? previous;
  const status: ContainerStatus = {
    name: facts.container.name,
    state,
    lastState,
    ready: facts.ready,
    restartCount: latest === undefined ? (shown?.restartCount ?? 0) : latest.attempt + (isRemoved(latest) ? 1 : 0),
    image: latest?.image ?? facts.container.image ?? '',
    imageID: latest?.imageId ?? shown?.imageID ?? '',
    started: facts.started,
  };
  addMounts(status, facts.container);
  if (known === undefined) return status;
  status.containerID = containerIdOf(known);
  status.user = known.user === undefined ? userOf(facts.pod, facts.container) : { linux: known.user };
  status.resources = facts.resources ?? noResources;
  if (facts.allocated?.requests !== undefined) status.allocatedResources = facts.allocated.requests;
  return status;
}

/** Returns whether a container is not in the runtime any more, so that nothing is known of its end. */
function isRemoved({ state, finishedAt }: RuntimeContainerStatus): boolean {
  return state === 'exited' && finishedAt === 0;
}

/** Returns a container's state. One that was created and never started is waiting, even after it was replaced. */
function runtimeState(container: RuntimeContainerStatus, pod: PodSpec): ContainerState {
  if (container.state === 'created') return { waiting: {} };
  if (isRemoved(container)) {
    const { exitCode, reason, message } = container;
    return { terminated: { exitCode, reason, message } };
  }
  if (container.state === 'running') return { running: { startedAt: toRfc3339(container.startedAt) } };
  return {
    terminated: {
      exitCode: container.exitCode,
      reason: container.reason || (container.exitCode === 0 ? 'Completed' : 'Error'),
      ...(container.message === '' ? {} : { message: fitMessage(container.message, pod) }),
      startedAt: toRfc3339(container.startedAt || container.createdAt),
      finishedAt: toRfc3339(container.finishedAt),
      containerID: containerIdOf(container),
    },
  };
}

/** Cuts a termination message: the containers of a pod share 12 KiB evenly. */
function fitMessage(message: string, { containers, initContainers = [], ephemeralContainers = [] }: PodSpec): string {
  const bytes = Math.floor(12_288 / (containers.length + initContainers.length + ephemeralContainers.length));
  // A character that is cut becomes U+FFFD, as in the kubelet's JSON.
  return decodeBytes(encodeBytes(message).slice(0, bytes)).replace(/[\uef80-\uefff]/g, '\ufffd');
}

type MountStatuses = NonNullable<ContainerStatus['volumeMounts']>;
type User = NonNullable<ContainerStatus['user']>;

/** Returns the statuses of a container's volume mounts. The runtime supports mounts that are recursively read-only. */
const mountStatusesOf = memoizeByObject(
  ({ volumeMounts = [] }: Container): MountStatuses =>
    volumeMounts.map(({ name = '', mountPath = '', readOnly, recursiveReadOnly = 'Disabled' }) => ({
      name,
      mountPath,
      ...(readOnly && { readOnly, recursiveReadOnly: recursiveReadOnly === 'Disabled' ? 'Disabled' : 'Enabled' }),
    })),
);

/**
 * Returns the user and the groups of a container's first process: those of its security context and of its pod's.
 * It is for a container whose runtime does not name its user.
 */
export function userOf({ securityContext }: PodSpec, container: Container): User {
  return userInContext(container, securityContext ?? noContext);
}

type PodContext = NonNullable<PodSpec['securityContext']>;
const noContext: PodContext = {};

/** Each pod has a spec of its own, but all of a controller share these two parts. */
const userInContext = memoizeByPair((container: Container, securityContext: PodContext): User => {
  const own = container.securityContext;
  const gid = own?.runAsGroup ?? securityContext.runAsGroup ?? 0;
  const { fsGroup, supplementalGroups = [] } = securityContext;
  const groups = fsGroup === undefined ? supplementalGroups : [fsGroup, ...supplementalGroups];
  return {
    linux: {
      uid: own?.runAsUser ?? securityContext.runAsUser ?? 0,
      gid,
      supplementalGroups: groups.includes(gid) ? groups : [gid, ...groups],
    },
  };
});
