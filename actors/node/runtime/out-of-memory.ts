/** The kernel's view of the node: when memory or process IDs are short, and whom it kills when no memory is left. */

import { bytesAt } from '../container/app/growth.ts';
import { killContainer } from './container-end.ts';
import { crossingMs, freeMemory, leftOf, sumMemory, toleranceMs } from './node-memory.ts';
import { msUntilFewProcesses, observeProcesses } from './processes.ts';
import type { RuntimeContainer, RuntimeSelf } from './state.ts';
import { notifyExhausted, notifyMemory, notifyProcesses } from './watchers.ts';

/** Finds out whether memory is short or full, and when it will be. The kubelet is told once when it gets short. */
export function judgeMemory(self: RuntimeSelf): void {
  const { memory } = self.state;
  if (memory.capacityBytes === 0) return;
  const now = self.monotonic();
  const use = sumMemory(memory, now);
  const wasShort = memory.isShort;
  memory.isShort = leftOf(memory.capacityBytes, use) < memory.thresholdBytes;
  memory.isFull = use.usedBytes > memory.podsBytes;
  const spareBytes = memory.podsBytes - use.usedBytes;
  const untilShortBytes = leftOf(memory.capacityBytes, use) - memory.thresholdBytes;
  memory.crossesMs = crossingMs(use, memory.isShort ? spareBytes : Math.min(spareBytes, untilShortBytes), now);
  if (memory.isShort && !wasShort) notifyMemory(self, leftOf(memory.capacityBytes, use));
}

/** Finds out whether process IDs are short, and when they will be. Without a threshold nobody wants to know. */
export function judgeProcesses(self: RuntimeSelf): void {
  const { processes } = self.state;
  const { threshold } = processes.limits;
  const { available } = (threshold === undefined ? undefined : observeProcesses(self)['pid.available']) ?? {};
  if (threshold === undefined || available === undefined) return;
  const wasShort = processes.isShort;
  processes.isShort = available < threshold;
  const untilMs = processes.isShort ? Number.POSITIVE_INFINITY : msUntilFewProcesses(self, available - threshold);
  processes.shortMs = self.monotonic() + untilMs;
  if (processes.isShort && !wasShort) notifyProcesses(self, available);
}

/** Returns when the kernel must look again, in ms on the monotonic clock. */
function nextCrossingMs({ state }: RuntimeSelf): number {
  return Math.min(state.memory.crossesMs, state.processes.shortMs);
}

/** Returns whether something gets short or full if nothing changes. */
export function isFilling(self: RuntimeSelf): boolean {
  return Number.isFinite(nextCrossingMs(self));
}

/** Returns the ms until something gets short or full. */
export function msUntilCrossing(self: RuntimeSelf): number {
  return Math.max(0, nextCrossingMs(self) - self.monotonic());
}

/** Kills a container as the kernel's `oom_badness` chooses it: by the memory that it uses, and its adjustment. */
export function killForMemory(self: RuntimeSelf): void {
  const { memory, containers } = self.state;
  const now = self.monotonic();
  let victim: string | undefined;
  let highest = Number.NEGATIVE_INFINITY;
  for (const [id, growth] of memory.growths) {
    if (growth.sinceMs > now + toleranceMs) continue;
    const { oomScoreAdj = 0 } = containers.get(id)?.record.config ?? {};
    const score = bytesAt(growth, now) + (oomScoreAdj * memory.podsBytes) / 1000;
    // Of several with the same score, the youngest is killed.
    if (score >= highest) {
      victim = id;
      highest = score;
    }
  }
  const container = victim === undefined ? undefined : containers.get(victim);
  if (container === undefined) return;
  killContainer(self, container, 'OOMKilled');
  // At the limit of all pods the system itself has memory left.
  if (memory.podsBytes >= memory.capacityBytes) notifyExhausted(self, processOf(container));
  freeMemory(self, container.record.status.containerId);
}

/** Returns the name of a container's process, which the kernel cuts after 15 characters, and a number for it. */
function processOf({ record }: RuntimeContainer): { process: string; pid: number } {
  const { config, status } = record;
  const path = config.command?.[0] ?? config.image;
  const [name = ''] = path.slice(path.lastIndexOf('/') + 1).split(/[:@]/, 1);
  return { process: name.slice(0, 15), pid: 1000 + (Number.parseInt(status.containerId.slice(0, 4), 16) >> 1) };
}
