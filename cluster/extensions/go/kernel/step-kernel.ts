/** The kernel during one step of a Go process: what its system calls work with, and who waits for a sync afterwards. */

import { ScriptLimitError } from '../../../../actors/programs/shell/script-limits.ts';
import { type FileChange, fileCallOf } from '../../../../protocol/files/changes.ts';
import type { GoProcess } from '../process/state.ts';
import { Exit, type GoInstance, mappedFrom } from '../wasm/instance.ts';
import { CallFailure, fail } from './call-errors.ts';
import { Descriptors } from './descriptors.ts';
import { reportLocks } from './file-locks.ts';
import { FileTree } from './file-tree.ts';
import { Mappings } from './mappings.ts';

/** A system call. Without a result, it returns 0. @throws CallFailure */
export type SystemCall = (kernel: StepKernel, ...args: number[]) => unknown;

/** The exit code of a process after SIGKILL. */
const killedCode = 137;

export class StepKernel {
  readonly process: GoProcess;
  readonly tree: FileTree;
  readonly files: Descriptors;
  readonly mappings: Mappings;
  /** The goroutine that makes the present call. It is 0 for the runtime itself. */
  goroutine = 0;
  /** The goroutines that have begun a sync. */
  readonly syncing: number[] = [];
  readonly #instance: GoInstance;
  /** How many of the step's changes the container has counted. */
  #countedChanges = 0;

  constructor(process: GoProcess, instance: GoInstance, print: ConstructorParameters<typeof Descriptors>[2]) {
    this.process = process;
    this.#instance = instance;
    this.tree = new FileTree(process);
    this.mappings = new Mappings(this.tree, instance);
    this.files = new Descriptors(this.tree, this.mappings, print);
  }

  /** Makes a call for a goroutine, and returns its result or why it has failed. @throws Exit if a fault kills the process */
  call(goroutine: number, call: SystemCall, args: readonly number[]): number | CallFailure {
    this.#collect();
    if (this.#isKilled()) throw new Exit(killedCode);
    const result = this.#attempt(goroutine, call, args);
    if (this.#isKilled()) throw new Exit(killedCode);
    return result;
  }

  /** Turns what the program has written through mappings into changes, which so keep their place among its calls. */
  #collect(): void {
    if (this.mappings.isDirty && this.#attempt(0, () => this.mappings.collect(), []) !== 0)
      this.process.notSimulated('SIGBUS for a mapping on a full disk');
  }

  #isKilled(): boolean {
    const { changes } = this.tree;
    while (this.#countedChanges < changes.length) {
      const change = changes[this.#countedChanges++] as FileChange;
      const call = fileCallOf(change);
      if (call !== undefined && this.process.countFileCall(call, change.path)) return true;
    }
    return false;
  }

  #attempt(goroutine: number, call: SystemCall, args: readonly number[]): number | CallFailure {
    this.goroutine = goroutine;
    this.files.isSyncing = false;
    try {
      const result = call(this, ...args);
      if (this.files.isSyncing) this.syncing.push(goroutine);
      return typeof result === 'number' ? result : 0;
    } catch (error) {
      if (error instanceof CallFailure) return error;
      if (!(error instanceof ScriptLimitError)) throw error;
      this.process.notSimulated(error.message);
      return new CallFailure('No space left on device');
    }
  }

  /** Begins the step: mappings show what other programs have written. */
  begin(): void {
    for (const { inode } of this.tree.state.mappings) if (inode) this.mappings.show(this.tree.refresh(inode));
  }

  finish(): void {
    const { process, tree } = this;
    this.#collect();
    if (this.#isKilled()) process.state.hasEnded = true;
    tree.finish(this.syncing);
    const hasOtherNames =
      tree.state.locks.length > 0 && tree.changes.some((one) => one.do === 'rename' || one.do === 'put');
    if (process.state.hasOtherLocks || hasOtherNames) reportLocks(process);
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
