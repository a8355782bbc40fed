/** New limits of a running container, after its pod was resized. */

import type { ContainerUpdate, ContainerUpdated, CriRefused } from '../../../../protocol/messages/cri.ts';
import { processorGroupOf } from '../processor-group.ts';
import type { Kernel } from './kernel.ts';
import { memoryBytes } from './memory.ts';

/** Sets the limits. As the kubelet, it refuses a memory limit that would kill the program at once. */
export function updateResources(kernel: Kernel, event: ContainerUpdate): void {
  const { self } = kernel;
  const { state } = self;
  const { config } = state.input;
  const { resources, containerId } = event.body;
  const before = config.resources.memoryLimitBytes;
  const limit = resources.memoryLimitBytes;
  const used = Math.round(memoryBytes(kernel));
  if (limit !== undefined && limit < (before ?? Number.POSITIVE_INFINITY) && used >= limit) {
    const attempt = `attempting to set container "${config.name}" memory limit (${limit}) below current usage (${used})`;
    const message = `cannot decrease memory limits: ${attempt}`;
    self.reply<CriRefused>(event, 'cri.refused', { code: 'ResizeError', message });
    return;
  }
  state.input = { ...state.input, config: { ...config, resources } };
  self.processor.setGroup(containerId, processorGroupOf(resources));
  self.raise({ type: 'memory.reckoned' });
  self.reply<ContainerUpdated>(event, 'container.updated', { containerId });
}
