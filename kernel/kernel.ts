/** The kernel during one step of a process: it makes the calls of its threads, and keeps those that have to wait. */

import { type FileChange, fileCallOf } from '../protocol/files/changes.ts';
import type { Caller } from './caller.ts';
import { CallFailure, fail, interrupted, restartable } from './calls/errors.ts';
import { dropInterest } from './calls/readiness.ts';
import { isWait, type ReadinessWait, resume, type Sleeper, sleep, type Wait, wake } from './calls/waits.ts';
import { addDescriptor, descriptorAt, removeDescriptor } from './descriptors.ts';
import { DiskFiles, type WriteListener } from './files/disk-files.ts';
import { isDiskErrno } from './files/error-words.ts';
import { releaseLocks, reportLocks } from './files/file-locks.ts';
import type { DiskFile } from './files/file-state.ts';
import { missing } from './files/file-system.ts';
import { FileTree } from './files/file-tree.ts';
import { closeInotify } from './files/file-watches.ts';
import { LimitError } from './files/limits.ts';
import { openFlags } from './files/open-flags.ts';
import type { ProcessUser } from './files/users.ts';
import type { Host } from './host.ts';
import type { KernelState } from './kernel-state.ts';
import type { OpenFile } from './open-files.ts';
import { closePipe } from './pipes.ts';
import type { Network, PeerCredentials } from './sockets/sockets.ts';
import { closeTcp } from './sockets/tcp.ts';
import { closeUdp } from './sockets/udp.ts';
import { closeUnix } from './sockets/unix.ts';
import { closeTerminal } from './terminals/terminals.ts';

/** `AT_FDCWD`. */
export const workingDirectory = -100;

/** `PATH_MAX`, with the zero at its end. */
const pathBytesMax = 4096;

export class Kernel {
  readonly host: Host;
  readonly state: KernelState;
  readonly network: Network;
  /** The process and the thread that make the present call, and how that has waited if it makes the call again. */
  process: Caller;
  thread = 0;
  resumed: Sleeper | undefined;
  readonly #listener: WriteListener;
  #tree: FileTree | undefined;
  #disk: DiskFiles | undefined;
  /** The threads that have begun a sync. */
  readonly #syncing: number[] = [];
  /** How many of the step's changes the host has counted. */
  #countedChanges = 0;
  #isKilled = false;

  constructor(host: Host, state: KernelState, listener: WriteListener) {
    this.host = host;
    this.state = state;
    this.process = state.process;
    this.network = { host, state: state.network, waits: state.waits };
    this.#listener = listener;
  }

  /** The names and inodes of the file system. Most steps need neither these nor `disk`. */
  get tree(): FileTree {
    this.#tree ??= new FileTree(this.host, this.state.files, this);
    return this.#tree;
  }

  get disk(): DiskFiles {
    this.#disk ??= new DiskFiles(this.tree, this.#listener);
    return this.#disk;
  }

  /**
   * Makes a call for a thread. Returns its result, why it has failed, or what the thread waits for. Once that is among
   * `state.waits.woken`, the runtime makes the same call again, or takes its result with `takeResult`.
   */
  call<Result>(thread: number, work: () => Result | Wait): Result | CallFailure | Wait {
    const resumed = resume(this.host, this.state.waits, thread);
    this.thread = thread;
    this.resumed = resumed;
    let outcome: Result | CallFailure | Wait = this.#attempt(work);
    if (isWait(outcome) && outcome.for === 'readiness' && this.isInterrupted())
      outcome = endOfInterrupted(outcome) as Result | CallFailure;
    if (isWait(outcome)) this.#sleep(thread, outcome);
    if (resumed?.wait.for === 'readiness' && resumed.wait.held) this.release(resumed.wait.held as OpenFile);
    return outcome;
  }

  /** Ends the call of a thread that will never go on. */
  abandon(thread: number): void {
    const { waits, files } = this.state;
    if (waits.sleepers.has(thread)) wake(waits, thread);
    const wait = resume(this.host, waits, thread)?.wait;
    if (wait?.for === 'readiness' && wait.held) this.release(wait.held as OpenFile);
    if (files.wanted.delete(thread)) files.hasOtherLocks = true;
  }

  processes(): Iterable<Caller> {
    return [this.process];
  }

  /** Returns whether a signal keeps the present call from waiting. */
  isInterrupted(): boolean {
    return false;
  }

  /** Who the present process acts as. */
  get user(): ProcessUser {
    return this.process.user ?? this.host.user;
  }

  /** What the other end of a Unix socket learns of the present process. */
  get credentials(): PeerCredentials {
    const { uid, gid } = this.user;
    return { pid: this.process.pid, uid, gid };
  }

  /** Returns the result or the negated error of a woken thread whose call need not be made again. */
  takeResult(thread: number): number | undefined {
    const { waits } = this.state;
    return waits.sleepers.get(thread)?.result === undefined ? undefined : resume(this.host, waits, thread)?.result;
  }

  #attempt<Result>(work: () => Result): Result | CallFailure {
    try {
      return work();
    } catch (error) {
      if (error instanceof CallFailure) {
        if (isDiskErrno(error.errno)) this.state.files.diskErrors.add(error.errno);
        return error;
      }
      if (!(error instanceof LimitError)) throw error;
      this.host.notSimulated(error.message);
      return new CallFailure('No space left on device');
    }
  }

  #sleep(thread: number, wait: Wait): void {
    if (wait.for === 'sync') this.#syncing.push(thread);
    if (wait.for === 'readiness' && wait.held) (wait.held as OpenFile).references++;
    sleep(this.host, this.state.waits, thread, wait);
  }

  /** Returns the file of a descriptor. A call that has waited on one goes on with that. @throws CallFailure */
  fileAt(fd: number): OpenFile {
    const file = this.placeAt(fd);
    return file.flags & openFlags.path ? fail('Bad file descriptor') : file;
  }

  /** Returns the file of a descriptor, for the calls that also take one that was opened with `O_PATH`. */
  placeAt(fd: number): OpenFile {
    const wait = this.resumed?.wait;
    const held = wait?.for === 'readiness' ? (wait.held as OpenFile | undefined) : undefined;
    const file = held ?? descriptorAt(this.process.descriptors, fd).file;
    if (file.kind === 'disk') this.tree.refresh(file.inode);
    return file;
  }

  /** Returns the file of a descriptor if it is in the file system, and fails with an error for any other. */
  diskFileAt(fd: number, error: CallFailure['error'] = 'Invalid argument'): DiskFile {
    const file = this.fileAt(fd);
    return file.kind === 'disk' ? file : fail(error);
  }

  /** Gives a file the lowest free descriptor. @throws CallFailure */
  add(file: OpenFile, closesOnExec = false): number {
    return addDescriptor(this.process.descriptors, file, closesOnExec);
  }

  /** Closes a descriptor. Any descriptor of a file takes the process's locks on it along. @throws CallFailure */
  close(fd: number): void {
    const file = removeDescriptor(this.process.descriptors, fd);
    if (file.kind === 'disk') releaseLocks(this.state.files, file, this.process.pid);
    this.release(file);
  }

  /** Gives up a reference to a file, which ends with its last one. */
  release(file: OpenFile): void {
    if (--file.references > 0) return;
    for (const interest of file.interests) dropInterest(interest);
    if (file.kind === 'disk') this.disk.release(file);
    else if (file.kind === 'tcp') closeTcp(this.network, file);
    else if (file.kind === 'udp') closeUdp(this.network, file);
    else if (file.kind === 'unix') closeUnix(this.network, file);
    else if (file.kind === 'inotify') closeInotify(this.state.files, file);
    else if (file.kind === 'terminal') closeTerminal(this.tree, this.state.terminals, file);
    else if (file.kind === 'pipe') closePipe(this.state.waits, file);
    else if (file.kind === 'epoll') for (const interest of file.watched) dropInterest(interest);
    for (const passed of this.state.network.undelivered.splice(0)) this.release(passed as OpenFile);
  }

  /** Returns the absolute path of a name, which may be relative to an open directory. @throws CallFailure */
  resolve(fd: number, name: string): string {
    if (name === '') fail(missing);
    const isOpen = !name.startsWith('/') && (fd | 0) !== workingDirectory;
    if (name.length >= pathBytesMax) fail('File name too long');
    const file = isOpen ? this.placeAt(fd) : undefined;
    const inode = file?.kind === 'disk' ? file.inode : undefined;
    if (isOpen && inode?.status.type !== 'directory') fail('Not a directory');
    if (inode?.isLinked === false) fail(missing);
    const path = name.startsWith('/') ? name : `${inode?.path ?? this.process.directory}/${name}`;
    return path.replace(/\/(\.?\/)+/g, '/');
  }

  /** Returns whether a fault has killed the process at one of its changes of files so far. */
  isKilled(): boolean {
    const changes = this.#tree?.changes;
    while (!this.#isKilled && changes !== undefined && this.#countedChanges < changes.length) {
      const change = changes[this.#countedChanges++] as FileChange;
      const call = fileCallOf(change);
      this.#isKilled = call !== undefined && this.host.countFileCall(call, change.path);
    }
    return this.#isKilled;
  }

  /** Whether the step has changed the file system so far. */
  get hasChangedFiles(): boolean {
    return this.#tree !== undefined && this.#tree.changes.length > 0;
  }

  /** Ends the step: its changes go to the volumes, and its locks to the node. Returns `isKilled`. */
  finish(): boolean {
    const { files } = this.state;
    const isKilled = this.isKilled();
    this.#tree?.finish(this.#syncing);
    const hasOtherNames = files.locks.length > 0 && this.#tree?.changes.some((one) => 'to' in one || one.do === 'put');
    if (files.hasOtherLocks || hasOtherNames) reportLocks(this.tree);
    return isKilled;
  }
}

/** Returns how a call ends that a signal keeps from waiting. One with a timeout is never made again. */
function endOfInterrupted({ doneBytes, untilMs }: ReadinessWait): number | CallFailure {
  return doneBytes || (Number.isFinite(untilMs) ? interrupted : restartable);
}
