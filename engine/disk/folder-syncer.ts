/** The syncs of one real folder: one after the other, in the background of a run that follows the wall clock. */

import type { FileName } from '../../protocol/actor.ts';
import { OpenFiles, removeAll, removeAllNow, runOperations, runOperationsNow } from './file-operations.ts';
import type { DesiredFile, DiskFolder, SyncPlan } from './folder.ts';

/** What takes the syncs of a simulated disk to a real one. */
export interface DiskSyncer extends Pick<FolderSyncer, 'syncNow' | 'begin' | 'close'> {
  /** Returns whether a sync of these files concerns the real disk; by default each does. */
  isNeededFor?(files: readonly DesiredFile[]): boolean;
  /** Removes all files, since their machine is gone. */
  erase?(): void;
}

/** A disk whose files outlast the run. */
export interface DurableDisk {
  contents(): ReadonlyMap<FileName, readonly unknown[]>;
  openSyncer(): DiskSyncer;
}

/** Carries out the syncs of a folder. */
export class FolderSyncer {
  readonly #folder: DiskFolder;
  readonly #files = new OpenFiles();
  #running: Promise<void> = Promise.resolve();
  /** The syncs that wait for the running one. */
  readonly #waiting: { files: readonly DesiredFile[]; onEnd: (failure: string | undefined) => void }[] = [];

  constructor(folder: DiskFolder) {
    this.#folder = folder;
  }

  /** Syncs synchronously. Returns the error message if it fails. No other sync may be running. */
  syncNow(files: readonly DesiredFile[]): string | undefined {
    const folder = this.#folder;
    let plan: SyncPlan | undefined;
    try {
      plan = folder.plan(files);
      runOperationsNow(plan.steps);
      folder.settle(plan);
    } catch (error) {
      folder.abandon(plan, error as Error);
      return (error as Error).message;
    }
    removeAllNow(plan.obsoletePaths);
    return undefined;
  }

  /**
   * Starts a sync after the running one, together with all others that wait. Calls `onEnd` when it has ended, with the
   * error message if it has failed.
   */
  begin(files: readonly DesiredFile[], onEnd: (failure: string | undefined) => void): void {
    if (this.#waiting.push({ files, onEnd }) === 1) this.#running = this.#running.then(() => this.#syncWaiting());
  }

  async #syncWaiting(): Promise<void> {
    const group = this.#waiting.splice(0);
    const newest = new Map(group.flatMap(({ files }) => files.map((file) => [file.name, file] as const)));
    const failure = await this.#sync([...newest.values()]);
    for (const { onEnd } of group) onEnd(failure);
  }

  /** Waits for the running syncs, and closes the open file. */
  async close(): Promise<void> {
    await this.#running;
    await this.#files.close();
  }

  async #sync(files: readonly DesiredFile[]): Promise<string | undefined> {
    const folder = this.#folder;
    let plan: SyncPlan | undefined;
    try {
      plan = folder.plan(files);
      await runOperations(plan.steps, this.#files);
      folder.settle(plan);
    } catch (error) {
      folder.abandon(plan, error as Error);
      return (error as Error).message;
    }
    await removeAll(plan.obsoletePaths);
    return undefined;
  }
}
