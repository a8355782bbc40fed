/** Clocks, timers, futexes, settings and memory answer as their manual pages say, and an endless loop ends its process. */

import { expect, test } from 'vitest';
import { parseScripts } from '../linux/testing/scripts.ts';
import type { ThreadStop } from './processor.ts';
import { ScriptedContainer, scratchAt as word } from './testing/scripted-container.ts';

const thread = 'clone 0x50f00';
const other = word + 4;
/** FUTEX_OP: what it does with which number, and how it compares the old value with which. */
const operation = (change: number, by: number, comparison: number, to: number) =>
  (change << 28) | (comparison << 24) | (by << 12) | to;

const scripts = `
# each call takes a microsecond, and only that counts as CPU time
sleep
clock_gettime 1 longs(0,0) → 0 1,500001000
clock_gettime 2 longs(0,0) → 0 0,2000
${thread} → 2
2: clock_gettime 3 longs(0,0) → 0 0,1000
gettimeofday longs(0,0) 0 → 0 1,500001
time longs(0) → 1 1
times 0 → 150
clock_getres 1 longs(9,9) → 0 0,1
clock_gettime 12 longs(0,0) → EINVAL
getrusage 2 0 → EINVAL

# a sleep lasts for a time, or until one
nanosleep time(2,0) 0 → after 2 more: 0
sleep
sleep
clock_nanosleep 1 1 time(2,0) 0 → 0
clock_nanosleep 1 1 time(4,0) 0 → after 1 more: 0
sleep
clock_nanosleep 1 1 time(0,1000000000) 0 → EINVAL
clock_nanosleep 3 0 time(1,0) 0 → EINVAL
nanosleep 0 0 → EFAULT

# an interval timer repeats until it is cleared
rt_sigaction 14 time(4096,0x40000000,0,0) 0 → 0
setitimer 0 time(1,0,0,250000) 0 → 0
sleep
! 1 handles 14
! 1 handles 14
getitimer 0 longs(0,0,0,0) → 0 1,0,0,750000
setitimer 0 time(0,0,0,0) longs(0,0,0,0) → 0 1,0,0,750000
sleep
getitimer 3 0 → EINVAL

# a timer of CPU time does not count a sleep
fork → 2
2: setitimer 2 time(0,0,0,2) 0 → 0
sleep
2: getpid → 2
2: getpid → 2
! 2 dies of 27

# a POSIX timer has one signal in the queue, and counts the others
rt_sigprocmask 0 time(-1) 0 → 0
timer_create 1 words(0,0,65,0,0) int() → EINVAL
timer_create 1 words(0,0,34,0,0) int() → 0 0
timer_create 1 0 int() → 0 1
timer_settime 0 0 time(0,400000000,0,400000000) 0 → 0
sleep
timer_gettime 0 longs(0,0,0,0) → 0 0,400000000,0,100000000
rt_sigtimedwait time(-1) 0 time(0,0) → 34
timer_getoverrun 0 → 2
rt_sigtimedwait time(-1) 0 time(0,0) → EAGAIN
timer_delete 0 → 0
timer_gettime 0 0 → EINVAL
timer_settime 1 1 time(0,0,2,0) 0 → 0
sleep
rt_sigpending longs(0) → 0 8192

# a futex wakes only those with one of its bits, and a wait can last until a time
${thread} → 2
${thread} → 3
futex ${word + 1} 0 0 0 → EINVAL
futex ${word} 9 0 0 0 0 → EINVAL
2: futex ${word} 9 0 time(1,0) 0 1 → after 3 more: ETIMEDOUT
3: futex ${word} 9 0 0 0 6 → after 1 more: 0
futex ${word} 10 9 0 0 2 → 1
sleep

# waiters move to another futex
${thread} → 2
${thread} → 3
2: futex ${word} 0 0 0 → after 3 more: 0
3: futex ${word} 0 0 0 → after 4 more: 0
futex ${word} 4 1 1 ${other} 5 → EAGAIN
futex ${word} 4 1 1 ${other} 0 → 2
futex ${word} 1 1 → 0
futex ${other} 1 1 → 1

# FUTEX_WAKE_OP changes a word, and wakes its waiter if the old value fits
${thread} → 2
2: futex ${other} 0 0 0 → after 5 more: 0
futex ${word} 5 1 1 ${other} ${operation(0, 5, 1, 0)} → 0
futex ${word} 5 1 1 ${other} ${operation(1, 2, 2, 5)} → 0
futex ${word} 5 1 1 ${other} ${operation(3, 1, 4, 7)} → 0
futex ${word} 5 1 1 ${other} ${operation(4, 3, 3, 5)} → 0
futex ${word} 5 1 1 ${other} ${operation(2, 9, 0, 5)} → 1
futex ${other} 0 13 time(0,0) → ETIMEDOUT

# a private futex of another process is another one
fork → 2
2: futex ${word} 0 0 0 → waits
futex ${word} 1 1 → 0

# a process reads back its settings
prctl 15 path(a-name-of-17-byte) → 0
prctl 16 wordRoom(4) → 0 616e2d61,6f2d656d,37312d66,79622d
prctl 3 → 1
prctl 4 0 → 0
prctl 3 → 0
prctl 8 1 → 0
prctl 7 → 1
prctl 27 → 16
prctl 23 5 → 1
prctl 24 5 → 0
prctl 23 5 → 0
prctl 23 99 → EINVAL
prctl 36 1 → 0
prctl 37 int() → 0 1
prctl 39 → 0
prctl 38 1 → 0
prctl 39 → 1
prctl 999 → EINVAL
arch_prctl 0x1002 4096 → 0
arch_prctl 0x1003 longs(0) → 0 4096
arch_prctl 0 0 → EINVAL

# a container is refused what its runtime refuses
clone3 → ENOSYS
bpf → EPERM
mount → EPERM
clone 0x20011 → EPERM

# a mapping needs a valid place, and room within the limit of the process
mmap 0x100000 4096 3 0x32 -1 0 → 1048576
mmap 0x100001 4096 3 0x32 -1 0 → EINVAL
mmap 0x1000 4096 3 0x32 -1 0 → EPERM
mmap 0 0 3 0x22 -1 0 → EINVAL
mmap 0 4096 3 0x20 -1 0 → EINVAL
mmap 0 4096 3 0x40022 -1 0 → ENOMEM
setrlimit 9 time(0x12000,-1) → 0
mmap 0x200000 4097 3 0x22 -1 0 → ENOMEM
mmap 0x200000 4096 3 0x22 -1 0 → 2097152

# a mapping moves only where it is allowed to, and shrinks in its place
mmap 0x100000 8192 3 0x22 -1 0 → 1048576
mremap 0x100000 8192 8192 2 0x200000 → EINVAL
mremap 0x100000 8192 8192 3 0x101000 → EINVAL
mremap 0x100000 8192 12288 3 0x200000 → 2097152
mremap 0x100000 4096 4096 0 → EFAULT
mincore 0x200000 12288 wordRoom(1) → 0 10101
mremap 0x200000 12288 4096 0 → 2097152
mincore 0x201000 1 wordRoom(1) → ENOMEM

# advice discards pages at once, or in a child
mmap 0x100000 12288 3 0x22 -1 0 → 1048576
madvise 0x100000 1 4 → 0
! 1 loses 4096 bytes at 0x100000
madvise 0x100000 1 26 → EINVAL
madvise 0x100000 1 9 → EINVAL
madvise 0x101000 1 10 → 0
madvise 0x102000 1 18 → 0
fork → 2
! 2 loses 4096 bytes at 0x102000
2: madvise 0x100000 1 0 → 0
2: madvise 0x101000 1 0 → ENOMEM
madvise 0x101000 1 0 → 0

# a shared mapping allows no more than its descriptor
openat CWD path(a) WRONLY|CREAT 0o644 → 0
openat CWD path(a) RDONLY 0 → 1
mmap 0x100000 1 1 2 0 0 → EACCES
mmap 0x100000 1 3 1 1 0 → EACCES
mmap 0x100000 1 1 1 1 1 → EINVAL
mmap 0x100000 1 1 1 1 0 → 1048576
mprotect 0x100000 1 3 → EACCES
mmap 0x200000 1 3 2 1 0 → 2097152
openat CWD path(.) RDONLY 0 → 2
mmap 0 1 1 2 2 0 → ENODEV

# a segment has a size and an owner, and lasts while it is attached
shmget 5 0 0o1600 → EINVAL
shmget 5 5000 0o1644 → 0
shmget 5 5001 0 → EINVAL
shmat 0 0x100000 0 → 1048576
shmctl 0 2 wordRoom(28) → 0 5,0,0,0,0,1a4,0,0,0,0,0,0,1388,0,0,0,0,0,0,0,1,0,1,0,0,0,0,0
fork → 2
2: setuid 70 → 0
2: shmat 0 0x200000 0 → EACCES
2: shmat 0 0x200000 0o10000 → 2097152
2: shmctl 0 0 0 → EPERM
2: exit 0 → ends
shmctl 0 0 0 → 0
shmget 5 1 0 → ENOENT
shmdt 0x101000 → EINVAL
shmdt 0x100000 → 0
shmat 0 0 0 → EINVAL

# the operations on semaphores happen all or not at all
semget 0 32001 0o600 → EINVAL
semget 0 2 0o600 → 0
semctl 0 0 17 words(0x20001) → 0
semop 0 words(-65536,0x10000,0x800fffd) 2 → EAGAIN
semctl 0 0 13 wordRoom(1) → 0 20001
semop 0 words(-65536,0x10000,0x800fffe) 2 → 0
semctl 0 1 12 → 0
semctl 0 1 11 → 1
semctl 0 2 12 → EINVAL
semop 0 words(2,0) 1 → EFBIG
semtimedop 0 words(-65536,0) 1 time(1,0) → after 1 more: EAGAIN
sleep
`;

test.each([...parseScripts(scripts.trim())])('%s', (_, transcript) => {
  expect(new ScriptedContainer().play(transcript)).toEqual(transcript);
});

const check = (container: ScriptedContainer, ...transcript: string[]) =>
  expect(container.play(transcript)).toEqual(transcript);

test('the heap grows by pages up to the next mapping, and shrinks', () => {
  const container = new ScriptedContainer();
  Object.assign(container.k.process.space, { heapStart: 0x10_0000, heapEnd: 0x10_0000 });
  check(
    container,
    'mmap 0x102000 1 3 0x32 -1 0 → 1056768',
    'brk 0 → 1048576',
    'brk 0x102001 → 1048576',
    'brk 0x101001 → 1052673',
    'mprotect 0x100000 8192 3 → 0',
    'brk 0x101000 → 1052672',
    'mprotect 0x100000 8192 3 → ENOMEM',
  );
});

test('a file and its shared mapping show what was written to the other', () => {
  const container = new ScriptedContainer();
  const memory = () => container.pieces.get(1) as Buffer;
  container.addFile('a', 'abc');
  check(container, 'openat CWD path(a) RDWR 0 → 0', 'mmap 0x100000 3 3 1 0 0 → 1048576', 'pwrite64 0 data(de) 2 → 2');
  expect(`${memory()}`).toBe('abde');
  memory().write('X');
  check(container, 'pread64 0 room(9) 0 → 4 "Xbde"', 'close 0 → 0');
  memory().write('Y', 1);
  check(container, 'munmap 0x100000 3 → 0', 'openat CWD path(a) RDONLY 0 → 0', 'read 0 room(9) → 4 "XYde"');
  expect(container.pieces.size).toBe(0);
});

test('the end of a thread marks the robust locks that it holds, and wakes a waiter', () => {
  const container = new ScriptedContainer();
  const hasWaiters = 2n ** 31n;
  // The head of the list, and two entries, each with its lock after it: one of thread 2, and one of thread 3.
  const list = [word + 24, 8, 0, word + 40, hasWaiters + 2n, word, 3];
  container.write(word, new Uint8Array(BigInt64Array.from(list.map(BigInt)).buffer));
  check(
    container,
    `${thread} → 2`,
    `2: set_robust_list ${word} 24 → 0`,
    `get_robust_list 2 longs(0) longs(0) → 0 ${word} 24`,
    `futex ${word + 32} 0 ${hasWaiters + 2n} 0 → after 1 more: 0`,
    '2: exit 0 → ends',
  );
  expect([32, 48].map((at) => container.read(word + at, 4).readUInt32LE())).toEqual([0xc000_0000, 3]);
});

const busy = (cpuMs: number): ThreadStop => ({ is: 'busy', cpuMs });
const spins = (length: number) => Array.from({ length }, (): ThreadStop => ({ is: 'spinning' }));

test.each<[ThreadStop[], string | undefined]>([
  [[busy(10_000), busy(9999), { is: 'late' }, busy(19_999)], undefined],
  [[busy(10_000), busy(10_000)], 'computed on this machine'],
  [[...spins(50), { is: 'late' }, ...spins(50)], undefined],
  [spins(100), 'spun'],
])('a thread is ended after 20 s without a call: %#', (stops, how) => {
  const container = new ScriptedContainer();
  container.give(1, ...stops);
  container.runUntil(60e9);
  expect(container.notes).toEqual(how ? [`a thread has ${how} for 20 s without a system call`, '1 dies of 9'] : []);
});
