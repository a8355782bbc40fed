/** Signals reach their handlers, interrupt calls, and stop or end processes as signal(7) says. */

import { expect, test } from 'vitest';
import { parseScripts } from '../linux/testing/scripts.ts';
import { ScriptedContainer, scratchAt } from './testing/scripted-container.ts';

const handle = (signal: number, flags = 0, mask = 0) => `rt_sigaction ${signal} time(4096,${flags},0,${mask}) 0 → 0`;
const ignore = (signal: number) => `rt_sigaction ${signal} time(1,0,0,0) 0 → 0`;
const maskIs = (mask: number) => `rt_sigprocmask 0 0 longs(0) → 0 ${mask}`;
const thread = 'clone 0x50f00';
/** SA_ONSTACK, SA_RESTART, SA_NODEFER and SA_RESETHAND; and the bits of SIGUSR1 and SIGUSR2 in a mask. */
const onStack = 0x800_0000;
const restart = 0x1000_0000;
const noDefer = 0x4000_0000;
const once = 0x8000_0000;
const ten = 512;
const twelve = 2048;

const scripts = `
# a handler blocks its own signal and its mask until it returns
${handle(10, 0, twelve)}
rt_sigaction 10 0 longs(0,0,0,0) → 0 4096,0,0,${twelve}
kill 1 10 → 0
! 1 handles 10
${maskIs(ten + twelve)}
kill 1 10 → 0
rt_sigreturn → returns
! 1 handles 10
rt_sigreturn → returns
${maskIs(0)}

# SA_NODEFER blocks nothing, and SA_RESETHAND handles a signal once
${handle(10, noDefer + once)}
fork → 2
kill 2 10 → 0
! 2 handles 10
2: ${maskIs(0)}
kill 2 10 → 0
! 2 dies of 10

# a blocked signal is fatal once it is unblocked, unless it was ignored meanwhile
fork → 2
2: rt_sigprocmask 2 time(${ten + twelve}) 0 → 0
kill 2 10 → 0
kill 2 12 → 0
2: ${ignore(10)}
2: rt_sigpending longs(0) → 0 ${twelve}
2: rt_sigprocmask 3 time(0) 0 → EINVAL
2: rt_sigprocmask 1 time(${twelve}) 0 → 0
! 2 dies of 12

# SIGKILL cannot be blocked, and some signals do nothing by default
fork → 2
kill 2 17 → 0
kill 2 18 → 0
kill 2 23 → 0
kill 2 28 → 0
2: rt_sigprocmask 2 time(256) 0 → 0
2: ${maskIs(0)}
2: pause → ends
kill 2 9 → 0
! 2 dies of 9

# a handler interrupts a read, unless it has SA_RESTART
${handle(10)}
${handle(12, restart)}
eventfd2 0 0 → 0
fork → 2
read 0 room(8) → after 1 more: EINTR
2: kill 1 10 → 0
! 1 handles 10
read 0 room(8) → is repeated
2: kill 1 12 → 0
! 1 handles 12

# poll, pause and a sleep are never repeated
${handle(10, restart + noDefer)}
fork → 2
poll 0 0 -1 → after 1 more: EINTR
2: kill 1 10 → 0
! 1 handles 10
pause → after 1 more: EINTR
2: kill 1 10 → 0
! 1 handles 10
nanosleep time(9,0) 0 → after 1 more: EINTR
2: kill 1 10 → 0
! 1 handles 10

# sigsuspend opens a mask for one signal, and the old one is back after the handler
${handle(10)}
rt_sigprocmask 0 time(${ten + twelve}) 0 → 0
kill 1 10 → 0
rt_sigsuspend time(0) → EINTR
! 1 handles 10
${maskIs(ten)}
rt_sigreturn → returns
${maskIs(ten + twelve)}

# ppoll puts the mask back when it times out
rt_sigprocmask 0 time(${ten}) 0 → 0
ppoll 0 0 time(1,0) time(0) 8 → after 1 more: 0
sleep
${maskIs(ten)}

# a process's signal goes to a thread that has not blocked it, and a thread's only to that one
${handle(10, noDefer)}
${thread} → 2
rt_sigprocmask 0 time(${ten}) 0 → 0
kill 1 10 → 0
! 2 handles 10
2: tgkill 1 1 10 → 0
2: rt_sigpending longs(0) → 0 0
rt_sigpending longs(0) → 0 ${ten}
tkill 2 10 → 0
! 2 handles 10
tgkill 2 2 10 → ESRCH
tkill 0 10 → EINVAL

# only a handler with SA_ONSTACK runs on the signal stack, which cannot be changed then
${handle(10, onStack)}
${handle(12, onStack)}
${handle(14)}
sigaltstack 0 longs(9,9,9) → 0 0,2,0
sigaltstack time(0x100000,0,1024) 0 → ENOMEM
sigaltstack time(0x100000,3,0x10000) 0 → EINVAL
sigaltstack time(0x100000,0,0x10000) 0 → 0
kill 1 14 → 0
! 1 handles 14
kill 1 10 → 0
! 1 handles 10 below 0x110000
sigaltstack 0 longs(0,0,0) → 0 1048576,1,65536
sigaltstack time(0,2,0) 0 → EPERM
kill 1 12 → 0
! 1 handles 12
rt_sigreturn → returns
rt_sigreturn → returns
sigaltstack time(0,2,0) longs(0,0,0) → 0 1048576,0,65536
sigaltstack 0 longs(9,9,9) → 0 0,2,0

# a return without a handler is fatal
fork → 2
2: rt_sigreturn → returns
! 2 dies of 11

# a stopped process makes no calls, and dies of SIGTERM only when it goes on
fork → 2
kill 2 19 → 0
2: getpid → after 1 more: 2
kill 2 18 → 0
kill 2 19 → 0
kill 2 15 → 0
kill 2 18 → 0
! 2 dies of 15

# SIGTSTP stops only a group that somebody could continue
fork → 2
kill 2 20 → 0
2: setpgid 0 0 → 0
kill 2 20 → 0
wait4 2 int() 3 0 → 2 5247
kill 2 9 → 0
! 2 dies of 9

# a parent gets SIGCHLD for a stop unless it has SA_NOCLDSTOP, and always for an end
${handle(17, noDefer)}
fork → 2
kill 2 19 → 0
! 1 handles 17
${handle(17, 1)}
kill 2 18 → 0
2: exit 0 → ends
! 1 handles 17

# a parent that ignores SIGCHLD has no zombies
${ignore(17)}
fork → 2
2: exit_group 0 → ends
wait4 -1 0 0 0 → ECHILD

# waitid tells the signal, the cause, the child and its status, and can leave the child
fork → 2
fork → 3
2: exit_group 7 → ends
waitid 1 3 0 5 0 → 0
waitid 0 0 0 1 0 → EINVAL
waitid 1 2 ${scratchAt} 0x1000004 0 → 0
kill 3 15 → 0
! 3 dies of 15
waitid 1 3 wordRoom(32) 4 0 → 0 11,0,2,0,3,0,f${',0'.repeat(25)}
waitid 2 1 wordRoom(32) 4 0 → 0 11,0,1,0,2,0,7${',0'.repeat(25)}
waitid 0 0 0 4 0 → ECHILD

# a child asks for a signal at its parent's end
fork → 2
2: fork → 3
3: prctl 1 65 → EINVAL
3: prctl 1 15 → 0
3: prctl 2 int() → 0 15
2: exit_group 0 → ends
! 3 dies of 15

# kill -1 spares the caller and the first process
fork → 2
fork → 3
2: kill -1 15 → 0
! 3 dies of 15

# the descriptor of a process takes signals, and is readable at its end
fork → 2
pidfd_open 0 0 → EINVAL
pidfd_open 2 0 → 0
poll polled(0:IN) 0 → 0 0
pidfd_send_signal 0 9 0 0 → 0
! 2 dies of 9
poll polled(0:IN) 0 → 1 IN
waitid 3 0 0 4 0 → 0
pidfd_send_signal 0 9 0 0 → ESRCH

# a signalfd has the signals of its mask
rt_sigprocmask 0 time(${ten + twelve}) 0 → 0
signalfd4 -1 time(${ten}) 8 1 → EINVAL
signalfd4 -1 time(${ten}) 8 NONBLOCK → 0
kill 1 12 → 0
read 0 ${scratchAt} 128 → EAGAIN
signalfd4 0 time(${twelve}) 8 0 → 0
read 0 wordRoom(32) 128 → 128 c,0,0,1${',0'.repeat(28)}

# a write to a pipe without a reader is fatal
fork → 2
2: pipe2 pair() 0 → 0 0,1
2: close 0 → 0
2: write 1 data(a) → EPIPE
! 2 dies of 13

# vfork waits for the end of its child
vfork → after 2 more: 2
2: getppid → 1
2: exit 0 → ends
`;

test.each([...parseScripts(scripts.trim())])('%s', (_, transcript) => {
  expect(new ScriptedContainer().play(transcript)).toEqual(transcript);
});

test.each([
  [[], '1 dies of 11'],
  [[handle(11)], '1 handles 11'],
  [[ignore(11)], '1 dies of 11'],
  [[handle(11), 'rt_sigprocmask 0 time(1024) 0'], '1 dies of 11'],
])('a fault after %j: %s', (lines, note) => {
  const container = new ScriptedContainer();
  container.play(lines);
  container.give(1, { is: 'fault', info: { signal: 11, code: 1, from: [0, 0] } });
  container.runUntil(0);
  expect(container.notes).toEqual([note]);
});
