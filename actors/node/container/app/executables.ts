/** The executables of an image that run in a container: each run is a program of its own, with its own state. */

import type { ContainerInput } from '../../../../protocol/messages/container.ts';
import type { LogLine } from '../../../../protocol/messages/streaming.ts';
import type { Invocation, RunningExecutable } from '../../../programs/executable.ts';
import { type Kernel, ownerOf } from './kernel.ts';
import { dropCall } from './outgoing-calls.ts';
import type { Purpose } from './purpose.ts';
import { closeSockets } from './sockets/socket-calls.ts';
import { type AppContainerSelf, addTask } from './state.ts';

/** Gives a container its image's entry point, and the default arguments if it has none, as the runtime does. */
export function withEntrypoint(input: ContainerInput): ContainerInput {
  const { config, workload } = input;
  const { entrypoint = [], cmd } = workload;
  if (config.workload !== undefined || config.command?.length || (workload.entrypoint ?? cmd) === undefined)
    return input;
  const args = config.args?.length ? config.args : (cmd ?? []);
  return {
    ...input,
    config: { ...config, ...(entrypoint.length > 0 ? { command: entrypoint, args } : { command: args, args: [] }) },
  };
}

/** Adds a run of an executable. Without a parent it is the container's first process. */
export function addExecutable(
  { state }: AppContainerSelf,
  invocation: Invocation,
  parent?: Purpose,
): RunningExecutable {
  state.executableCount = (state.executableCount ?? 0) + 1;
  const name = `${invocation.program} ${state.executableCount}`;
  const running: RunningExecutable = { ...invocation, name, parent, printed: [], exitCode: undefined, isNoticed: true };
  state.executables ??= new Map();
  state.executables.set(name, running);
  return running;
}

/** Calls the first handler of an executable. */
export function startExecutable(kernel: Kernel, name: string): void {
  const program = ownerOf(kernel, { program: name });
  program.onStart?.(kernel.processOf(program));
}

/** Keeps the output of an executable for the program that has started it. */
export function printForParent(
  self: AppContainerSelf,
  running: RunningExecutable,
  stream: LogLine['stream'],
  text: string,
): void {
  running.printed.push({ stream, text });
  wakeParent(self, running);
}

/** Keeps the exit code of an executable for the program that has started it. */
export function exitForParent(self: AppContainerSelf, running: RunningExecutable, exitCode: number): void {
  running.exitCode ??= exitCode;
  wakeParent(self, running);
}

function wakeParent(self: AppContainerSelf, running: RunningExecutable): void {
  if (running.isNoticed || running.parent === undefined) return;
  running.isNoticed = true;
  addTask(self, { at: self.monotonic(), kind: 'timer', ...running.parent });
}

/** Gives SIGTERM to an executable's handler. Returns false if it has none. */
export function terminateExecutable(kernel: Kernel, { program, name }: RunningExecutable): boolean {
  const { onSignal } = kernel.programs.load(program) ?? {};
  onSignal?.(kernel.processOf({ name }), 'SIGTERM');
  return onSignal !== undefined;
}

/** Removes an executable with all that it waits for. The requests that it has not answered are reset. */
export function removeExecutable(kernel: Kernel, { name, held }: RunningExecutable): void {
  const { self } = kernel;
  const { state } = self;
  const process = kernel.processOf(kernel.programs.front);
  state.executables?.delete(name);
  delete state.programs?.[name];
  state.due = state.due.filter((task) => task.kind !== 'timer' || task.program !== name);
  self.processor.cancelAll((work) => (work as Partial<Purpose> | undefined)?.program === name);
  for (const call of state.outgoing?.values() ?? []) if (call.purpose.program === name) dropCall(self, call);
  for (const id of held ?? []) {
    const request = state.held?.get(id);
    if (request !== undefined) process.sendResponse(request, 0, { kind: 'reset', reason: 'refused' });
  }
  closeSockets(self, ({ program }) => program === name);
  process.updateMemory();
}
