/**
 * A story that is not made for any bug reveals all planted ones, and can be shrunk to few faults.
 *
 * That takes minutes, so only one is tried here. To try those whose description matches, with a line for each, run
 * `PLANTED=. npx vitest run lab/runs/shrink/planted.story.test.ts --disable-console-intercept`.
 */

import { expect, test } from 'vitest';
import type { actorDefinitions } from '../../../cluster/components.ts';
import { clusterMutants } from '../../../story/invariants/cluster/testing/wrong-clusters.ts';
import { parseStory } from '../../../story/parse-story.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { runTrial } from '../trial/run-trial.ts';
import { shrink } from './shrink.ts';
import { chaos } from './testing/chaos.ts';

const { PLANTED } = process.env;
const soonFound = '^the API server loses';
const sought = clusterMutants.filter(({ wrong }) => new RegExp(PLANTED ?? soonFound).test(wrong));
const script = parseStory(chaos, { file: 'chaos.yaml', folder: '' });

/** Returns the story with the first seed that fails. */
function firstFailing(cast: typeof actorDefinitions): PreparedStory {
  for (let seed = 1; seed <= 200; seed++) {
    const one = { ...script, seed };
    if (!runTrial(one, { definitions: cast, soughtFailure: '' }).passed) return one;
  }
  throw new Error('no seed fails');
}

test.each(sought)('the story reveals that $wrong', { timeout: 3_600_000 }, async ({ wrong, cast }) => {
  const failing = firstFailing(cast);
  const found = await shrink(failing, { definitions: cast });
  if (PLANTED !== undefined) {
    const cells = [wrong, found?.trial.reasons[0]?.group, failing.seed, found?.trials, found?.trial.faults.length];
    console.log(`| ${cells.join(' | ')} |\n${found?.text}`);
  }
  expect(found?.trial.faults.length).toBeLessThanOrEqual(3);
});

test('a correct cluster passes the story', { timeout: 3_600_000 }, () => {
  const seeds = PLANTED === undefined ? 2 : 20;
  const failed = Array.from({ length: seeds }, (_, i) =>
    runTrial({ ...script, seed: i + 1 }, { soughtFailure: '' }),
  ).filter(({ passed }) => !passed);
  expect(failed.map(({ seed, reasons }) => `${seed}: ${reasons[0]?.what}`)).toEqual([]);
});
