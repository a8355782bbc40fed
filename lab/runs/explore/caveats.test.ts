/** Which assumptions make a finding a question. */

import { expect, test } from 'vitest';
import { assumptionsOf } from '../../../story/assumptions/assumption.ts';
import type { ProgramHistory } from '../trial/program-histories.ts';
import { caveatsAbout } from './caveats.ts';

const assumptions = assumptionsOf([
  { name: 'programs', subject: 'main.go:7', text: 'the heap is full; it ends', code: 'crash' },
  { name: 'programs', subject: 'debug.go', text: 'nothing in debug.go is taken as a crash of the container' },
]);

test('the code of an assumption decides, and not its words', () => {
  expect(caveatsAbout({ assumptions })).toEqual(['the heap is full; it ends']);
});

test('a finding with a panic has no caveat', () => {
  expect(caveatsAbout({ assumptions, histories: [{ panics: [{}] } as ProgramHistory] })).toEqual([]);
});
