/** What is known about a trace without reading its records: its blocks, the actors in them, and counts. */

import { appendTo } from '../../protocol/multimap.ts';
import { recordKinds, type TraceRecord } from '../../protocol/trace/records.ts';
import type { BlockTables } from './block-writer.ts';
import type { FoundBlock } from './frame.ts';

/** The position and time of a block of records. */
type BlockLocation = Pick<FoundBlock, 'number' | 'at' | 'end' | 'records' | 'fromMs' | 'toMs'>;

/** The position, time and content of a block of records. */
export interface BlockPlace extends BlockLocation {
  /** One bit for each kind of record that it has, by the kind's index in `recordKinds`. */
  readonly kinds: number;
}

/** The facts about a trace that are known without reading its records. */
export interface TraceIndex {
  /** The blocks of records, in their order. */
  readonly blocks: readonly BlockPlace[];
  /** By address, the indices in `blocks` of the blocks in which the actor occurs; sorted by address. */
  readonly actors: ReadonlyMap<string, readonly number[]>;
  /** By address, the indices of the blocks that have the actor's whole state. */
  readonly saved: ReadonlyMap<string, readonly number[]>;
  /** How many messages of each type were sent. */
  readonly types: ReadonlyMap<string, number>;
  /** How many records there are of each kind. */
  readonly kinds: ReadonlyMap<TraceRecord['what'], number>;
  readonly hosts: readonly string[];
}

/** Builds an index while blocks are written or found. */
export class IndexBuilder {
  readonly #blocks: BlockPlace[] = [];
  readonly #actors = new Map<string, number[]>();
  readonly #saved = new Map<string, number[]>();
  readonly #types = new Map<string, number>();
  readonly #kinds = new Map<TraceRecord['what'], number>();
  readonly #hosts = new Set<string>();

  add({ number, at, end, records, fromMs, toMs }: BlockLocation, tables: BlockTables): void {
    const kinds = tables.kinds.reduce((bits, count, kind) => (count > 0 ? bits | (1 << kind) : bits), 0);
    const place = this.#blocks.push({ number, at, end, records, fromMs, toMs, kinds }) - 1;
    for (const address of tables.actors) appendTo(this.#actors, address, place);
    for (const address of tables.saved) appendTo(this.#saved, address, place);
    for (const [type, count] of tables.types) this.#types.set(type, (this.#types.get(type) ?? 0) + count);
    for (const [i, kind] of recordKinds.entries()) {
      const count = tables.kinds[i] ?? 0;
      if (count > 0) this.#kinds.set(kind, (this.#kinds.get(kind) ?? 0) + count);
    }
    for (const { host } of tables.hosts) this.#hosts.add(host);
  }

  get index(): TraceIndex {
    return {
      blocks: this.#blocks,
      actors: sortByAddress(this.#actors),
      saved: sortByAddress(this.#saved),
      types: new Map([...this.#types].sort(([a, many], [b, more]) => more - many || (a < b ? -1 : 1))),
      kinds: this.#kinds,
      hosts: [...this.#hosts].sort(),
    };
  }
}

/** Returns the bits of some kinds of records, as in `BlockPlace.kinds`. */
export function bitsOf(kinds: readonly TraceRecord['what'][]): number {
  // Up to format 6, the index counts evidence as log lines.
  const stored = kinds.includes('evidence.reported') ? [...kinds, 'line.logged' as const] : kinds;
  return stored.reduce((bits, kind) => bits | (1 << recordKinds.indexOf(kind)), 0);
}

function sortByAddress(places: ReadonlyMap<string, number[]>): Map<string, number[]> {
  return new Map([...places].sort(([a], [b]) => (a < b ? -1 : 1)));
}
