/**
 * Goal: each statement of `troupe trace why` about a rerun is true.
 *
 * Method: a drawn story has a step that its expectation needs, one or two that break it, and harmless ones. Each
 * statement is read from the answer, and the story is played from its text with that edit. `TROUPE_TEST_DRAW=7` draws others.
 */

import { expect, test } from 'vitest';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { inPod, object, patch } from '../../replay/why/testing/steps.ts';
import { parseStory } from '../../story/parse-story.ts';
import { playStory } from '../../story/play/play-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { storyRandom } from '../../story/play/story-random.ts';
import { workload } from '../../story/testing/small-stories.ts';
import { storyAsker } from './asked-story.ts';

const ask = storyAsker();
/** Each keeps new pods off node-2. None gets stuck, so the trace names no suspect. */
const harms = [
  { cordon: 'node-2' },
  patch('node/node-2', { spec: { taints: [{ key: 'reserved', effect: 'NoSchedule' }] } }),
  inPod('web', { nodeSelector: { 'kubernetes.io/hostname': 'node-1' } }),
];

function drawStory(number: number) {
  const random = storyRandom(`${process.env.TROUPE_TEST_DRAW ?? 1} ${number}`);
  const draw = (below: number) => Math.floor(random() * below);
  const noise = (name: string, length: number) =>
    Array.from({ length }, (_, i) => ({ apply: object('v1', 'ConfigMap', `${name}-${i}`, {}) }));
  const harmful = number % 2 === 0 ? [harms[draw(harms.length)]] : harms.toSpliced(draw(harms.length), 1);
  const steps = [
    ...noise('early', draw(2)),
    ...harmful,
    { scale: { 'deployment/web': 6 } },
    ...noise('late', 3 + draw(2)),
  ];
  const story = {
    name: 'a test',
    seed: 1 + draw(1000),
    cluster: { nodes: 2 },
    manifests: workload('web').slice(0, 1),
    story: steps.map((step, i) => ({ at: `${12 + i}s`, ...step })),
    end: '25s',
    expect: [{ cel: 'pods.filter(p, p.spec.nodeName == "node-2").size() >= 2', say: 'it has two pods' }],
  };
  return { story, hasOneCause: harmful.length === 1 };
}

function passes(story: object, set: readonly string[] = []): boolean {
  return playStory(parseStory(JSON.stringify(story), { file: 'a.yaml', folder: '' }, { set }), silentReporter).passed;
}

/** Returns the times of the steps that a sentence leaves out, for each rerun that it speaks of. */
function rerunsIn(text: string): string[][] {
  const times = [...(text.split('without ')[1] ?? '').matchAll(/ at 0:(\d\d)/g)].map(([, second]) => `${second}s`);
  if (times.length === 0) return [];
  return text.includes('any one of') ? times.map((time) => [time]) : [times];
}

test.each([0, 1, 2, 3, 4, 5])('drawn story %i', async (number) => {
  const { story, hasOneCause } = drawStory(number);
  const { reruns = [], settings } = await ask(story);
  for (const { text } of reruns)
    for (const times of rerunsIn(text)) {
      const edited = { ...story, story: story.story.filter(({ at }) => !times.includes(at)) };
      expect(passes(edited), text).toBe(text.includes('the expectation holds'));
    }
  expect(reruns[0]?.text).toMatch(hasOneCause ? /^Proven/ : /without/);
  for (const setting of settings.found) {
    const set = [setting, ...(setting.with ?? [])].map(({ owner, field, value }) => {
      const step = story.story.findIndex((one) => valueAt(one, `patch[${owner}].${field}`) !== undefined);
      const place = step < 0 ? owner : `story[${step}].patch[${owner}]`;
      return `${place}.${field}=${JSON.stringify(value)}`;
    });
    expect(passes(story, set), setting.text).toBe(true);
  }
});
