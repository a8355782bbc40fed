/**
 * An actor's files in a real folder. What was synced survives any crash, and a sync takes effect completely or not at
 * all.
 *
 *   journal-<n>   every change, in batches; one batch is one sync, and one fdatasync
 *   blob-<n>      the records of a file that was replaced by many bytes at once, such as etcd's snapshot
 *   synced        how much of the journal was synced, so that a loss is noticed
 *
 * When most of a journal is obsolete, the next sync begins a new one with the current files, and the old one is
 * removed.
 */

import { randomBytes } from 'node:crypto';
import { readdirSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { damageOf, type FileName } from '../../protocol/actor.ts';
import { makeFolder } from './durable-files.ts';
import { type FileOperation, isFullDiskError, removeAllNow, runOperationsNow, syncFolder } from './file-operations.ts';
import { blobName, journalName, numbersOf } from './folder-names.ts';
import { FolderSyncer } from './folder-syncer.ts';
import {
  decodeBlob,
  encodeBatch,
  encodeBlob,
  encodeJournal,
  type JournalChange,
  type JournalContents,
  JournalDamagedError,
  readJournal,
} from './journal.ts';
import { readLargeFile } from './large-file.ts';
import { describeLoss, markFile, readMark, writeMark } from './synced-mark.ts';

/** From this size on, the contents of a replaced file get a blob of their own. */
const blobBytesMin = 64 * 1024;
/** A journal below this size is never replaced by a new one. */
const journalBytesMin = 4 * 1024 * 1024;

/** A file as a sync must leave it: with this number of records, or removed. */
export interface DesiredFile {
  readonly name: FileName;
  /** Records are only appended: a different list means different contents. */
  readonly records: readonly unknown[];
  readonly length: number;
  readonly exists: boolean;
}

/** A file as the folder stores it. */
interface StoredFile {
  readonly records: readonly unknown[];
  readonly length: number;
  /** The blob with its first records, and their number; undefined when all are in the journal. */
  readonly blob: { readonly number: number; readonly length: number } | undefined;
  /** Its approximate size in the journal. */
  readonly bytes: number;
}

interface Journal {
  readonly number: number;
  readonly id: string;
  readonly batches: number;
  /** Its size in bytes. */
  readonly end: number;
}

/** The steps of a sync, and the state of the folder after it. */
export interface SyncPlan {
  readonly steps: readonly FileOperation[];
  readonly files: ReadonlyMap<FileName, StoredFile>;
  readonly journal: Journal;
  /** Files that are no longer needed after it. */
  readonly obsoletePaths: readonly string[];
}

/** A record that was durable once and is damaged. */
export interface FolderDamage {
  readonly path: string;
  readonly file: FileName;
  /** Its index in the file. */
  readonly place: number;
}

/** A folder that contains something unreadable. */
export class FolderError extends Error {
  override readonly name = 'FolderError';
  readonly path: string;

  constructor(path: string, problem: string) {
    super(`${path} ${problem}`);
    this.path = path;
  }
}

/** A folder that has lost some of what was synced, and was not opened. Nothing in it has changed. */
export class DataLossError extends FolderError {}

/** What is known of a folder before it is opened. */
export interface FolderExpectations {
  /** Whether it was used before, so that an empty one has lost its data. */
  readonly isUsed?: boolean;
  /** Whether to go on with what is left when data are missing. */
  readonly acceptsLoss?: boolean;
}

/** The folder of one actor. The caller makes sure that only one process at a time has it open. */
export class DiskFolder {
  readonly path: string;
  /** Called with the system's error when syncs begin to fail, and with undefined when one succeeds again. */
  onSyncHealth: ((error: Error | undefined) => void) | undefined;
  #isFailing = false;
  #files: ReadonlyMap<FileName, StoredFile>;
  #journal: Journal;
  /** The highest numbers that were ever used, including those of failed syncs. */
  #blobs: number;
  #journals: number;
  /**
   * Whether a write has failed: after that no further part of the journal can be trusted, whatever the system's cache
   * returns.
   */
  #isUncertain = false;
  /** The size from which on the journal is replaced when most of it is obsolete. */
  #replacedFrom = journalBytesMin;

  /**
   * Opens a folder, creating it if necessary.
   *
   * @throws FolderError that names the unreadable file; DataLossError when data are missing that were synced once
   */
  constructor(path: string, { isUsed = false, acceptsLoss = false }: FolderExpectations = {}) {
    this.path = path;
    makeFolder(path);
    const names = readdirSync(path);
    const journals = numbersOf(names, 'journal');
    this.#blobs = Math.max(0, ...numbersOf(names, 'blob'));
    this.#journals = Math.max(0, ...journals);
    const found = this.#findJournal(journals);
    if (!acceptsLoss) {
      const synced = readMark(path) ?? (isUsed || journals.length > 1 ? { number: 1, batches: 1 } : undefined);
      const loss = describeLoss(synced, found && { number: found.number, batches: found.found.batches });
      if (loss !== undefined) throw new DataLossError(path, loss);
    }
    ({ kept: this.#files, journal: this.#journal } = found === undefined ? this.#create() : this.#load(found));
    const needed = new Set([journalName(this.#journal.number), ...[...this.#files.values()].map(blobNameOf), markFile]);
    removeAllNow(names.filter((name) => !needed.has(name)).map((name) => join(path, name)));
    writeMark(path, this.#journal);
    syncFolder(path);
  }

  /** Returns all files with their records. */
  contents(): Map<FileName, readonly unknown[]> {
    return new Map([...this.#files].map(([name, { records }]) => [name, records]));
  }

  /** Returns what carries out the syncs of a run in this folder. */
  openSyncer(): FolderSyncer {
    return new FolderSyncer(this);
  }

  /** Returns the records that were found damaged, each with its real file. */
  damaged(): FolderDamage[] {
    return [...this.#files].flatMap(([file, { records, blob }]) =>
      records.flatMap((record, index) => {
        if (damageOf(record) === undefined) return [];
        const isInBlob = blob !== undefined && index < blob.length;
        const name = isInBlob ? blobName(blob.number) : journalName(this.#journal.number);
        return [{ path: join(this.path, name), file, place: index }];
      }),
    );
  }

  /** Plans a sync: the steps, in order, that bring these files to their desired state. */
  plan(desired: Iterable<DesiredFile>): SyncPlan {
    const files = new Map(this.#files);
    const blobs: FileOperation[] = [];
    const changes: JournalChange[] = [];
    for (const file of desired) {
      const change = this.#changeOf(file, files.get(file.name), blobs);
      if (change === undefined) continue;
      changes.push(change);
      if (change.do === 'remove') files.delete(file.name);
      else files.set(file.name, storedAfter(file, change, files.get(file.name)));
    }
    if (this.#isUncertain || this.#isMostlyObsolete(files)) return this.#planNewJournal(files, blobs);
    if (changes.length === 0) return { steps: [], files: files, journal: this.#journal, obsoletePaths: [] };
    const { number, id, batches, end } = this.#journal;
    const bytes = encodeBatch(id, batches + 1, changes);
    const steps: FileOperation[] = [
      ...this.#durable(blobs),
      { do: 'write', path: join(this.path, journalName(number)), bytes, at: end },
    ];
    const journal = { number, id, batches: batches + 1, end: end + bytes.length };
    return {
      steps,
      files: withBatchBytes(files, changes, bytes.length),
      journal,
      obsoletePaths: this.#obsoleteFiles(files, number),
    };
  }

  /** Records that a plan was carried out. @throws the system's error if the mark cannot be written */
  settle({ files, journal, steps }: SyncPlan): void {
    if (steps.length > 0) writeMark(this.path, journal);
    if (journal.number !== this.#journal.number) this.#replacedFrom = journalBytesMin;
    this.#files = files;
    this.#journal = journal;
    this.#isUncertain = false;
    if (this.#isFailing) this.onSyncHealth?.(undefined);
    this.#isFailing = false;
  }

  /**
   * Records that a plan has failed, and removes what it has written. The next plan begins a new journal, except after a
   * write for which there was no room: that has harmed nothing, and a new journal would need more room.
   */
  abandon(plan: SyncPlan | undefined, error: Error): void {
    removeAllNow((plan?.steps ?? []).flatMap((step) => (step.do === 'create' ? [step.path] : [])));
    const isHarmless = isFullDiskError(error) && !(error as NodeJS.ErrnoException).syscall?.includes('sync');
    if (!isHarmless || !this.#cutJournal()) this.#isUncertain = true;
    else if (plan?.journal.number !== this.#journal.number) this.#replacedFrom = 2 * this.#journal.end;
    if (!this.#isFailing) this.onSyncHealth?.(error);
    this.#isFailing = true;
  }

  /** Whether the last sync has failed. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** Cuts off what a failed write has left behind the last batch. Returns whether that was possible. */
  #cutJournal(): boolean {
    try {
      truncateSync(join(this.path, journalName(this.#journal.number)), this.#journal.end);
      return true;
    } catch {
      return false;
    }
  }

  #findJournal(numbers: readonly number[]): { number: number; found: JournalContents } | undefined {
    for (const number of numbers.toSorted((a, b) => b - a)) {
      const path = join(this.path, journalName(number));
      const found = readOrThrow(path, () => readLargeFile(path, readJournal));
      // A journal without its first batch was being written during the crash: the previous one is complete.
      if (found !== undefined && found.batches > 0) return { number, found };
    }
    return undefined;
  }

  #load({ number, found }: { number: number; found: JournalContents }): {
    kept: Map<FileName, StoredFile>;
    journal: Journal;
  } {
    const { id, batches, end } = found;
    const files = new Map<FileName, StoredFile>();
    for (const [name, file] of found.files) {
      const first = file.blob === undefined ? [] : this.#readBlob(file.blob);
      const records = [...first, ...file.records];
      const blob = file.blob === undefined ? undefined : { number: file.blob, length: first.length };
      files.set(name, { records, length: records.length, blob, bytes: end / Math.max(1, found.files.size) });
    }
    const path = join(this.path, journalName(number));
    truncateSync(path, end);
    // What was read may be only in the system's cache.
    runOperationsNow([{ do: 'write', path, bytes: Buffer.alloc(0), at: 0 }]);
    return { kept: files, journal: { number, id, batches, end } };
  }

  #readBlob(number: number): unknown[] {
    const path = join(this.path, blobName(number));
    return readOrThrow(path, () => readLargeFile(path, decodeBlob));
  }

  #create(): { kept: Map<FileName, StoredFile>; journal: Journal } {
    const id = newId();
    const { bytes, rest, length } = encodeJournal(id, []);
    const number = ++this.#journals;
    runOperationsNow([{ do: 'create', path: join(this.path, journalName(number)), bytes, rest }]);
    return { kept: new Map(), journal: { number, id, batches: 1, end: length } };
  }

  #changeOf(
    { name, records, length, exists }: DesiredFile,
    stored: StoredFile | undefined,
    blobs: FileOperation[],
  ): JournalChange | undefined {
    if (!exists) return stored && { do: 'remove', name };
    if (stored?.records === records) {
      return stored.length === length
        ? undefined
        : { do: 'append', name, records: records.slice(stored.length, length) };
    }
    const all = records.slice(0, length);
    const rest = encodeBlob(all);
    const bytes = rest.next().value as Buffer;
    if (bytes.length < blobBytesMin) return { do: 'replace', name, records: all };
    this.#blobs += 1;
    blobs.push({ do: 'create', path: join(this.path, blobName(this.#blobs)), bytes, rest });
    return { do: 'blob', name, blob: this.#blobs };
  }

  #isMostlyObsolete(files: ReadonlyMap<FileName, StoredFile>): boolean {
    const { end } = this.#journal;
    if (end < this.#replacedFrom) return false;
    let liveBytes = 0;
    for (const { bytes } of files.values()) liveBytes += bytes;
    return liveBytes * 2 < end;
  }

  /** Plans a new journal with all current files. */
  #planNewJournal(files: ReadonlyMap<FileName, StoredFile>, blobs: readonly FileOperation[]): SyncPlan {
    const changes = [...files].flatMap(([name, { records, length, blob }]): JournalChange[] => {
      const inJournal = records.slice(blob?.length ?? 0, length);
      if (blob === undefined) return [{ do: 'replace', name, records: inJournal }];
      const blobChange: JournalChange = { do: 'blob', name, blob: blob.number };
      return inJournal.length === 0 ? [blobChange] : [blobChange, { do: 'append', name, records: inJournal }];
    });
    const id = newId();
    const number = ++this.#journals;
    const { bytes, rest, length } = encodeJournal(id, changes);
    const path = join(this.path, journalName(number));
    const steps = [...this.#durable(blobs), ...this.#durable([{ do: 'create', path, bytes, rest }])];
    const withoutSizes = new Map([...files].map(([name, file]) => [name, { ...file, bytes: 0 }]));
    const journal = { number, id, batches: 1, end: length };
    return {
      steps,
      files: withBatchBytes(withoutSizes, changes, length),
      journal,
      obsoletePaths: this.#obsoleteFiles(files, number),
    };
  }

  /** Creates files and then makes their names durable. */
  #durable(created: readonly FileOperation[]): FileOperation[] {
    return created.length === 0 ? [] : [...created, { do: 'sync-folder', path: this.path }];
  }

  #obsoleteFiles(files: ReadonlyMap<FileName, StoredFile>, journal: number): string[] {
    const needed = new Set([...files.values()].map(blobNameOf));
    const obsolete = [...this.#files.values()].map(blobNameOf).filter((name) => name !== '' && !needed.has(name));
    if (journal !== this.#journal.number) obsolete.push(journalName(this.#journal.number));
    return obsolete.map((name) => join(this.path, name));
  }
}

function storedAfter(
  { records, length }: DesiredFile,
  change: JournalChange,
  stored: StoredFile | undefined,
): StoredFile {
  if (change.do === 'append') return { records, length, blob: stored?.blob, bytes: stored?.bytes ?? 0 };
  const blob = change.do === 'blob' ? { number: change.blob, length } : undefined;
  return { records, length, blob, bytes: 0 };
}

/** Distributes the size of a batch over the files that it changed. An estimate is enough. */
function withBatchBytes(
  files: ReadonlyMap<FileName, StoredFile>,
  changes: readonly JournalChange[],
  bytes: number,
): Map<FileName, StoredFile> {
  const after = new Map(files);
  const records = changes.reduce((sum, change) => sum + ('records' in change ? change.records.length : 0), 0);
  for (const change of changes) {
    const file = after.get(change.name);
    if (file === undefined || !('records' in change)) continue;
    const share = (bytes * change.records.length) / Math.max(1, records);
    after.set(change.name, { ...file, bytes: file.bytes + share });
  }
  return after;
}

function readOrThrow<Found>(path: string, read: () => Found): Found {
  try {
    return read();
  } catch (error) {
    if (error instanceof JournalDamagedError) throw new FolderError(path, error.message);
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') throw new FolderError(path, 'is missing');
    throw error;
  }
}

function blobNameOf({ blob }: StoredFile): string {
  return blob === undefined ? '' : blobName(blob.number);
}

function newId(): string {
  return randomBytes(12).toString('hex');
}
