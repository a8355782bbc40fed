/** Installs and starts the real cluster, and plays stories on it. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { toolsFolder, withMachines } from './machines.ts';
import { play, type RealRun } from './play.ts';
import { RealCluster } from './real-cluster.ts';
import { type ClusterFigures, type ClusterStory, rangeOf, rangesOf } from './stories.ts';

const runCount = 3;

/** Returns the figures of each story, by its name. */
export function measureCluster(stories: readonly ClusterStory[]): Promise<Record<string, ClusterFigures>> {
  execFileSync(join(import.meta.dirname, 'install.sh'), [toolsFolder], { stdio: 'inherit' });
  return withMachines(4, async (machines) => {
    const cluster = new RealCluster(machines);
    await cluster.start();
    const figures: Record<string, ClusterFigures> = {};
    for (const { name, load } of stories) {
      const runs: RealRun[] = [];
      while (runs.length < runCount) {
        runs.push(await play(cluster, load()));
        console.error(`${name}, run ${runs.length} of ${runCount}: ${JSON.stringify(runs.at(-1))}`);
      }
      const launchMs = rangeOf(runs.flatMap(({ launchMs }) => launchMs));
      figures[name] = { failed: rangesOf(runs.map(({ failed }) => failed)), launchMs };
    }
    return figures;
  });
}
