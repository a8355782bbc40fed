/** How threads and processes begin and end. */

import { CallFailure } from '../calls/errors.ts';
import { announce, pollEvents } from '../calls/readiness.ts';
import { settle, wake } from '../calls/waits.ts';
import { addDescriptor } from '../descriptors.ts';
import { copyAddressSpace } from '../memory/address-space.ts';
import { signals } from '../signal-queues.ts';
import { leaveTerminal } from '../terminals/terminals.ts';
import { leaveQueue, releaseFutexes } from './futexes.ts';
import { releaseSpace, removeMappings } from './mappings.ts';
import type { ProcessKernel } from './process-kernel.ts';
import { addProcess, addThread, type Process, type Thread } from './process-table.ts';
import {
  actionFlags,
  actionOf,
  childSignal,
  ignoringHandler,
  kernelSignal,
  redirectSignals,
  sendSignal,
  wakeAll,
} from './signals.ts';
import { setTimer } from './timers.ts';

/** Adds a thread to the present process, with the registers of the present thread. */
export function cloneThread(k: ProcessKernel): Thread {
  return addClone(k, k.process, ++k.table.lastId, true);
}

/** Makes a child of the present process, and returns its thread. */
export function forkProcess(k: ProcessKernel, sharesMemory: boolean): Thread {
  const { table, process: parent, current } = k;
  const child = addProcess(table, parent.credentials);
  const { directory, umask, group, session, limits, niceness, executable, argv, env, actions, space } = parent;
  Object.assign(child, { parent, directory, umask, group, session, limits, niceness, executable, argv, env, actions });
  child.oomScoreAdj = parent.oomScoreAdj;
  parent.children.add(child);
  for (const [fd, { file, closesOnExec }] of parent.descriptors.open)
    addDescriptor(child.descriptors, file, closesOnExec, fd);
  child.descriptors.limit = parent.descriptors.limit;
  child.space = sharesMemory ? space : copyAddressSpace(space, child.space.id);
  if (sharesMemory) space.references++;
  const thread = addClone(k, child, child.pid, sharesMemory);
  thread.signalStack = current.signalStack;
  if (sharesMemory) return thread;
  k.select(thread);
  for (const mapping of space.mappings)
    if (mapping.inChild === 'nothing') removeMappings(k, mapping);
    else if (mapping.inChild === 'zeros') k.processor.discard(thread.id, mapping);
  k.select(current);
  return thread;
}

function addClone(k: ProcessKernel, process: Process, id: number, sharesMemory: boolean): Thread {
  const { name, mask, scheduling } = k.current;
  k.processor.clone(k.thread, id, sharesMemory);
  k.processor.setRegister(id, 'result', 0);
  k.state.waits.woken.push(id);
  return Object.assign(addThread(k.table, process, id, name, mask), { scheduling });
}

/** Ends a thread, wherever it waits. It becomes the present one. */
export function endThread(k: ProcessKernel, thread: Thread): void {
  const { table, processor } = k;
  const { id, process } = thread;
  k.select(thread);
  k.abandon(id);
  leaveQueue(table, thread);
  try {
    releaseFutexes(k);
  } catch (error) {
    // Its memory may be gone, as that of a detached thread.
    if (!(error instanceof CallFailure)) throw error;
  }
  thread.hasEnded = true;
  table.threads.delete(id);
  process.threads.splice(process.threads.indexOf(thread), 1);
  processor.end(id);
  if (thread.isSignalled) redirectSignals(k, process);
}

/** Ends the threads of a process, and its memory, for `exit` or `execve`. It becomes the present one. */
export function endProgram(k: ProcessKernel, process: Process): void {
  for (const thread of [...process.threads]) endThread(k, thread);
  k.process = process;
  releaseSpace(k, process.space);
  const { lender } = process;
  process.lender = undefined;
  if (lender === undefined || lender.hasEnded) return;
  settle(k.state.waits, lender.id, process.pid);
  wake(k.state.waits, lender.id);
}

/** Ends a process with a status of `wait4`. With the first one, all others end. */
export function endProcess(k: ProcessKernel, process: Process, status: number): void {
  const { table } = k;
  table.doomed.delete(process);
  if (process.status !== undefined) return;
  process.status = status;
  endProgram(k, process);
  if (process.session === process.pid) leaveTerminal(k.state.waits, k.state.terminals, process.pid);
  for (const fd of [...process.descriptors.open.keys()]) k.close(fd);
  k.sendFileSignals();
  for (const timer of process.timers.values()) setTimer(table, timer, Number.POSITIVE_INFINITY);
  undoSemaphores(k, process);
  for (const file of process.watchers) {
    file.count = '1';
    announce(k.state.waits, file, pollEvents.in);
  }
  if (process.pid === 1) for (const other of table.processes.values()) endProcess(k, other, signals.kill);
  else handOverChildren(k, process);
  tellParent(k, process);
}

function undoSemaphores(k: ProcessKernel, { pid }: Process): void {
  for (const set of k.table.ipc.values())
    for (const semaphore of set.semaphores) {
      semaphore.value = Math.max(0, semaphore.value + (semaphore.undone.get(pid) ?? 0));
      if (semaphore.undone.delete(pid)) wakeAll(k.state.waits, set);
    }
}

function handOverChildren(k: ProcessKernel, process: Process): void {
  let heir = process.parent;
  while (heir !== undefined && !heir.isSubreaper) heir = heir.parent;
  heir ??= k.table.processes.get(1);
  for (const child of process.children) {
    child.parent = heir;
    child.exitSignal = signals.child;
    heir?.children.add(child);
    if (child.status === undefined) sendSignal(k, child, kernelSignal(child.deathSignal));
    else tellParent(k, child);
  }
  process.children.clear();
}

/** A process without a parent is the container runtime's, which waits for it at once. */
function tellParent(k: ProcessKernel, process: Process): void {
  const { parent, status = 0 } = process;
  const action = parent && actionOf(parent, signals.child);
  if (action === undefined || action.handler === ignoringHandler || action.flags & actionFlags.noChildWait)
    reap(k, process);
  if (parent === undefined) return;
  wakeAll(k.state.waits, parent.news);
  sendSignal(k, parent, { ...childSignal(process, status), signal: process.exitSignal });
}

/** Forgets a process that has ended. */
export function reap({ table }: ProcessKernel, process: Process): void {
  table.processes.delete(process.pid);
  process.parent?.children.delete(process);
}
