/** The life cycle of a process: its plan, its resource usage and its end. */

import { reportOmission } from '../../../../protocol/assumptions.ts';
import { hasRealImage, unchangedProgramOf } from '../../../../protocol/container-program.ts';
import type {
  ProcessExited,
  ProcessStart,
  ProcessStarted,
  ProcessStatus,
  UsageDescribe,
  UsageDescribed,
  VolumesListed,
  VolumesRead,
} from '../../../../protocol/messages/container.ts';
import type { PortClose } from '../../../../protocol/messages/network.ts';
import type { ProcessorMeasured } from '../../../../protocol/messages/system.ts';
import { foldersOf } from '../../../../protocol/messages/volume-files.ts';
import type { Invocation, ProgramStart } from '../../../programs/executable.ts';
import { findDataOnDiskRoot } from '../../../programs/files/data-directories.ts';
import {
  commandOf,
  type ProcessPlan,
  planCommand,
  planProcess,
  programOf,
  scriptPlan,
} from '../../../programs/process-plan.ts';
import { findMissingPassword } from '../../../programs/stock-servers.ts';
import { mentionsVolume } from '../../../programs/volume-paths.ts';
import { systemCall } from '../system-call.ts';
import { addClaimedDisks } from './claimed-disks.ts';
import { leaveProcessor, setIdleLoad, takeUsage } from './cpu.ts';
import { addExecutable, startExecutable } from './executables.ts';
import { dataErrorOf, makeSubPaths, subPathMounts, writeErrorOf } from './file-store.ts';
import { saveFiles } from './file-writes.ts';
import { crossesAt } from './growth.ts';
import { type Kernel, tellAll, tellRunning } from './kernel.ts';
import * as log from './log.ts';
import { memoryBytes, reportLeftFiles, reportMemoryGrowth, startMemoryBytes } from './memory.ts';
import * as serving from './serve-requests.ts';
import { addMemoryVolumes, writeDataFiles, writesVolumeData } from './sized-volumes.ts';
import { openPort } from './sockets/listeners.ts';
import { closeSockets } from './sockets/socket-calls.ts';
import { type AppContainerSelf, timerToleranceMs } from './state.ts';
import { terminationMessage } from './termination-message.ts';
import { planFiles, reportFiles } from './written-files.ts';

/** Returns whether a user's program runs in the container, at once or after its command. */
export function hasLoadedProgram({ state: { input } }: AppContainerSelf): boolean {
  const { program, executables } = programOf(input.config, input.workload);
  return (program ?? executables) !== undefined;
}

/** Returns whether the process may read its volumes from its start on. */
export function needsVolumes(self: AppContainerSelf): boolean {
  const { config, workload } = self.state.input;
  if (config.volumes === undefined) return false;
  return (
    hasLoadedProgram(self) ||
    subPathMounts(config).length > 0 ||
    writesVolumeData(self) ||
    findDataOnDiskRoot(config, programOf(config, workload)) !== undefined ||
    mentionsVolume(config, commandOf(config) ?? [])
  );
}

/** Asks for the contents of the volumes before the start. A user's program never starts without them. */
export function requestVolumes(self: AppContainerSelf): void {
  const { pause, config } = self.state.input;
  const options = hasLoadedProgram(self) ? systemCall : { deadlineMs: 10_000, retries: 4 };
  self.request<VolumesRead>(pause, 'volumes.read', foldersOf(config), options);
}

/** Starts the process: it plans the image's program, or launches the container's command. */
export function startProcess(kernel: Kernel, event: { type: string; body?: unknown }): void {
  const { self } = kernel;
  const { state } = self;
  const { config, workload } = state.input;
  if (event.type === 'volumes.listed') state.volumes = event.body as VolumesListed['body'];
  state.startedAt = self.now();
  state.startedMs = self.monotonic();
  if (event.type === 'volumes.listed') makeSubPaths(kernel);
  // A real image runs its command itself.
  const argv = hasRealImage(workload) ? undefined : commandOf(config);
  setPlan(kernel, argv === undefined ? planProcess(config, workload) : planCommand(workload, argv));
  if (argv !== undefined) tellAll(kernel, 'onLaunch', argv);
  if (state.question !== undefined) replyStarted(self, state.question);
  state.question = undefined;
  const refusal =
    findMissingPassword(config, programOf(config, workload)) ??
    (argv === undefined ? (dataErrorOf(kernel) ?? writeErrorOf(kernel)) : undefined);
  if (refusal === undefined) return;
  log.logOutput(self, 'stderr', `${refusal}\n`);
  self.raise({ type: 'process.exit', body: { exitCode: 1 } });
}

/** Starts the programs of a process that has started up. One that names a program which is not loaded fails. */
export function startPrograms(kernel: Kernel): void {
  const { self, programs } = kernel;
  const { executable, workload } = self.state.plan ?? {};
  const named = executable === undefined ? workload?.program : undefined;
  if (named !== undefined && programs.byName.get(named)?.isLoaded !== true) {
    const message = `the program ${named} is not loaded: only the workload of an image loads a module`;
    reportOmission(self, { name: 'programs', subject: named, text: `${message}, so its container fails` });
    log.writeLogLine(self, message, 'stderr');
    self.raise({ type: 'process.exit', body: { exitCode: 127 } });
    return;
  }
  for (const program of programs.all) {
    const process = kernel.processOf(program);
    if (program.runsIn?.(process) && !(executable && program.isLoaded)) program.onStart?.(process);
  }
  if (executable !== undefined) startExecutable(kernel, executable);
}

/** Lets the process become an executable or the image's program, after its command. */
export function becomeProgram(kernel: Kernel, invocation?: Invocation, start?: ProgramStart): void {
  const { self } = kernel;
  const { state } = self;
  const { config, workload } = state.input;
  // An executable listens only where it says.
  const own = invocation === undefined ? workload : { ports: [], ...workload, program: invocation.program };
  const plan = planProcess(config, own, self.monotonic() - state.startedMs, start);
  if (invocation === undefined) setPlan(kernel, plan, start);
  else if (invocation.program === unchangedProgramOf(workload)) setPlan(kernel, { ...plan, invocation });
  else setPlan(kernel, { ...plan, executable: addExecutable(self, invocation).name });
  // Until the start is confirmed, the runtime learns the plan from that reply.
  if (state.question !== undefined) return;
  log.replanOutput(self);
  reportMemoryGrowth(kernel);
  reportFiles(self);
  announcePlan(self);
}

/** Lets the process end with its command. */
export function endCommand(self: AppContainerSelf, exitCode: number): void {
  const { state } = self;
  state.plan = { ...scriptPlan, endsAfterMs: self.monotonic() - state.startedMs, exitCode, isWhole: true };
  if (state.question === undefined) announcePlan(self);
}

function announcePlan(self: AppContainerSelf): void {
  self.raise({ type: 'memory.reckoned' });
  self.raise({ type: 'plan.made' });
}

function setPlan(kernel: Kernel, plan: ProcessPlan, start?: ProgramStart): void {
  const { self } = kernel;
  const { state } = self;
  const { config } = state.input;
  state.plan = plan;
  setIdleLoad(kernel);
  state.growth = {
    bytes: startMemoryBytes(self, plan, start),
    bytesPerSecond: state.plan.workload.memoryGrowthBytesPerSecond ?? 0,
    // The node's kernel counts the memory from when the program has started up.
    sinceMs: state.startedMs + state.plan.startupMs,
  };
  state.files = planFiles(state.plan.workload.writes, config, self.monotonic());
  addMemoryVolumes(self);
  addClaimedDisks(self);
}

/** Replies that the process has started. */
export function replyStarted(self: AppContainerSelf, question: ProcessStart): void {
  const { startedAt, growth, files, input } = self.state;
  const body: ProcessStarted['body'] = { containerId: input.containerId, startedAt, memory: growth };
  if (files !== undefined) body.files = files;
  self.reply<ProcessStarted>(question, 'process.started', body);
}

/** Returns the status of the process. */
export function statusOf(self: AppContainerSelf): ProcessStatus {
  const containerState = self.state;
  const { startedAt, ended, input } = containerState;
  const { finishedAt = 0, exitCode = 0, reason = '', message = '' } = ended ?? {};
  const state = ended !== undefined ? 'exited' : startedAt > 0 ? 'running' : 'created';
  const status: ProcessStatus = {
    containerId: input.containerId,
    state,
    startedAt,
    finishedAt,
    exitCode,
    reason,
    message,
  };
  const processLog = ended === undefined ? undefined : log.storableLog(self);
  if (processLog !== undefined) status.log = processLog;
  return status;
}

/** Replies with the resource usage: the CPU used since the last request, and the current memory. */
export function replyUsage(kernel: Kernel, event: ProcessorMeasured): void {
  const { self } = kernel;
  const { cpuMilli, usedMs } = takeUsage(self, event);
  const body = { cpuMilli, memoryBytes: Math.round(memoryBytes(kernel)), usedCpuMs: usedMs, cpu: event.body };
  self.reply<UsageDescribed>(event.note as UsageDescribe, 'usage.described', body);
}

/** Requests the ports on which the program listens. */
export function openPorts(kernel: Kernel): void {
  const { self, programs } = kernel;
  const { plan } = self.state;
  // Only a user's program can tell whether a proxy has given up along with its client.
  const isTracked =
    programs.all.some(({ isLoaded }) => isLoaded) &&
    programs.all.some((program) => program.onClientGone && program.runsIn?.(kernel.processOf(program)));
  if (plan !== undefined && plan.ports.length > 0)
    log.writeLogLine(self, `listening on ${plan.ports.map((port) => `:${port}`).join(', ')}`);
  for (const port of plan?.ports ?? [])
    if (!self.state.listeners?.get(port)?.owner) openPort(self, port, undefined, isTracked);
}

/** Closes the program's ports, and ends its connections: all when the process has ended, else those without a request. */
export function closePorts(kernel: Kernel, hasAnswered = false): void {
  const { self } = kernel;
  const { input, plan, ended } = self.state;
  if (plan === undefined || (plan.ports.length === 0 && self.state.listeners === undefined)) return;
  const body: PortClose['body'] = { container: input.config.name };
  if (ended === undefined) self.state.isStopping = true;
  // A DNS server goes on to serve for a while.
  if (ended === undefined && shutdownMs(kernel) === lameDuckMs(kernel)) return;
  if (ended === undefined) body.connections = plan.workload.keepsConnections ? 'none' : 'idle';
  // The end of a connection must not overtake its last response.
  else if (hasAnswered) body.connections = 'idle';
  self.send<PortClose>(input.pause, 'port.close', body);
}

/** Names it among the run's assumptions if SIGTERM reaches the program only with some shells. */
export function reportAssumedTerm(self: AppContainerSelf): void {
  const { plan, input } = self.state;
  if (plan?.term !== 'assumed') return;
  const [subject = ''] = plan.argv ?? [];
  const text = `SIGTERM is assumed to reach ${subject} in the container ${input.config.name}; without "exec", a shell such as dash keeps it until the grace period ends`;
  reportOmission(self, { name: 'commands', subject, text });
}

/** Returns the ms from SIGTERM until the program has closed its ports. */
export function shutdownMs(kernel: Kernel): number {
  return kernel.self.state.plan?.workload.shutdownMs ?? (lameDuckMs(kernel) || 10);
}

function lameDuckMs(kernel: Kernel): number | undefined {
  return tellRunning(kernel, 'lameDuckMs')[0];
}

/** Returns when the process ends by itself or runs out of memory, in ms on the monotonic clock. Infinity is never. */
export function exitAt(kernel: Kernel): number {
  return Math.min(endsAt(kernel), outOfMemoryAt(kernel.self));
}

function endsAt(kernel: Kernel): number {
  const { plan, startedMs } = kernel.self.state;
  const { endsAfterMs = Number.POSITIVE_INFINITY } = plan ?? {};
  if (endsAfterMs === Number.POSITIVE_INFINITY || tellRunning(kernel, 'isBusy').includes(true))
    return Number.POSITIVE_INFINITY;
  return startedMs + endsAfterMs;
}

/** Returns when the process runs out of memory. Its base memory is fully used only when the program has started up. */
function outOfMemoryAt({ state }: AppContainerSelf): number {
  const { plan, growth, startedMs, input } = state;
  return Math.max(crossesAt(growth, input.config.resources.memoryLimitBytes), startedMs + (plan?.startupMs ?? 0));
}

/** Ends the process if its end is due. */
export function exitWhenDue(kernel: Kernel): void {
  const { self } = kernel;
  const now = self.monotonic() + timerToleranceMs;
  if (endsAt(kernel) <= now) self.raise({ type: 'process.exit', body: { exitCode: self.state.plan?.exitCode ?? 0 } });
  else if (outOfMemoryAt(self) <= now) {
    self.raise({ type: 'process.exit', body: { exitCode: 137, reason: 'OOMKilled' } });
  }
}

/** Records the exit of the process. */
export function recordExit(self: AppContainerSelf, exit: { exitCode: number; reason: string; message: string }): void {
  const { stdout, stderr } = self.state.openLines ?? {};
  log.closeOpenLines(self);
  logExit(self, exit);
  const own = terminationMessage(self, exit.exitCode, Boolean(stdout || stderr));
  const message = exit.message && own ? `${exit.message}: ${own}` : exit.message || own;
  self.state.ended = { finishedAt: self.now(), ...exit, message };
}

/** Logs the program's last line. Shells and tools have none, nor do killed processes. */
function logExit(
  self: AppContainerSelf,
  { exitCode, reason, message }: { exitCode: number; reason: string; message: string },
): void {
  const { plan, input, hasOwnLog } = self.state;
  if (hasOwnLog || (exitCode === 143 && plan?.workload.onSigterm === 'exit')) return;
  if (plan === undefined || plan.executable !== undefined || reason === 'OOMKilled' || exitCode === 137) return;
  if (commandOf(input.config) !== undefined && plan.startupMs === 0) return;
  if (exitCode === 0) log.writeLogLine(self, 'exiting');
  else log.writeLogLine(self, `fatal: ${message === '' ? `exit status ${exitCode}` : message}`, 'stderr');
}

/** Reports the exit to the runtime, again and again until the runtime stops this actor. */
export function reportExit(kernel: Kernel): void {
  const { self } = kernel;
  const { state } = self;
  const hasAnswered = state.isStopping === true && state.active === 0 && state.ended?.exitCode !== 137;
  tellRunning(kernel, 'onExit');
  closeSockets(self, () => true);
  state.sockets?.clear();
  serving.resetWork(kernel);
  log.endFollowing(self);
  tellRunning(kernel, 'afterExit', state.ended?.exitCode ?? 0);
  writeDataFiles(self);
  saveFiles(self, true);
  reportLeftFiles(self);
  state.programs = undefined;
  state.executables?.clear();
  state.due = [];
  leaveProcessor(self);
  closePorts(kernel, hasAnswered);
  const options = { deadlineMs: 3_600_000, retries: 720 };
  self.request<ProcessExited>(state.input.runtime, 'process.exited', statusOf(self), options);
}
