/** Two runs differ in the fields that have other values, unless those vary by themselves. */

import { expect, test } from 'vitest';
import { compareObjects, describeValue, maskOf } from './differences.ts';
import type { JsonValue } from './stable-objects.ts';

const key = 'pods default/web-0';

function differingPaths(expected: JsonValue, actual: JsonValue, ...masks: string[]): string[] {
  const mismatches = compareObjects({ [key]: expected }, { [key]: actual }, new Set(masks));
  return mismatches.flatMap(({ fields }) => fields.map(({ path }) => path));
}

test.each<[string, JsonValue, JsonValue, string[]]>([
  ['another order of fields', { a: 1, b: 2 }, { b: 2, a: 1 }, []],
  ['a changed, a lost and a new field', { a: 1, b: 2 }, { a: 2, c: 3 }, ['spec.a', 'spec.b', 'spec.c']],
  ['null for a map', { a: 1 }, null, ['spec']],
  ['a map for a list', ['a'], { 0: 'a' }, ['spec']],
  ['a string for a list', ['a'], 'a', ['spec']],
  ['a list for a string', 'a', ['a'], ['spec']],
  ['a longer list', [1], [1, 2], ['spec']],
  ['another order of items', [1, null, { a: 1 }, { a: 2 }], [{ a: 2 }, { a: 1 }, 1, null], []],
  ['a replaced item', [1, 2], [3, 1], ['spec[1]']],
  [
    'items that have moved and changed',
    [
      { name: 'a', port: 1 },
      { name: 'b', port: 2 },
    ],
    [
      { name: 'b', port: 3 },
      { name: 'a', port: 4 },
    ],
    ['spec[0].port', 'spec[1].port'],
  ],
])('%s', (_, expected, actual, paths) => {
  expect(differingPaths({ spec: expected }, { spec: actual })).toEqual(paths);
});

test.each<[string, string, JsonValue, JsonValue, string[]]>([
  ['its field', maskOf(key, 'a'), { a: 1, b: 1 }, { a: 2, b: 2 }, ['b']],
  ['all below it', maskOf(key, 'a'), { a: { b: [1] } }, { a: { b: [2] } }, []],
  ['other replicas and items', maskOf('pods default/web-7', 'a[3]'), { a: [1] }, { a: [2] }, []],
  ['any object with *', maskOf('*', 'a'), { a: 1 }, { a: 2 }, []],
  ['no other object', maskOf('pods default/db-0', 'a'), { a: 1 }, { a: 2 }, ['a']],
  ['a new part that has nothing else', maskOf(key, 'a.b'), {}, { a: { b: 1 } }, []],
  ['a lost part that had nothing else', maskOf(key, 'a.b'), { a: { b: 1 } }, {}, []],
  ['no part that has more', maskOf(key, 'a.b'), {}, { a: { b: 1, c: 1 } }, ['a']],
  ['no empty part', maskOf(key, 'a.b'), {}, { a: {} }, ['a']],
  ['no part that has become a number', maskOf(key, 'a.b'), { a: { b: 1 } }, { a: 1 }, ['a']],
])('a mask hides %s', (_, mask, expected, actual, paths) => {
  expect(differingPaths(expected, actual, mask)).toEqual(paths);
});

test.each([
  [undefined, 'nothing'],
  [{ a: 1 }, '{"a":1}'],
  ['x'.repeat(60), 'x'.repeat(60)],
  ['x'.repeat(61), `${'x'.repeat(60)}…`],
])('%j is shown as %s', (value, text) => {
  expect(describeValue(value)).toBe(text);
});
