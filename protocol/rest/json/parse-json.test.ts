/** JSON bodies are parsed at once, and examined only where something is wrong. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { examineJson } from './json-text.ts';
import { parseJson } from './parse-json.ts';

describe('a JSON body', () => {
  it('is the value that JSON.parse returns', async () => {
    await fc.assert(
      fc.property(fc.json(), (text) => {
        fc.pre(!/\d{16}/.test(text));
        expect(parseJson(text)).toEqual({ value: JSON.parse(text), duplicates: [], problem: undefined });
      }),
    );
  });

  it.each([
    ['{"a": {"b": 1, "b": 2}, "c": ":{"}', ['a.b']],
    ['[{"\\"a\\\\": 1, "\\"a\\\\": [":"]}]', ['[0]."a\\']],
    ['{"a": 1, "\\u0061": 2}', ['a']],
    ['{"text": "\\"a\\":1,\\"a\\":2"}', []],
  ])('has the duplicate fields of %s', (text, duplicates) => {
    expect(parseJson(text)).toEqual({ value: JSON.parse(text), duplicates, problem: undefined });
  });

  it('is refused if it has an integer that a number cannot keep', () => {
    const refusal = 'is too large to be stored exactly: use at most 9007199254740991, or a string';
    expect(parseJson('{"a": [9007199254740993]}').problem).toBe(`9007199254740993 ${refusal}`);
    expect(parseJson('{"a": -9223372036854775808}').problem).toBe(`-9223372036854775808 ${refusal}`);
    for (const kept of [
      '9007199254740991',
      '1e300',
      '9223372036854775000',
      '9223372036854775808',
      '"9007199254740993"',
    ]) {
      expect(parseJson(`{"a": ${kept}}`)).toEqual({
        value: { a: JSON.parse(kept) },
        duplicates: [],
        problem: undefined,
      });
    }
  });

  it('is refused with the error of Go’s decoder', () => {
    for (const text of ['{"a" 1}', '{', `${'['.repeat(2_000)}${']'.repeat(2_000)}`]) {
      const { syntaxError } = examineJson(text);
      expect(syntaxError).toBeDefined();
      expect(parseJson(text)).toEqual({ value: undefined, duplicates: [], problem: syntaxError });
    }
  });
});
