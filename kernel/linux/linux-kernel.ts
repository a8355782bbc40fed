/** The kernel as the calls of Linux see it during one step: with the memory and the architecture of its program. */

import { refuse } from '../calls/errors.ts';
import type { CallOutcome } from '../calls/waits.ts';
import type { ProcessUser } from '../files/users.ts';
import { Kernel } from '../kernel.ts';
import type { OpenFile } from '../open-files.ts';
import type { Abi } from './abi.ts';
import type { Memory } from './memory.ts';

/** A system call. Without a result, it returns 0. @throws CallFailure */
// biome-ignore lint/suspicious/noConfusingVoidType: most calls return the result of a function that has none
export type LinuxCall<Kernel = LinuxKernel> = (kernel: Kernel, ...args: number[]) => CallOutcome | void;
export type CallTable<Kernel = LinuxKernel> = Readonly<Record<string, LinuxCall<Kernel>>>;

/** A hint that changes nothing that a program can rely on. */
export const hint: LinuxCall = () => 0;

const wordValues = 2 ** 32;

/** A runtime extends it. */
export abstract class LinuxKernel extends Kernel {
  abstract readonly memory: Memory;
  abstract readonly abi: Abi;

  /** Sends the process a signal. */
  abstract raise(signal: number): void;
  /** Ends the process. */
  abstract exit(code: number): void;

  /** Gives the thread the mask of signals at an address, until its call returns. */
  maskDuringCall(_at: number): void {
    refuse(this.host, 'waiting with a mask of signals');
  }

  /** The user with the real IDs of the present process, if it can change them. */
  get realUser(): ProcessUser | undefined {
    return undefined;
  }

  /** Sends a signal of a file to a process, or to the group whose ID is negated. */
  signalOwner(pid: number, signal: number): void {
    if (Math.abs(pid) === this.process.pid) this.raise(signal);
  }

  /** Sends the signals that files have raised. A runtime also calls it for what has arrived between its steps. */
  sendFileSignals(): void {
    const { signals } = this.state.waits;
    if (signals.length > 0) for (const { pid, signal } of signals.splice(0)) this.signalOwner(pid, signal);
  }

  /** Returns the open file that a path without links stands for, as those in `/proc/PID/fd` do. */
  openFileAt(_path: string): OpenFile | undefined {
    return undefined;
  }

  /** Reads and writes numbers of 64 bits. */
  numbers(at: number, count: number): number[] {
    const bytes = this.memory.read(at, 8 * count);
    const numbers = [];
    for (let i = 0; i < bytes.length; i += 8)
      numbers.push(bytes.readUInt32LE(i) + bytes.readInt32LE(i + 4) * wordValues);
    return numbers;
  }
  setNumbers(at: number, numbers: readonly number[]): void {
    this.memory.fill(at, 8 * numbers.length, (into) => {
      for (const [i, number] of numbers.entries()) writeNumber(into, 8 * i, number);
      return into.length;
    });
  }

  /** Reads and writes numbers of 32 bits. */
  int(at: number): number {
    return this.memory.read(at, 4).readInt32LE();
  }
  setInts(at: number, numbers: readonly number[]): void {
    this.setBytes(at, new Uint8Array(Int32Array.from(numbers).buffer));
  }

  /** Writes bytes, and returns how many. */
  setBytes(at: number, bytes: Uint8Array): number {
    return this.memory.fill(at, bytes.length, (into) => {
      into.set(bytes);
      return bytes.length;
    });
  }
}

/** Writes a whole number with 64 bits. */
export function writeNumber(into: Buffer, at: number, number: number): void {
  into.writeUInt32LE(number >>> 0, at);
  into.writeInt32LE(Math.floor(number / wordValues), at + 4);
}
