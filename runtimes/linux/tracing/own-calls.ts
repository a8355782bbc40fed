/** The system calls that Troupe itself makes to trace processes, which Node.js does not have. */

import { createRequire } from 'node:module';
import type * as Koffi from 'koffi';
import { numbersOf } from '../../../kernel/linux/abi.ts';
import { architecture } from '../processors/own-architecture.ts';

const koffi: typeof Koffi = createRequire(import.meta.url)('koffi');
/** Other systems lack these functions. This module loads there too, so that `findTracingProblem` can refuse. */
const declare = (prototype: string) => (process.platform === 'linux' ? koffi.load(null).func(prototype) : () => 0);
const syscall = declare('long syscall(long, long, long, long, long, long, long)');
const posixSpawn = declare('int posix_spawn(_Out_ int *, str, void *, void *, void *, void *)');
const memfdCreate = declare('int memfd_create(str, unsigned int)');
const memset = declare('long memset(void *, int, long)');

const numbers = numbersOf(architecture.abi);

export function numberOf(name: string): number {
  return numbers.get(name) as number;
}

/** Makes a system call. Returns -1 if it fails, and `lastError` then has the number of the error. */
export function ownCall(number: number, a = 0, b = 0, c = 0, d = 0, e = 0, f = 0): number {
  return syscall(number, a, b, c, d, e, f);
}

export function lastError(): number {
  return koffi.errno();
}

export const currentCore: () => number = declare('int sched_getcpu()');
export const realPageBytes: () => number = declare('int getpagesize()');

/** Memory that stays where it is, so that the real kernel can be given its address. */
export class FixedMemory {
  readonly bytes: Buffer;
  readonly ints: Int32Array;
  readonly address: number;

  /** Takes the first bytes of a file that others map too, or else memory of its own. */
  constructor(size: number, fd?: number) {
    // PROT_READ and PROT_WRITE, with MAP_SHARED.
    const mapped = fd === undefined ? undefined : ownCall(numberOf('mmap'), 0, size, 3, 1, fd);
    const memory = mapped === undefined ? new ArrayBuffer(size) : koffi.view(BigInt(mapped), size);
    this.bytes = Buffer.from(memory);
    this.ints = new Int32Array(memory);
    this.address = mapped ?? memset(this.bytes, 0, 0);
  }
}

/** Returns the descriptor of a new file in memory. */
export function openMemoryFile(): number {
  // MFD_CLOEXEC
  const fd = memfdCreate('troupe', 1);
  if (fd < 0) throw new Error(`this machine refuses another file in memory (error ${lastError()})`);
  return fd;
}

/** Returns the path by which traced processes open a file that Troupe has open. */
export function pathOfDescriptor(fd: number): string {
  return `/proc/${process.pid}/fd/${fd}`;
}

/** Starts a program without arguments and variables. Returns its pid, or undefined if it cannot be started. */
export function spawn(path: string): number | undefined {
  const pid = [0];
  return posixSpawn(pid, path, null, null, Buffer.alloc(8), Buffer.alloc(8)) === 0 ? pid[0] : undefined;
}
