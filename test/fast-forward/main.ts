/** The command `npm run check:fast-forward`: plays all shipped stories, and random ones, with and without `fastForward`. */

import { parseArgs } from 'node:util';
import { handOverFigures } from '../../bench/shared/hand-over.ts';
import { tuneV8 } from '../../engine/process/heap-limit.ts';
import { whyNoFastForward } from '../../story/fast-forward.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { experimentNames } from '../../story/shipped-experiments.ts';
import { playBothWays } from './both-ways.ts';
import { randomStory, shippedStory, silentFailure, silentFailureNames } from './stories.ts';

// npm run check:fast-forward -- [NAME…] [--seeds 10] [--random 50] [--failure-seeds 200]
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    /** Of each shipped or random story. With fewer than 8, only verdicts are compared. */
    seeds: { type: 'string', default: '10' },
    /** How many random stories. */
    random: { type: 'string', default: '50' },
    /** Of each silent failure. */
    'failure-seeds': { type: 'string', default: '200' },
  },
});

tuneV8();

const counts = { same: 0, differs: 0, 'never fast-forwarded': 0 };

function compare(name: string, story: PreparedStory, seeds: number): void {
  if (seeds === 0) return;
  const why = whyNoFastForward(story.story);
  const { differences = [], compared = [], wasInterrupted } = why ? ({} as never) : playBothWays(story, seeds);
  const result = differences.length > 0 ? 'differs' : wasInterrupted ? 'same' : 'never fast-forwarded';
  counts[result]++;
  console.log([`${name}: ${result} (${why ?? `${compared.length} observations`})`, ...differences].join('\n  '));
}

const unknown = positionals.find((name) => ![...silentFailureNames, ...experimentNames()].includes(name));
if (unknown !== undefined) throw new Error(`there is no story "${unknown}"`);

const seeds = Number(values.seeds);
const isChosen = (name: string) => positionals.length === 0 || positionals.includes(name);
for (const name of silentFailureNames.filter(isChosen))
  compare(name, silentFailure(name), Number(values['failure-seeds']));
if (positionals.length === 0) {
  for (let i = 1; i <= Number(values.random); i++) compare(`random story ${i}`, randomStory(i), seeds);
}
for (const name of experimentNames().filter(isChosen)) compare(name, shippedStory(name), seeds);
console.log(
  Object.entries(counts)
    .map(([result, count]) => `${count} ${result}`)
    .join(', '),
);
handOverFigures({ same: counts.same, differ: counts.differs, neverFastForwarded: counts['never fast-forwarded'] });
process.exitCode = counts.differs > 0 ? 1 : 0;
