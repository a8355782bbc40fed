/** The processes and threads of a container, as plain data. */

import type { Caller } from '../caller.ts';
import type { Waitable } from '../calls/waits.ts';
import { descriptorsMax, makeTable } from '../descriptors.ts';
import type { EventCounter } from '../event-counters.ts';
import type { KnownInode } from '../files/file-state.ts';
import { type AddressSpace, makeAddressSpace } from '../memory/address-space.ts';
import type { SharedMemory } from '../memory/shared-memory.ts';
import type { OpenFile } from '../open-files.ts';
import { type SignalFile, type SignalInfo, signals } from '../signal-queues.ts';
import { type Credentials, userOf } from './credentials.ts';
import type { PendingCall, SignalStack, ThreadClock } from './processor.ts';

/** `struct sigaction`. A handler of 0 is the default action, and 1 ignores the signal. */
export interface SignalAction {
  readonly handler: number;
  readonly flags: number;
  readonly restorer: number;
  readonly mask: bigint;
}

export interface Thread {
  readonly id: number;
  readonly process: Process;
  name: string;
  /** The call that it has not returned from yet. */
  call: PendingCall | undefined;
  /** The virtual time for which it has run. */
  cpuNs: number;
  /** What a reading of the clock takes. That grows while it does nothing else. */
  readingNs: number;
  /** Since its last call: the real CPU time, and the virtual time for which it has spun. */
  busyMs: number;
  spunMs: number;
  /** When it has made its last call, and how often it has waited for work or looked for some. */
  calledNs: number;
  pauseCount: number;
  /** Its `cpuNs` at the last of these pauses. */
  pausedCpuNs: number;
  /** What it has chosen, and passes on. One thread runs at a time anyway. */
  scheduling: { readonly policy?: number; readonly cores?: readonly number[] };

  mask: bigint;
  /** Its own mask, while a call such as `ppoll` has set another. */
  maskAfterCall: bigint | undefined;
  readonly pending: SignalInfo[];
  /** Whether it has to look at its signals and at those of its process: `TIF_SIGPENDING`. */
  isSignalled: boolean;
  signalStack: SignalStack;

  /** The futex on which it waits. The key is gone once it is woken. */
  futex: { key: string | undefined; readonly bits: number } | undefined;
  /** Where its id is cleared when it ends, and the head of its list of robust futexes. */
  idAt: number;
  robustAt: number;
  hasEnded: boolean;
}

/** A timer of setitimer(2), timer_create(2) or timerfd_create(2). */
export interface IntervalTimer {
  readonly clock: number;
  /** Set if it counts the CPU time of a process or a thread, in place of the monotonic clock. */
  readonly spender: { readonly cpuNs: number } | undefined;
  /** When it expires next, in ms; Infinity while it is not armed. */
  at: number;
  intervalMs: number;
  overrun: number;
  readonly tells: EventCounter | { readonly to: Process | Thread; readonly info: SignalInfo } | undefined;
}

export type KernelTimer = IntervalTimer | { readonly at: number; readonly thread: number };

export type Limit = readonly [soft: number, hard: number];

export interface Process extends Caller {
  parent: Process | undefined;
  readonly children: Set<Process>;
  /** Its threads wait on this for a change of a child, and for a signal that they have blocked. */
  readonly news: Waitable;
  group: number;
  session: number;
  readonly threads: Thread[];
  space: AddressSpace;
  credentials: Credentials;
  /** By the number of the resource. No limit is Infinity. */
  limits: readonly Limit[];
  niceness: number;
  /** Undefined while it has that of its container. */
  oomScoreAdj?: number | undefined;
  executable: string;
  argv: readonly string[];
  env: readonly string[];
  readonly startedNs: number;
  /** The virtual time for which its threads have run, and its children that it has waited for. */
  cpuNs: number;
  childrenCpuNs: number;

  actions: ReadonlyMap<number, SignalAction>;
  readonly pending: SignalInfo[];
  readonly signalFiles: Set<SignalFile>;
  /** By their ids. Those of setitimer(2) have negative ones. */
  readonly timers: Map<number, IntervalTimer>;
  /** What its parent gets when it ends, and what it gets when its parent does. */
  exitSignal: number;
  deathSignal: number;
  isSubreaper: boolean;
  isDumpable: boolean;
  hasExecuted: boolean;
  /** The thread that waits in `vfork` until it has memory of its own. */
  lender: Thread | undefined;
  /** The descriptors of pidfd_open(2). */
  readonly watchers: EventCounter[];
  /** While it is stopped: its threads that would go on. */
  stopped: Set<number> | undefined;
  /** As `wait4` gives them: a stop or a continuation that its parent has not heard of, and its end. */
  change: number | undefined;
  status: number | undefined;
}

/** A shared memory segment or a set of semaphores of System V. */
export interface IpcObject extends Waitable {
  readonly id: number;
  key: number;
  readonly size: number;
  readonly creator: number;
  uid: number;
  gid: number;
  mode: number;
  isRemoved: boolean;
  readonly memory: SharedMemory | undefined;
  /** The value of each semaphore, the last process that has changed it, and what is undone when a process ends. */
  readonly semaphores: { value: number; pid: number; readonly undone: Map<number, number> }[];
}

export interface ProcessTable {
  readonly clock: ThreadClock;
  /** By their ids, with the processes that have ended and are not waited for yet. */
  readonly processes: Map<number, Process>;
  readonly threads: Map<number, Thread>;
  lastId: number;
  spaceCount: number;
  /** The earliest first. */
  readonly timers: KernelTimer[];
  /** The threads that wait on each futex, in their order. */
  readonly futexes: Map<string, Thread[]>;
  readonly sharedFiles: Map<KnownInode, SharedMemory>;
  readonly ipc: Map<number, IpcObject>;
  ipcCount: number;
  /** The processes that a signal is about to end. */
  readonly doomed: Map<Process, SignalInfo>;
  /** The calls and the mapped pages since the memory was last measured. */
  unmeasuredWork: number;
}

export const resources = { cpu: 0, fileSize: 1, data: 2, stack: 3, core: 4, processes: 6, files: 7, space: 9 } as const;
export const noSignalStack: SignalStack = { start: 0, flags: 2, size: 0 };
/** What a reading of the clock takes at first. */
export const readingNsMin = 100;

const unlimited = Number.POSITIVE_INFINITY;
/** Those that containerd gives: the stack, the open files, locked memory, message queues, and two kinds of priority. */
const finiteLimits: Readonly<Record<number, Limit>> = {
  3: [8 * 2 ** 20, unlimited],
  7: [descriptorsMax, descriptorsMax],
  8: [8 * 2 ** 20, 8 * 2 ** 20],
  12: [819_200, 819_200],
  13: [0, 0],
  14: [0, 0],
};

/** After so many calls and mapped pages, the last figures of the memory are outdated. */
export const unmeasuredWorkMax = 1000;

export function initialTable(): ProcessTable {
  return {
    clock: { nowNs: 0, readingNs: readingNsMin, wallOffsetUs: 0 },
    processes: new Map(),
    threads: new Map(),
    lastId: 0,
    spaceCount: 0,
    timers: [],
    futexes: new Map(),
    sharedFiles: new Map(),
    ipc: new Map(),
    ipcCount: 0,
    doomed: new Map(),
    unmeasuredWork: 0,
  };
}

/** Adds a process without a parent, memory or threads, which has some files as its first descriptors. */
export function addProcess(table: ProcessTable, credentials: Credentials, files: readonly OpenFile[] = []): Process {
  const pid = ++table.lastId;
  const process: Process = {
    pid,
    descriptors: makeTable(files),
    directory: '/',
    umask: 0o022,
    user: userOf(credentials),
    parent: undefined,
    children: new Set(),
    news: { waiters: new Set() },
    group: pid,
    session: pid,
    threads: [],
    space: makeAddressSpace(++table.spaceCount),
    credentials,
    limits: Array.from({ length: 16 }, (_, resource) => finiteLimits[resource] ?? [unlimited, unlimited]),
    niceness: 0,
    executable: '',
    argv: [],
    env: [],
    startedNs: table.clock.nowNs,
    cpuNs: 0,
    childrenCpuNs: 0,
    actions: new Map(),
    pending: [],
    signalFiles: new Set(),
    timers: new Map(),
    exitSignal: signals.child,
    deathSignal: 0,
    isSubreaper: false,
    isDumpable: true,
    hasExecuted: false,
    lender: undefined,
    watchers: [],
    stopped: undefined,
    change: undefined,
    status: undefined,
  };
  table.processes.set(pid, process);
  return process;
}

export function addThread(table: ProcessTable, process: Process, id: number, name: string, mask: bigint): Thread {
  const thread: Thread = {
    id,
    process,
    name,
    call: undefined,
    cpuNs: 0,
    readingNs: readingNsMin,
    busyMs: 0,
    spunMs: 0,
    calledNs: 0,
    pauseCount: 0,
    pausedCpuNs: 0,
    scheduling: {},
    mask,
    maskAfterCall: undefined,
    pending: [],
    isSignalled: false,
    signalStack: noSignalStack,
    futex: undefined,
    idAt: 0,
    robustAt: 0,
    hasEnded: false,
  };
  process.threads.push(thread);
  table.threads.set(id, thread);
  return thread;
}

export function setCredentials(process: Process, credentials: Credentials): void {
  process.credentials = credentials;
  process.user = userOf(credentials);
}

export function isThread(target: Process | Thread): target is Thread {
  return 'process' in target;
}
