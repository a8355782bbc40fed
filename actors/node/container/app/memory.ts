/** The memory of a container's program: its own, and that of its work, such as the requests in progress. */

import { isInMemory } from '../../../../kernel/files/mounts.ts';
import { reportOmission } from '../../../../protocol/assumptions.ts';
import type { MemoryGrew, MemoryGrowth } from '../../../../protocol/messages/container.ts';
import type { ProgramStart } from '../../../programs/executable.ts';
import { findHeapUse } from '../../../programs/java-heap.ts';
import { baseMemoryBytes, type ProcessPlan } from '../../../programs/process-plan.ts';
import { bytesAt } from './growth.ts';
import { type Kernel, runningWith } from './kernel.ts';
import type { AppContainerSelf, AppContainerState } from './state.ts';

/** By how much the memory of work must change until the runtime hears of it. */
const reportStepBytes = 16 * 1024 * 1024;

/** Returns the memory that a program uses from its start. A heap that may not fit is named among the run's assumptions. */
export function startMemoryBytes(self: AppContainerSelf, plan: ProcessPlan, start: ProgramStart | undefined): number {
  const { config } = self.state.input;
  const { bytes, riskyFlag } = plan.handlesTerm ? findHeapUse(config, plan.workload, start) : {};
  if (riskyFlag !== undefined) {
    const text = `the container ${config.name} is assumed to fit its memory limit, but with ${riskyFlag} a JVM may be OOMKilled as its heap fills`;
    reportOmission(self, { name: 'memory', subject: config.name, text });
  }
  return bytes ?? baseMemoryBytes(plan.workload, config.resources.memoryLimitBytes);
}

/** Returns the size of the large files that the container has written to file systems in memory. */
function memoryFileBytes({ largeFiles, input }: AppContainerState): number {
  let sum = 0;
  for (const [path, bytes] of largeFiles ?? []) if (isInMemory(input.config, path)) sum += bytes;
  return sum;
}

/** Names the files in memory that a container leaves behind, which a real pod goes on paying for. */
export function reportLeftFiles(self: AppContainerSelf): void {
  if (memoryFileBytes(self.state) === 0) return;
  const { name } = self.state.input.config;
  const text = `the files that the container ${name} has left in memory no longer count once it has ended; they would count against its pod`;
  reportOmission(self, { name: 'memory', subject: name, text });
}

/** Returns the bytes of memory that the process uses now. */
export function memoryBytes(kernel: Kernel): number {
  const { self } = kernel;
  return bytesAt(self.state.growth, self.monotonic()) + workBytes(kernel);
}

/** Returns the memory of the requests in progress and of files, and what the programs say that they use. */
function workBytes(kernel: Kernel): number {
  const { state } = kernel.self;
  const { active, plan, programs, largeFiles, growth } = state;
  let bytes = active * (plan?.workload.memoryBytesPerRequest ?? 0);
  // The base memory of a container with only a shell is a guess, which files fill first.
  if (largeFiles !== undefined) bytes += Math.max(0, memoryFileBytes(state) - (plan?.handlesTerm ? 0 : growth.bytes));
  if (programs === undefined) return bytes;
  for (const program of runningWith(kernel, 'memoryBytes'))
    bytes += program.memoryBytes?.(kernel.processOf(program)) ?? 0;
  return bytes;
}

/** Kills the process if it uses more memory than its limit, with all its work. Returns whether it does. */
export function enforceMemoryLimit(kernel: Kernel): boolean {
  const { self } = kernel;
  const limit = self.state.input.config.resources.memoryLimitBytes;
  if (limit === undefined || memoryBytes(kernel) <= limit) return false;
  self.raise({ type: 'process.exit', body: { exitCode: 137, reason: 'OOMKilled' } });
  return true;
}

/** Sets the memory growth from now on, and reports it to the runtime. */
export function setMemoryGrowth(kernel: Kernel, growth: MemoryGrowth): void {
  kernel.self.state.growth = growth;
  reportMemoryGrowth(kernel);
}

/** Reports the memory growth to the runtime, with the memory of the work. */
export function reportMemoryGrowth(kernel: Kernel): void {
  const { self } = kernel;
  const { state } = self;
  const { containerId } = state.input;
  const { bytes, bytesPerSecond, sinceMs } = state.growth;
  state.reportedWorkBytes = workBytes(kernel);
  const memory = { bytes: bytes + state.reportedWorkBytes, bytesPerSecond, sinceMs };
  self.send<MemoryGrew>(state.input.runtime, 'memory.grew', { containerId, memory });
}

/** Reports the memory growth after the work has changed, if that makes a difference to the node. */
export function reportWorkMemory(kernel: Kernel): void {
  const { reportedWorkBytes } = kernel.self.state;
  if (Math.abs(workBytes(kernel) - reportedWorkBytes) >= reportStepBytes) reportMemoryGrowth(kernel);
}
