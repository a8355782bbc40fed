/** The faults that a container takes in any state, so that they are in force from its first call on. */

import { volumePathOf } from '../../../../kernel/files/mounts.ts';
import { acknowledge, wakeWriter } from '../../../../kernel/sockets/stream-flow.ts';
import { reportOmission } from '../../../../protocol/assumptions.ts';
import type {
  BuffersShrink,
  GoroutinesInterleave,
  KillArm,
  ReadsSplit,
  VolumesFill,
} from '../../../../protocol/messages/container.ts';
import { programOf } from '../../../programs/process-plan.ts';
import { hostOf } from './sockets/stream-host.ts';
import type { AppContainerSelf, AppContainerState } from './state.ts';

/** Lets the container die after some more file calls. Of two such faults the earlier one kills it. */
export function armKill({ state }: AppContainerSelf, { body }: KillArm): void {
  state.fileCallsLeft = Math.min(state.fileCallsLeft ?? body.afterFileCalls, body.afterFileCalls);
}

/** Counts a call that has changed a file. Returns whether the container is killed after it. */
export function countFileCall(self: AppContainerSelf, call: string, path: string): boolean {
  const { state } = self;
  const { pod, config } = state.input;
  if (state.fileCallsLeft === undefined || volumePathOf(config, path) === undefined) return false;
  if (--state.fileCallsLeft !== 0) return false;
  self.report({ type: 'container.killed-after-call', pod, container: config.name, call: `${call} ${path}` });
  self.raise({ type: 'process.exit', body: { exitCode: 137 } });
  return true;
}

/** Fills some more volumes, or gives all their room back. */
export function fillVolumes(self: AppContainerSelf, { body: { volumes } }: VolumesFill): void {
  const { state } = self;
  const { config, workload } = state.input;
  state.fullVolumes = volumes && [...(state.fullVolumes ?? []), ...volumes];
  for (const { to } of programOf(config, workload).writes ?? []) {
    const text = `the container ${config.name} goes on writing to ${to}, since only programs with real files notice a filled volume`;
    if (isFull(state, to)) reportOmission(self, { name: 'disks', subject: to, text, isMinor: true });
  }
}

/** Sets how long the goroutines of a Go program can be held, or ends that fault. */
export function interleave({ state }: AppContainerSelf, { body }: GoroutinesInterleave): void {
  state.interleaveMs = body.byMs;
}

export function splitReads({ state }: AppContainerSelf, { body }: ReadsSplit): void {
  state.splitsReads = body.isOn;
}

/** Limits the buffers of all streams, or ends that fault. Their peers learn the new windows. */
export function shrinkBuffers(self: AppContainerSelf, { body }: BuffersShrink): void {
  self.state.bufferBytesMax = body.toBytes;
  for (const socket of self.state.sockets?.values() ?? []) {
    if (socket.stream?.peer === 'stream') acknowledge(hostOf(self), socket, 'window');
    if (socket.stream !== undefined) wakeWriter(hostOf(self), socket, socket.stream);
  }
}

/** Returns whether a path is in a volume that a fault has filled. */
export function isFull({ fullVolumes, input }: AppContainerState, path: string): boolean {
  return fullVolumes?.includes(volumePathOf(input.config, path)?.volume ?? '') === true;
}
