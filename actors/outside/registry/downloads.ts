/**
 * Downloads that share the rate of their node and that of the registry, as TCP connections do. A rate changes only when a
 * download begins or ends, so nothing ticks.
 *
 * All nodes with the same number of downloads give each of them the same rate. So downloads are kept in groups by that
 * number, and a change costs no more on a large cluster.
 */

import {
  type DeadlineHeap,
  deadlineOf,
  earliestDeadline,
  makeDeadlineHeap,
  popExpired,
  removeDeadline,
  setDeadline,
} from '../../client-go/deadline-heap.ts';

/** Bytes per second; 0 is no limit. */
export interface DownloadRates {
  /** What a node receives in all its downloads together. */
  perNode: number;
  /** What the registry sends to all nodes together. */
  total: number;
}

/** The downloads of nodes with the same number of them. */
interface DownloadGroup {
  /** The bytes that each member has got since the group exists, and the present rate in bytes per second. */
  servedBytes: number;
  bytesPerSecond: number;
  /** At how many `servedBytes` each download ends. */
  ends: DeadlineHeap;
}

/** All downloads. */
export interface Downloads {
  /** By the number of downloads that a node has. */
  groups: Map<number, DownloadGroup>;
  /** The downloads of each node. */
  byNode: Map<string, Set<string>>;
  /** Until when the groups are computed, in ms. */
  nowMs: number;
}

/** The ms by which a timer may come early because of rounding. */
const timerToleranceMs = 0.001;

/** Makes an empty set of downloads. */
export function makeDownloads(): Downloads {
  return { groups: new Map(), byNode: new Map(), nowMs: 0 };
}

/** Begins a download. */
export function beginDownload(
  downloads: Downloads,
  rates: DownloadRates,
  nowMs: number,
  { node, key, bytes }: { node: string; key: string; bytes: number },
): void {
  advance(downloads, nowMs);
  const keys = downloads.byNode.get(node) ?? new Set();
  downloads.byNode.set(node, keys);
  moveDownloads(downloads, keys, keys.size, keys.size + 1);
  keys.add(key);
  addToGroup(downloads, keys.size, key, bytes);
  shareRates(downloads, rates);
}

/** Ends a download, and returns how many bytes of it are left. */
export function endDownload(
  downloads: Downloads,
  rates: DownloadRates,
  nowMs: number,
  { node, key }: { node: string; key: string },
): number {
  const keys = downloads.byNode.get(node);
  if (keys === undefined || !keys.has(key)) return 0;
  advance(downloads, nowMs);
  const leftBytes = takeFromGroup(downloads, keys.size, key);
  keys.delete(key);
  moveDownloads(downloads, keys, keys.size + 1, keys.size);
  if (keys.size === 0) downloads.byNode.delete(node);
  shareRates(downloads, rates);
  return leftBytes;
}

/** Returns the keys of the downloads that are complete. They still have to be ended. */
export function completeDownloads(downloads: Downloads, nowMs: number): string[] {
  advance(downloads, nowMs);
  const complete: string[] = [];
  for (const { ends, servedBytes, bytesPerSecond } of downloads.groups.values()) {
    const reached = servedBytes + (bytesPerSecond * timerToleranceMs) / 1000;
    for (let key = popExpired(ends, reached); key !== undefined; key = popExpired(ends, reached)) complete.push(key);
  }
  return complete;
}

/** Returns when the next download is complete if none begins or ends before, or undefined without downloads. */
export function nextCompletion({ groups, nowMs }: Downloads): number | undefined {
  let earliest: number | undefined;
  for (const { ends, servedBytes, bytesPerSecond } of groups.values()) {
    const end = earliestDeadline(ends);
    if (end === undefined) continue;
    const at = nowMs + (Math.max(0, end - servedBytes) / bytesPerSecond) * 1000;
    if (earliest === undefined || at < earliest) earliest = at;
  }
  return earliest;
}

function advance(downloads: Downloads, nowMs: number): void {
  const seconds = Math.max(0, nowMs - downloads.nowMs) / 1000;
  for (const group of downloads.groups.values()) group.servedBytes += seconds * group.bytesPerSecond;
  downloads.nowMs = nowMs;
}

function moveDownloads(downloads: Downloads, keys: ReadonlySet<string>, from: number, to: number): void {
  for (const key of keys) addToGroup(downloads, to, key, takeFromGroup(downloads, from, key));
}

function addToGroup({ groups }: Downloads, size: number, key: string, bytes: number): void {
  const group = groups.getOrInsertComputed(size, () => ({
    servedBytes: 0,
    bytesPerSecond: 0,
    ends: makeDeadlineHeap(),
  }));
  setDeadline(group.ends, key, group.servedBytes + bytes);
}

function takeFromGroup({ groups }: Downloads, size: number, key: string): number {
  const group = groups.get(size);
  if (group === undefined) return 0;
  const leftBytes = Math.max(0, (deadlineOf(group.ends, key) ?? 0) - group.servedBytes);
  removeDeadline(group.ends, key);
  // An empty group begins anew, so that its numbers stay small and exact.
  if (group.ends.due.size === 0) groups.delete(size);
  return leftBytes;
}

/**
 * Shares the rates: each download gets the same, except where its node cannot take as much. What such a node leaves is
 * for the others (max-min fairness).
 */
function shareRates({ groups }: Downloads, { perNode, total }: DownloadRates): void {
  const nodeRate = perNode > 0 ? perNode : 1e15;
  let leftRate = total > 0 ? total : Number.POSITIVE_INFINITY;
  let leftCount = 0;
  for (const { ends } of groups.values()) leftCount += ends.due.size;
  // The more downloads a node has, the less can each of them take.
  for (const size of [...groups.keys()].sort((a, b) => b - a)) {
    const group = groups.get(size) as DownloadGroup;
    const count = group.ends.due.size;
    group.bytesPerSecond = Math.min(nodeRate / size, leftRate / leftCount);
    leftRate -= group.bytesPerSecond * count;
    leftCount -= count;
  }
}
