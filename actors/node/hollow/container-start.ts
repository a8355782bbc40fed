/** The start of a container on a hollow node: its image, the kubelet's checks, and its launch time. */

import { findRootError, reportedUserOf } from '../../../kernel/files/users.ts';
import type { ContainerProgram } from '../../../protocol/container-program.ts';
import type { ContainerConfig } from '../../../protocol/messages/cri.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { findStartError } from '../../programs/start-errors.ts';
import { containerConfig } from '../pod/container-worker/config/container-config.ts';
import { listeningPorts } from '../pod/container-worker/config/listening-ports.ts';
import { isTask, readProgram } from '../pod/container-worker/start.ts';
import { misconfigured } from '../pod/container-worker/start-messages.ts';
import { userOf, type WaitingReason } from '../pod/status/container-status.ts';
import { drawLaunchError, drawLaunchMs } from '../runtime/launch.ts';
import { changeStatus, exitContainer, showResources } from './container-run.ts';
import { timesOf, withKwokEnd } from './container-times.ts';
import { recordPodEvent } from './events.ts';
import { findImage, obtainImage } from './images.ts';
import { hasOwnMounts, reportProgramOmissions } from './omissions.ts';
import type { HollowContainer, HollowPod, HollowSelf, PulledImage } from './state.ts';

const never = Number.POSITIVE_INFINITY;
const noMounts = { files: {}, volumes: {}, images: {} };

/** Containers outlive a crash of the kubelet, but not a reboot, so their ids have the boot. */
export function idPrefix({ boot }: HollowSelf): string {
  return `hollow://${boot}-`;
}

/** Takes a start as far as it gets now. Returns when it goes on, or undefined once it has succeeded or failed. */
export function startContainer(self: HollowSelf, played: HollowPod, container: HollowContainer): number | undefined {
  const { pod } = played;
  const isNew = container.image === undefined;
  const image = container.image ?? obtainImage(self, pod, container);
  if ('untilMs' in image)
    return image.waiting ? block(self, pod, container, image.waiting, image.untilMs) : image.untilMs;
  const config = configOf(played, container);
  if (typeof config === 'string')
    return block(self, pod, container, { reason: 'CreateContainerConfigError', message: config }, never);
  const rootError = findRootError(config, image.workload);
  if (rootError !== undefined) return block(self, pod, container, misconfigured(pod, config.name, rootError), never);
  if (isNew) recordPodEvent(self, { pod, container }, 'Normal', 'Created', 'Container created');
  if (isNew && container.status.containerID === undefined) {
    const launchMs = drawLaunchMs({ config, workload: image.workload }, () => self.random()) ?? 0;
    container.startMs = played.startedMs + launchMs;
  }
  container.image = container.startMs > self.monotonic() ? image : undefined;
  if (container.image !== undefined) return container.startMs;
  launch(self, played, container, config, image);
  return undefined;
}

function block(
  self: HollowSelf,
  pod: Pod,
  container: HollowContainer,
  waiting: WaitingReason,
  untilMs: number,
): undefined {
  const isOfConfig = waiting.reason === 'CreateContainerConfigError';
  recordPodEvent(
    self,
    { pod, container },
    'Warning',
    'Failed',
    `Error: ${isOfConfig ? waiting.message : waiting.reason}`,
  );
  container.startMs = untilMs;
  changeStatus(container, { state: { waiting } });
}

/** Returns what a runtime would get, without environment and mounts, or the error in the pod's description. */
function configOf(played: HollowPod, { spec, role }: HollowContainer): ContainerConfig | string {
  const workload = readProgram(played.pod, spec, role);
  if (typeof workload === 'string') return workload;
  const config = containerConfig(played.spec, spec, listeningPorts(played.pod, spec), 0, {}, noMounts);
  if (workload !== undefined) config.workload = workload;
  if (role === 'init') config.isInit = true;
  else if (role === 'main' && isTask(played.pod, spec)) config.isTask = true;
  return config;
}

function launch(
  self: HollowSelf,
  played: HollowPod,
  container: HollowContainer,
  config: ContainerConfig,
  { imageId, workload }: PulledImage,
): void {
  const { pod } = played;
  const { name, containerID, restartCount: before } = container.status;
  const restartCount = containerID === undefined ? 0 : before + 1;
  const user = reportedUserOf(config, workload);
  container.startMs = self.monotonic();
  container.usage &&= undefined;
  changeStatus(container, {
    state: { running: { startedAt: toRfc3339(self.now()) } },
    restartCount,
    image: config.image,
    imageID: imageId,
    containerID: `${idPrefix(self)}${pod.metadata.uid}-${name}-${restartCount}`,
    user: user === undefined ? userOf(pod.spec, container.spec) : { linux: user },
  });
  showResources(container);
  // A command may lie in a volume, and none is mounted here.
  const checked = hasOwnMounts(container.spec) ? { ...config, workload: config.workload ?? {} } : config;
  const message =
    findStartError({ config: checked, workload }) ?? drawLaunchError({ config, workload }, () => self.random());
  if (message === undefined) {
    recordPodEvent(self, { pod, container }, 'Normal', 'Started', 'Container started');
    planRun(self, played, container, config, workload);
    return;
  }
  recordPodEvent(self, { pod, container }, 'Warning', 'Failed', `Error: ${message}`);
  exitContainer(self, pod, container, { exitCode: 128, reason: 'StartError', message }, false);
}

function planRun(
  self: HollowSelf,
  { pod, startedMs, containers }: HollowPod,
  container: HollowContainer,
  config: ContainerConfig,
  image: ContainerProgram,
): void {
  const times = timesOf(container.spec, config, image, container.startMs - startedMs);
  container.times = config.isTask ? withKwokEnd(times, pod, () => self.random()) : times;
  reportProgramOmissions(self, container, containers);
}

/** Finds the times of a container that an earlier kubelet has started. */
export function adoptContainer(self: HollowSelf, played: HollowPod, container: HollowContainer): void {
  const config = configOf(played, container);
  if (typeof config === 'string') return;
  planRun(self, played, container, config, findImage(self, config.image)?.pulled?.workload ?? {});
}
