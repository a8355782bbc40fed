/** What a kubelet says about the start of a container, in events and in the container's status. */

import { formatDuration } from '../../../../protocol/flags.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import type { WaitingReason } from '../status/container-status.ts';
import { imageNameError } from './image-name.ts';
import { podTitle } from './state.ts';

/** The messages of the events about an image. */
export const imageMessages = {
  present: (image: string) => `Container image "${image}" already present on machine and can be accessed by the pod`,
  pulling: (image: string) => `Pulling image "${image}"`,
  pulled: (image: string, pullMs: number, waitedMs: number, sizeBytes: number) =>
    `Successfully pulled image "${image}" in ${formatDuration(Math.round(pullMs))} (${formatDuration(Math.round(waitedMs))} including waiting). Image size: ${sizeBytes} bytes.`,
  failed: (image: string, error: string) => `Failed to pull image "${image}": ${error}`,
  backOff: (image: string) => `Back-off pulling image "${image}"`,
};

/** Returns why a container waits whose image has an invalid name; undefined for a valid one. */
export function findInvalidName(image: string): Required<WaitingReason> | undefined {
  const error = imageNameError(image);
  if (error === undefined) return undefined;
  const message = `Failed to apply default image tag "${image}": couldn't parse image name "${image}": ${error}`;
  return { reason: 'InvalidImageName', message };
}

/** Returns why a container waits whose image is missing and may not be pulled. */
export function neverPulled(image: string): Required<WaitingReason> {
  return {
    reason: 'ErrImageNeverPull',
    message: `Container image "${image}" is not present with pull policy of Never`,
  };
}

/** Returns why a container waits for which the runtime has found an error in its configuration. */
export function misconfigured(pod: Pod, name: string, error: string): Required<WaitingReason> {
  return { reason: 'CreateContainerConfigError', message: `${error} (pod: "${podTitle(pod)}", container: ${name})` };
}

/** Returns the message of the event about a crash back-off, and why the container waits. */
export function describeCrashLoop(
  pod: Pod,
  name: string,
  backOffMs: number,
): { event: string; waiting: WaitingReason } {
  const title = podTitle(pod);
  const message = `back-off ${formatDuration(backOffMs)} restarting failed container=${name} pod=${title}`;
  const event = `Back-off restarting failed container ${name} in pod ${title}`;
  return { event, waiting: { reason: 'CrashLoopBackOff', message } };
}
