/** The node's memory, as its kernel accounts for it: what its containers use, and when that will be too much. */

import type { MemoryGrew, MemoryGrowth } from '../../../protocol/messages/container.ts';
import type { MemoryThreshold, SignalObservations } from '../../../protocol/messages/cri.ts';
import { bytesAt } from '../container/app/growth.ts';
import type { NodeMemory, RuntimeSelf } from './state.ts';

/** Sets what the kubelet knows of the node. */
export function setMemoryThreshold(self: RuntimeSelf, threshold: MemoryThreshold): void {
  const { memory } = self.state;
  const { capacityBytes, podsBytes = capacityBytes, thresholdBytes = memory.thresholdBytes } = threshold;
  Object.assign(memory, { capacityBytes, podsBytes, thresholdBytes });
  // A kubelet that has just started hears of a shortage that its predecessor knew.
  memory.isShort = false;
  self.raise({ type: 'memory.reckoned' });
}

/** Handles a change of a container's memory growth. */
export function handleMemoryGrowth(self: RuntimeSelf, { body }: MemoryGrew): void {
  recordMemoryGrowth(self, body.containerId, body.memory);
}

/** Records how a container's memory grows from now on. */
export function recordMemoryGrowth(self: RuntimeSelf, containerId: string, growth: MemoryGrowth): void {
  const { containers, memory } = self.state;
  const container = containers.get(containerId);
  if (container === undefined || container.isEnding || container.record.status.state === 'exited') return;
  memory.growths.set(containerId, growth);
  if (memory.capacityBytes > 0) self.raise({ type: 'memory.reckoned' });
}

/** Forgets the memory of a container that has ended. */
export function freeMemory(self: RuntimeSelf, containerId: string): void {
  if (self.state.memory.growths.delete(containerId)) self.raise({ type: 'memory.reckoned' });
}

/** What all containers use, and what those will need that still start up. */
export interface MemoryUse {
  usedBytes: number;
  bytesPerSecond: number;
  startingBytes: number;
  /** When the next of them has started up. */
  startsMs: number;
}

/** Sums the memory of all containers. */
export function sumMemory({ growths }: NodeMemory, nowMs: number): MemoryUse {
  const use = { usedBytes: 0, bytesPerSecond: 0, startingBytes: 0, startsMs: Number.POSITIVE_INFINITY };
  for (const growth of growths.values()) {
    use.bytesPerSecond += growth.bytesPerSecond;
    if (growth.sinceMs <= nowMs + toleranceMs) use.usedBytes += bytesAt(growth, nowMs);
    else {
      use.startingBytes += growth.bytes;
      use.startsMs = Math.min(use.startsMs, growth.sinceMs);
    }
  }
  return use;
}

/** The ms by which a timer may come early because of rounding. */
export const toleranceMs = 0.001;

/** Returns how many bytes are left. */
export function leftOf(capacityBytes: number, { usedBytes }: MemoryUse): number {
  return Math.max(0, Math.floor(capacityBytes - usedBytes));
}

/** Returns when more than some spare bytes are used, or an earlier moment at which that is not certain yet. */
export function crossingMs(use: MemoryUse, spareBytes: number, nowMs: number): number {
  const { bytesPerSecond, startingBytes, startsMs } = use;
  const isDecidedByStart = startingBytes > spareBytes;
  const growingBytes = Math.max(0, isDecidedByStart ? spareBytes : spareBytes - startingBytes);
  // One byte and 1 ms are added, so that the limit is really crossed then.
  const grownMs =
    bytesPerSecond > 0 ? nowMs + ((growingBytes + 1) / bytesPerSecond) * 1000 + 1 : Number.POSITIVE_INFINITY;
  return isDecidedByStart ? Math.min(startsMs, grownMs) : grownMs;
}

/** Returns what is left for the eviction signals about memory. */
export function observeMemory(self: RuntimeSelf): SignalObservations {
  const { memory } = self.state;
  if (memory.capacityBytes === 0) return {};
  const use = sumMemory(memory, self.monotonic());
  const observe = (capacity: number) => ({ available: leftOf(capacity, use), capacity });
  return {
    'memory.available': observe(memory.capacityBytes),
    'allocatableMemory.available': observe(memory.podsBytes),
  };
}
