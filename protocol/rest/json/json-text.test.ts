/** JSON syntax errors in the words of Go's decoder. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { examineJson } from './json-text.ts';

describe('a text that is not JSON', () => {
  it.each([
    ['', 'unexpected end of JSON input'],
    ['{"a": ', 'unexpected end of JSON input'],
    ['hello', "invalid character 'h' looking for beginning of value"],
    ['trie', "invalid character 'i' in literal true (expecting 'u')"],
    ['{a: 1}', "invalid character 'a' looking for beginning of object key string"],
    ['{"a" 1}', "invalid character '1' after object key"],
    ['{"a": 1 "b"}', `invalid character '"' after object key:value pair`],
    ['[1 2]', "invalid character '2' after array element"],
    ['{"a": 1,}', "invalid character '}' looking for beginning of object key string"],
    ['"a\\q"', "invalid character 'q' in string escape code"],
    ['"a\nb"', "invalid character '\\n' in string literal"],
    ['{} x', "invalid character 'x' after top-level value"],
    ['-x', "invalid character 'x' in numeric literal"],
    ['[1.]', "invalid character ']' after decimal point in numeric literal"],
    ['[1e+x]', "invalid character 'x' in exponent of numeric literal"],
    ['1.5E', "invalid character ' ' in exponent of numeric literal"],
    ['[tru', "invalid character ' ' in literal true (expecting 'e')"],
    ['["a', 'unexpected end of JSON input'],
    ['[é]', "invalid character 'Ã' looking for beginning of value"],
    ['"\u0001"', "invalid character '\\x01' in string literal"],
    ['01', "invalid character '1' after top-level value"],
  ])('%s', (text, fault) => {
    expect(examineJson(text).syntaxError).toBe(fault);
    expect(() => JSON.parse(text)).toThrow();
  });

  it('is recognized exactly as JSON.parse does', async () => {
    const nearly = fc
      .tuple(fc.json(), fc.nat(), fc.string({ maxLength: 2 }), fc.nat(2))
      .map(([text, at, added, cut]) => {
        const position = text.length === 0 ? 0 : at % text.length;
        return text.slice(0, position) + added + text.slice(position + cut);
      });
    await fc.assert(
      fc.property(nearly, (text) => {
        let isGood = true;
        try {
          JSON.parse(text);
        } catch {
          isGood = false;
        }
        expect(examineJson(text).syntaxError === undefined).toBe(isGood);
      }),
      { numRuns: 1_000 },
    );
  });

  it('may be nested to any depth', () => {
    expect(examineJson('['.repeat(100_000)).syntaxError).toBe('exceeded max depth');
  });
});

it('may have duplicate fields, which are reported with their paths', () => {
  const text = '{"spec": {"replicas": 1, "containers": [{"image": "a", "image": "b"}], "replicas": 2}, "spec": {}}';
  expect(examineJson(text).duplicates).toEqual(['spec.containers[0].image', 'spec.replicas', 'spec']);
});

it('reports each duplicate field once, and 100 at most', () => {
  expect(examineJson('{"a": 1, "a": 2, "a": 3, "": {"b": 1, "b": 2}}').duplicates).toEqual(['a', '.b']);
  const fields = Array.from({ length: 300 }, (_, i) => `"${i}": 1, "${i}": 2`);
  expect(examineJson(`{${fields.join()}}`).duplicates).toHaveLength(100);
});
