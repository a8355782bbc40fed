/** A JSON text that is cut off is split in a time that grows with its length. */

import { expect, test } from 'vitest';
import { splitJsonObjects } from './json-objects.ts';

test.each([
  // Regression: each quote was tried as the beginning of a string up to the end, so this text took many minutes.
  ['in a string that has JSON in it', `{"log": "${'{\\"a\\": \\"b\\"}'.repeat(50_000)}`],
  ['after a backslash', `{"log": "${'\\"'.repeat(300_000)}\\`],
  ['after an escaped line break', `{"log": "${'\\\n'.repeat(300_000)}`],
])('%s', (_, text) => {
  expect(splitJsonObjects(text)).toEqual([{ start: 0, part: text }]);
});

test('brackets in a string do not count', () => {
  const text = '{"a": "}{"} {"b": "\\"}{"}';
  expect(splitJsonObjects(text).map(({ part }) => part)).toEqual(['{"a": "}{"} ', '{"b": "\\"}{"}']);
});
