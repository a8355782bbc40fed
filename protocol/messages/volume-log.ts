/**
 * How the keeper of volumes stores them: one file of its disk has their contents, and the writes since then. The writes of
 * the last half minute stay there as they are, since a power cut may lose a part of them.
 */

import { type CachedRecord, damageOf, type PowerCutRecord, type Self } from '../actor.ts';
import { ownField } from '../copy-object.ts';
import { applyChange, type FileChange, type FileTable, isSync } from '../files/changes.ts';
import { type AttemptedChange, afterFailedSyncs } from '../files/failed-syncs.ts';
import { type FileLoss, survivePowerCut, writeBackMs, writesLost } from '../files/power-cut.ts';
import type { StoredVolumes, VolumeDamage, VolumeWrite, VolumeWritten } from './container.ts';
import { isInCloud, type MutableVolumes, type VolumeFiles } from './volume-files.ts';

type Keeper = Pick<Self<unknown>, 'disk' | 'boot' | 'monotonic' | 'log' | 'reply'>;

/** A record of the log after the contents. With one of its own fields it is not the write of a program. */
interface LoggedWrite extends Readonly<VolumeWrite['body']>, Partial<CachedRecord> {
  /** The syncs of this earlier batch have failed. */
  readonly failedBatch?: string;
  /** Whether they have left its pages clean. A log of 0.8.0 has none that did. */
  readonly cleansPages?: true;
  /** A fault has done this to a file on the disk. */
  readonly decay?: FileChange;
}

/** The fewest writes after which the contents are written again. */
const rewriteAfterMin = 100;
/** Each so many bytes of pages allow one more write. */
const bytesPerWrite = 1024;

/** Reads volumes from disk, and logs what a power cut has lost. */
export function readVolumes(self: Keeper, file: string): VolumeFiles {
  const { volumes, writes, lost } = readLog(self.disk.read(file));
  for (const [volume, losses] of lost) if (losses.length > 0) self.log('info', writesLost, { volume, losses });
  for (const write of writes) changeVolume(volumes, write);
  const batches = writes.flatMap(({ batch, volume }) =>
    batch ? [[`${batch.writer} ${volume}`, batch.number] as const] : [],
  );
  return { volumes, written: batches.length === 0 ? undefined : new Map(batches) };
}

/** Returns the volumes in the records of a keeper's file. */
export function storedVolumes(records: readonly unknown[]): MutableVolumes {
  const { volumes, writes } = readLog(records);
  for (const write of writes) changeVolume(volumes, write);
  return volumes;
}

/** Returns a copy that stays as it is. */
export function copyVolumes(volumes: StoredVolumes): MutableVolumes {
  return Object.fromEntries(Object.entries(volumes).map(([volume, files]) => [volume, { ...files }]));
}

/**
 * Applies a write in memory and on disk, except for a late copy of an earlier write, which would undo newer changes.
 * Returns the requests that can be confirmed now: batches take effect in their order.
 */
export function applyWrite(files: VolumeFiles, self: Keeper, file: string, event: VolumeWrite): VolumeWrite[] {
  const { from, request, body } = event;
  const { volume, path, batch } = body;
  files.written ??= new Map();
  const key = batch === undefined ? `${from} ${volume}/${path}` : `${batch.writer} ${volume}`;
  const latest = files.written.get(key) ?? 0;
  if (batch === undefined ? request < latest : batch.number <= latest) return [event];
  if (batch !== undefined && batch.after > latest) {
    files.early ??= new Map();
    files.early.set(`${key} ${batch.after}`, event);
    return [];
  }
  files.written.set(key, batch?.number ?? request);
  changeVolume(files.volumes, body);
  logWrite(files, self, file, body);
  if (batch !== undefined && body.isSynced && !isInCloud(volume)) {
    files.syncs ??= new Map();
    files.syncs.set(batchName(body), 'running');
  }
  const next = files.early?.get(`${key} ${batch?.number}`);
  files.early?.delete(`${key} ${batch?.number}`);
  return [event, ...(next === undefined ? [] : applyWrite(files, self, file, next))];
}

/** Damages a file. Only what is on the disk can decay, so the file is written back first. */
export function damageVolume(files: VolumeFiles, self: Keeper, file: string, { body }: VolumeDamage): void {
  const { disk, boot } = self;
  // A power cut leaves a file with a cached record whole, so the damage needs no time to become durable.
  const record = { volume: body.volume, path: '', decay: body.change, cachedAt: { boot, ms: self.monotonic() } };
  changeVolume(files.volumes, record);
  disk.append(file, record);
  disk.sync();
}

/** Saves all that is only in the page cache. */
export function syncVolumes(self: Keeper, file: string): void {
  const { disk, boot } = self;
  const { volumes, writes } = readLog(disk.read(file));
  disk.replace(file, [volumes, ...writeBack(volumes, writes, writes.length, { boot, ms: self.monotonic() })]);
  disk.sync();
}

/** Replies that a write has arrived, or that its sync has failed. */
export function confirmWrite(self: Pick<Keeper, 'reply'>, event: VolumeWrite, hasFailed = false): void {
  const { volume, path, batch } = event.body;
  self.reply<VolumeWritten>(event, 'volume.written', { volume, path, ...(batch && { hasFailed }) });
}

/**
 * Handles the end of a sync of the disk, for which a write may have waited. `files/failed-syncs.ts` says what a failure
 * does. Only a batch can report the failure: any other write waits until it is repeated.
 */
export function endSync(
  files: VolumeFiles,
  self: Keeper,
  file: string,
  event: VolumeWrite | undefined,
  hasFailed: boolean,
): void {
  // A rewrite that never reaches the disk would hide what a power cut loses.
  if (hasFailed) files.logged = 0;
  if (event === undefined || (hasFailed && event.body.batch === undefined)) return;
  const { volume } = event.body;
  const name = batchName(event.body);
  if (files.syncs?.get(name) === 'running') {
    if (hasFailed) {
      files.syncs.set(name, 'failed');
      self.disk.append(file, { volume, path: '', failedBatch: name, cleansPages: true } satisfies LoggedWrite);
    } else files.syncs.delete(name);
  }
  confirmWrite(self, event, hasFailed || files.syncs?.get(name) === 'failed');
}

function batchName({ batch }: LoggedWrite): string {
  return batch === undefined ? '' : `${batch.writer} ${batch.number}`;
}

/** Most writes only add a record, so that they cost their own size. The caller syncs one that `isSynced`. */
function logWrite(files: VolumeFiles, self: Keeper, file: string, body: VolumeWrite['body']): void {
  const { disk, boot } = self;
  const now = { boot, ms: self.monotonic() };
  const record: LoggedWrite = body.isCached ? { ...body, cachedAt: now } : body;
  files.logged = (files.logged ?? 0) + 1;
  if (files.logged <= (files.loggedMax ?? 0)) disk.append(file, record);
  else {
    const { volumes, writes } = readLog(disk.read(file));
    writes.push(record);
    const young = writes.findIndex((write) => ageOf(write, now) < writeBackMs);
    const left = writeBack(volumes, writes, young < 0 ? writes.length : young, now);
    disk.replace(file, [volumes, ...left]);
    const contents = Object.values(volumes).flatMap((table) => Object.values(table));
    const size = contents.reduce(
      (sum, one) => sum + (typeof one === 'string' ? 0.5 : one.storedBytes / bytesPerWrite),
      0,
    );
    files.logged = 0;
    files.loggedMax = Math.max(rewriteAfterMin, Math.ceil(size) + left.length);
  }
  if (!body.isSynced) disk.sync();
}

/** Applies the first writes to the contents. Returns the others, after those that failed syncs have left only in the cache. */
function writeBack(
  volumes: MutableVolumes,
  writes: readonly LoggedWrite[],
  count: number,
  now: CachedRecord['cachedAt'],
): LoggedWrite[] {
  const cachedAt = { ...now, ms: now.ms - writeBackMs };
  const kept = [...attemptedChanges(writes, { at: now, unsynced: 0 }, count)].flatMap(([volume, all]) => {
    const { changes, unsaved } = afterFailedSyncs(all);
    for (const { change } of changes) applyChange(tableOf(volumes, volume), change);
    if (unsaved.length === 0) return [];
    const batch = { writer: 'cache', number: 0, after: 0, changes: [...unsaved, { do: 'syncAll', path: '' } as const] };
    const write: LoggedWrite = { volume, path: '', batch, cachedAt };
    return [write, { volume, path: '', failedBatch: batchName(write), cleansPages: true } as const];
  });
  return [...kept, ...writes.slice(count)];
}

/** Returns the contents as of the last power cut or rewrite, the writes since then, and what that cut has lost. */
function readLog([contents = {}, ...records]: readonly unknown[]) {
  const volumes = copyVolumes(damageOf(contents) === undefined ? (contents as StoredVolumes) : {});
  const writes: LoggedWrite[] = [];
  const lost: [volume: string, losses: FileLoss[]][] = [];
  for (const record of records) {
    const { powerCut } = record as Partial<PowerCutRecord>;
    if (damageOf(record) === undefined) writes.push(record as LoggedWrite);
    if (powerCut === undefined) continue;
    const random = randomOf(powerCut.seed);
    for (const [volume, all] of attemptedChanges(writes.splice(0), powerCut)) {
      const { changes, unsaved } = afterFailedSyncs(all);
      lost.push([volume, survivePowerCut(tableOf(volumes, volume), changes, random, powerCut.isTearing, unsaved)]);
    }
  }
  return { volumes, writes, lost };
}

/** Returns the changes of the first writes by volume, without the syncs that have not ended. */
function attemptedChanges(
  writes: readonly LoggedWrite[],
  { at, unsynced, isFailing }: Omit<PowerCutRecord['powerCut'], 'seed'>,
  count = writes.length,
) {
  const failed = new Map(writes.map(({ failedBatch, cleansPages }) => [failedBatch, cleansPages]));
  const byVolume = new Map<string, AttemptedChange[]>();
  for (const [i, write] of writes.slice(0, count).entries()) {
    const isOnDisk = i < writes.length - unsynced || write.decay !== undefined;
    const hasSynced = isOnDisk && !failed.has(batchName(write));
    const ageMs = isOnDisk || (write.isCached && !isFailing) ? ageOf(write, at) : 0;
    const changes = byVolume.getOrInsert(write.volume, []);
    const isWhole = write.batch === undefined;
    for (const change of changesOf(write)) {
      if (hasSynced || !isSync(change)) changes.push({ change, ageMs, isWhole });
      else if (failed.get(batchName(write))) changes.push({ change, ageMs, isWhole, hasFailed: true });
    }
  }
  return byVolume;
}

/** A write that never was in the cache, or only before the last boot, is as good as an old one. */
function ageOf({ cachedAt }: LoggedWrite, now: CachedRecord['cachedAt']): number {
  return cachedAt?.boot === now.boot ? now.ms - cachedAt.ms : Number.POSITIVE_INFINITY;
}

/** Returns what a write changes. */
export function changesOf(write: LoggedWrite): readonly FileChange[] {
  const { batch, failedBatch, decay, isOnlySync, path, content, attributes } = write;
  if (failedBatch !== undefined) return [];
  if (decay !== undefined) return [decay, { do: 'sync', path: decay.path }];
  return batch?.changes ?? [isOnlySync ? { do: 'sync', path } : { do: 'put', path, content, attributes }];
}

function changeVolume(volumes: MutableVolumes, write: LoggedWrite): void {
  for (const change of changesOf(write)) applyChange(tableOf(volumes, write.volume), change);
}

function tableOf(volumes: MutableVolumes, volume: string): FileTable {
  const files = ownField(volumes, volume) ?? {};
  volumes[volume] = files;
  return files;
}

/** A log must read the same each time, so its power cuts do not use the keeper's stream. This is Lehmer's generator. */
function randomOf(seed: number): () => number {
  let state = seed + 1;
  return () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
}
