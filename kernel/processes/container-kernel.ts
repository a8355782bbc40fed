/** The kernel of a container with real processes, during one step. */

import { decodeBytes } from '../../protocol/byte-text.ts';
import { pageBytes } from '../../protocol/files/pages.ts';
import type { Caller } from '../caller.ts';
import { fail } from '../calls/errors.ts';
import type { KnownInode } from '../files/file-state.ts';
import type { ProcessUser } from '../files/users.ts';
import type { Host } from '../host.ts';
import type { KernelState } from '../kernel-state.ts';
import type { Abi } from '../linux/abi.ts';
import type { Memory } from '../linux/memory.ts';
import { mappingAt, protections } from '../memory/address-space.ts';
import { showFile } from '../memory/shared-memory.ts';
import type { OpenFile } from '../open-files.ts';
import { realUserOf } from './credentials.ts';
import { endProcess } from './life-cycle.ts';
import { saveMappedFile } from './mappings.ts';
import { takeSetting, unnamedFileAt } from './proc-files.ts';
import { ProcessKernel } from './process-kernel.ts';
import type { ProcessTable } from './process-table.ts';
import type { Processor } from './processor.ts';
import type { ProgramWatcher } from './program-watcher.ts';
import { changeMask, kernelSignal, nextSignalOf, sendSignal, signalFrom } from './signals.ts';

export interface ContainerKernelState extends KernelState {
  readonly table: ProcessTable;
}

export class ContainerKernel extends ProcessKernel {
  readonly table: ProcessTable;
  readonly processor: Processor;
  readonly watcher: ProgramWatcher;
  readonly cores: number;
  readonly abi: Abi;
  readonly memory: Memory = new ThreadMemory(this);

  constructor(host: Host, state: ContainerKernelState, processor: Processor, watcher: ProgramWatcher, cores: number) {
    // The standard streams are pipes.
    super(host, state, {
      print() {},
      onEdited: (inode) => this.#show(inode),
      takeSetting: (path, bytes) => takeSetting(this, path, bytes),
    });
    this.table = state.table;
    this.processor = processor;
    this.watcher = watcher;
    this.cores = cores;
    this.abi = processor.abi;
  }

  raise(signal: number): void {
    sendSignal(this, this.current, signalFrom(this, signal));
  }

  exit(code: number): void {
    endProcess(this, this.process, code << 8);
  }

  override isInterrupted(): boolean {
    return nextSignalOf(this.current) !== undefined;
  }

  override processes(): Iterable<Caller> {
    return this.table.processes.values();
  }

  override signalOwner(pid: number, signal: number): void {
    for (const process of this.table.processes.values())
      if (process.pid === pid || process.group === -pid) sendSignal(this, process, kernelSignal(signal));
  }

  override openFileAt(path: string): OpenFile | undefined {
    return unnamedFileAt(this, path);
  }

  override get realUser(): ProcessUser {
    return realUserOf(this.process.credentials);
  }

  override maskDuringCall(at: number): void {
    const { current: thread } = this;
    if (thread.maskAfterCall !== undefined) return;
    const mask = this.maskAt(at);
    thread.maskAfterCall = thread.mask;
    changeMask(this, thread, mask);
  }

  override fileAt(fd: number): OpenFile {
    const file = super.fileAt(fd);
    if (file.kind === 'disk' && this.table.sharedFiles.size > 0) saveMappedFile(this, file.inode);
    else if (file.kind === 'signals') {
      file.queues = [this.current.pending, this.process.pending];
      this.process.signalFiles.add(file);
    }
    return file;
  }

  /** Lets the mappings of volumes show what other containers have written, and with `saves` writes back to the files. */
  updateMappedFiles(saves: boolean): void {
    for (const inode of this.table.sharedFiles.keys()) {
      if (this.tree.mountOf(inode.path).volume === undefined) continue;
      const { content } = inode;
      if (this.tree.refresh(inode).content !== content || saves) saveMappedFile(this, inode);
    }
  }

  #show(inode: KnownInode): void {
    const shared = this.table.sharedFiles.get(inode);
    if (shared !== undefined) showFile(this.processor.shared, shared, inode.content);
  }
}

/** What a call produces is put together here, and wiped afterwards. */
const scratch = Buffer.alloc(2 ** 20);
const textBytesMax = 2 ** 18;

/** The memory of the present thread. */
class ThreadMemory implements Memory {
  readonly #kernel: ProcessKernel;

  constructor(kernel: ProcessKernel) {
    this.#kernel = kernel;
  }

  read(at: number, size: number): Buffer {
    const { processor, thread } = this.#kernel;
    const bytes = Buffer.allocUnsafe(size < 0 || size >= 2 ** 31 ? fail('Bad address') : size);
    for (let done = 0; done < size;)
      done += processor.peek(thread, at + done, size - done).copy(bytes, done) || fail('Bad address');
    return bytes;
  }

  readText(at: number): string {
    const { processor, thread } = this.#kernel;
    for (let size = Math.min(256, pageBytes - (at % pageBytes)); size <= 16 * textBytesMax; size *= 16) {
      const bytes = processor.peek(thread, at, size);
      const end = bytes.indexOf(0);
      if (end >= 0) return decodeBytes(bytes.subarray(0, end));
      if (bytes.length < size) break;
    }
    return fail('Bad address');
  }

  fill(at: number, size: number, produce: (into: Buffer) => number): number {
    const { processor, thread } = this.#kernel;
    if (size < 0) fail('Invalid argument');
    // What a call takes from a file must not be lost.
    const isWritable = (mappingAt(this.#kernel.process.space, at)?.protection ?? 0) & protections.write;
    if (size > 0 && !isWritable) fail('Bad address');
    const into = size <= scratch.length ? scratch.subarray(0, size) : Buffer.alloc(Math.min(size, 2 ** 31 - pageBytes));
    const count = produce(into);
    const isWritten =
      count === 0 || processor.write(thread, at, count === into.length ? into : into.subarray(0, count));
    into.fill(0, 0, count);
    return isWritten ? count : fail('Bad address');
  }
}
