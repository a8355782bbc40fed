/** The scheduled tasks of a container's process, and the ends of what its programs wait for. */

import type { WithNote } from '../../../../protocol/message.ts';
import type { VolumesListed, VolumeWritten } from '../../../../protocol/messages/container.ts';
import type { RequestExpired, WorkDone } from '../../../../protocol/messages/system.ts';
import { expireAccepted } from './accepted-connections.ts';
import { measureDisks, stopDisk } from './claimed-disks.ts';
import { beginTask } from './cpu.ts';
import { confirmWrite, saveFiles, storeVolumes } from './file-writes.ts';
import { continueProgram, type Kernel } from './kernel.ts';
import { sendDueLines } from './log.ts';
import { handleDnsSilence, retryCall, runConnections, timeOutCall } from './outgoing-calls.ts';
import { continueAfterCall, continueAfterCalls, handleApiReply } from './program-calls.ts';
import { continueAfterRequest, startAll } from './serve-requests.ts';
import { saveDataFiles } from './sized-volumes.ts';
import { refusePort } from './sockets/listeners.ts';
import { runSocketEvent } from './sockets/socket-packets.ts';
import {
  type AppContainerSelf,
  addTask,
  type CountersNote,
  dropTask,
  type LookupNote,
  type ScheduledWork,
  type TokenNote,
  timerToleranceMs,
  type VolumesNote,
  type WorkPurpose,
} from './state.ts';
import { requestToken, storeToken } from './tokens.ts';
import { stopVolume } from './written-files.ts';

/** Handles a request without a reply. */
export function handleTimeout(kernel: Kernel, event: RequestExpired): void {
  const { call, counters, volumes = counters } = (event.note ?? {}) as Partial<LookupNote & VolumesNote & CountersNote>;
  if (call !== undefined) continueAfterCall(kernel, handleDnsSilence(kernel.self, event));
  else if (volumes !== undefined) continueProgram(kernel, 'onSynced', volumes);
  else if ((event.note as TokenNote | undefined)?.token !== undefined) storeToken(kernel.self, event);
  else handleApiReply(kernel, event);
}

/** Stores the contents of the volumes, and continues the program that has asked for them. */
export function handleVolumes(kernel: Kernel, event: VolumesListed): void {
  storeVolumes(kernel.self, event);
  const { volumes } = (event.note ?? {}) as Partial<VolumesNote>;
  if (volumes !== undefined) continueProgram(kernel, 'onSynced', volumes);
}

/** Continues the programs that have waited for a write. */
export function handleWritten(kernel: Kernel, event: WithNote<VolumeWritten, number | undefined>): void {
  for (const purpose of confirmWrite(kernel.self, event)) continueProgram(kernel, 'onSynced', purpose);
}

/** Continues what the processor was needed for. */
export function handleWorkDone(kernel: Kernel, { note }: WithNote<WorkDone, WorkPurpose | undefined>): void {
  const { self } = kernel;
  // A replay of an earlier release's trace can bring work that this one has not begun.
  if (note === undefined) return;
  if (note === 'startup') beginTask(self);
  else if (note === 'task') self.raise({ type: 'process.exit', body: { exitCode: self.state.plan?.exitCode ?? 0 } });
  else continueProgram(kernel, 'onComputed', note);
}

/** Schedules the next task of the process's connections, in place of the one before. */
export function schedulePool(self: AppContainerSelf): void {
  const { due, connections } = self.state;
  const before = due.findIndex(({ kind }) => kind === 'pool');
  if (before >= 0) due.splice(before, 1);
  if (connections?.dueMs !== undefined) addTask(self, { at: connections.dueMs, kind: 'pool' });
}

/** Only a pause makes a task this late. */
const lateMs = 2;

/** Runs all tasks that are due. */
export function runDue(kernel: Kernel): void {
  const { state } = kernel.self;
  const now = kernel.self.monotonic() + timerToleranceMs;
  // After a pause, a user's program meets its timers before or after the messages that have waited.
  const isLate = state.plan?.workload.program !== undefined && (state.due[0]?.at ?? now) < now - lateMs;
  if (isLate && kernel.self.random() < 0.5) {
    runStreamTasks(kernel, now);
    return;
  }
  for (let task = state.due[0]; task !== undefined && task.at <= now; task = state.due[0]) {
    state.due.shift();
    runTask(kernel, task);
  }
}

/** Runs only the due tasks of streams, whose packets the kernel has taken during a pause. */
function runStreamTasks(kernel: Kernel, nowMs: number): void {
  const { due } = kernel.self.state;
  for (const task of due.filter((one) => one.at <= nowMs && one.kind === 'socket' && one.socket.stream !== undefined)) {
    // An earlier task may have cancelled it.
    if (!kernel.self.state.due.includes(task)) continue;
    dropTask(kernel.self, task);
    runTask(kernel, task);
  }
}

function runTask(kernel: Kernel, task: ScheduledWork): void {
  const { self } = kernel;
  if (task.kind === 'timer') continueProgram(kernel, 'onTimer', task);
  else if (task.kind === 'timeout') continueAfterCall(kernel, timeOutCall(self, task.call));
  else if (task.kind === 'retry') continueAfterCall(kernel, retryCall(self, task.call));
  else if (task.kind === 'call-ended') continueAfterCall(kernel, task.end);
  else if (task.kind === 'socket') runSocketEvent(kernel, task.socket, task.event);
  else if (task.kind === 'port-refused') refusePort(kernel, task.owner, task.message);
  else if (task.kind === 'served') continueAfterRequest(kernel, task.request);
  else if (task.kind === 'pool') continueAfterCalls(kernel, runConnections(self));
  else if (task.kind === 'accepted') startAll(kernel, expireAccepted(self, task.flow));
  else if (task.kind === 'save-files') saveFiles(self);
  else if (task.kind === 'token') requestToken(self, task.path);
  else if (task.kind === 'tell') sendDueLines(self);
  else if (task.kind === 'volume-full') stopVolume(self, task.volume);
  else if (task.kind === 'disk-full') stopDisk(self, task.volume);
  else if (task.kind === 'save-data') {
    saveDataFiles(self);
    measureDisks(self);
  }
}
