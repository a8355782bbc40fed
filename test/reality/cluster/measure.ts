/** Installs and starts real clusters, and plays stories on them. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { differencesOf, type RealFigures, realFiguresOf, simulatedFigures } from './figures.ts';
import { toolsFolder, withMachines } from './machines.ts';
import { play, playBesideOthers, type RealRun, removePods } from './play.ts';
import { podDifferences, podFiguresOf, type RealPodFigures, simulatedPodFigures } from './pod-figures.ts';
import { machineCount, RealCluster } from './real-cluster.ts';
import type { ClusterStory } from './stories.ts';

/** The runs mostly wait, so several clusters share them. */
const clustersMax = 3;

/** Returns the figures of each story, by its name. A story is played once, and twice more if Troupe disagrees. */
export async function measureCluster(stories: readonly ClusterStory[]): Promise<Record<string, RealFigures>> {
  install();
  const runs = new Map(stories.map((story): [ClusterStory, RealRun[]] => [story, []]));
  const figuresOf = (story: ClusterStory) => realFiguresOf(runs.get(story) ?? []);
  const playAll = (queue: ClusterStory[]) => {
    const playOnOne = () =>
      withCluster(async (cluster) => {
        for (let story = queue.shift(); story !== undefined; story = queue.shift()) {
          runs.get(story)?.push(await play(cluster, story.load()));
          console.error(`${story.name}: played, ${queue.length} more to begin`);
        }
      });
    return Promise.all(queue.slice(0, clustersMax).map(playOnOne));
  };
  await playAll([...stories]);
  const atFirst = new Map(
    stories
      .map((one) => [one, differencesOf(figuresOf(one), simulatedFigures(one, figuresOf(one)))] as const)
      .filter(([, differences]) => differences.length > 0),
  );
  await playAll([...atFirst.keys(), ...atFirst.keys()]);
  return Object.fromEntries(
    stories.map((story) => {
      const firstDifferences = atFirst.get(story);
      return [story.name, { ...figuresOf(story), ...(firstDifferences && { firstDifferences }) }];
    }),
  );
}

/** The time between the starts of two pods that share a cluster, so that they do not slow each other down. */
const staggerMs = 2000;

/** Returns the figures of each drawn pod, by its name. One is played up to three times, until Troupe agrees with a run. */
export function measurePods(stories: readonly ClusterStory[]): Promise<Record<string, RealPodFigures>> {
  install();
  const ours = new Map(stories.map((story) => [story, simulatedPodFigures(story)]));
  return withCluster(async (cluster) => {
    const playPod = async (story: ClusterStory) => {
      const { history } = await playBesideOthers(cluster, story.load(), story.secondDeletionMs);
      console.error(`${story.name}: played`);
      return podFiguresOf(history);
    };
    const figures: Record<string, RealPodFigures> = {};
    for (let round = 1; round <= 3 && ours.size > 0; round++) {
      const plays = [...ours].map(async ([story, simulated], i) => {
        await pause(i * staggerMs);
        const runs = [...(figures[story.name] ?? []), await playPod(story)];
        figures[story.name] = runs;
        if (podDifferences(runs, simulated).length === 0) ours.delete(story);
      });
      await Promise.all(plays);
      console.error(`after round ${round}, ${ours.size} of ${stories.length} drawn pods differ`);
      await removePods(cluster);
    }
    return figures;
  });
}

function install(): void {
  execFileSync(join(import.meta.dirname, 'install.sh'), [toolsFolder], { stdio: 'inherit' });
}

function withCluster<Result>(use: (cluster: RealCluster) => Promise<Result>): Promise<Result> {
  return withMachines(machineCount, async (machines) => {
    const cluster = new RealCluster(machines);
    await cluster.start();
    return use(cluster);
  });
}
