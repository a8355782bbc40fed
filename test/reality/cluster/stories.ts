/** The stories that the real cluster and Troupe both play, and their figures in Troupe. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { loadStory } from '../../../lab/story/load-story.ts';
import type { PreparedStory } from '../../../lab/story/prepared-story.ts';
import { choiceOf } from '../../../lab/story/variant-choice.ts';
import { runOnce } from '../../../lab/trial/run-once.ts';
import { silentReporter } from '../simulated.ts';

/** A story file, or one of its variants. */
export interface ClusterStory {
  readonly name: string;
  load(seed?: number): PreparedStory;
}

/** How many requests of each flow failed in one run. */
export type FailedRequests = Record<string, number>;

export type MeasuredRange = readonly [least: number, most: number];

/** What the real runs of a story have shown. */
export interface ClusterFigures {
  readonly failed: Record<string, MeasuredRange>;
  readonly launchMs: MeasuredRange;
}

const folder = join(import.meta.dirname, 'stories');

/** Returns each story of the folder, as it is written and with each variant. */
export function clusterStories(): ClusterStory[] {
  const files = readdirSync(folder).filter((file) => file.endsWith('.yaml'));
  return files.flatMap((file) => {
    const paths = [join(folder, file)];
    const { name, variants = {} } = loadStory(paths).story;
    return [[], ...Object.keys(variants).map((variant) => [variant])].map((chosen) => ({
      name: [`cluster: ${name}`, ...chosen].join(', '),
      load: (seed = 1) => loadStory(paths, { seed, set: chosen.map(choiceOf) }),
    }));
  });
}

export function rangeOf(values: readonly number[]): MeasuredRange {
  return [Math.min(...values), Math.max(...values)];
}

/** Returns the range of each flow over some runs. */
export function rangesOf(runs: readonly FailedRequests[]): ClusterFigures['failed'] {
  const flows = Object.keys(runs[0] ?? {});
  return Object.fromEntries(flows.map((flow) => [flow, rangeOf(runs.map((run) => Number(run[flow])))]));
}

/** Returns the failed requests of a story in Troupe, over three seeds. */
export function simulateCluster({ load }: ClusterStory): ClusterFigures['failed'] {
  const runs = [1, 2, 3].map((seed) => {
    const { outcome, error } = runOnce(load(seed), silentReporter, { isWatched: false });
    if (outcome === undefined) throw error;
    if (outcome.stop !== undefined) throw new Error(outcome.stop.what);
    const failed: FailedRequests = {};
    for (const { name, measured } of outcome.traffic) failed[name] = (failed[name] ?? 0) + measured.failed;
    return failed;
  });
  return rangesOf(runs);
}
