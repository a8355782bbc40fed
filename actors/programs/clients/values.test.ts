/** How values are written, and read from the answers of an adapter. */

import { expect, test } from 'vitest';
import { formatValue, parseAnswer, parseValue } from './values.ts';

test('a value has one text, and any other is not that value', () => {
  const texts = Array.from({ length: 200 }, (_, i) => formatValue(i + 1, 10_000));
  expect(texts.map((text) => parseValue(text, 10_000))).toEqual(texts.map((_, i) => i + 1));
  expect(texts.map((text) => parseValue(`${text.slice(0, -1)}_`, 10_000)).filter(Boolean)).toEqual([]);
  expect(Math.max(...texts.map(({ length }) => length))).toBeLessThan(10_005);
  expect(formatValue(17, 0)).toBe('17');
});

test.each([
  ['set', '', { seen: [] }],
  ['set', '1\n2\n', { seen: [1, 2] }],
  ['log', '2\n1', { seen: [2, 1] }],
  ['log', '1\n\n', { foreign: { start: '', length: 0 } }],
  ['register', '1\n2\n', { foreign: { start: '1\n2', length: 3 } }],
  ['queue', '0\n', { foreign: { start: '0', length: 1 } }],
] as const)('a %s that answers %j has returned %j', (kind, body, outcome) => {
  expect(parseAnswer(kind, body, 0)).toEqual(outcome);
});
