/**
 * The simulated disk of an actor: writes are buffered, synced data is durable, and a crash loses what a real one would
 * lose.
 */

import type { CachedRecord, DamagedRecord, Disk, FileName, PowerCutRecord } from '../../protocol/actor.ts';
import type { DesiredFile } from './folder.ts';

const tornRecord: DamagedRecord = Object.freeze({ damage: 'torn' });
const decayedRecord: DamagedRecord = Object.freeze({ damage: 'decayed' });

/** A request for a sync. */
interface SyncRequest {
  /** Its number among the sync requests of this incarnation of the actor, from 1. */
  readonly place: number;
  readonly note: unknown;
}

const noRequests: readonly SyncRequest[] = [];

/** Starts a sync of a disk. The caller's `finishSync` ends it. */
export type StartSync = (disk: SimulatedDisk) => void;

/** A file as it is now, and as it would be after a power loss. */
interface SimulatedFile {
  readonly name: FileName;
  /** Whether the next sync must write it. */
  isDirty: boolean;
  /** Records are only appended, or the whole list is replaced, so that a durable prefix never changes. */
  records: unknown[];
  exists: boolean;
  durable: unknown[];
  durableLength: number;
  durableExists: boolean;
}

/** What a running sync makes durable of one file. */
interface FileFlush {
  file: SimulatedFile;
  records: unknown[];
  length: number;
  exists: boolean;
}

/** Receives every write, before it happens. */
export interface DiskObserver {
  written(operation: 'append' | 'replace' | 'remove' | 'sync', file: FileName, records: readonly unknown[]): void;
}

/**
 * The disk of one actor; it outlives the actor.
 *
 * Only one sync runs at a time. Those requested meanwhile share the next one (group commit, as on a real disk).
 */
export class SimulatedDisk implements Disk<unknown> {
  private readonly table = new Map<FileName, SimulatedFile>();
  private readonly startSync: StartSync;
  private readonly observer: DiskObserver | undefined;
  /** The files that the next sync must write, in the order of their first change; undefined for none. */
  private dirty: SimulatedFile[] | undefined;
  /** Numbers the syncs. A sync with an earlier number must not be finished any more. */
  syncCount = 0;
  private running: FileFlush[] | undefined;
  private runningRequests = noRequests;
  private waitingRequests: SyncRequest[] | undefined;
  private asked = 0;

  /** `contents` are the files that are on it already, durably. */
  constructor(
    startSync: StartSync,
    observer?: DiskObserver,
    contents: ReadonlyMap<FileName, readonly unknown[]> = new Map(),
  ) {
    this.startSync = startSync;
    this.observer = observer;
    for (const [name, stored] of contents) {
      const records = stored as unknown[];
      const durable = records;
      const durableLength = records.length;
      this.table.set(name, {
        name,
        isDirty: false,
        records,
        exists: true,
        durable,
        durableLength,
        durableExists: true,
      });
    }
  }

  append(name: FileName, record: unknown): void {
    this.observer?.written('append', name, [record]);
    const file = this.#fileFor(name);
    file.exists = true;
    file.records.push(record);
    this.#markDirty(file);
  }

  replace(name: FileName, records: readonly unknown[]): void {
    this.observer?.written('replace', name, records);
    const file = this.#fileFor(name);
    file.exists = true;
    file.records = [...records];
    this.#markDirty(file);
  }

  remove(name: FileName): void {
    const file = this.table.get(name);
    if (file === undefined || !file.exists) return;
    this.observer?.written('remove', name, []);
    file.exists = false;
    file.records = [];
    this.#markDirty(file);
  }

  read(name: FileName): readonly unknown[] {
    return this.table.get(name)?.records ?? [];
  }

  files(): FileName[] {
    const names: FileName[] = [];
    for (const [name, file] of this.table) if (file.exists) names.push(name);
    return names.sort();
  }

  sync(note?: unknown): void {
    this.observer?.written('sync', '', []);
    const request = { place: ++this.asked, note };
    if (this.waitingRequests === undefined) this.waitingRequests = [request];
    else this.waitingRequests.push(request);
    if (this.running === undefined) this.#begin();
  }

  /** Ends the running sync and returns the requests for it. Starts the next one if it was requested. */
  finishSync(isGood: boolean): readonly SyncRequest[] {
    for (const flush of this.running ?? []) {
      if (isGood) markDurable(flush);
      else this.#markDirty(flush.file);
    }
    const askedFor = this.runningRequests;
    this.running = undefined;
    this.runningRequests = noRequests;
    if (this.waitingRequests !== undefined) this.#begin();
    return askedFor;
  }

  /**
   * Marks all changes as written, although they are not, so that no later sync writes them. Linux may do this after a
   * failed sync.
   */
  forgetChanges(): void {
    for (const file of this.dirty ?? []) file.isDirty = false;
    this.dirty = undefined;
  }

  /**
   * Crashes the process that used it: what was written stays in the system's buffers, but sync requests are forgotten.
   */
  crash(): void {
    for (const flush of this.running ?? []) this.#markDirty(flush.file);
    this.running = undefined;
    this.syncCount++;
    this.runningRequests = noRequests;
    this.waitingRequests = undefined;
    this.asked = 0;
  }

  /**
   * Cuts the power: everything not synced is lost, including the running sync. With `tear`, some of the appended
   * records survive: it receives their number and returns how many are intact. The next one, if any, is torn.
   * A file with a `CachedRecord` keeps them all, and gets the record that `mark` returns for their number.
   */
  losePower(tear?: (count: number) => number, mark?: (count: number) => PowerCutRecord): void {
    this.crash();
    this.forgetChanges();
    for (const [name, file] of this.table) {
      const isLonger = file.records === file.durable && file.durableExists;
      const count = isLonger ? file.records.length - file.durableLength : 0;
      const isCache = mark !== undefined && (isLonger ? file.records : file.durable).some(isCached);
      const intactCount = isCache ? count : tear === undefined || count === 0 ? 0 : tear(count);
      const last = isCache ? [mark(count)] : tear !== undefined && intactCount < count ? [tornRecord] : [];
      file.records = [...file.durable.slice(0, file.durableLength + intactCount), ...last];
      file.durableLength = file.records.length;
      file.exists = file.durableExists;
      file.durable = file.records;
      if (!file.exists) this.table.delete(name);
      // A real folder below may hold more or less than this, so the next sync checks every file.
      this.#markDirty(file);
    }
  }

  /** Returns what the next sync will make durable, if it was requested already. */
  waiting(): DesiredFile[] {
    const files = (this.waitingRequests && this.dirty) ?? [];
    return files.map(({ name, records, exists }) => ({ name, records, length: records.length, exists }));
  }

  /**
   * Returns what the running sync makes durable: for each changed file its number of records, or that it is removed.
   */
  flushing(): DesiredFile[] {
    return (this.running ?? []).map(({ file, records, length, exists }) => ({
      name: file.name,
      records,
      length,
      exists,
    }));
  }

  /** Damages a record on the disk: from now on it reads as decayed. */
  damage(name: FileName, index: number): void {
    const file = this.table.get(name);
    if (file === undefined || index >= file.records.length) throw new Error(`there is no record ${index} in "${name}"`);
    const isShared = file.records === file.durable;
    file.records = file.records.with(index, decayedRecord);
    if (isShared) file.durable = file.records;
    else if (index < file.durableLength) file.durable = file.durable.with(index, decayedRecord);
  }

  /**
   * The number of syncs that this incarnation of the actor has requested, and the notes of those that have not ended.
   */
  get syncs(): { asked: number; notes: [place: number, note: unknown][] } {
    const open = [...this.runningRequests, ...(this.waitingRequests ?? [])].filter(({ note }) => note !== undefined);
    return { asked: this.asked, notes: open.map(({ place, note }) => [place, note]) };
  }

  /** Returns everything on the disk, to inspect or save it. */
  contents(): Record<FileName, readonly unknown[]> {
    return Object.fromEntries(this.files().map((name) => [name, this.read(name)]));
  }

  #begin(): void {
    this.running = this.dirty?.map(flushOf) ?? [];
    this.forgetChanges();
    this.syncCount++;
    this.runningRequests = this.waitingRequests ?? noRequests;
    this.waitingRequests = undefined;
    this.startSync(this);
  }

  #markDirty(file: SimulatedFile): void {
    if (file.isDirty) return;
    file.isDirty = true;
    if (this.dirty === undefined) this.dirty = [file];
    else this.dirty.push(file);
  }

  #fileFor(name: FileName): SimulatedFile {
    const existing = this.table.get(name);
    if (existing !== undefined) return existing;
    const file = {
      name,
      isDirty: false,
      records: [],
      exists: false,
      durable: [],
      durableLength: 0,
      durableExists: false,
    };
    this.table.set(name, file);
    return file;
  }
}

function isCached(record: unknown): boolean {
  return (record as Partial<CachedRecord> | undefined)?.cachedAt !== undefined;
}

function flushOf(file: SimulatedFile): FileFlush {
  return { file, records: file.records, length: file.records.length, exists: file.exists };
}

function markDurable({ file, records, length, exists }: FileFlush): void {
  file.durable = records;
  file.durableLength = length;
  file.durableExists = exists;
}
