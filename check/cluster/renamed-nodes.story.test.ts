/** The names of the nodes change no finding. `TROUPE_CLUSTERS=30` draws more clusters. */

import { expect, test } from 'vitest';
import { seedOf, splitRandom } from '../../engine/hash/random.ts';
import { TrialPlayer } from '../../lab/runs/trial/trial-player.ts';
import { dumpOf, nodeOf, runningWorkload } from '../dump/testing/made-up-cluster.ts';
import { checkCluster } from './check-cluster.ts';
import { poolLabels } from './testing/made-up-runs.ts';

/** Returns the cluster of a seed. Its nodes take the first of some names. */
function drawCluster(seed: number, allNames: readonly string[]) {
  const random = splitRandom(seedOf(seed), 0, 0, 0);
  const draw = <T>(...choices: T[]) => choices[random.below(choices.length)] as T;
  const names = allNames.slice(0, draw(3, 4, 5, 6));
  const labels = { [draw(...Object.values(poolLabels))]: 'general' };
  const zones = draw(1, 1, 2);
  const workloads = ['a', 'b', 'c', 'd'].flatMap((name) => {
    const nodes = Array.from({ length: draw(2, 2, 3) }, () => draw(...names));
    const budget = draw<object | undefined>(
      undefined,
      undefined,
      undefined,
      { maxUnavailable: 1 },
      { minAvailable: 2 },
    );
    return runningWorkload(name, nodes, {
      kind: draw('Deployment', 'Deployment', 'StatefulSet'),
      cpu: draw('100m', '300m', '700m'),
      startSeconds: draw(5, 20, 45, 90, 150),
      ...(budget && { budget }),
    });
  });
  return [...names.map((name, i) => nodeOf(name, { labels, zone: `z${i % zones}` })), ...workloads];
}

async function findingsOf(seed: number, names: readonly string[]) {
  const player = new TrialPlayer();
  const { verdict, findings } = await checkCluster({
    dump: dumpOf(drawCluster(seed, names)),
    triesFixes: false,
    play: async (job, seed) => player.play(job, seed),
  });
  return [verdict, ...findings.map(({ key, problem }) => `${key} ${problem?.code}`).sort()];
}

const seeds = Array.from({ length: Number(process.env.TROUPE_CLUSTERS ?? 2) }, (_, i) => i + 1);

test.each(seeds)('the cluster %i has the same findings under other names', async (seed) => {
  const renamed = await findingsOf(seed, ['teak', 'ash', 'yew', 'elm', 'oak', 'birch']);
  expect(renamed).toEqual(await findingsOf(seed, ['n1', 'n2', 'n3', 'n4', 'n5', 'n6']));
});
