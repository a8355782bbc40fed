/** The calls that send, block, handle and wait for signals. */

import { fail, wouldBlock } from '../../calls/errors.ts';
import { newDescription } from '../../calls/readiness.ts';
import { openFlags, readWrite } from '../../files/open-flags.ts';
import { timeoutAt } from '../../linux/readiness-calls.ts';
import { bitOf, formatSignalInfo, origins, type SignalInfo, signals, takeSignal } from '../../signal-queues.ts';
import { awaitReadiness } from '../../transfers.ts';
import { type ProcessCalls, type ProcessKernel, waitFor } from '../process-kernel.ts';
import { isThread, noSignalStack, type Process, type Thread } from '../process-table.ts';
import type { SignalStack } from '../processor.ts';
import {
  actionOf,
  changeMask,
  dropSignals,
  forceSignal,
  isIgnored,
  isOnSignalStack,
  kernelSignal,
  sendSignal,
  signalFrom,
  stackFlags,
} from '../signals.ts';
import { processOfFile } from './family-calls.ts';

export const signalCalls: ProcessCalls = {
  rt_sigaction(k, signal, at, oldAt) {
    const { process } = k;
    const isFixed = signal === signals.kill || signal === signals.stop;
    if (signal < 1 || signal > signals.last || (at !== 0 && isFixed)) fail('Invalid argument');
    const old = actionOf(process, signal);
    if (at !== 0) {
      const bytes = k.memory.read(at, 32);
      const handler = Number(bytes.readBigUInt64LE());
      const restorer = Number(bytes.readBigUInt64LE(16));
      const action = { handler, flags: bytes.readUInt32LE(8), restorer, mask: bytes.readBigUInt64LE(24) };
      process.actions = new Map(process.actions).set(signal, action);
      if (isIgnored(process, signal)) dropSignals(process, [signal]);
    }
    if (oldAt === 0) return;
    const fields = BigUint64Array.of(BigInt(old.handler), BigInt(old.flags), BigInt(old.restorer), old.mask);
    k.setBytes(oldAt, new Uint8Array(fields.buffer));
  },
  rt_sigprocmask(k, how, at, oldAt) {
    const { mask } = k.current;
    if (at !== 0) {
      const set = k.maskAt(at);
      // SIG_BLOCK, SIG_UNBLOCK and SIG_SETMASK
      changeMask(k, k.current, [mask | set, mask & ~set, set][how] ?? fail('Invalid argument'));
    }
    if (oldAt !== 0) k.setMask(oldAt, mask);
  },
  rt_sigpending(k, at) {
    const { pending, mask } = k.current;
    k.setMask(at, mask & [...pending, ...k.process.pending].reduce((set, { signal }) => set | bitOf(signal), 0n));
  },
  rt_sigreturn(k) {
    const { current: thread } = k;
    const context = k.processor.leaveHandler(thread.id);
    k.hasNoResult = true;
    if (context === undefined) return forceSignal(k, thread, kernelSignal(signals.segv));
    changeMask(k, thread, context.mask);
    if (!isOnSignalStack(k)) thread.signalStack = withoutUse(context.stack);
  },
  sigaltstack(k, at, oldAt) {
    const { current: thread } = k;
    const old = thread.signalStack;
    const isInUse = isOnSignalStack(k);
    if (at !== 0) {
      const [start = 0, , size = 0] = k.numbers(at, 3);
      const flags = k.int(at + 8);
      if (isInUse) fail('Operation not permitted');
      if ((flags & ~stackFlags.disarms) > stackFlags.disabled) fail('Invalid argument');
      if (!(flags & stackFlags.disabled) && size < k.abi.signalStackBytesMin) fail('Cannot allocate memory');
      thread.signalStack = withoutUse({ start, flags, size });
    }
    if (oldAt !== 0) k.setNumbers(oldAt, [old.start, (old.flags | Number(isInUse)) >>> 0, old.size]);
  },

  pause: () => waitFor(),
  rt_sigsuspend(k, at) {
    k.maskDuringCall(at);
    return waitFor();
  },
  rt_sigtimedwait(k, at, infoAt, timeAt) {
    const { current, process } = k;
    const info = takeSignal([current.pending, process.pending], k.maskAt(at));
    if (info === undefined) return awaitReadiness(k, [process.news], timeoutAt(k, timeAt, 1e9)) ?? wouldBlock;
    if (infoAt !== 0) k.setBytes(infoAt, formatSignalInfo(info));
    return info.signal;
  },
  signalfd4(k, fd, at, _, flags) {
    const { nonBlocking, closeOnExec } = openFlags;
    const mask = k.maskAt(at);
    if (flags & ~(nonBlocking | closeOnExec)) fail('Invalid argument');
    const description = newDescription(readWrite | (flags & nonBlocking));
    const own =
      (fd | 0) === -1 ? k.add({ kind: 'signals', ...description, mask, queues: [] }, (flags & closeOnExec) !== 0) : fd;
    const file = k.fileAt(own);
    if (file.kind !== 'signals') fail('Invalid argument');
    file.mask = mask;
    return own;
  },

  kill(k, given, signal) {
    const pid = given | 0;
    if (pid > 0) return send(k, k.processAt(pid), signalFrom(k, signal));
    const isMeant = (one: Process) =>
      pid === -1 ? one.pid > 1 && one !== k.process : one.group === (-pid || k.process.group);
    const meant = [...k.table.processes.values().filter(isMeant)];
    const allowed = meant.filter((one) => maySignal(k, one, signal));
    if (allowed.length === 0) fail(meant.length === 0 ? 'No such process' : 'Operation not permitted');
    for (const process of allowed) send(k, process, signalFrom(k, signal));
  },
  tkill: (k, id, signal) => send(k, threadAt(k, id), signalFrom(k, signal, origins.thread)),
  tgkill: (k, pid, id, signal) => send(k, threadAt(k, id, pid), signalFrom(k, signal, origins.thread)),
  rt_sigqueueinfo: (k, pid, signal, at) => send(k, k.processAt(pid), infoAt(k, signal, at)),
  rt_tgsigqueueinfo: (k, pid, id, signal, at) => send(k, threadAt(k, id, pid), infoAt(k, signal, at)),
  pidfd_send_signal(k, fd, signal, at) {
    const process = processOfFile(k, fd);
    if (!k.table.processes.has(process.pid)) fail('No such process');
    send(k, process, at === 0 ? signalFrom(k, signal) : infoAt(k, signal, at));
  },
};

function withoutUse(stack: SignalStack): SignalStack {
  return stack.flags & stackFlags.disabled ? noSignalStack : { ...stack, flags: stack.flags & stackFlags.disarms };
}

function threadAt({ table }: ProcessKernel, id: number, pid?: number): Thread {
  if ((id | 0) <= 0) fail('Invalid argument');
  const thread = table.threads.get(id | 0);
  return thread !== undefined && (pid === undefined || thread.process.pid === (pid | 0))
    ? thread
    : fail('No such process');
}

function infoAt(k: ProcessKernel, signal: number, at: number): SignalInfo {
  const bytes = k.memory.read(at, 32);
  const int = (place: number) => bytes.readInt32LE(4 * place);
  return { signal, code: int(2), from: [int(4), int(5)], value: [int(6), int(7)] };
}

function maySignal(k: ProcessKernel, { credentials: { uids }, session }: Process, signal: number): boolean {
  const isOwn = k.process.credentials.uids.slice(0, 2).some((uid) => uid === uids[0] || uid === uids[2]);
  return isOwn || k.can('KILL') || (signal === signals.continue && session === k.process.session);
}

function send(k: ProcessKernel, to: Process | Thread, info: SignalInfo): void {
  if (info.signal < 0 || info.signal > signals.last) fail('Invalid argument');
  if (!maySignal(k, isThread(to) ? to.process : to, info.signal)) fail('Operation not permitted');
  sendSignal(k, to, info);
}
