/** Which evidence keeps a run from passing. */

import { expect, test } from 'vitest';
import type { RunWarning } from './outcome.ts';
import { commonIncomplete, findIncompleteCauses, incompleteOf, type RunEvidence, verdictOf } from './verdict.ts';

const effect = 'the real one may fail';
const warned = (name: RunWarning['name'], more = {}): RunEvidence => ({ warnings: [{ name, text: '', ...more }] });

test.each<[string, RunEvidence, boolean]>([
  ['an assumption that can change the verdict', { assumptions: [{ name: 'probes', text: '', effect }] }, true],
  ['another assumption', { assumptions: [{ name: 'probes', text: '' }] }, false],
  ['a usual one with that note', { assumptions: [{ name: 'unknown-images', text: '', effect }] }, false],
  ['another usual one', { assumptions: [{ name: 'uncalled-services', text: '', effect }] }, false],
  ['a claim without its subject', warned('no-subject'), true],
  ['a phase that never came', warned('unchecked'), true],
  ['a context that could not be copied', warned('unreadable'), true],
  ['a history that was not judged', warned('clients-unchecked'), true],
  ['a workload that never came up', warned('never-served'), true],
  ['one that the story describes as failing', warned('never-served', { isMinor: true }), false],
  ['steps that ran past the end', warned('late-end'), false],
])('%s', (_, evidence, counts) => {
  expect(findIncompleteCauses(evidence)).toHaveLength(Number(counts));
});

test('the line that accepts the causes keeps what the story accepts already', () => {
  const causes = [warned('unchecked'), warned('no-subject'), warned('unchecked')].flatMap(findIncompleteCauses);
  const incomplete = incompleteOf(causes, ['kinds:Rollout/*', 'no-subject']);
  expect(incomplete?.assume).toEqual(['kinds:Rollout/*', 'no-subject', 'unchecked']);
  expect(verdictOf({ passed: false, incomplete })).toBe('incomplete');
  expect(incompleteOf(causes, incomplete?.assume)).toBeUndefined();
});

test('several runs have each cause once', () => {
  const runWith = (claim: string, text: string) => ({
    incomplete: incompleteOf(findIncompleteCauses(warned('no-subject', { claim, text }))),
  });
  const runs = [{}, runWith('a', 'seed 2'), runWith('a', 'seed 3'), runWith('b', 'seed 4')];
  expect(commonIncomplete(runs)?.causes.map(({ text }) => text)).toEqual(['seed 2', 'seed 4']);
  expect(commonIncomplete([{}])).toBeUndefined();
});
