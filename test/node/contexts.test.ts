/** A claim sees what a machine inside a Node.js program has, or the run is incomplete. */

import { expect, test } from 'vitest';
import { parseStory } from '../../story/parse-story.ts';
import { playStory } from '../../story/play/play-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { withFinalVerdict } from '../../story/play/warning-verdicts.ts';
import { verdictOf } from '../../story/verdict.ts';
import { mainScript } from './pods.ts';

function play(what: string, claims: object) {
  const container = { name: 'main', image: 'program', command: ['node', 'main.mjs', 'statecharts', 'charges', what] };
  const story = {
    name: 'a ledger',
    cluster: { nodes: 1, images: [{ image: 'program', workload: { node: mainScript } }] },
    manifests: [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'app' }, spec: { containers: [container] } }],
    end: '12s',
    ...claims,
  };
  const file = { file: 'story.yaml', folder: import.meta.dirname };
  const prepared = parseStory(JSON.stringify(story), file);
  return withFinalVerdict(playStory(prepared, silentReporter), prepared.story);
}

const checks = 'context-checks.ts';

test.each([
  ['nothing', 'passed'],
  ['assign', 'failed'],
  ['push', 'failed'],
  ['outside', 'failed'],
])('with the change "%s" at the end of 3,000 instances of a class, the run has %s', (what, verdict) => {
  expect(verdictOf(play(what, { always: [{ is: `${checks}#chargedOnce` }] }))).toBe(verdict);
});

test.each([
  ['nothing', 'passed'],
  ['guard', 'failed'],
  ['stop', 'failed'],
])('after "%s", the expectation of a running actor has %s', (what, verdict) => {
  expect(verdictOf(play(what, { expect: [{ is: `${checks}#isOpen` }] }))).toBe(verdict);
});

test.each([
  ['hasNoSecret', { always: [{ is: `${checks}#hasNoSecret` }] }],
  ['none is secret', { expect: [{ is: `${checks}#hasNoSecret`, say: 'none is secret' }] }],
  ['secret', { measure: [{ say: 'secret', most: `${checks}#secretOf` }], expect: [{ ready: 'all' }] }],
])('%s reads a getter, so the run is incomplete: %j', (name, claims) => {
  const outcome = play('nothing', claims);
  expect(verdictOf(outcome)).toBe('incomplete');
  const text = `"${name}" could not be checked: it reads context.charged[0].secret of app/ledger, which is a getter`;
  expect(outcome.warnings).toEqual([{ name: 'unreadable', claim: name, text }]);
});
