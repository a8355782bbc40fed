import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { canonicalBase64, decodeBase64, encodeBase64, findBase64Error } from './base64.ts';

it('decodes to the text that was encoded, and invalid text is refused', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'grapheme' }), (text) => {
      expect(new TextDecoder().decode(decodeBase64(encodeBase64(text)))).toBe(text);
    }),
  );
  for (const text of ['a', 'a=', 'a===', '====', 'ab=c', 'a*bc']) expect(decodeBase64(text)).toBeUndefined();
});

it.each([
  ['', undefined],
  ['YWFh', undefined],
  ['YW\nFh\r\n', undefined],
  ['YQ==', undefined],
  ['YQ=\n=\n', undefined],
  ['hunter2', 4],
  ['YWI', 0],
  ['Y', 0],
  ['YWFh=', 4],
  ['YW=h', 2],
  ['YQ=', 3],
  ['YWI=YWI=', 4],
  ['YQ==\nx', 5],
  ['_-__', 0],
  ['YWFh YmJi', 4],
  ['ü', 0],
])('finds the byte at which Go refuses %j', (text, at) => {
  expect(findBase64Error(text)).toBe(at);
});

it('has one way to write the same bytes', async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), (bytes) => {
      const text = Buffer.from(bytes).toString('base64');
      expect(findBase64Error(text)).toBeUndefined();
      expect(canonicalBase64(text)).toBe(text);
      expect(canonicalBase64(`\n${text.slice(0, 2)}\r\n${text.slice(2)}`)).toBe(text);
    }),
  );
  expect(canonicalBase64('YR==')).toBe('YQ==');
  expect(canonicalBase64('YWJ=')).toBe('YWI=');
});
