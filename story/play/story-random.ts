/** Random numbers for a story, separate from those of the actors. */

import { seedOf, splitRandom } from '../../engine/hash/random.ts';
import { keep } from '../../engine/saved-state.ts';

/** Separates the story's random numbers from all others of the same seed. */
const storySalt = 0x53746f72;

/** Returns a function for random numbers from 0 to 1 that depend only on the seed. They are saved with `engine`. */
export function storyRandom(seed: number | string, engine: object = {}): () => number {
  const random = keep(engine, splitRandom(seedOf(seed), 0, 0, storySalt));
  return () => random.next();
}
