/** Values in a log take one line, cannot be taken for others, and show no secret. */

import { expect, test } from 'vitest';
import { ValueWords } from './value-words.ts';

const words = new ValueWords({ lengthMax: 12, hide: (text) => text.replace('a long secret', '*') });

test.each<['text' | 'prose' | 'word' | 'quoted', string, string]>([
  ['text', 'a\r\n\t\x1b\x7f', 'a\\r\\n\\t\\x1b\\x7f'],
  ['text', '\uefff', '\\xff'],
  ['text', 'twelve bytes', 'twelve bytes'],
  ['text', 'é'.repeat(13), `${'é'.repeat(12)}… (26 bytes)`],
  ['text', 'eleven char😀', 'eleven char\ufffd… (15 bytes)'],
  ['text', 'is a long secret', 'is *'],
  ['prose', ' {\n  a  b }\n', '{ a  b }'],
  ['word', 'a"b', 'a"b'],
  ['word', '', '""'],
  ['word', 'a b', '"a b"'],
  ['word', '"a', '"\\"a"'],
  ['quoted', 'a\\\n', '"a\\\\\\n"'],
])('as %s, %j is %s', (way, value, shown) => {
  expect(words[way](value)).toBe(shown);
});

test.each([
  [4, 'abc abc abc abc'],
  [6, 'abc abc abc abc … (2 more)'],
])('a list of %i is %s', (count, shown) => {
  expect(words.list(Array(count).fill('abc'), String)).toBe(shown);
});

test('by default, the password of a URL is masked', () => {
  expect(new ValueWords().text('postgres://me:hunter2@db/x')).toBe('postgres://me:(masked)@db/x');
});
