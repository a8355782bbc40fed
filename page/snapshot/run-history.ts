/** The whole run as chunks of changes. Each chunk begins with a complete snapshot, so that every moment is near one. */

import type { ClusterChange } from './cluster-change.ts';
import { ClusterSnapshot } from './cluster-snapshot.ts';
import type { ChunkPlace } from './page-messages.ts';
import { RunTrack } from './run-track.ts';

/** The changes of a chunk; a large cluster has fewer snapshots, since each is large. */
const changesMin = 500;

interface Chunk extends ChunkPlace {
  readonly changes: ClusterChange[];
  size: number;
}

/** Returns how many things a change tells. Each takes about 200 bytes of memory. */
export function sizeOfChange(change: ClusterChange): number {
  let size = 1;
  for (const part of Object.values(change)) if (Array.isArray(part)) size += part.length;
  return size;
}

/** Collects the changes of a run. With a limit the oldest chunks go when there is more; the last two always stay. */
export class RunHistory {
  readonly track = new RunTrack();
  readonly #snapshot = new ClusterSnapshot();
  readonly #chunks: Chunk[] = [];
  readonly #sizeMax: number;
  #size = 0;

  /** `sizeMax` limits the sum of `sizeOfChange` over all changes that are kept. */
  constructor(sizeMax = Number.POSITIVE_INFINITY) {
    this.#sizeMax = sizeMax;
  }

  get places(): ChunkPlace[] {
    return this.#chunks.map(({ number, fromMs }) => ({ number, fromMs }));
  }

  /** The sum of `sizeOfChange` over all changes that are kept. */
  get size(): number {
    return this.#size;
  }

  /** Adds a change. Returns the place of the chunk that begins with it, if one does. */
  add(change: ClusterChange): ChunkPlace | undefined {
    this.track.apply(change);
    const last = this.#chunks.at(-1);
    const isFull = last === undefined || last.changes.length > Math.max(changesMin, this.#snapshot.pods.size / 10);
    if (isFull) this.#beginChunk(last === undefined && change.isWhole ? change : this.#snapshot.toChange());
    this.#snapshot.apply(change);
    // Sentences belong to the track alone.
    const { lines, ...shown } = change;
    this.#append(shown);
    this.#snapshot.changedNodes.clear();
    if (!isFull) return undefined;
    const { number, fromMs } = this.#chunks.at(-1)!;
    return { number, fromMs, oldest: this.#chunks[0]!.number };
  }

  /** Returns the changes of a chunk; the first one is a complete snapshot. */
  chunk(number: number): readonly ClusterChange[] {
    return this.#chunks[number - (this.#chunks[0]?.number ?? 0)]?.changes ?? [];
  }

  /** Returns the present moment as one change. */
  now(): ClusterChange {
    return this.#snapshot.toChange();
  }

  #beginChunk(snapshot: ClusterChange): void {
    const number = (this.#chunks.at(-1)?.number ?? -1) + 1;
    this.#chunks.push({ number, fromMs: snapshot.atMs, changes: [], size: 0 });
    this.#append(snapshot);
    while (this.#size > this.#sizeMax && this.#chunks.length > 2) this.#size -= this.#chunks.shift()!.size;
  }

  #append(change: ClusterChange): void {
    const chunk = this.#chunks.at(-1)!;
    const size = sizeOfChange(change);
    chunk.changes.push(change);
    chunk.size += size;
    this.#size += size;
  }
}
