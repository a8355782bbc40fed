/**
 * Goal: each statement of `troupe trace why` about a rerun is true.
 *
 * Method: a drawn story has a step that its expectation needs, one or two that break it, and harmless ones. Each
 * statement is read from the answer, and the story is played from its text with that edit. `TROUPE_TEST_DRAW=7` draws others.
 */

import { expect, test } from 'vitest';
import { object } from '../../replay/why/testing/steps.ts';
import { parseStory } from '../../story/parse-story.ts';
import { playStory } from '../../story/play/play-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { storyRandom } from '../../story/play/story-random.ts';
import { workload } from '../../story/testing/small-stories.ts';
import { storyAsker } from './asked-story.ts';

const ask = storyAsker();
const harms = [
  { cordon: 'node-1' },
  { apply: object('v1', 'ResourceQuota', 'few', { spec: { hard: { pods: '1' } } }) },
  { apply: object('v1', 'LimitRange', 'large', { spec: { limits: [{ type: 'Container', default: { cpu: '6' } }] } }) },
];

function drawStory(number: number) {
  const random = storyRandom(`${process.env.TROUPE_TEST_DRAW ?? 1} ${number}`);
  const draw = (below: number) => Math.floor(random() * below);
  const noise = (name: string, length: number) =>
    Array.from({ length }, (_, i) => ({ apply: object('v1', 'ConfigMap', `${name}-${i}`, {}) }));
  const harmful = new Set([harms[number % harms.length], harms[draw(harms.length)]]);
  const steps = [
    ...noise('early', draw(2)),
    ...harmful,
    { scale: { 'deployment/web': 3 } },
    ...noise('late', 1 + draw(3)),
  ];
  const story = {
    name: 'a test',
    seed: 1 + draw(1000),
    cluster: { nodes: 1 },
    manifests: workload('web').slice(0, 1),
    story: steps.map((step, i) => ({ at: `${12 + i}s`, ...step })),
    end: '25s',
    expect: [{ cel: 'pods.filter(p, has(p.spec.nodeName)).size() >= 3' }],
  };
  return { story, hasOneCause: harmful.size === 1 };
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
  expect(reruns[0]?.text).toMatch(hasOneCause ? /^Proven/ : /without/);
  for (const { text } of reruns)
    for (const times of rerunsIn(text)) {
      const edited = { ...story, story: story.story.filter(({ at }) => !times.includes(at)) };
      expect(passes(edited), text).toBe(text.includes('the expectation holds'));
    }
  for (const { owner, field, value, text } of settings.found)
    expect(passes(story, [`${owner}.${field}=${JSON.stringify(value)}`]), text).toBe(true);
});
