/** Tests that a small loss is only new if the base does not have it with other seeds. */

import { expect, test } from 'vitest';
import { filesInMemory } from '../cluster/files/files.ts';
import type { Trial } from '../lab/runs/trial/run-trial.ts';
import { TrialPlayer } from '../lab/runs/trial/trial-player.ts';
import { type CheckInput, checkApplication } from './check-application.ts';
import { checkPullRequest } from './pull-request.ts';
import { conclusionOf } from './report/base.ts';
import { readApplication } from './sources/read-application.ts';
import { manifestOf, wellBuilt } from './testing/well-built-shop.ts';

test('a loss that the base escaped by luck is unchanged, and equal runs are played once', async () => {
  const text = manifestOf(wellBuilt('web', 2)).replace('seconds: 10', 'seconds: 1');
  const content = readApplication(['web.yaml'], { files: filesInMemory({ 'web.yaml': text }) });
  const player = new TrialPlayer();
  const trials: Trial[] = [];
  const play: CheckInput['play'] = async (job, seed) => trials[trials.push(player.play(job, seed)) - 1] as Trial;
  const seeds: (number | undefined)[] = [];
  // With the first seed, this base seems to lose only half as much.
  const check = async (input: CheckInput) => {
    const playedBefore = trials.length;
    const report = await checkApplication({ ...input, seed: 1 });
    expect(trials).toHaveLength(playedBefore);
    if (seeds.push(input.seed) > 1) return report;
    const results = report.results.map((one) => ({ ...one, loss: { kind: 0, harsh: one.loss.harsh / 2 } }));
    return { ...report, findings: [], questions: [], results };
  };
  const head = { ...content, cluster: { nodes: 1 }, triesFixes: true, play };
  const report = await checkPullRequest(head, { commit: { ref: 'main', commit: 'a' }, content, check });
  expect([...report.findings, ...report.questions]).toContainEqual(
    expect.objectContaining({ key: 'rollout/web', sinceBase: 'unchanged' }),
  );
  expect([conclusionOf(report), seeds]).toEqual(['passed', [1, 2]]);
});
