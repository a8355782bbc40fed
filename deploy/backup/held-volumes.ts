/**
 * The folder in which a restored host keeps the files of actors that run elsewhere, until their hosts have joined. Each
 * actor has a file of blobs. A host that gets one puts it into its own such folder, and takes it from there into its
 * volumes.
 */

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { makeFolder, renameDurably, unfinishedEnding } from '../../engine/disk/durable-files.ts';
import { runOperationsNow, syncFolder } from '../../engine/disk/file-operations.ts';
import { blobHeaderAt, JournalDamagedError } from '../../engine/disk/journal.ts';
import { openLargeFile, readLargeFile } from '../../engine/disk/large-file.ts';
import { creationOf, findBlobs, type NamedBlob, piecesOf, storeBlobs } from '../../engine/disk/named-blobs.ts';
import { addressOfFile } from '../../engine/disk/shared-folder.ts';
import { DataError, writeBelow } from '../live/data-error.ts';

/** The name of that folder in a data folder. */
export const heldFolderName = 'restored-volumes';

/** The held files of a data folder. All methods throw DataError. */
export class HeldVolumes {
  readonly #dataFolder: string;
  readonly #path: string;

  constructor(dataFolder: string) {
    this.#dataFolder = dataFolder;
    this.#path = join(dataFolder, heldFolderName);
  }

  /** Returns the addresses that the actors had when they were saved. */
  addresses(): string[] {
    const names = existsSync(this.#path) ? readdirSync(this.#path) : [];
    return names
      .filter((name) => !name.endsWith(unfinishedEnding))
      .map((name) => join(this.#path, name))
      .map((path) => this.#read(path, () => readLargeFile(path, (bytes) => blobHeaderAt(bytes, 0).name ?? '', 4096)))
      .map(addressOfFile)
      .sort();
  }

  /** Returns the bytes of an actor's file, a piece at a time. */
  *piecesOf(address: string): Generator<Uint8Array> {
    const file = openLargeFile(this.#fileOf(address));
    try {
      yield* piecesOf(file);
    } finally {
      file.close();
    }
  }

  /** Stores the blobs of an actor. */
  store(address: string, blobs: readonly NamedBlob[]): void {
    function* pieces() {
      for (const blob of blobs) yield* blob.pieces();
    }
    writeBelow(this.#path, () => runOperationsNow([creationOf(this.beginFile(address), pieces())]));
    this.finishFile(address);
  }

  /** Returns the path to which the file of an actor is written. */
  beginFile(address: string): string {
    writeBelow(this.#path, () => makeFolder(this.#path));
    return this.#fileOf(address) + unfinishedEnding;
  }

  /** Holds a file that has been written and synced. */
  finishFile(address: string): void {
    writeBelow(this.#path, () => renameDurably(this.#fileOf(address) + unfinishedEnding, this.#fileOf(address)));
  }

  /** Moves files into the volumes of the data folder, which are not open. The keys are the addresses that were saved. */
  adopt(addresses: ReadonlyMap<string, string>): void {
    for (const [savedAs, address] of addresses) {
      const path = this.#fileOf(savedAs);
      readLargeFile(path, (bytes) => {
        const blobs = this.#read(path, () => findBlobs(bytes)).map((blob) => movedTo(address, blob));
        writeBelow(this.#dataFolder, () => storeBlobs(join(this.#dataFolder, 'volumes'), blobs));
      });
      this.remove(savedAs);
    }
  }

  remove(address: string): void {
    writeBelow(this.#path, () => {
      rmSync(this.#fileOf(address), { force: true });
      syncFolder(this.#path);
    });
  }

  /** An address may be longer than the name of a file. */
  #fileOf(address: string): string {
    return join(this.#path, createHash('sha256').update(address).digest('hex').slice(0, 32));
  }

  #read<Result>(path: string, read: () => Result): Result {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof JournalDamagedError)) throw error;
      throw new DataError(path, error.message, 'restore the backup again, or remove this file to go on without it');
    }
  }
}

/** Returns a blob as the file of the actor at another address. */
export function movedTo(address: string, { name, pieces }: NamedBlob): NamedBlob {
  return { name: address + name.slice(addressOfFile(name).length), pieces };
}
