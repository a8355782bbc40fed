/** The kernel as the system calls of a Go process see it during one step: files, mappings, and the program's memory. */

import { type CallFailure, fail } from '../../process/files/call-errors.ts';
import type { WriteListener } from '../../process/files/descriptors.ts';
import { FileCalls, killedCode } from '../../process/files/file-calls.ts';
import type { GoProcess } from '../process/state.ts';
import { Exit, type GoInstance, mappedFrom } from '../wasm/instance.ts';
import { Mappings } from './mappings.ts';

/** A system call. Without a result, it returns 0. @throws CallFailure */
export type SystemCall = (kernel: StepKernel, ...args: number[]) => unknown;

export class StepKernel extends FileCalls {
  readonly process: GoProcess;
  readonly mappings: Mappings;
  /** The goroutine that makes the present call. It is 0 for the runtime itself. */
  goroutine = 0;
  readonly #instance: GoInstance;

  constructor(process: GoProcess, instance: GoInstance, print: WriteListener['print']) {
    super(process, { print, onEdited: (inode) => this.mappings.show(inode) });
    this.process = process;
    this.#instance = instance;
    this.mappings = new Mappings(this.tree, instance);
  }

  /** Makes a call for a goroutine, and returns its result or why it has failed. @throws Exit if a fault kills the process */
  call(goroutine: number, call: SystemCall, args: readonly number[]): number | CallFailure {
    this.#collect();
    if (this.isKilled()) throw new Exit(killedCode);
    this.goroutine = goroutine;
    const result = this.attempt(goroutine, () => {
      const returned = call(this, ...args);
      return typeof returned === 'number' ? returned : 0;
    });
    if (this.isKilled()) throw new Exit(killedCode);
    return result;
  }

  /** Turns what the program has written through mappings into changes, which so keep their place among its calls. */
  #collect(): void {
    if (this.mappings.isDirty && this.attempt(0, () => this.mappings.collect()) !== undefined)
      this.process.notSimulated('SIGBUS for a mapping on a full disk');
  }

  /** Begins the step: mappings show what other programs have written. */
  begin(): void {
    for (const { inode } of this.tree.state.mappings) if (inode) this.mappings.show(this.tree.refresh(inode));
  }

  override finish(): void {
    this.#collect();
    super.finish();
  }

  /** Returns a part of the program's memory. */
  bytes(pointer: number, size: number): Buffer {
    const memory = this.#instance.bytes;
    const at = pointer < mappedFrom ? pointer : this.mappings.expose(pointer, size);
    return size < 0 || (size > 0 && (at <= 0 || at + size > memory.length))
      ? fail('Bad address')
      : memory.subarray(at, at + size);
  }

  /** Returns a text that ends with a zero. */
  text(pointer: number): string {
    const at = pointer % 2 ** 32;
    const start = this.#instance.bytes.subarray(at, at + 4096);
    return start.toString('utf8', 0, start.indexOf(0));
  }

  /** Reads and writes numbers of 64 bits. */
  numbers(at: number, count: number): number[] {
    const bytes = this.bytes(at, 8 * count);
    const numbers = [];
    for (let i = 0; i < bytes.length; i += 8) numbers.push(bytes.readUInt32LE(i) + bytes.readInt32LE(i + 4) * 2 ** 32);
    return numbers;
  }
  setNumbers(at: number, numbers: readonly (number | bigint)[]): void {
    const bytes = this.bytes(at, 8 * numbers.length);
    for (const [i, number] of numbers.entries()) bytes.writeBigInt64LE(BigInt.asIntN(64, BigInt(number)), 8 * i);
  }
}
