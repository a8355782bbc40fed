/**
 * What the gate, `.ci/run`, plays of the long sets of tests: what the change can break, and a sample of the rest.
 * `TROUPE_SAMPLE` is the seed of the draw; without it every set is played whole. To make the gate shorter or longer,
 * change the numbers here.
 */

import { createHash } from 'node:crypto';
import { type longCases, longFiles } from './gate/long-tests.ts';

/** How many the gate plays of each set. The comments have the seconds that one takes, roughly. */
const sizes = {
  // The story tier, in CPU seconds.
  'pages of experiments': 3, // 7
  'other pages in virtual time': 1, // 35
  experiments: 4, // 3
  'stories of the reference': 2, // 3
  outages: 2, // 10
  'generated applications': 2, // 4
  'queued work': 5, // 1
  'drawn causes': 2,
  'causes of outages': 1, // 10
  'commands on released files': 25, // 0.5
  'refusals of released files': 3, // 2
  'flags of components': 2, // 5
  'fields of a program': 3, // 1.5
  'largest values': 8, // 1
  'many objects': 1, // 5
  'medium story files': 3, // 14
  'long story files': 2, // 25
  'longest story files': 1, // 70
  // The live tier, in seconds of one of its two workers.
  'live pages': 1, // 40
  pairs: 15, // 2
  'tests of controllers': 2, // 20
  'files with browsers': 1, // 75
  'files with Go': 1, // 70
  'medium live files': 4, // 15
  'long live files': 2, // 45
  'longest live files': 1, // 140
} as const satisfies Record<keyof typeof longFiles | keyof typeof longCases, number> & Record<string, number>;

/** The newest Node plays one of this many shards of the first tier, which takes 260 CPU seconds in all. */
export const shardsOfNewestNode = 6;

/** The soak needs half a core, and one minute more than this. */
export const soakMinutes = { sample: 2, whole: 5 };

type SampledSet = keyof typeof sizes;

/** The seed of this run's sample, if it plays one. */
export const sampleSeed = process.env.TROUPE_SAMPLE || undefined;

/** The long tests that the change can break. `test/run.mjs` asks git, and passes them on to Vitest's workers. */
const affectedTests = process.env.TROUPE_AFFECTED?.split(',') ?? [];

/** Returns a whole number that depends only on the seed and a name. */
export function draw(name: string, seed = sampleSeed): number {
  return createHash('sha256').update(`${seed}/${name}`).digest().readUInt32BE();
}

/** Returns the items of a set that this run plays, in their order. */
export function sample<Item>(
  set: SampledSet,
  items: readonly Item[],
  seed = sampleSeed,
  affected = affectedTests,
): Item[] {
  if (seed === undefined || affected.includes(set)) return [...items];
  const lots = items.map((_, i) => draw(`${set}/${i}`, seed));
  const drawn = [...items.keys()].sort((a, b) => (lots[a] ?? 0) - (lots[b] ?? 0)).slice(0, sizes[set]);
  return items.filter((_, i) => drawn.includes(i));
}

/** Returns the long test files that a run leaves out: those that are neither affected by the change, nor drawn. */
export function filesLeftOut(affected: readonly string[], seed = sampleSeed): string[] {
  return Object.entries(longFiles).flatMap(([set, files]) => {
    const others = Object.keys(files).filter((file) => !affected.includes(file));
    const drawn = sample(set as SampledSet, others, seed);
    return others.filter((file) => !drawn.includes(file));
  });
}
