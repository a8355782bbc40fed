/** Each claim of a run is printed once, and an incomplete run says how its story can accept that. */

import { createColors } from 'picocolors';
import { expect, test } from 'vitest';
import type { TextOutput } from '../../protocol/text/text-output.ts';
import type { IncompleteRun, RunOutcome } from '../outcome.ts';
import { printAccounts, printClaims } from './claim-lines.ts';
import { describeAcceptance, incompleteLines, withoutCauses } from './incomplete-lines.ts';

function printed(fields: object) {
  const lines: string[] = [];
  const output = {
    print: (line: string) => lines.push(line),
    width: 100,
    colours: createColors(false),
  } as unknown as TextOutput;
  const outcome = { verdicts: [], sometimes: [], faults: [], ...fields } as unknown as RunOutcome;
  const hasClaims = printClaims(output, outcome);
  printAccounts(output, outcome);
  return [hasClaims, ...lines];
}

const verdict = (expected: string, holds: boolean) => ({ expected, holds, seen: 'seen', atMs: 1000 });
const account = {
  headline: 'It broke.',
  trigger: [],
  mechanism: [],
  lasted: [],
  claims: [{ text: 'b', seen: 'seen', atMs: 1000 }],
};

test.each<[object, unknown[]]>([
  [{}, [false]],
  [{ verdicts: [verdict('a', true), verdict('b', false)] }, [true, '✓ 0:01.0  a: seen', '✗ 0:01.0  b: seen']],
  [
    { sometimes: [verdict('a', true), { expected: 'b', seen: 'none' }] },
    [false, '✓ 0:01.0  a (sometimes): seen', '! never true in this run: b: none'],
  ],
  [
    { faults: [0, 1].map((touched) => ({ what: `cut ${touched}`, atMs: 0, touched })) },
    [false, '! 0:00.0  had no effect: cut 0'],
  ],
  [{ why: ['No', 'chain.'] }, [false, 'No chain.', '']],
  [
    { verdicts: [verdict('b', false)], causes: [account], why: ['No chain.'], whyHint: 'Ask why.' },
    [false, '✗ 0:01.0  b: seen', 'It broke.', '', 'Ask why.', ''],
  ],
  [
    { verdicts: [verdict('b', false)], causes: [account] },
    [false, '✗ 0:01.0  b: seen', 'It broke.', expect.stringContaining('None found'), ''],
  ],
])('outcome %#', (fields, lines) => {
  expect(printed(fields)).toEqual(lines);
});

const incompleteOf = (name: string) =>
  ({ causes: [{ name, text: 'It lacks a', fix: 'add it' }], assume: [name, 'images: a'] }) as unknown as IncompleteRun;

test.each([
  ['no-subject', false, 'to accept that, write in the story: assume: [no-subject, "images: a"]'],
  ['no-subject', true, `to accept that, add --set 'assume=[no-subject, "images: a"]'`],
  ['missed-fault', false, 'the finding no longer applies'],
])('how to accept %s, for manifests alone %s', (name, isDefault, text) => {
  expect(describeAcceptance(incompleteOf(name), { isDefault })).toBe(text);
});

test('a cause has its fix, and is not repeated among the notes unless it is minor there', () => {
  const notes = [{ name: 'a' }, { name: 'a', isMinor: true }, { name: 'b' }] as const;
  expect(incompleteLines(incompleteOf('a'))).toEqual(['a: It lacks a', '  fix: add it']);
  expect([withoutCauses(notes, incompleteOf('a')), withoutCauses(notes, undefined)]).toEqual([notes.slice(1), notes]);
});
