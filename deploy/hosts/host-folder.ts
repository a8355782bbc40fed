/**
 * A host's folder on its own disk: the data of its etcd members, each with the ID by which the cluster knows them, the
 * files of its volumes, and copies of what the cluster keeps in NATS, so that it outlives the loss of that.
 */

import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeFolder, writeAtomically } from '../../engine/disk/durable-files.ts';
import type { DiskFolder } from '../../engine/disk/folder.ts';
import { DataError, DataFolder, descriptionFile } from '../live/data-folder.ts';
import { entryPath } from '../live/folder-swap.ts';
import { type InitialRunState, runFolder } from '../live/run-file.ts';
import type { ClusterDocument } from './cluster-document.ts';
import type { MemberData } from './role-claims.ts';

/** The host that a folder belongs to. */
export interface HostName {
  readonly cluster: string;
  readonly host: string;
}

/** The copy of the cluster's document. */
export const documentFile = 'placement.json';

/** Returns the folder of a host without `--data-dir`. */
export function defaultHostFolder(cluster: string, host: string): string {
  return join(runFolder(), 'hosts', cluster, host);
}

/** Returns whether a folder is that of a host which has joined a cluster. A start that failed before that leaves one too. */
export function hasJoined(path: string): boolean {
  return existsSync(entryPath(path, documentFile));
}

/** Returns the name of a folder's host, without locking it. What is wrong with a folder is reported when it is opened. */
export function readHostName(path: string): string | undefined {
  try {
    return (JSON.parse(readFileSync(entryPath(path, descriptionFile), 'utf8')).cluster as Partial<HostName>).host;
  } catch {
    return undefined;
  }
}

/** Returns the document in a host's folder, without locking it; undefined if it has none that can be read. */
export function peekDocument(path: string): ClusterDocument | undefined {
  try {
    return JSON.parse(readFileSync(entryPath(path, documentFile), 'utf8'));
  } catch {
    return undefined;
  }
}

/** A host's folder, locked by this process. */
export class HostFolder {
  /** The version of Troupe that created it. */
  readonly version: string;
  readonly #folder: DataFolder<HostName>;

  /**
   * Opens a folder, and creates it where there is none.
   *
   * @throws DataError when it cannot be written, or belongs to another host; InUseError when another process uses it
   */
  constructor(path: string, { cluster, host }: HostName, version: string, state: InitialRunState) {
    this.#folder = new DataFolder(path, state);
    const existing = this.#folder.readDescription();
    if (existing !== undefined && (existing.cluster.cluster !== cluster || existing.cluster.host !== host)) {
      this.#folder.lock.release();
      const owner =
        typeof existing.cluster.host === 'string'
          ? `host ${existing.cluster.host} of cluster ${existing.cluster.cluster}`
          : 'a cluster on one host';
      throw new DataError(
        path,
        `has the data of ${owner}`,
        `use another folder, or set --cluster and --name to match it`,
      );
    }
    this.version = existing?.firstVersion ?? existing?.version ?? version;
    this.#folder.storeDescription({
      version,
      firstVersion: this.version,
      seed: '',
      cluster: { cluster, host },
      starts: (existing?.starts ?? 0) + 1,
    });
  }

  get path(): string {
    return this.#folder.path;
  }

  get lock(): DataFolder<HostName>['lock'] {
    return this.#folder.lock;
  }

  get notice(): string | undefined {
    return this.#folder.notice;
  }

  /** Whether a host has run with it. One that was created for the files of a restore has no document yet. */
  get wasUsed(): boolean {
    return hasJoined(this.path) || existsSync(join(this.path, 'volumes'));
  }

  /** Returns the last document of the cluster that was stored here; undefined where there is none. @throws DataError */
  readDocument(): ClusterDocument | undefined {
    return this.#folder.readJson(documentFile) as ClusterDocument | undefined;
  }

  /** Stores the cluster's document; it is durable when this returns. @throws DataError */
  storeDocument(document: ClusterDocument): void {
    this.#folder.storeJson(documentFile, document);
  }

  /** The keys of the cluster, as its API gateway last had them. */
  get keys(): Pick<DataFolder<HostName>, 'readKey' | 'storeKey'> {
    return this.#folder;
  }

  /** Returns the IDs of the etcd data in this folder, by member. */
  memberData(): MemberData {
    const ids: Record<string, string> = {};
    for (const name of this.#names()) {
      const [, member] = /^(\d+)\.id$/.exec(name) ?? [];
      if (member !== undefined) ids[member] = readFileSync(join(this.path, 'etcd', name), 'utf8').trim();
    }
    return ids;
  }

  /** Returns the ID of a member's data. A new member gets a random one, which is durable before this returns. */
  idOf(member: number): string {
    const existingId = this.memberData()[member];
    if (existingId !== undefined) return existingId;
    const id = randomUUID();
    makeFolder(join(this.path, 'etcd'));
    writeAtomically(join(this.path, 'etcd', `${member}.id`), `${id}\n`);
    return id;
  }

  /** Returns the disk of a member, as `DataFolder.etcd` does. @throws FolderError, DataError */
  disk(member: number, options: { readonly acceptsLoss?: boolean } = {}): DiskFolder {
    return this.#folder.etcd(member, options);
  }

  /** Returns the disk with the files of volumes, as `DataFolder.volumes` does. @throws FolderError, DataError */
  volumes(options: { readonly acceptsLoss?: boolean } = {}): DiskFolder {
    return this.#folder.volumes(options);
  }

  /** Measures how long a sync takes here, in ms. */
  measureSync(): number {
    return this.#folder.measureSync();
  }

  #names(): string[] {
    try {
      return readdirSync(join(this.path, 'etcd'));
    } catch {
      return [];
    }
  }
}
