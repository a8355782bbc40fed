/**
 * The gate's sample of a long list of cases. `TROUPE_SAMPLE` is the seed of the draw, and the gate's runner sets
 * `TROUPE_SHARE` for each file. Without them, every list is played whole.
 */

import { createHash } from 'node:crypto';

/** The seed of this run's sample, if it plays one. */
export const sampleSeed = process.env.TROUPE_SAMPLE || undefined;

const currentShare = () => Number(process.env.TROUPE_SHARE ?? 1);

/** Returns a whole number that depends only on the seed and a name. */
export function draw(name: string, seed = sampleSeed): number {
  return createHash('sha256').update(`${seed}/${name}`).digest().readUInt32BE();
}

/** Returns whether the current test file plays all its cases. */
export function playsAllCases(): boolean {
  return currentShare() >= 1;
}

/** Returns the items that this run plays, in their order: at least one. */
export function sample<Item>(items: readonly Item[], share = currentShare(), seed = sampleSeed): Item[] {
  const lots = items.map((_, i) => draw(`${i} of ${items.length}`, seed));
  const count = Math.max(1, Math.round(share * items.length));
  const drawn = new Set([...items.keys()].sort((a, b) => (lots[a] ?? 0) - (lots[b] ?? 0)).slice(0, count));
  return items.filter((_, i) => drawn.has(i));
}
