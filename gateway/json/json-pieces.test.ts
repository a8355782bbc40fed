/** Pieces of JSON are together what `JSON.stringify` writes, and none is much larger than an entry. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { jsonPieces } from './json-pieces.ts';

const join = (value: unknown, depth: number) => Buffer.concat([...jsonPieces(value, depth)]).toString();

it('gives the same text as JSON.stringify, whatever the value and the depth', async () => {
  const anything = fc.anything({ maxDepth: 4, withUnicodeString: true } as fc.ObjectConstraints);
  await fc.assert(
    fc.property(anything, fc.nat(4), (value, depth) => {
      const text = JSON.stringify({ value });
      expect(join({ value: value ?? null }, depth)).toBe(value === undefined ? '{"value":null}' : text);
    }),
  );
});

it('divides a long list, and leaves out fields without a value', () => {
  const items = Array.from({ length: 31 }, () => 'a'.repeat(100_000));
  const pieces = [...jsonPieces({ none: undefined, items }, 2)];
  expect(pieces).toHaveLength(11);
  expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThan(400_000);
  expect(JSON.parse(Buffer.concat(pieces).toString())).toEqual({ items });
});
