/** The rows of a lab: how long one seed takes once the code is compiled, and what a shared beginning saves. */

import { strictEqual } from 'node:assert';
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { parse } from 'yaml';
import { runTrial } from '../lab/runs/trial/run-trial.ts';
import { type TrialJob, withBeginnings } from '../lab/runs/trial/trial-job.ts';
import { TrialPlayer } from '../lab/runs/trial/trial-player.ts';
import { loadStory } from '../story/load-story.ts';
import { parseStory } from '../story/parse-story.ts';
import type { PreparedStory } from '../story/prepared-story.ts';
import { findStory } from '../story/shipped-experiments.ts';
import { type Figures, measure } from './shared/measure.ts';

const warmUpSeeds = 5;
const measuredSeeds = 10;

/** Measures a story with traffic, and a cluster of 100 nodes that starts and then rests. */
export function measureTrials(): Figures {
  const guestbook = loadStory([findStory('guestbook')]);
  const nodes = parseStory('name: 100 nodes\ncluster: { nodes: 100 }\nend: 5m\n', { file: 'nodes.yaml', folder: '' });
  const ofGuestbook = measureSeeds(guestbook);
  const ofNodes = measureSeeds(nodes);
  return {
    guestbookSeconds: ofGuestbook.wall,
    guestbookSpeed: ofGuestbook.virtual / ofGuestbook.wall,
    nodesSeconds: ofNodes.wall,
    nodesSpeed: ofNodes.virtual / ofNodes.wall,
  };
}

/** Returns the wall time and the virtual time of a seed, in seconds. */
function measureSeeds(story: PreparedStory): { wall: number; virtual: number } {
  for (let seed = 1; seed <= warmUpSeeds; seed++) runTrial({ ...story, seed });
  let virtualMs = 0;
  const { wallSeconds } = measure(() => {
    for (let seed = 1; seed <= measuredSeeds; seed++) virtualMs += runTrial({ ...story, seed }).virtualMs;
  });
  return { wall: wallSeconds / measuredSeeds, virtual: virtualMs / 1000 / measuredSeeds };
}

/** What happens to the guestbook in minute 10 of 12. */
const lateStories = [
  { crash: { node: 'node-1' } },
  { cut: { node: 'node-2' }, for: '1m' },
  { drain: 'node-3' },
  { crash: { component: 'kube-apiserver' }, for: '30s' },
  { scale: { 'rc/frontend': 6 } },
].map((step) => [{ at: '10m', ...step }]);

/** Returns the guestbook with these as its variants. The story itself is the first. */
export function lateVariants(): object {
  const file = resolve(findStory('guestbook'));
  const guestbook = parse(readFileSync(file, 'utf8')) as { manifests: string };
  const [story, ...others] = lateStories;
  return {
    ...guestbook,
    manifests: resolve(dirname(file), guestbook.manifests),
    story,
    end: '12m',
    expect: [{ ready: 'all' }],
    variants: Object.fromEntries(others.map((other, i) => [`late-${i}`, { set: { story: other } }])),
  };
}

/** Measures a lab of five variants, each from the start and from a checkpoint. @throws Error if the trials differ */
export function measureVariants(): Figures {
  const jobs = lateStories.map((story): TrialJob => {
    const set = [`story=${JSON.stringify(story)}`, 'end=12m', 'expect=[{ ready: all }]'];
    return { script: loadStory([findStory('guestbook')], { set }), isWatched: true };
  });
  const play = (some: readonly TrialJob[], seed: number) => {
    const player = new TrialPlayer();
    return measure(() => some.map((job) => player.play(job, seed)));
  };
  play(withBeginnings(jobs), 0);
  let fromStartSeconds = 0;
  let fromCheckpointSeconds = 0;
  for (const seed of [1, 2]) {
    const whole = play(jobs, seed);
    const shared = play(withBeginnings(jobs), seed);
    strictEqual(JSON.stringify(shared.result), JSON.stringify(whole.result));
    fromStartSeconds += whole.processorSeconds / 2;
    fromCheckpointSeconds += shared.processorSeconds / 2;
  }
  return { fromStartSeconds, fromCheckpointSeconds, speedup: fromStartSeconds / fromCheckpointSeconds };
}
