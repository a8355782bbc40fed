/** Which candidates the search names, for runs whose results are given. */

import { expect, test } from 'vitest';
import { type CureResult, completeCure, findCure } from './cure-search.ts';

/** A cure is the letters that must all be left out, and the trace names a. After `runsMax` different reruns, no result is known. */
function search(candidates: string, cures: readonly string[], runsMax = Infinity) {
  const played = new Set<string>();
  const tryWithout = (left: readonly string[]): CureResult => {
    if (!played.has(left.join()) && played.size >= runsMax) return 'unknown';
    played.add(left.join());
    return cures.some((cure) => [...cure].every((one) => left.includes(one))) ? 'cured' : 'failing';
  };
  const { needed, joint } = findCure([...candidates], tryWithout, (one) => one === 'a');
  return { needed: needed.join(''), joint: joint.join(''), runs: played.size };
}

test.each([
  ['one of three', 'abc', ['b'], 'b', ''],
  ['two that are both needed', 'abc', ['a', 'c'], 'ac', ''],
  ['two that each suffice', 'abc', ['ac'], '', 'ac'],
  ['two that each suffice beside one that is needed', 'abcd', ['b', 'ad'], 'b', 'ad'],
  ['none', 'abc', [], '', ''],
  ['two among many', 'abcdefghij', ['a', 'h'], 'ah', ''],
])('it finds %s', (_, candidates, cures, needed, joint) => {
  expect(search(candidates, cures)).toMatchObject({ needed, joint });
});

test('many harmless candidates cost one rerun together', () => {
  expect(search('abcdefghijklmnop', ['a']).runs).toBe(3);
});

test('a cause is found in a group that also has a step which a healthy run needs', () => {
  const candidates = [...'abcde'];
  const tryWithout = (left: readonly string[]) => (left.includes('e') && !left.includes('d') ? 'cured' : 'failing');
  const first = findCure(candidates, tryWithout, () => false);
  expect(completeCure(candidates, tryWithout, first)).toEqual({ needed: ['e'], joint: [] });
});

test('a cure that may still include a harmless candidate is not named', () => {
  expect(search('abc', ['ac'], 4)).toMatchObject({ needed: '', joint: '' });
});
