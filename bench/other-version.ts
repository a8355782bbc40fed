/** The command `npm run bench against OTHER/dist`: the CPU time of another version, divided by that of this one. */

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { secondsOfQuietCluster } from './quiet-day.ts';
import type { Figures } from './shared/measure.ts';
import { secondsOfProgram, withStory } from './shared/program-time.ts';
import type { TableLine } from './table.ts';
import { lateVariants } from './trials.ts';

const own = fileURLToPath(new URL('..', import.meta.url));
const cliOf = (dist: string) => join(dist, 'cli/main.js');

export const comparisonLines: readonly TableLine<string>[] = [
  [
    'speedup over the other version: a quiet day with `fastForward`',
    'quiet-day',
    '{daySpeedup} ×: {daySeconds} s of CPU',
  ],
  ['… a quiet hour without it', 'quiet-day', '{hourSpeedup} ×'],
  ['… a lab of five variants that differ after minute 10 of 12, with 20 seeds', 'variants', '{speedup} ×'],
  ['… starting 3,000 pods', 'small', '{speedup} ×'],
  ['… serving requests', 'serving', '{speedup} ×'],
  ['… seeds in a lab', 'trials', '{speedup} ×'],
];

/** Measures a row in both versions, by turns. */
export function compare(row: string, other: string): Figures {
  if (row === 'quiet-day') {
    const hour = secondsOfQuietCluster(cliOf(other), 60);
    const hourSpeedup = hour / secondsOfQuietCluster(cliOf(own), 60);
    // The other version's day is extrapolated from its minutes 10 to 60.
    const day = hour + ((hour - secondsOfQuietCluster(cliOf(other), 10)) / 50) * 23 * 60;
    const daySeconds = secondsOfQuietCluster(cliOf(own), 24 * 60, true);
    return { hourSpeedup, daySeconds, daySpeedup: day / daySeconds };
  }
  if (row === 'variants')
    return withStory(lateVariants(), (file) => {
      const options = ['--vary', 'variants', '--seeds', '1..20', '--jobs', '1'];
      const secondsOf = (dist: string) => secondsOfProgram(cliOf(dist), 'lab', 'run', file, ...options);
      return { speedup: secondsOf(other) / secondsOf(own) };
    });
  const secondsOf = (dist: string) => secondsOfProgram(join(dist, 'bench/main.js'), row);
  // A drift in the machine's speed cancels out in this order.
  const [a = 0, b = 0, c = 0, d = 0] = [other, own, own, other].map(secondsOf);
  return { speedup: (a + d) / (b + c) };
}
