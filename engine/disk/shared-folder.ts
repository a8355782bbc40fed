/** One real folder for many actors. It keeps one file of each, and the rest of their disks stays in memory. */

import type { FileName } from '../../protocol/actor.ts';
import type { DesiredFile, DiskFolder } from './folder.ts';
import type { DurableDisk, FolderSyncer } from './folder-syncer.ts';

/** A folder whose files are named after the addresses of their actors. */
export class SharedFolder {
  readonly #syncer: FolderSyncer;
  readonly #stored: ReadonlyMap<string, readonly unknown[]>;

  constructor(folder: DiskFolder) {
    this.#syncer = folder.openSyncer();
    this.#stored = folder.contents();
  }

  /** Returns the addresses that had a file when the folder was opened. */
  addresses(): string[] {
    return [...this.#stored.keys()];
  }

  /** Returns the disk of the actor at an address, of which only this file outlasts the run. */
  diskOf(address: string, kept: FileName): DurableDisk {
    const syncer = this.#syncer;
    const select = (files: readonly DesiredFile[]) =>
      files.filter(({ name }) => name === kept).map((file) => ({ ...file, name: address }));
    return {
      contents: () => {
        const records = this.#stored.get(address);
        return new Map(records === undefined ? [] : [[kept, records]]);
      },
      openSyncer: () => ({
        isNeededFor: (files) => files.some(({ name }) => name === kept),
        syncNow: (files) => syncer.syncNow(select(files)),
        begin: (files, onEnd) => syncer.begin(select(files), onEnd),
        erase: () => syncer.begin([{ name: address, records: [], length: 0, exists: false }], () => {}),
        close: () => syncer.close(),
      }),
    };
  }
}
