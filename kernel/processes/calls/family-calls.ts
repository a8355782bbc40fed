/** The calls that start, replace, end and wait for processes and threads, and those for groups and sessions. */

import { pageBytes } from '../../../protocol/files/pages.ts';
import { fail, refuse, wouldBlock } from '../../calls/errors.ts';
import type { CallOutcome } from '../../calls/waits.ts';
import { type EventCounter, makeCounter } from '../../event-counters.ts';
import { openFlags } from '../../files/open-flags.ts';
import { workingDirectory } from '../../kernel.ts';
import { formatSignalInfo, signalInfoBytes, signals } from '../../signal-queues.ts';
import { cloneThread, endProcess, endThread, forkProcess, reap } from '../life-cycle.ts';
import { argumentBytesMax, execute } from '../loader.ts';
import { type ProcessCalls, type ProcessKernel, waitFor } from '../process-kernel.ts';
import type { Process } from '../process-table.ts';
import { childSignal, continuedStatus } from '../signals.ts';
import { writeUsage } from './time-calls.ts';

const clones = {
  exitSignal: 0xff,
  memory: 0x100,
  directory: 0x200,
  descriptors: 0x400,
  handlers: 0x800,
  processFile: 0x1000,
  vfork: 0x4000,
  thread: 0x1_0000,
  semaphores: 0x4_0000,
  threadPointer: 0x8_0000,
  idInParent: 0x10_0000,
  clearsId: 0x20_0000,
  detached: 0x40_0000,
  idInChild: 0x100_0000,
} as const;
const knownClones = Object.values(clones).reduce((all: number, flag) => all | flag, 0);
/** Threads share these, and processes never. */
const sharedByThreads = clones.directory | clones.descriptors | clones.handlers | clones.thread;
const newNamespaces = 0x7e02_0000;
/** So that a fork bomb does not take the real machine. */
const processesMax = 1024;
const threadsMax = 32_768;

const waitOptions = { noHang: 1, stopped: 2, exited: 4, continued: 8, noWait: 0x100_0000 } as const;
/** These say whose children are meant, which makes no difference here. */
const ownerOptions = 0xe000_0000;

/** The descriptor of a process, which is readable once that has ended. */
interface ProcessFile extends EventCounter {
  readonly process: Process;
}

export const familyCalls: ProcessCalls = {
  clone: (k, flags, stack, parentAt, fourth, fifth) =>
    k.abi.clonesWithPointerFirst
      ? clone(k, flags, stack, parentAt, fifth, fourth)
      : clone(k, flags, stack, parentAt, fourth, fifth),
  fork: (k) => clone(k, signals.child),
  vfork: (k) => clone(k, signals.child | clones.memory | clones.vfork),
  execve: (k, pathAt, argvAt, envAt) => replaceProgram(k, k.memory.readText(pathAt), argvAt, envAt),
  execveat(k, fd, pathAt, argvAt, envAt) {
    const name = k.memory.readText(pathAt);
    const isPlain = name.startsWith('/') || (fd | 0) === workingDirectory;
    replaceProgram(k, isPlain ? name : `/dev/fd/${fd | 0}${name && `/${name}`}`, argvAt, envAt);
  },
  exit(k, code) {
    if (k.process.threads.length > 1) endThread(k, k.current);
    else k.exit(code & 0xff);
  },
  exit_group: (k, code) => endProcess(k, k.process, (code & 0xff) << 8),
  set_tid_address({ current }, at) {
    current.idAt = at;
    return current.id;
  },

  wait4(k, given, statusAt, options, usageAt) {
    const pid = given | 0;
    if (options & ~(ownerOptions | waitOptions.noHang | waitOptions.stopped | waitOptions.continued))
      fail('Invalid argument');
    const isMeant = (child: Process) =>
      pid > 0 ? child.pid === pid : pid === -1 || child.group === (-pid || k.process.group);
    return awaitChild(k, isMeant, options | waitOptions.exited, usageAt, (child, status) => {
      if (statusAt !== 0) k.setInts(statusAt, [status]);
      return child.pid;
    });
  },
  waitid(k, type, id, infoAt, options, usageAt) {
    if (type > 3 || !(options & (waitOptions.exited | waitOptions.stopped | waitOptions.continued)))
      fail('Invalid argument');
    const pid = type === 3 ? processOfFile(k, id).pid : id;
    // P_ALL and P_PGID
    const isMeant = (child: Process) =>
      type === 0 || (type === 2 ? child.group === (id || k.process.group) : child.pid === pid);
    if (infoAt !== 0) k.setBytes(infoAt, new Uint8Array(signalInfoBytes));
    return awaitChild(k, isMeant, options, usageAt, (child, status) => {
      if (infoAt !== 0) k.setBytes(infoAt, formatSignalInfo(childSignal(child, status)));
      return 0;
    });
  },
  pidfd_open: (k, pid, flags) =>
    (pid | 0) <= 0 || flags & ~openFlags.nonBlocking
      ? fail('Invalid argument')
      : openProcess(k, k.processAt(pid), flags),

  getpid: (k) => k.process.pid,
  gettid: (k) => k.thread,
  getppid: (k) => k.process.parent?.pid ?? 0,
  getpgrp: (k) => k.process.group,
  getpgid: (k, pid) => k.processAt(pid).group,
  getsid: (k, pid) => k.processAt(pid).session,
  setpgid(k, pid, given) {
    const { process: caller, table } = k;
    if ((given | 0) < 0) fail('Invalid argument');
    const process = k.processAt(pid);
    const group = given | 0 || process.pid;
    if (process !== caller && process.parent !== caller) fail('No such process');
    if (process !== caller && process.hasExecuted) fail('Permission denied');
    const exists = table.processes.values().some((one) => one.group === group && one.session === caller.session);
    if (process.session !== caller.session || process.session === process.pid || (group !== process.pid && !exists))
      fail('Operation not permitted');
    process.group = group;
  },
  setsid({ process, table }) {
    if (table.processes.values().some(({ group }) => group === process.pid)) fail('Operation not permitted');
    process.group = process.pid;
    process.session = process.pid;
    return process.pid;
  },
};

function clone(k: ProcessKernel, flags: number, stack = 0, parentAt = 0, childAt = 0, pointer = 0): CallOutcome {
  const { table, processor, current: parent } = k;
  const has = (flag: keyof typeof clones) => (flags & clones[flag]) !== 0;
  if (flags & newNamespaces && !k.can('SYS_ADMIN')) fail('Operation not permitted');
  if (flags & ~knownClones || (flags & sharedByThreads) !== (has('thread') ? sharedByThreads : 0))
    refuse(k.host, `clone with the flags 0x${flags.toString(16)}`, 'Invalid argument');
  if (table.threads.size >= threadsMax) refuse(k.host, `more than ${threadsMax} threads`, wouldBlock.error);
  if (!has('thread') && table.processes.size >= processesMax)
    refuse(k.host, `more than ${processesMax} processes`, wouldBlock.error);
  const child = has('thread') ? cloneThread(k) : forkProcess(k, has('memory'));
  const { id, process } = child;
  if (stack !== 0) processor.setRegister(id, 'stack', stack);
  if (has('threadPointer')) processor.setRegister(id, 'threadPointer', pointer);
  if (has('clearsId')) child.idAt = childAt;
  if (has('idInChild')) processor.write(id, childAt, new Uint8Array(Int32Array.of(id).buffer));
  if (has('idInParent')) k.setInts(parentAt, [id]);
  if (has('thread')) return id;
  if (has('processFile')) k.setInts(parentAt, [openProcess(k, process, 0)]);
  process.exitSignal = flags & clones.exitSignal;
  if (!has('vfork')) return id;
  process.lender = parent;
  return { for: 'time', untilMs: Number.POSITIVE_INFINITY };
}

function replaceProgram(k: ProcessKernel, path: string, argvAt: number, envAt: number): void {
  let bytes = 0;
  const textsAt = (start: number) => {
    const texts = [];
    for (let at = start; at !== 0; at += 8) {
      const [pointer = 0] = k.numbers(at, 1);
      if (pointer === 0) break;
      const text = k.memory.readText(pointer);
      bytes += text.length + 9;
      if (bytes > argumentBytesMax || text.length >= 32 * pageBytes) fail('Argument list too long');
      texts.push(text);
    }
    return texts;
  };
  const argv = textsAt(argvAt);
  execute(k, { path, argv: argv.length === 0 ? [''] : argv, env: textsAt(envAt) });
}

function awaitChild(
  k: ProcessKernel,
  isMeant: (child: Process) => boolean,
  options: number,
  usageAt: number,
  answer: (child: Process, status: number) => number,
): CallOutcome {
  const { process } = k;
  const children = [...process.children].filter(isMeant);
  for (const child of children) {
    const { status = child.change } = child;
    const kind = child.status !== undefined ? 'exited' : status === continuedStatus ? 'continued' : 'stopped';
    if (status === undefined || !(options & waitOptions[kind])) continue;
    const cpuNs = child.cpuNs + child.childrenCpuNs;
    if (usageAt !== 0) writeUsage(k, usageAt, cpuNs, child.space.usedBytes);
    if (!(options & waitOptions.noWait)) {
      child.change = undefined;
      if (kind === 'exited') reap(k, child);
      if (kind === 'exited') process.childrenCpuNs += cpuNs;
    }
    return answer(child, status);
  }
  if (children.length === 0) fail('No child processes');
  return options & waitOptions.noHang ? 0 : waitFor(process.news);
}

function openProcess(k: ProcessKernel, process: Process, flags: number): number {
  const file: ProcessFile = { ...makeCounter(Number(process.status !== undefined), flags, false), process };
  process.watchers.push(file);
  return k.add(file, true);
}

/** Returns the process of a descriptor from pidfd_open(2). */
export function processOfFile(k: ProcessKernel, fd: number): Process {
  return (k.fileAt(fd) as Partial<ProcessFile>).process ?? fail('Bad file descriptor');
}
