/** What the node's processor does for a container: requests, the start of the program, and commands. */

import type { ContainerProgram } from '../../../../protocol/container-program.ts';
import type { UsageDescribe } from '../../../../protocol/messages/container.ts';
import type { ProcessorMeasured, WorkDone } from '../../../../protocol/messages/system.ts';
import type { ServedRequest } from '../../../programs/built-in-program.ts';
import { type Kernel, tellRunning } from './kernel.ts';
import type { Purpose } from './purpose.ts';
import type { AppContainerSelf, WorkPurpose } from './state.ts';

/** The part of the time until a program listens that it needs the processor, if nothing else is known. */
const startupPart = 0.2;

/** Begins work. It is finished `thenMs` after the processor has done it. */
export function beginWork(self: AppContainerSelf, ms: number, thenMs: number, purpose: WorkPurpose): void {
  self.processor.begin({ group: self.state.input.containerId, ms, thenMs, note: purpose });
}

/** Begins the start of the program, which takes longer than planned if it gets too little of the processor. */
export function beginStartup(self: AppContainerSelf): void {
  const { plan, startedMs } = self.state;
  const restMs = Math.max(0, startedMs + (plan?.startupMs ?? 0) - self.monotonic());
  const workMs = startupWorkMs(plan?.workload ?? {}, restMs);
  beginWork(self, workMs, Math.max(0, restMs - workMs), 'startup');
}

/** Returns the CPU time that a program needs to start, if so many ms of its start are left. */
export function startupWorkMs({ startupMs = 500, startupCpuMs }: ContainerProgram, restMs: number): number {
  return startupCpuMs ?? Math.min(restMs, startupMs * startupPart);
}

/** Returns whether the end of some work is that of the program's start. */
export function isStartup(_: AppContainerSelf, { note }: WorkDone): boolean {
  return note === 'startup';
}

/** Begins the task of a program that ends when it has computed enough. */
export function beginTask(self: AppContainerSelf): void {
  const { taskCpuMs } = self.state.plan?.workload ?? {};
  if (taskCpuMs !== undefined) beginWork(self, taskCpuMs, 0, 'task');
}

/** Stops all requests in progress, and returns them. */
export function stopRequests(self: AppContainerSelf): ServedRequest[] {
  return self.processor.cancelAll((work) => requestOf(work) !== undefined).map(requestOf) as ServedRequest[];
}

/** Returns the request that some work is for, if it is for one. */
export function requestOf(work: unknown): ServedRequest | undefined {
  const note = (work as Partial<Purpose> | undefined)?.note as Partial<ServedRequest> | undefined;
  return note?.packet === undefined ? undefined : (note as ServedRequest);
}

/** Sets what the process always uses, with the endless loops of its programs. */
export function setIdleLoad(kernel: Kernel): void {
  const { self } = kernel;
  const { input, plan } = self.state;
  let cores = (plan?.workload.idleCpuMilli ?? 1) / 1000;
  for (const busyCores of tellRunning(kernel, 'busyCores').flat()) cores += busyCores;
  self.processor.setLoad(input.containerId, cores);
}

/** Leaves the processor to the others when the process ends. */
export function leaveProcessor(self: AppContainerSelf): void {
  self.processor.cancelAll(() => true);
  self.processor.setLoad(self.state.input.containerId, 0);
}

/** Asks for what the container has used. */
export function measureUsage(self: AppContainerSelf, question: UsageDescribe): void {
  self.processor.measure(self.state.input.containerId, question);
}

/** Returns the mean use in millicores since the last question, and all of it in core-milliseconds. */
export function takeUsage(self: AppContainerSelf, { body }: ProcessorMeasured): { cpuMilli: number; usedMs: number } {
  const { state } = self;
  const now = self.monotonic();
  const { usedMs } = body;
  const last = state.usage ?? { atMs: state.startedMs, usedMs: 0 };
  const cpuMilli = now > last.atMs ? ((usedMs - last.usedMs) * 1000) / (now - last.atMs) : 0;
  state.usage = { atMs: now, usedMs };
  return { cpuMilli, usedMs };
}
