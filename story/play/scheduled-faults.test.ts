/** The faults of a finding move with the time at which everything is ready, and it cannot pass without them. */

import { expect, test } from 'vitest';
import { temporaryTree } from '../../cluster/testing/temporary-tree.ts';
import { parseStory } from '../parse-story.ts';
import { workload } from '../testing/small-stories.ts';
import { verdictOf } from '../verdict.ts';
import { playStory } from './play-story.ts';
import { silentReporter } from './run-reporter.ts';
import { withFinalVerdict } from './warning-verdicts.ts';

const base = {
  name: 'shop',
  cluster: { nodes: 1 },
  manifests: workload('web', { kind: 'Pod' }),
  assume: ['never-served'],
};

function play(story: object[], origin: object) {
  const at = temporaryTree({ 'shop.yaml': JSON.stringify(base) });
  const finding = JSON.stringify({ name: 'found', foundIn: { story: 'shop.yaml', ...origin }, story });
  const script = parseStory(finding, { file: at('a.yaml'), folder: at() });
  const outcome = withFinalVerdict(playStory(script, silentReporter), script.story);
  const missed = outcome.incomplete?.causes.filter(({ name }) => name === 'missed-fault').map(({ text }) => text);
  return { outcome, missed: missed ?? [] };
}

const slow = (at: string) => ({ at, slow: { node: 'node-1', by: '1ms' }, for: '3s' });

test('a fault keeps its distance from the time at which everything was ready, unless it came before that', () => {
  const startsOf = (readyAt: string) =>
    play([slow('20s'), slow('50s')], { readyAt }).outcome.faults.map(({ atMs }) => atMs);
  const [first = 0, second = 0] = startsOf('19s');
  const [before, after = 0] = startsOf('20s');
  expect([second - first, second - after, before].map((ms = 0) => Math.round(ms))).toEqual([30_000, 1000, 20_000]);
});

const idle = { at: '8s', cut: { from: { pod: 'web' }, to: { node: 'node-1' } }, for: '1ms' };

test.each<[object, number[], unknown[]]>([
  [{ at: '8s', crash: { pod: 'gone' } }, [], [expect.stringMatching(/^the fault of step 1 did not happen: .*gone/)]],
  [idle, [], [expect.stringMatching(/^the fault of step 1 did not happen: ".*" hit nothing/)]],
  [idle, [1], []],
])('%j, where the steps %j were idle in the first run', (step, idleSteps, texts) => {
  const { outcome, missed } = play([step], { idle: idleSteps });
  expect([missed, verdictOf(outcome)]).toEqual([texts, texts.length > 0 ? 'incomplete' : 'passed']);
});
