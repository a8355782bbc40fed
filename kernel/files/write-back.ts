/**
 * The way from a container to the keepers of its volumes. A write is a whole file, or the changes of one step as a batch.
 * All are numbered in one sequence, and a sync ends when every write before it is confirmed.
 */

import { attributesKey, type FileChange, isSync } from '../../protocol/files/changes.ts';
import { sizeOfContent } from '../../protocol/files/file-content.ts';
import { textOf } from '../../protocol/files/pages.ts';
import type { VolumeWrite } from '../../protocol/messages/container.ts';
import type { ContainerConfig } from '../../protocol/messages/cri.ts';
import { isInCloud } from '../../protocol/messages/volume-files.ts';
import { isInMemory, volumePathOf } from './mounts.ts';
import type { AwaitedSync, VolumeHost, WriteAccounts } from './volume-host.ts';

/**
 * So that the growing log of a script costs no more than the time that passes, much text is sent, and fetched, no faster
 * than this. The writes of a user's program never wait, since a kill must not lose them.
 */
const exchangedBytesPerMs = 64;
const smallBytes = 16_384;

export function pauseAfter(bytes: number): number {
  return bytes <= smallBytes ? 0 : bytes / exchangedBytesPerMs;
}

/** Sends a write with the next number. */
function send(host: VolumeHost, write: VolumeWrite['body']): number {
  const { accounts } = host;
  const number = ++accounts.sendCount;
  if (accounts.unconfirmed === undefined) {
    host.send(write);
    return number;
  }
  if (isInCloud(write.volume) && !accounts.lossless?.has(write.volume)) {
    accounts.lossless = (accounts.lossless ?? new Set<string>()).add(write.volume);
    host.reportLossless(write.volume);
  }
  accounts.unconfirmed.add(number);
  host.send(write, number);
  return number;
}

/** Returns whether a write to a path of a volume goes through the node's page cache, so that a power cut can lose it. */
function isOnNodeDisk(config: ContainerConfig, path: string, volume: string): boolean {
  return !isInCloud(volume) && !isInMemory(config, path);
}

/** Sends changes that the container's own view has already, as one batch for each volume. */
export function sendChanges(host: VolumeHost, all: readonly FileChange[]): void {
  const { config, accounts } = host;
  accounts.unconfirmed ??= new Set();
  accounts.lastBatches ??= new Map();
  for (const [volume, { changes, isCached }] of batchesOf(config, all)) {
    const last = accounts.lastBatches.get(volume) ?? 0;
    const after = accounts.unconfirmed.has(last) ? last : 0;
    const batch = { writer: host.containerId, number: accounts.sendCount + 1, after, changes };
    const flags = isCached && { isCached, ...(changes.some(isSync) && { isSynced: true as const }) };
    accounts.lastBatches.set(volume, send(host, { volume, path: '', batch, ...flags }));
  }
  for (const path of accounts.batched ?? []) {
    host.countFile(path, accounts.sizes.get(path) ?? 0);
    if (volumePathOf(config, path) !== undefined) accounts.sent.set(path, { number: accounts.sendCount, againAtMs: 0 });
  }
  accounts.batched?.clear();
}

/** Returns the changes of each volume, with the paths that they have there. */
function batchesOf(config: ContainerConfig, all: readonly FileChange[]) {
  const batches = new Map<string, { changes: FileChange[]; isCached: boolean }>();
  for (const change of all) {
    const place = volumePathOf(config, change.path);
    if (place === undefined) continue;
    const { volume, path } = place;
    const batch = batches.get(volume) ?? { changes: [], isCached: isOnNodeDisk(config, change.path, volume) };
    batches.set(volume, batch);
    const inVolume = (one: string) => volumePathOf(config, one)?.path ?? '';
    const named = change.otherPaths === undefined ? change : { ...change, otherPaths: change.otherPaths.map(inVolume) };
    batch.changes.push('to' in named ? { ...named, path, to: inVolume(named.to) } : { ...named, path });
  }
  return batches;
}

/** Sends the files that were written whole, and are due by a time. Returns when the next of the others is, or Infinity. */
export function sendFiles(host: VolumeHost, dueMs: number, isSynced = false): number {
  const { accounts } = host;
  let nextMs = Number.POSITIVE_INFINITY;
  for (const path of accounts.changed) {
    const { againAtMs = 0 } = accounts.sent.get(path) ?? {};
    if (againAtMs > dueMs) nextMs = Math.min(nextMs, againAtMs);
    else sendFile(host, path, isSynced);
  }
  return nextMs;
}

function sendFile(host: VolumeHost, path: string, isSynced: boolean): void {
  const { config, accounts, written, hasProgram } = host;
  accounts.changed.delete(path);
  const content = textOf(written.get(path));
  host.countFile(path, sizeOfContent(content ?? ''));
  const place = volumePathOf(config, path);
  if (place === undefined) return;
  const attributes = textOf(written.get(attributesKey(path)));
  const write: VolumeWrite['body'] = { ...place };
  if (content !== undefined) write.content = content;
  if (attributes) write.attributes = attributes;
  if (hasProgram) accounts.unconfirmed ??= new Set();
  if (accounts.unconfirmed !== undefined) {
    if (isSynced || !isOnNodeDisk(config, path, place.volume)) write.isSynced = true;
    else write.isCached = true;
  }
  if (write.isCached) accounts.unsynced = (accounts.unsynced ?? new Set<string>()).add(place.volume);
  const pauseMs = hasProgram ? 0 : pauseAfter(content?.length ?? 0);
  accounts.sent.set(path, { number: send(host, write), againAtMs: host.monotonic() + pauseMs });
}

/** Syncs the volumes that may have whole files in their node's page cache. */
export function sendSyncs(host: VolumeHost): void {
  const { config, accounts } = host;
  if (accounts.sendCount === 0 && host.hasProgram) {
    // It may have read what an earlier container had not synced.
    const mounts = Object.entries(config.volumes ?? {});
    accounts.unsynced = new Set(mounts.flatMap(([path, volume]) => (isOnNodeDisk(config, path, volume) ? volume : [])));
    accounts.unconfirmed = new Set();
  }
  for (const volume of accounts.unsynced ?? []) send(host, { volume, path: '', isSynced: true, isOnlySync: true });
  accounts.unsynced?.clear();
}

/** Lets somebody wait until all writes so far are confirmed. */
export function awaitWrites<Waiter>(
  accounts: WriteAccounts<Waiter>,
  waiter: Omit<AwaitedSync<Waiter>, 'sendCount'>,
): void {
  accounts.syncs ??= [];
  accounts.syncs.push({ sendCount: accounts.sendCount, ...waiter });
}

/** Notes that a volume has a write, or that the sync in it has failed. */
export function confirm(accounts: WriteAccounts, number: number, hasFailed: boolean): void {
  accounts.unconfirmed?.delete(number);
  const failed = hasFailed ? accounts.syncs?.find(({ sendCount }) => sendCount >= number) : undefined;
  if (failed?.onFailure !== undefined) failed.purpose = failed.onFailure;
}

/** Returns the syncs that have ended since the last call. */
export function takeEndedSyncs<Waiter>(accounts: WriteAccounts<Waiter>): AwaitedSync<Waiter>[] {
  const { syncs = [] } = accounts;
  const confirmed = confirmedCount(accounts);
  const waiting = syncs.findIndex(({ sendCount }) => sendCount > confirmed);
  return syncs.splice(0, waiting < 0 ? syncs.length : waiting);
}

/** Returns up to which write the volumes have all of them, as far as the container knows. */
export function confirmedCount({ unconfirmed, sendCount }: WriteAccounts): number {
  const [oldest = sendCount + 1] = unconfirmed ?? [];
  return oldest - 1;
}
