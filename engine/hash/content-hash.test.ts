/** Tests of content hashes: equal contents have equal hashes, and the slightest difference changes them. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { keysOf, knownKeys } from '../../protocol/large-maps.ts';
import { contentHash } from './content-hash.ts';

const plain = fc.jsonValue({ maxDepth: 4 });

test('equal contents have equal hashes, whatever the order of their keys', async () => {
  const turned = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(turned);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(
      Object.entries(value)
        .reverse()
        .map(([key, part]) => [key, turned(part)]),
    );
  };
  await fc.assert(
    fc.property(plain, (value) => {
      expect(contentHash(turned(value))).toBe(contentHash(value));
    }),
  );
});

test('different contents have different hashes', () => {
  const values = [
    undefined,
    null,
    true,
    false,
    0,
    1,
    -1,
    1.5,
    2 ** 40,
    2 ** 40 + 1,
    Number.NaN,
    '',
    '0',
    'a',
    'b',
    'ab',
    'ba',
    [],
    [[]],
    {},
    [0],
    [1],
    [0, 0],
    ['a', 'b'],
    ['b', 'a'],
    { a: 1 },
    { a: 2 },
    { b: 1 },
    { a: 1, b: 2 },
    { a: 2, b: 1 },
    { a: { b: 1 } },
    { b: { a: 1 } },
    [{ a: 1 }, { a: 1 }],
    [{ a: 1 }],
    10n,
    '10n0',
    new Map([['a', 1]]),
    new Set(['a']),
    new Uint8Array([1, 2]),
    new Uint8Array([2, 1]),
  ];
  const hashes = new Set(values.map(contentHash));
  expect(hashes.size).toBe(values.length);
});

test('an absent key equals one with the value undefined, and 0 equals -0', () => {
  expect(contentHash({ a: 1, b: undefined })).toBe(contentHash({ a: 1 }));
  expect(contentHash([-0])).toBe(contentHash([0]));
});

test('a shared object has the same hash wherever it occurs, the first time or later', () => {
  const make = (): object => ({
    metadata: { name: 'web', labels: { app: 'web', tier: 'front', x: 'y' } },
    spec: { a: [1, 2, 3, 4, 5, 6, 7, 8] },
  });
  const shared = make();
  expect(contentHash(shared)).toBe(contentHash(make()));
  expect(contentHash(shared)).toBe(contentHash(make()));
  expect(contentHash({ object: shared })).toBe(contentHash({ object: make() }));
});

test('parts that two versions of an object share do not affect the difference of their hashes', () => {
  const spec = { a: [1, 2, 3], metadata: { name: 'inner' } };
  const version = (resourceVersion: string) => ({ metadata: { name: 'web', resourceVersion }, spec, status: null });
  for (const object of [version('1'), version('2')]) {
    expect(contentHash(object)).toBe(contentHash(structuredClone(object)));
  }
  expect(contentHash(version('1'))).not.toBe(contentHash(version('2')));
});

test('a value that is no plain data is refused', () => {
  expect(() => contentHash({ f: () => 1 })).toThrow('a message holds a function');
});

test('a large map has the same hash whether its keys are known or not', () => {
  const parts = [1, 'x', 'x', { a: [1] }, undefined, null];
  const makeMap = () => Object.fromEntries(Array.from({ length: 2_000 }, (_, i) => [`key-${i}`, parts[i % 6]]));
  const map = makeMap();
  const known = makeMap();
  keysOf(known);
  expect([knownKeys(map), knownKeys(known)]).toEqual([undefined, Object.keys(known)]);
  expect(contentHash(known)).toBe(contentHash(map));
});
