/**
 * The data folder of a cluster that continues after a restart.
 *
 *   cluster.json   the format, the cluster as it was requested, its seed, and how often it was started
 *   clock.json     a time that the cluster's clock has not reached yet
 *   up.json        the process that runs it now
 *   pki/           the certificate authority and the key that signs service account tokens
 *   etcd/<n>/      the disk of each member of etcd (engine/disk/folder.ts)
 *   volumes/       the files in persistent volumes and folders of nodes, and the disks of users' add-ons
 *                  (volume-disks.ts); created where it is missing
 *   before-TIME/   the cluster that a restore has replaced (folder-swap.ts)
 */

import {
  closeSync,
  existsSync,
  fdatasyncSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { makeFolder, unfinishedEnding, writeAtomically } from '../../engine/disk/durable-files.ts';
import { DataLossError, DiskFolder, type FolderExpectations } from '../../engine/disk/folder.ts';
import { DataError, writeBelow } from './data-error.ts';
import { clusterEntries, discardStaging, entryPath, finishSwap, stagingFolderName } from './folder-swap.ts';
import { type InitialRunState, RunFile } from './run-file.ts';

export { DataError };

/** Since format 2, volumes have pages and batches of changes. A folder of format 1 is read as it is. */
const format = 2;
/** The file that every data folder has. */
export const descriptionFile = 'cluster.json';
/** The folder in that of a host which has those of its further hosts. */
export const childrenFolderName = 'hosts';
const syncSamples = 9;
const lossFix = 'restore the folder from a backup, or continue with what is left: --accept-data-loss';

/** The description of a folder's cluster. `Requested` is the type of the cluster's options. */
export interface ClusterDescription<Requested> {
  readonly format: number;
  /** The version of Troupe that wrote it last. A release that cannot read the format tells its user to use this one. */
  readonly version: string;
  /** The version that created it. Releases up to 0.5 have that in `version` instead. */
  readonly firstVersion?: string;
  readonly seed: number | string;
  readonly cluster: Requested;
  /** How often the cluster was started. */
  readonly starts: number;
}

/** The data folder of a cluster, locked by this process. */
export class DataFolder<Requested> {
  readonly path: string;
  readonly lock: RunFile;
  /** What has become of a restore that was cut short, for people. */
  readonly notice: string | undefined;

  /**
   * Opens a folder, creates it where there is none, and locks it for this process. With `isRestoring`, it may have the
   * remains of a cluster.
   *
   * @throws DataError when it cannot be written, or has other content; InUseError when another process uses it
   */
  constructor(path: string, state: InitialRunState, { isRestoring = false } = {}) {
    this.path = path;
    this.lock = writeBelow(path, () => {
      checkLink(path);
      if (!existsSync(entryPath(path, descriptionFile))) prepareEmptyFolder(path, isRestoring);
      return RunFile.create(join(path, 'up.json'), state);
    });
    try {
      this.notice = writeBelow(path, () => settleRestore(path, isRestoring));
    } catch (error) {
      this.lock.release();
      throw error;
    }
  }

  /** Returns the description of the cluster; undefined for a new one. @throws DataError naming the file */
  readDescription(): ClusterDescription<Requested> | undefined {
    const content = this.readJson(descriptionFile) as ClusterDescription<Requested> | undefined;
    if (content !== undefined && content.format !== format && content.format !== 1) {
      const what = `has format ${content.format}, but this version of Troupe reads format ${format}`;
      throw new DataError(join(this.path, descriptionFile), what, `use Troupe ${content.version}, which wrote it`);
    }
    return content;
  }

  /** Stores the description of the cluster; it is durable when this returns. @throws DataError */
  storeDescription(content: Omit<ClusterDescription<Requested>, 'format'>): void {
    const text = `${JSON.stringify({ format, ...content }, undefined, 2)}\n`;
    writeBelow(this.path, () => writeAtomically(join(this.path, descriptionFile), text));
  }

  /**
   * Returns a time that the cluster's clock has not reached (ms since the Unix epoch); 0 for a new one.
   *
   * @throws DataError
   */
  readClock(): number {
    const content = this.readJson('clock.json') as { before?: number } | undefined;
    return content?.before ?? 0;
  }

  /**
   * Stores a time that the clock will not reach before the next call; it is durable when this returns.
   *
   * @throws DataError
   */
  storeClock(beforeMs: number): void {
    this.storeJson('clock.json', { before: beforeMs });
  }

  /** Stores a file in the folder; it is durable when this returns. @throws DataError */
  storeJson(name: string, content: unknown): void {
    writeBelow(this.path, () => writeAtomically(join(this.path, name), `${JSON.stringify(content)}\n`));
  }

  /** Measures how long a sync takes here, in ms. @throws DataError */
  measureSync(): number {
    return writeBelow(this.path, () => this.#measureSync());
  }

  #measureSync(): number {
    const path = join(this.path, 'sync.new');
    const file = openSync(path, 'w', 0o600);
    try {
      const durations = Array.from({ length: syncSamples }, (_, i) => {
        writeSync(file, 'x'.repeat(512), i * 512);
        const startedAt = performance.now();
        fdatasyncSync(file);
        return performance.now() - startedAt;
      });
      return durations.sort((a, b) => a - b)[syncSamples >> 1] ?? 1;
    } finally {
      closeSync(file);
      rmSync(path, { force: true });
    }
  }

  /**
   * Returns the disk of the n-th member of etcd. With `acceptsLoss`, it is opened with what is left when data are missing.
   *
   * @throws FolderError naming the file that cannot be read; DataError when data are missing, or it cannot be written
   */
  etcd(member: number, { acceptsLoss = false }: { readonly acceptsLoss?: boolean } = {}): DiskFolder {
    // The clock is stored from the first run on, when all disks are there.
    return this.#openDisk(join(this.path, 'etcd', String(member)), { isUsed: this.readClock() > 0, acceptsLoss });
  }

  /** Returns the disk with the files of volumes, as `etcd` does. @throws FolderError, DataError */
  volumes({ acceptsLoss = false }: { readonly acceptsLoss?: boolean } = {}): DiskFolder {
    const disk = this.#openDisk(join(this.path, 'volumes'), { acceptsLoss });
    const [damage] = disk.damaged();
    if (damage === undefined || acceptsLoss) return disk;
    throw new DataError(damage.path, `is damaged: files in the volumes of ${damage.file} are corrupted`, lossFix);
  }

  #openDisk(path: string, expectations: FolderExpectations): DiskFolder {
    try {
      return writeBelow(this.path, () => new DiskFolder(path, expectations));
    } catch (error) {
      if (!(error instanceof DataLossError)) throw error;
      throw new DataError(path, error.message.slice(path.length + 1), lossFix);
    }
  }

  /** Reads one of the keys; undefined where there is none yet. @throws DataError */
  readKey(name: string): string | undefined {
    try {
      return readFileSync(join(this.path, 'pki', name), 'utf8');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw new DataError(join(this.path, 'pki', name), 'cannot be read', 'check its permissions');
    }
  }

  /** Stores a key that only its owner can read; it is durable when this returns. @throws DataError */
  storeKey(name: string, pem: string): void {
    writeBelow(this.path, () => {
      makeFolder(join(this.path, 'pki'));
      writeAtomically(join(this.path, 'pki', name), pem);
    });
  }

  /** Reads a file of the folder; undefined where there is none yet. @throws DataError */
  readJson(name: string): unknown {
    const path = join(this.path, name);
    let text: string;
    try {
      text = readFileSync(path, 'utf8');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw new DataError(path, `cannot be read: ${(error as Error).message}`, 'check its permissions');
    }
    try {
      return JSON.parse(text);
    } catch {
      throw new DataError(
        path,
        'is damaged: it is not valid JSON',
        'restore the folder from a backup, or start with a new one',
      );
    }
  }
}

/** A link to nothing often means that a disk is not mounted. */
function checkLink(path: string): void {
  if (existsSync(path) || lstatSync(path, { throwIfNoEntry: false }) === undefined) return;
  throw new DataError(path, `is a link to ${readlinkSync(path)}, which does not exist`, 'mount its disk, or create it');
}

/** Creates a folder for a cluster, or checks that it has nothing else. @throws DataError */
function prepareEmptyFolder(path: string, isRestoring: boolean): void {
  const names = (existsSync(path) ? readdirSync(path) : []).filter((name) => !isOfEmptyFolder(name));
  const staging = join(path, stagingFolderName);
  if (!isRestoring && names.includes(stagingFolderName)) {
    const fix = `run troupe up --restore again; for an empty cluster, remove ${staging}`;
    throw new DataError(path, 'has no cluster, since a restore into it has not finished', fix);
  }
  const isOfCluster = (name: string) => [stagingFolderName, 'kubeconfig', ...clusterEntries].includes(name);
  const others = names.filter((name) => !isRestoring || !(isOfCluster(name) || /^before-\d+$/.test(name)));
  if (others.length > 0) {
    const what = `is not the data folder of a cluster; it contains ${others.slice(0, 3).join(', ')}`;
    throw new DataError(path, what, 'choose an empty folder, or one that does not exist yet');
  }
  // From its first moment, the folder of a restore cannot be taken for an empty one.
  makeFolder(isRestoring ? staging : path);
}

/** Returns whether a new disk has an entry, or a first start that was cut short before it had written the description. */
function isOfEmptyFolder(name: string): boolean {
  return name === 'lost+found' || name.startsWith('up.json') || name === `${descriptionFile}${unfinishedEnding}`;
}

/** Finishes or undoes a restore that was cut short, and says which. */
function settleRestore(path: string, isRestoring: boolean): string | undefined {
  if (finishSwap(path) !== undefined) return `a restore into ${path} was cut short, and is finished now`;
  if (isRestoring || !discardStaging(path)) return undefined;
  return `a restore into ${path} was cut short and has changed nothing: this is the cluster from before it`;
}
