/** Which candidates the search names, for runs whose results are given. */

import { expect, test } from 'vitest';
import { completeFix, type FixResult, findFix } from './fix-search.ts';

/** A fix is the letters that must all be left out, and the trace names a. After `runsMax` different reruns, no result is known. */
function search(candidates: string, fixes: readonly string[], runsMax = Infinity) {
  const played = new Set<string>();
  const tryWithout = (left: readonly string[]): FixResult => {
    if (!played.has(left.join()) && played.size >= runsMax) return 'unknown';
    played.add(left.join());
    return fixes.some((fix) => [...fix].every((one) => left.includes(one))) ? 'fixed' : 'failing';
  };
  const { needed, joint } = findFix([...candidates], tryWithout, (one) => one === 'a');
  return { needed: needed.join(''), joint: joint.join(''), runs: played.size };
}

test.each([
  ['one of three', 'abc', ['b'], 'b', ''],
  ['two that are both needed', 'abc', ['a', 'c'], 'ac', ''],
  ['two that each suffice', 'abc', ['ac'], '', 'ac'],
  ['two that each suffice beside one that is needed', 'abcd', ['b', 'ad'], 'b', 'ad'],
  ['none', 'abc', [], '', ''],
  ['two among many', 'abcdefghij', ['a', 'h'], 'ah', ''],
])('it finds %s', (_, candidates, fixes, needed, joint) => {
  expect(search(candidates, fixes)).toMatchObject({ needed, joint });
});

test('many harmless candidates cost one rerun together', () => {
  expect(search('abcdefghijklmnop', ['a']).runs).toBe(3);
});

test('a cause is found in a group that also has a step which a healthy run needs', () => {
  const candidates = [...'abcde'];
  const tryWithout = (left: readonly string[]) => (left.includes('e') && !left.includes('d') ? 'fixed' : 'failing');
  const first = findFix(candidates, tryWithout, () => false);
  expect(completeFix(candidates, tryWithout, first)).toEqual({ needed: ['e'], joint: [] });
});

test('a fix that may still include a harmless candidate is not named', () => {
  expect(search('abc', ['ac'], 4)).toMatchObject({ needed: '', joint: '' });
});
