/** Large maps are handled as small ones are, only faster. */

import { expect, it } from 'vitest';
import { withFields } from './copy-object.ts';
import { deepEqual } from './deep-equal.ts';
import { keysOf, knownKeys } from './large-maps.ts';

const makeMap = (more: object = {}): Record<string, unknown> => ({
  ...Object.fromEntries(Array.from({ length: 2_000 }, (_, i) => [`key-${i}`, i % 3 === 0 ? { i } : 'x'])),
  ...more,
});
/** Returns a map whose keys are known. */
const known = (more?: object) => {
  const map = makeMap(more);
  expect(keysOf(map)).toEqual(Object.keys(map));
  expect(knownKeys(map)).toBeDefined();
  return map;
};

it('knows the keys of the last large maps, and of no small ones', () => {
  const small = { a: 1 };
  expect(keysOf(small)).toEqual(['a']);
  expect(knownKeys(small)).toBeUndefined();
  const first = known();
  for (let i = 0; i < 8; i++) known();
  expect(knownKeys(first)).toBeUndefined();
});

it('changes a large map as any other', () => {
  const change = { 'key-0': undefined, 'key-1': 'y', added: 1, absent: undefined };
  const changed = withFields(known(), change);
  expect(Object.entries(changed)).toEqual(Object.entries(withFields(makeMap(), change)));
  expect(knownKeys(changed)).toEqual(Object.keys(changed));
});

it('compares large maps as any others', () => {
  for (const more of [{}, { 'key-5': 'y' }, { added: 1 }, { added: undefined }]) {
    expect(deepEqual(known(), known(more))).toBe(deepEqual(makeMap(), makeMap(more)));
    expect(deepEqual(known(more), known())).toBe(deepEqual(makeMap(more), makeMap()));
  }
});
