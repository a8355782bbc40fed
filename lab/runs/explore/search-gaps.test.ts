/** When a search without findings does not pass. */

import { expect, test } from 'vitest';
import type { RunWarning } from '../../../story/outcome.ts';
import { trialWith } from '../compare/testing/made-up-trials.ts';
import type { Trial } from '../trial/run-trial.ts';
import { SearchGaps } from './search-gaps.ts';

const unchecked = (claim: string): Partial<Trial> => ({ warnings: [{ name: 'unchecked', text: '', claim }] });
const mute: Partial<Trial> = { assumptions: [{ name: 'protocols', text: '', effect: 'it may differ' }] };
const stopped: Partial<Trial> = { passed: false, reasons: [{ what: 'step 1 failed', group: '', isOfStory: true }] };
const dropped: RunWarning = { name: 'dropped-client', text: '' };

test.each<[string, Partial<Trial>[], string[]]>([
  ['a claim that no run has checked', [unchecked('a'), unchecked('a'), stopped], ['unchecked']],
  ['one that a fault has brought to a test', [unchecked('a'), {}], []],
  ['two that different runs have checked', [unchecked('a'), unchecked('b')], []],
  ['an assumption that can change one run', [{}, mute], ['protocols']],
  ['one of a run without a verdict', [{}, { ...stopped, ...mute }], []],
  ['no run with a verdict', [stopped], ['unchecked']],
])('%s', (_, trials, names) => {
  const gaps = new SearchGaps([], undefined);
  for (const trial of trials) gaps.add(trialWith(1, {}, trial));
  expect(gaps.incomplete?.assume ?? []).toEqual(names);
});

test('a server that has fallen silent counts, also if other runs were served', () => {
  const gaps = new SearchGaps([], undefined);
  gaps.add(trialWith(1, {}, {}));
  gaps.addSilence('default/deployment/web', 'corpus/1.yaml');
  expect(gaps.incomplete?.causes).toMatchObject([
    { name: 'silent-server', text: expect.stringMatching(/^web answered no client .* corpus\/1\.yaml/) },
  ]);
});

test('a client that it has dropped counts, unless the story accepts that', () => {
  expect(new SearchGaps([dropped], []).incomplete?.causes).toMatchObject([dropped]);
  expect(new SearchGaps([dropped], ['dropped-client']).incomplete).toBeUndefined();
});
