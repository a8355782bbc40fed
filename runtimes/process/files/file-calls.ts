/** The calls for files during one step of a process: what they work with, and who waits for a sync afterwards. */

import { isDiskErrno } from '../../../kernel/files/error-words.ts';
import { LimitError } from '../../../kernel/files/limits.ts';
import { type FileChange, fileCallOf } from '../../../protocol/files/changes.ts';
import type { KernelProcess } from '../process-state.ts';
import { CallFailure } from './call-errors.ts';
import { Descriptors, type WriteListener } from './descriptors.ts';
import { reportLocks } from './file-locks.ts';
import { FileTree } from './file-tree.ts';

/** The exit code of a process after SIGKILL. */
export const killedCode = 137;

export class FileCalls {
  readonly tree: FileTree;
  readonly files: Descriptors;
  /** The callers that have begun a sync. */
  readonly #syncing: number[] = [];
  /** How many of the step's changes the container has counted. */
  #countedChanges = 0;

  constructor(process: KernelProcess, listener: WriteListener) {
    this.tree = new FileTree(process);
    this.files = new Descriptors(this.tree, listener);
  }

  /** Makes a call, and returns its result or why it has failed. If `files.isSyncing` afterwards, the caller must wait. */
  attempt<Result>(caller: number, call: () => Result): Result | CallFailure {
    this.files.isSyncing = false;
    try {
      const result = call();
      if (this.files.isSyncing) this.#syncing.push(caller);
      return result;
    } catch (error) {
      if (error instanceof CallFailure) {
        if (isDiskErrno(error.errno)) this.tree.state.diskErrors.add(error.errno);
        return error;
      }
      if (!(error instanceof LimitError)) throw error;
      this.tree.process.notSimulated(error.message);
      return new CallFailure('No space left on device');
    }
  }

  /** Returns whether a fault has killed the process at one of the changes so far. */
  isKilled(): boolean {
    const { changes, process } = this.tree;
    while (this.#countedChanges < changes.length) {
      const change = changes[this.#countedChanges++] as FileChange;
      const call = fileCallOf(change);
      if (call !== undefined && process.countFileCall(call, change.path)) return true;
    }
    return false;
  }

  /** Ends the step. */
  finish(): void {
    const { tree } = this;
    const { process } = tree;
    if (this.isKilled()) process.state.hasEnded = true;
    tree.finish(this.#syncing);
    const hasOtherNames =
      tree.state.locks.length > 0 && tree.changes.some((one) => one.do === 'rename' || one.do === 'put');
    if (process.state.hasOtherLocks || hasOtherNames) reportLocks(process);
  }
}
