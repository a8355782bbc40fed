/** What a container has written, until its volumes show it. Every write of every program is stored here first. */

import { attributesKey } from '../../protocol/files/changes.ts';
import { type FileContent, isSizeOnly, storedBytesOf, zeros } from '../../protocol/files/file-content.ts';
import { textOf } from '../../protocol/files/pages.ts';
import type { StoredVolumes } from '../../protocol/messages/container.ts';
import { checkCount, filesMax, keptBytesMax, pagedBytesMax, pagedFilesMax } from './limits.ts';
import { parentOf } from './mounts.ts';
import type { VolumeHost } from './volume-host.ts';
import { pauseAfter } from './write-back.ts';

/** A text this short always fits. The mark that stands for a large file is one. */
const smallText = 64;
/** The least time between two fetches of the volumes by a program that polls them. */
const refreshMs = 100;

/**
 * Writes or removes a file. Returns false if there is no room for its text, so that only its size is kept. A file that
 * `isBatched` reaches its volume as the changes that its writer sends, and any other whole.
 */
export function storeFile(
  host: VolumeHost,
  path: string,
  stored: FileContent | undefined,
  attributes: string | undefined,
  isBatched: boolean,
): boolean {
  const { accounts } = host;
  const content = isBatched ? stored : textOf(stored);
  const exists = (content ?? attributes) !== undefined;
  const oldBytes = accounts.sizes.get(path) ?? 0;
  if (exists && !accounts.sizes.has(path))
    checkCount(accounts.sizes.size + 1, isBatched ? pagedFilesMax : filesMax, 'files');
  const growth = storedBytesOf(content) - oldBytes;
  if (isBatched && growth > 0) checkCount(accounts.bytes + growth, pagedBytesMax, 'bytes in files');
  accounts.bytes -= oldBytes;
  const fits =
    isBatched ||
    typeof content !== 'string' ||
    content.length <= smallText ||
    accounts.bytes + content.length <= keptBytesMax;
  const kept = fits ? content : zeros(content.length);
  accounts.names ??= new Map();
  if (exists && !accounts.sizes.has(path)) addName(accounts.names, path);
  else if (!exists) removeName(accounts.names, path);
  if (exists) accounts.sizes.set(path, storedBytesOf(kept));
  else accounts.sizes.delete(path);
  accounts.bytes += storedBytesOf(kept);
  if (isBatched) accounts.batched = (accounts.batched ?? new Set<string>()).add(path);
  else accounts.changed.add(path);
  remember(host, path, path, kept);
  remember(host, path, attributesKey(path), attributes);
  return fits && (content === stored || !isSizeOnly(content as string));
}

/** Enters a path in a table of the names in each directory. */
export function addName(names: Map<string, Set<string>>, path: string): void {
  for (let at = path; at !== '/' && at !== ''; at = parentOf(at)) {
    const known = names.getOrInsertComputed(parentOf(at), () => new Set());
    const name = at.slice(at.lastIndexOf('/') + 1);
    if (known.has(name)) return;
    known.add(name);
  }
}

function removeName(names: Map<string, Set<string>>, path: string): void {
  names.delete(path);
  names.get(parentOf(path))?.delete(path.slice(path.lastIndexOf('/') + 1));
}

/** A removed file is remembered only if it would show through from the image or a volume. */
function remember(host: VolumeHost, path: string, key: string, value: FileContent | undefined): void {
  const { written, accounts } = host;
  written.delete(key);
  if (value !== undefined || accounts.sent.has(path) || host.read(key) !== undefined) written.set(key, value);
}

/**
 * Forgets the writes up to a number, which the fetched contents of the volumes have. Returns false for contents that
 * others have overtaken: they lack writes that the container no longer has.
 */
export function takeVolumes(host: VolumeHost, volumes: StoredVolumes, sendCount: number): boolean {
  const { accounts } = host;
  if (sendCount < (accounts.listedCount ?? 0)) return false;
  accounts.listedCount = sendCount;
  for (const [path, { number }] of accounts.sent) {
    if (number > sendCount || accounts.changed.has(path)) continue;
    accounts.sent.delete(path);
    host.written.delete(path);
    host.written.delete(attributesKey(path));
  }
  let bytes = 0;
  for (const volume of Object.values(volumes))
    for (const [key, text] of Object.entries(volume)) if (!key.endsWith('\0')) bytes += storedBytesOf(text) + smallText;
  accounts.listsAtMs = host.monotonic() + Math.max(refreshMs, pauseAfter(bytes));
  return true;
}
