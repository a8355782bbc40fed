/** One real folder for many actors. Of each it keeps all files, or one; the rest of their disks stays in memory. */

import type { FileName } from '../../protocol/actor.ts';
import type { DesiredFile, DiskFolder } from './folder.ts';
import type { DurableDisk, FolderSyncer } from './folder-syncer.ts';

/** Returns the address of the actor to which a file of such a folder belongs. */
export function addressOfFile(name: FileName): string {
  return name.replace(/ .*/s, '');
}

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
    return [...new Set([...this.#stored.keys()].map(addressOfFile))];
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

  /** Returns the disk of the actor at an address, of which all files outlast the run. No address has a blank. */
  wholeDiskOf(address: string): DurableDisk {
    const syncer = this.#syncer;
    const prefix = `${address} `;
    const stored = [...this.#stored].filter(([name]) => name.startsWith(prefix));
    const written = new Set(stored.map(([name]) => name));
    const rename = (files: readonly DesiredFile[]) =>
      files.map((file) => {
        written.add(prefix + file.name);
        return { ...file, name: prefix + file.name };
      });
    const nothing = { records: [], length: 0, exists: false };
    return {
      contents: () => new Map(stored.map(([name, records]) => [name.slice(prefix.length), records])),
      openSyncer: () => ({
        isNeededFor: (files) => files.length > 0,
        syncNow: (files) => syncer.syncNow(rename(files)),
        begin: (files, onEnd) => syncer.begin(rename(files), onEnd),
        erase: () =>
          syncer.begin(
            [...written].map((name) => ({ name, ...nothing })),
            () => {},
          ),
        close: () => syncer.close(),
      }),
    };
  }
}
