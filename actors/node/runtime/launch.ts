/** What chance decides about the start of a container: how long it takes, and whether it fails. */

import type { ContainerProgram } from '../../../protocol/container-program.ts';
import type { ContainerConfig } from '../../../protocol/messages/cri.ts';

/** A container, and the program of its image. */
interface Launched {
  readonly config: ContainerConfig;
  readonly workload: ContainerProgram;
}

/** Draws the least ms from the start of a pod to that of its container; undefined if none are described. */
export function drawLaunchMs({ config, workload }: Launched, random: () => number): number | undefined {
  const leastMs = config.workload?.launchMs ?? workload.launchMs;
  const mostMs = config.workload?.launchMsMax ?? workload.launchMsMax;
  if (mostMs === undefined) return leastMs;
  return (leastMs ?? 0) + random() * (mostMs - (leastMs ?? 0));
}

/** Draws whether a start fails. Returns the message if it does. */
export function drawLaunchError({ config, workload }: Launched, random: () => number): string | undefined {
  const rate = config.workload?.launchErrorRate ?? workload.launchErrorRate ?? 0;
  return rate > 0 && random() < rate ? `failed to create containerd task: launchErrorRate is ${rate}` : undefined;
}
