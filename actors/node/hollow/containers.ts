/** The containers of a pod on a hollow node: their statuses go from waiting to running and terminated, by their times. */

import { reportOmission } from '../../../protocol/assumptions.ts';
import { copyWith } from '../../../protocol/copy-object.ts';
import { isSidecar } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { isRestartedAfter } from '../../../protocol/kubernetes/kinds/core/pod/restart-policy.ts';
import type { Container, ContainerStatus, Pod } from '../../../protocol/objects.ts';
import { fromRfc3339, toRfc3339 } from '../../../protocol/time.ts';
import { backOffLeftMs, nextBackOff } from '../pod/container-worker/backoff.ts';
import { podGraceSeconds } from '../pod/container-worker/state.ts';
import { untouchedStatus } from '../pod/status/container-status.ts';
import { type ContainerTimes, timesOf } from './container-times.ts';
import { obtainImage } from './images.ts';
import type { HollowContainer, HollowPod, HollowSelf } from './state.ts';

const never = Number.POSITIVE_INFINITY;
/** The least ms from an exit to the restart: a kubelet lists its containers once a second. */
const relistMs = 1000;

/** Returns the containers of a pod, as far as its status says that they have come. */
export function containersOf(self: HollowSelf, pod: Pod): HollowContainer[] {
  const { initContainers = [], containers } = pod.spec;
  const shown = [...(pod.status?.initContainerStatuses ?? []), ...(pod.status?.containerStatuses ?? [])];
  const make = (spec: Container, role: HollowContainer['role']) => {
    const status = shown.find(({ name }) => name === spec.name) ?? untouchedStatus(spec, initContainers.length > 0);
    const startMs = monotonicOf(self, status.state?.running?.startedAt);
    const container = { spec, role, status, startMs, backOff: undefined };
    if (isRunning(container) && !status.containerID?.startsWith(idPrefix(self)))
      exit(self, pod, container, { exitCode: 255, reason: 'Unknown' }, false);
    return container;
  };
  return [
    ...initContainers.map((spec) => make(spec, isSidecar(spec) ? 'sidecar' : 'init')),
    ...containers.map((spec) => make(spec, 'main')),
  ];
}

/** Converts a timestamp to the monotonic clock. Without one it returns the present. */
export function monotonicOf(self: HollowSelf, time: string | undefined): number {
  return self.monotonic() - (time === undefined ? 0 : self.now() - fromRfc3339(time));
}

/** Containers outlive a crash of the kubelet, but not a reboot, so their ids have the boot. */
function idPrefix({ boot }: HollowSelf): string {
  return `hollow://${boot}-`;
}

export function isRunning({ status }: HollowContainer): boolean {
  return status.state?.running !== undefined;
}

/** Returns whether a pod has nothing left to run: its main containers have ended for good, or an init container failed. */
export function isComplete({ containers }: HollowPod): boolean {
  return (
    containers.some(({ role, status }) => role === 'init' && Boolean(status.state?.terminated?.exitCode)) ||
    containers.every(({ role, status }) => role !== 'main' || status.state?.terminated !== undefined)
  );
}

/** Brings the containers of a pod to the present. Returns when the next of them changes. */
export function advanceContainers(self: HollowSelf, played: HollowPod): number {
  let nextMs = never;
  let mayStart = played.stoppedMs === undefined && played.podIP !== '';
  for (const container of played.containers) {
    if (isRunning(container) || (mayStart && container.status.state?.waiting !== undefined))
      nextMs = Math.min(nextMs, advance(self, played, container));
    const { role, status } = container;
    if (role !== 'main') mayStart &&= role === 'init' ? status.ready : status.containerID !== undefined;
  }
  return nextMs;
}

function advance(self: HollowSelf, played: HollowPod, container: HollowContainer): number {
  const { image = '' } = container.spec;
  const { atMs, pulled, backOff } = obtainImage(self, played.pod, image);
  const times = timesOf(played.pod, container, pulled?.workload ?? {});
  if (isRunning(container))
    return pulled === undefined && played.stoppedMs === undefined ? atMs : run(self, played, container, times);
  if (pulled === undefined) {
    const waiting = { reason: 'ImagePullBackOff', message: `Back-off pulling image "${image}"` };
    if (backOff !== undefined) change(container, { state: { waiting } });
    return atMs;
  }
  const startMs = Math.max(atMs, container.startMs, played.startedMs + times.launchMs);
  if (startMs > self.monotonic()) return startMs;
  start(self, played.pod, container, pulled.imageId);
  if (times.isGuessed) reportGuess(self, container);
  return run(self, played, container, times);
}

function start(self: HollowSelf, { metadata }: Pod, container: HollowContainer, imageID: string): void {
  const { name, containerID, restartCount: before } = container.status;
  const restartCount = containerID === undefined ? 0 : before + 1;
  container.startMs = self.monotonic();
  change(container, {
    state: { running: { startedAt: toRfc3339(self.now()) } },
    started: true,
    restartCount,
    imageID,
    containerID: `${idPrefix(self)}${metadata.uid}-${name}-${restartCount}`,
  });
}

function reportGuess(self: HollowSelf, { spec: { name } }: HollowContainer): void {
  const text = `the command of the container ${name} is not run on a hollow node, so its end and exit code are guessed`;
  reportOmission(self, { name: 'commands', subject: name, text });
}

/** Lets a running container become ready or exit. Returns when it changes next. */
function run(self: HollowSelf, { pod, stoppedMs }: HollowPod, container: HollowContainer, times: ContainerTimes) {
  const nowMs = self.monotonic();
  const graceMs = podGraceSeconds(pod) * 1000;
  const exitMs = container.startMs + times.exitMs;
  const endMs = Math.min(exitMs, (stoppedMs ?? never) + Math.min(times.stopMs, graceMs));
  if (endMs <= nowMs) {
    const exitCode = endMs === exitMs ? times.exitCode : times.stopMs > graceMs ? 137 : times.stopCode;
    exit(self, pod, container, { exitCode, reason: exitCode === 0 ? 'Completed' : 'Error' }, stoppedMs !== undefined);
    return container.status.state?.waiting === undefined ? never : container.startMs;
  }
  const readyMs = container.role === 'init' || container.status.ready ? never : container.startMs + times.readyMs;
  if (readyMs > nowMs) return Math.min(readyMs, endMs);
  change(container, { ready: true });
  return endMs;
}

/** Ends a container. If its policy restarts it, it waits for its back-off. */
function exit(
  self: HollowSelf,
  pod: Pod,
  container: HollowContainer,
  end: { exitCode: number; reason: string },
  isStopped: boolean,
): void {
  const { spec, role, status, backOff } = container;
  const nowMs = self.monotonic();
  const terminated = { finishedAt: toRfc3339(self.now()), ...end, ...status.state?.running };
  const isInitialized = role === 'init' && end.exitCode === 0;
  if (isStopped || isInitialized || !isRestartedAfter(pod.spec, spec, end.exitCode)) {
    change(container, { state: { terminated }, ready: isInitialized, started: false });
    return;
  }
  const waitMs = backOffLeftMs(backOff, nowMs, nowMs);
  const waiting = { reason: waitMs > 0 ? 'CrashLoopBackOff' : 'ContainerCreating' };
  container.startMs = nowMs + Math.max(waitMs, relistMs);
  const longestMs = self.state.input.config['max-container-restart-period'];
  container.backOff = nextBackOff(backOff, nowMs, container.startMs, longestMs);
  change(container, { state: { waiting }, lastState: { terminated }, ready: false, started: false });
}

function change(container: HollowContainer, fields: Partial<ContainerStatus>): void {
  container.status = copyWith(container.status, fields);
}
