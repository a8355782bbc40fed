/** How much memory a process of a cluster may use. Node allows itself 4 GiB at most, which is too little for large ones. */

import { totalmem } from 'node:os';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';

const mebibyte = 2 ** 20;
/** The MiB that a node may need with its 110 pods. `docs/reference/performance.md` has the memory of whole clusters. */
const nodeMebibytes = 6;
/** The share of the machine's memory that the heap may take. The rest is for other programs, and for Node itself. */
const heapShare = 0.75;

/**
 * The size of V8's young generation in MiB; its default is 16. A run makes many short-lived objects. With more space fewer
 * of them are copied before they die: runs are 5 to 10 % faster.
 */
const semiSpaceMebibytes = 64;

/** Returns whether the user has chosen the size of the heap. */
export function isHeapSizeGiven(): boolean {
  return /--max[-_](old[-_]space|heap)[-_]size/.test(givenOptions());
}

/**
 * Returns the options of Node that let a process use most of the machine's memory, and use it well. What the user has
 * given stays.
 */
export function heapOptions(): string[] {
  const isYoungGiven = /--max[-_]semi[-_]space[-_]size/.test(givenOptions());
  const young = isYoungGiven ? [] : [`--max-semi-space-size=${semiSpaceMebibytes}`];
  if (isHeapSizeGiven()) return young;
  const limit = process.constrainedMemory();
  const memory = limit > 0 && limit < totalmem() ? limit : totalmem();
  return [`--max-old-space-size=${Math.floor((memory * heapShare) / mebibyte)}`, ...young];
}

function givenOptions(): string {
  return [...process.execArgv, process.env.NODE_OPTIONS ?? ''].join(' ');
}

/** Sets the options of V8 that suit a cluster, and that can change while a process runs. */
export function tuneV8(): void {
  // While many nodes register, all requests live long, and from then on V8 would make every request in the old
  // generation. That takes time, and memory until it is freed.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // The compiler takes a sixth of the first seconds. Most loops here are short, and gain nothing from a second copy.
  setFlagsFromString('--no-turbo-loop-peeling');
}

/** Returns whether a cluster that is full of pods fits into the heap of this process. */
export function fitsIntoHeap(nodes: number): boolean {
  return nodes * nodeMebibytes * mebibyte <= getHeapStatistics().heap_size_limit;
}
