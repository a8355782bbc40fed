/** The calls about a process and its machine. It is the first process of its container, and the only one. */

import { fail } from '../calls/errors.ts';
import { descriptorsMax } from '../descriptors.ts';
import { type CallTable, hint, type LinuxKernel } from './linux-kernel.ts';

export const processCalls: CallTable = {
  getpid: () => 1,
  gettid: () => 1,
  getppid: () => 0,
  getuid: (k) => k.host.user.uid,
  geteuid: (k) => k.host.user.uid,
  getgid: (k) => k.host.user.gid,
  getegid: (k) => k.host.user.gid,
  getgroups(k, room, into) {
    const { groups } = k.host.user;
    k.setInts(into, groups.slice(0, room));
    return groups.length;
  },
  kill(k, pid, signal) {
    if (pid !== 0 && pid !== 1) fail('No such process');
    if (signal > 0 && signal < 65) k.raise(signal);
  },
  exit_group: (k, code) => k.exit(code & 0xff),
  uname(k, into) {
    const fields = ['Linux', k.host.hostname, k.host.kernelRelease, '#1 SMP', k.abi.machine, '(none)'];
    k.setBytes(into, Buffer.from(fields.map((field) => field.slice(0, 64).padEnd(65, '\0')).join('')));
  },
  sysinfo(k, into) {
    const { memoryBytes } = k.host;
    const uptime = Math.floor(k.host.monotonic() / 1000);
    const free = memoryBytes - Math.ceil(k.host.usedMemoryBytes());
    k.setNumbers(into, [uptime, 0, 0, 0, memoryBytes, free, 0, 0, 0, 0, 1, 0, 0, 1]);
  },
  getrlimit: (k, resource, into) => limit(k, 0, resource, 0, into),
  setrlimit: (k, resource, from) => limit(k, 0, resource, from, 0),
  prlimit64: limit,
  getrandom: (k, at, size) =>
    k.memory.fill(at, size, (into) => {
      into.set(into.map(() => k.host.random() * 256));
      return size;
    }),
  sched_yield: hint,
};

/** Only the number of open files, which is resource 7, has a limit. */
function limit(k: LinuxKernel, _: number, resource: number, from: number, into: number): void {
  const most = resource === 7 ? descriptorsMax : -1;
  if (from !== 0 && k.numbers(from, 1)[0] !== most) k.host.notSimulated('a limit that is set with setrlimit');
  if (into !== 0) k.setNumbers(into, [most, most]);
}
