/** The calls for users, limits, children, signals, futexes, semaphores and timers answer as their manual pages say. */

import { expect, test } from 'vitest';
import { isWait } from '../../calls/waits.ts';
import { callEntryWith } from '../../linux/linux-calls.ts';
import { type CallAnswer, memoryStart, parseScripts, Script, type ScriptCall } from '../../linux/testing/scripts.ts';
import { TestHost } from '../../linux/testing/test-host.ts';
import { x86Abi } from '../../linux/x86-64-abi.ts';
import { ContainerKernel } from '../container-kernel.ts';
import { initialCredentials } from '../credentials.ts';
import { endProcess } from '../life-cycle.ts';
import type { ProcessKernel } from '../process-kernel.ts';
import { addProcess, addThread, initialTable, type Thread } from '../process-table.ts';
import type { Processor } from '../processor.ts';
import type { ProgramWatcher } from '../program-watcher.ts';
import { addTimer, fireTimers, removeTimer } from '../timers.ts';
import { familyCalls } from './family-calls.ts';
import { futexCalls } from './futex-calls.ts';
import { ipcCalls } from './ipc-calls.ts';
import { memoryCalls } from './memory-calls.ts';
import { schedulingCalls } from './scheduling-calls.ts';
import { settingCalls } from './setting-calls.ts';
import { signalCalls } from './signal-calls.ts';
import { timeCalls } from './time-calls.ts';
import { userCalls } from './user-calls.ts';

const enter = callEntryWith<ProcessKernel>([
  familyCalls,
  futexCalls,
  ipcCalls,
  memoryCalls,
  schedulingCalls,
  settingCalls,
  signalCalls,
  timeCalls,
  userCalls,
]);
const otherErrors: Record<string, string> = {
  3: 'ESRCH',
  10: 'ECHILD',
  12: 'ENOMEM',
  24: 'EMFILE',
  34: 'ERANGE',
  43: 'EIDRM',
  110: 'ETIMEDOUT',
};

/** Returns a kernel with a first process of root, on two cores. It runs no code, and all its processes have the same bytes. */
function kernelOn(memory: Buffer): ContainerKernel {
  const table = initialTable();
  const host = Object.assign(new TestHost(), {
    monotonic: () => table.clock.nowNs / 1e6,
    wakeAt: (at: number, thread: number) => addTimer(table, { at, thread }),
    clearTimer: (timer: object) => removeTimer(table, timer),
  });
  const processor = {
    ...Object.fromEntries(
      ['clone', 'end', 'setRegister', 'map', 'unmap', 'protect', 'move'].map((name) => [name, () => {}]),
    ),
    abi: x86Abi,
    peek: (_: number, at: number, size: number) => memory.subarray(at - memoryStart).subarray(0, size),
    write: (_: number, at: number, bytes: Uint8Array) => Buffer.from(bytes).copy(memory, at - memoryStart) > 0,
  };
  const capabilities = ['KILL', 'SETGID', 'SETUID'];
  const first = addProcess(table, initialCredentials({ ...host.user, capabilities }, capabilities));
  first.space.mappings.push({
    start: memoryStart,
    end: memoryStart + memory.length,
    protection: 3,
    name: '',
    offset: 0,
  });
  addThread(table, first, 1, 'main', 0n);
  return new ContainerKernel(
    host,
    { ...host.state, table },
    processor as unknown as Processor,
    {} as ProgramWatcher,
    2,
  );
}

/** Plays a script, as in `kernel/linux/testing/`. A number before a call is its thread; the others are made by the first. */
function play(lines: readonly string[]): string[] {
  const prefixes = lines.map((line) => /^\d: /.exec(line)?.[0] ?? '');
  const script = new Script(lines.map((line, i) => line.slice(prefixes[i]?.length)));
  const memory = Buffer.concat([script.memory], 0x1_0000);
  const k = kernelOn(memory);
  const answers: CallAnswer[] = [];
  const waiting = new Map<number, number>();
  const call = (thread: number, line: number) => {
    const { number = 0, args } = script.calls[line] as ScriptCall;
    k.select(k.table.threads.get(thread) as Thread);
    const result = enter(k, thread, number, args);
    if (isWait(result)) waiting.set(thread, line);
    else answers[line] = { result, delay: answers.length - 1 - line };
  };
  for (const [i, { number }] of script.calls.entries()) {
    answers.push({});
    if (number === undefined) k.table.clock.nowNs += 1.5e9;
    else call(Number.parseInt(prefixes[i] || '1', 10), i);
    fireTimers(k);
    for (const [process, { signal }] of k.table.doomed) endProcess(k, process, signal);
    for (const thread of k.state.waits.woken.splice(0)) {
      const line = waiting.get(thread);
      if (line !== undefined && waiting.delete(thread) && k.table.threads.has(thread)) call(thread, line);
    }
  }
  const named = (line: string) => line.replace(/(?<=→ |more: )-(\d+)$/, (all, errno) => otherErrors[errno] ?? all);
  return script.transcribe(answers, memory).map((line, i) => prefixes[i] + named(line));
}

/** A word that is 0, the flags with which a C library starts a thread, and the present version of capabilities. */
const word = '0x10008000';
const thread = 'clone 0x50f00';
const version = 'words(0x20080522,0)';

const scripts = `
# root gives up its user for good, or only for a while
setresuid -1 70 -1 → 0
setgid 5 → EPERM
setuid 0 → 0
setreuid 70 71 → 0
getresuid int() int() int() → 0 70 71 71
setuid 0 → EPERM
setuid 70 → 0
getresuid int() int() int() → 0 70 70 71

# groups are sorted, and only root sets them
setgroups 2 words(100,20) → 0
getgroups 0 0 → 2
getgroups 1 wordRoom(1) → EINVAL
getgroups 2 wordRoom(2) → 2 14,64
setuid 70 → 0
setgroups 0 0 → EPERM

# a program asks for the version of capabilities without a place for them
capget wordRoom(2) 0 → 0 20080522,0
capget wordRoom(2) wordRoom(6) → EINVAL
capget ${version} wordRoom(6) → 0 e0,e0,0,0,0,0

# capabilities can be kept and narrowed, and never widened
prctl 8 1 → 0
setuid 70 → 0
capget ${version} wordRoom(6) → 0 0,e0,0,0,0,0
capset ${version} words(0x20,0x60,0,0,0,0) → 0
capget ${version} wordRoom(6) → 0 20,60,0,0,0,0
capset ${version} words(0x80,0x60,0,0,0,0) → EPERM
capset ${version} words(0,0xe0,0,0,0,0) → EPERM

# a limit on open files holds, and its hard part only sinks
setrlimit 7 time(3,2) → EINVAL
setrlimit 7 time(1,2) → 0
getrlimit 7 longs(0,0) → 0 1,2
eventfd2 0 0 → 0
pipe2 pair() 0 → EMFILE
setrlimit 7 time(1,3) → EPERM
getrlimit 0 longs(0,0) → 0 -1,-1

# a thread reads back its cores and its priority
sched_getaffinity 0 8 longs(0) → 8 3
sched_setaffinity 0 8 time(4) → EINVAL
sched_setaffinity 0 8 time(6) → 0
sched_getaffinity 0 8 longs(0) → 8 2
setpriority 0 0 30 → 0
getpriority 0 0 → 1
setpriority 0 0 18 → EACCES

# a parent waits for the exit code of its child, once
wait4 -1 0 0 0 → ECHILD
fork → 2
wait4 -1 0 1 0 → 0
wait4 2 int() 0 0 → after 2 more: 2 768
2: getppid → 1
2: exit_group 0x103 → 0
kill 2 0 → ESRCH

# an orphan goes to the nearest subreaper, or else to the first process
fork → 2
2: prctl 36 1 → 0
2: fork → 3
3: fork → 4
3: exit_group 0 → 0
4: getppid → 2
2: exit_group 0 → 0
4: getppid → 1

# a signal reaches a group, and a leader cannot begin a session
fork → 2
fork → 3
setpgid 2 0 → 0
setpgid 3 9 → EPERM
2: setsid → EPERM
kill -2 15 → 0
wait4 -1 int() 1 0 → 2 15
3: setsid → 3

# a parent hears that its child stops and goes on, if it asks
fork → 2
kill 2 19 → 0
wait4 2 0 1 0 → 0
wait4 2 int() 3 0 → 2 4991
kill 2 18 → 0
wait4 2 int() 9 0 → 2 65535

# the first process gets no signal without a handler, and nobody one of another user
fork → 2
2: kill 1 15 → 0
2: setuid 70 → 0
2: kill 1 15 → EPERM
kill 2 65 → EINVAL
rt_sigaction 9 time(1,0,0,0) 0 → EINVAL

# blocked signals wait, the lowest first, and only those of real time are queued
rt_sigprocmask 0 time(-1) 0 → 0
kill 1 34 → 0
kill 1 34 → 0
kill 1 10 → 0
kill 1 10 → 0
rt_sigpending longs(0) → 0 8589935104
rt_sigtimedwait time(-1) 0 time(0,0) → 10
rt_sigtimedwait time(-1) 0 time(0,0) → 34
rt_sigtimedwait time(-1) 0 time(0,0) → 34
rt_sigtimedwait time(-1) 0 time(0,0) → EAGAIN

# a futex wakes its threads in their order, and the others time out
${thread} → 2
${thread} → 3
futex ${word} 0 1 0 → EAGAIN
3: futex ${word} 0 0 0 → after 2 more: 0
2: futex ${word} 0 0 time(1,0) → after 2 more: ETIMEDOUT
futex ${word} 1 1 → 1
sleep
futex ${word} 1 1 → 0

# the end of a thread wakes the one that joins it
${thread} → 2
2: set_tid_address ${word} → 2
futex ${word} 0 0 0 → after 1 more: 0
2: exit 0 → 0

# a semaphore is given back when its holder ends, and its removal ends a wait
semget 5 1 0o600 → ENOENT
semget 5 1 0o1600 → 0
semget 5 1 0o3600 → EEXIST
semctl 0 0 16 32768 → ERANGE
semctl 0 0 16 1 → 0
fork → 2
fork → 3
2: semop 0 words(-65536,0x1000) 1 → 0
semop 0 words(-65536,0x800) 1 → EAGAIN
semop 0 words(-65536,0) 1 → after 1 more: 0
2: exit_group 0 → 0
3: semop 0 words(-65536,0) 1 → after 1 more: EIDRM
semctl 0 0 0 → 0

# a timer counts its expirations, and an alarm ends its process
timerfd_create 1 NONBLOCK → 0
timerfd_settime 0 0 time(0,400000000,0,400000000) 0 → 0
read 0 longs(0) 8 → EAGAIN
fork → 2
2: alarm 5 → 0
2: alarm 1 → 5
sleep
read 0 longs(0) 8 → 8 3
timerfd_gettime 0 longs(0,0,0,0) → 0 0,400000000,0,100000000
wait4 2 int() 1 0 → 2 14

# a mapping grows in its place if there is room, and leaves a hole
mmap 0x100000 8192 3 0x22 -1 0 → 1048576
mmap 0x101000 4096 3 0x100022 -1 0 → EEXIST
mmap 0x103000 4096 3 0x100022 -1 0 → 1060864
mremap 0x100000 8192 12288 0 → 1048576
mremap 0x100000 12288 16384 0 → ENOMEM
munmap 0x101000 1 → 0
mprotect 0x100000 8192 1 → ENOMEM
mprotect 0x102000 8192 1 → 0
`;

test.each([...parseScripts(scripts.trim())])('%s', (_, transcript) => {
  expect(play(transcript)).toEqual(transcript);
});
