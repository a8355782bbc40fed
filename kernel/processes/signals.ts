/** How a signal finds its thread, and what it does there: signal(7). */

import { announce, pollEvents } from '../calls/readiness.ts';
import { type Waitable, type WaitState, wake } from '../calls/waits.ts';
import { bitOf, isIn, origins, type SignalInfo, signals, takeSignal } from '../signal-queues.ts';
import type { ProcessKernel } from './process-kernel.ts';
import { isThread, noSignalStack, type Process, type SignalAction, type Thread } from './process-table.ts';

export const actionFlags = {
  noChildStop: 1,
  noChildWait: 2,
  restorer: 0x400_0000,
  onStack: 0x800_0000,
  restart: 0x1000_0000,
  noDefer: 0x4000_0000,
  resetHandler: 0x8000_0000,
} as const;
export const stackFlags = { inUse: 1, disabled: 2, disarms: 1 << 31 } as const;
/** The values of `si_code` for SIGCHLD. */
const childCodes = { exited: 1, killed: 2, stopped: 5, continued: 6 } as const;
/** The status of a process that has been continued. */
export const continuedStatus = 0xffff;

export const defaultAction: SignalAction = { handler: 0, flags: 0, restorer: 0, mask: 0n };
export const ignoringHandler = 1;
const unblockable = bitOf(signals.kill) | bitOf(signals.stop);
/** SIGCHLD, SIGCONT, SIGURG and SIGWINCH do nothing by default. */
const harmless = [signals.child, signals.continue, 23, 28];
/** SIGSTOP, SIGTSTP, SIGTTIN and SIGTTOU. */
const stopping = [signals.stop, 20, 21, 22];

export function actionOf({ actions }: Process, signal: number): SignalAction {
  return actions.get(signal) ?? defaultAction;
}

/** The first process of a container gets only the signals for which it has a handler. */
export function isIgnored(process: Process, signal: number): boolean {
  const { handler } = actionOf(process, signal);
  return handler === ignoringHandler || (handler === 0 && (harmless.includes(signal) || process.pid === 1));
}

/** Returns a signal that the present process sends. */
export function signalFrom({ process }: ProcessKernel, signal: number, code: number = origins.user): SignalInfo {
  return { signal, code, from: [process.pid, process.credentials.uids[0]] };
}

export function kernelSignal(signal: number): SignalInfo {
  return { signal, code: origins.kernel, from: [0, 0] };
}

/** Sends a signal to a process or to one thread. One that is fatal leaves the process among the `doomed`. */
export function sendSignal(k: ProcessKernel, to: Process | Thread, info: SignalInfo): void {
  const { signal } = info;
  const process = isThread(to) ? to.process : to;
  if (signal === 0 || process.status !== undefined) return;
  if (signal === signals.continue) continueProcess(k, process);
  else if (stopping.includes(signal)) dropSignals(process, [signals.continue]);
  const taker = (isThread(to) ? [to] : process.threads).find(({ mask }) => !isIn(mask, signal));
  const isBlocked = isIn((isThread(to) ? to : process.threads[0])?.mask ?? 0n, signal);
  if (!isBlocked && isIgnored(process, signal)) return;
  const isDefault = actionOf(process, signal).handler === 0 && !isIgnored(process, signal);
  const waitsForContinuation = process.stopped !== undefined && signal !== signals.kill;
  if (taker !== undefined && isDefault && !waitsForContinuation) actByDefault(k, process, info);
  else if (signal >= signals.firstRealTime || !to.pending.some((one) => one.signal === signal)) {
    to.pending.push(info);
    wakeAll(k.state.waits, process.news);
    for (const file of process.signalFiles)
      if (file.references === 0) process.signalFiles.delete(file);
      else announce(k.state.waits, file, pollEvents.in);
    if (taker !== undefined) alert(k, taker);
  }
}

/** Sends a thread a signal for what it has done itself. It can neither block nor ignore that. */
export function forceSignal(k: ProcessKernel, thread: Thread, info: SignalInfo): void {
  const { process, mask, pending } = thread;
  if (isIn(mask, info.signal) || actionOf(process, info.signal).handler <= ignoringHandler)
    k.table.doomed.getOrInsert(process, info);
  else {
    pending.push(info);
    thread.isSignalled = true;
  }
}

export function wakeAll(waits: WaitState, { waiters }: Waitable): void {
  for (const thread of waiters) wake(waits, thread);
}

function alert({ state: { waits } }: ProcessKernel, thread: Thread): void {
  thread.isSignalled = true;
  const wait = waits.sleepers.get(thread.id)?.wait;
  if (wait?.for === 'readiness') wake(waits, thread.id);
}

/** Sets a thread's mask. The signals of its process that it now blocks go to other threads. */
export function changeMask(k: ProcessKernel, thread: Thread, mask: bigint): void {
  const { process, pending } = thread;
  const hadSignals = thread.isSignalled;
  thread.mask = mask & ~unblockable;
  const isOpen = ({ signal }: SignalInfo) => !isIn(thread.mask, signal);
  thread.isSignalled = pending.some(isOpen) || process.pending.some(isOpen);
  if (hadSignals) redirectSignals(k, process);
}

/** Finds a thread for each signal that waits for a process. */
export function redirectSignals(k: ProcessKernel, { pending, threads }: Process): void {
  for (const { signal } of pending) {
    const open = threads.filter(({ mask }) => !isIn(mask, signal));
    if (open[0] !== undefined && !open.some(({ isSignalled }) => isSignalled)) alert(k, open[0]);
  }
}

export function dropSignals(process: Process, dropped: readonly number[]): void {
  for (const { pending } of [process, ...process.threads])
    pending.splice(0, pending.length, ...pending.filter(({ signal }) => !dropped.includes(signal)));
}

/** Returns the signal with an effect that a thread would get next, without taking it. */
export function nextSignalOf({ isSignalled, pending, process, mask }: Thread): number | undefined {
  if (!isSignalled) return undefined;
  const queues = [pending, process.pending].map((queue) => queue.filter(({ signal }) => !isIgnored(process, signal)));
  return takeSignal(queues, ~mask)?.signal;
}

/** Lets the present thread act on its signals before it goes on: it enters their handlers, stops, or is doomed. */
export function deliverSignals(k: ProcessKernel): void {
  const { current: thread, process, table } = k;
  while (thread.isSignalled && !table.doomed.has(process) && process.stopped === undefined) {
    const info = takeSignal([thread.pending, process.pending], ~thread.mask);
    if (info === undefined) thread.isSignalled = false;
    else if (actionOf(process, info.signal).handler > ignoringHandler) enterHandler(k, info);
    else if (!isIgnored(process, info.signal)) actByDefault(k, process, info);
  }
  restoreMask(k, thread);
}

/** Gives a thread its own mask again after a call that has waited with another. */
export function restoreMask(k: ProcessKernel, thread: Thread): void {
  if (thread.maskAfterCall === undefined) return;
  changeMask(k, thread, thread.maskAfterCall);
  thread.maskAfterCall = undefined;
}

export function isOnSignalStack({ processor, current: { id, signalStack } }: ProcessKernel): boolean {
  const depth = processor.getRegister(id, 'stack') - signalStack.start;
  return depth > 0 && depth <= signalStack.size && !(signalStack.flags & stackFlags.disarms);
}

function enterHandler(k: ProcessKernel, info: SignalInfo): void {
  const { current: thread, process } = k;
  const { handler, flags, mask, ...action } = actionOf(process, info.signal);
  const restorer = flags & actionFlags.restorer ? action.restorer : 0;
  const { signalStack: stack, maskAfterCall = thread.mask } = thread;
  const switches = flags & actionFlags.onStack && stack.size > 0 && !isOnSignalStack(k);
  const stackTop = switches ? stack.start + stack.size : undefined;
  if (!k.processor.enterHandler(thread.id, { info, handler, restorer, mask: maskAfterCall, stack, stackTop })) {
    k.table.doomed.getOrInsert(process, kernelSignal(signals.segv));
    return;
  }
  thread.maskAfterCall = undefined;
  if (stack.flags & stackFlags.disarms) thread.signalStack = noSignalStack;
  if (flags & actionFlags.resetHandler) process.actions = new Map(process.actions).set(info.signal, defaultAction);
  changeMask(k, thread, thread.mask | mask | (flags & actionFlags.noDefer ? 0n : bitOf(info.signal)));
}

function actByDefault(k: ProcessKernel, process: Process, info: SignalInfo): void {
  if (!stopping.includes(info.signal)) k.table.doomed.getOrInsert(process, info);
  else if (process.stopped === undefined && (info.signal === signals.stop || !isOrphanedGroup(k, process))) {
    process.stopped = new Set();
    reportChange(k, process, (info.signal << 8) | 0x7f);
  }
}

/** Nobody could continue such a group, so only SIGSTOP stops it. */
function isOrphanedGroup({ table }: ProcessKernel, { group, session }: Process): boolean {
  return !table.processes
    .values()
    .some((one) => one.group === group && one.parent?.session === session && one.parent.group !== group);
}

function continueProcess(k: ProcessKernel, process: Process): void {
  dropSignals(process, stopping);
  if (process.stopped === undefined) return;
  k.state.waits.woken.push(...process.stopped);
  process.stopped = undefined;
  reportChange(k, process, continuedStatus);
}

function reportChange(k: ProcessKernel, process: Process, status: number): void {
  const { parent } = process;
  process.change = status;
  if (parent === undefined) return;
  wakeAll(k.state.waits, parent.news);
  if (!(actionOf(parent, signals.child).flags & actionFlags.noChildStop))
    sendSignal(k, parent, childSignal(process, status));
}

/** Returns the SIGCHLD that tells of a status. */
export function childSignal({ pid, credentials }: Process, status: number): SignalInfo {
  const made = (code: number, value: number): SignalInfo => ({
    signal: signals.child,
    code,
    from: [pid, credentials.uids[0]],
    value: [value, 0],
  });
  if (status === continuedStatus) return made(childCodes.continued, signals.continue);
  if ((status & 0x7f) === 0x7f) return made(childCodes.stopped, status >> 8);
  return (status & 0x7f) === 0 ? made(childCodes.exited, status >> 8) : made(childCodes.killed, status & 0x7f);
}
