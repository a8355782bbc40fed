/** Go's regular expressions in a browser: they match, find and refuse the same as the library of other machines. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { compileGoRegExp } from './patterns.ts';
import { compileGoRegExp as compileInBrowser } from './patterns-of-browser.ts';

const texts = [
  '',
  'a',
  'ab',
  'AB1',
  'a b',
  'a\nb',
  'aab.c-d',
  '\u03b1\u03b2 1_2',
  '* * * * */5',
  'A\u{1f600}A',
  'k\u212as',
  ']-a',
];

/** Returns what both make of a pattern: all matches in all texts, or the error. */
function bothOf(pattern: string, compiled = [compileGoRegExp(pattern), compileInBrowser(pattern)]) {
  return compiled.map((one) => (typeof one === 'string' ? one : texts.map((text) => one.findAll(text, 9))));
}

it.each([
  '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$',
  '^(?i)ab[[:digit:]]$',
  '(?i)[k-m]|S',
  '^[^[:space:]]+$',
  '[[:^alpha:]]+',
  '^\\p{Greek}+',
  '\\pL\\PL',
  '\\p{^Lu}',
  '\\ba\\b',
  '^(\\d+|\\*)(/\\d+)?(\\s+(\\d+|\\*)(/\\d+)?){4}$',
  '^a{1,3}',
  'a{,3}',
  '\\Aa.b\\z',
  '(?s)^a.b$',
  '(?m)^b$',
  '\\Qb.c\\E',
  '^(?P<n>a)(?:b|c)$',
  '[]a-]+',
  '[\\]\\-a]+',
  '^\\x41\\x{1F600}\\101$',
  '^(?i:a)B',
  '(?U)a+',
  '[^\\W\\d]+',
  'a|ab',
  '^*a',
  '',
  '(',
  'a)',
  '[a',
  '*',
  'a**',
  'a{1001}',
  '[z-a]',
  '(?=a)',
  '(?<!a)',
  '\\8',
  '\\',
])('%s', (pattern) => {
  const [ofLibrary, ofBrowser] = bothOf(pattern);
  expect(ofBrowser).toEqual(ofLibrary);
});

it('any text is an expression for both, or for none', () => {
  const parts = [
    'a',
    'b',
    '1',
    '.',
    '^',
    '$',
    '(',
    ')',
    '(?:',

    '|',
    '*',
    '+',
    '?',
    '{2}',
    '{',
    '}',
    '[',
    ']',
    '-',
    '\\d',
    '\\W',
    '\\.',
    '\\b',
    ' ',
  ];
  const any = fc.array(fc.constantFrom(...parts), { maxLength: 8 }).map((some) => some.join(''));
  fc.assert(
    fc.property(any, (pattern) => {
      const [ofLibrary, ofBrowser] = bothOf(pattern);
      if (typeof ofLibrary === 'string') expect(typeof ofBrowser).toBe('string');
      else expect(ofBrowser).toEqual(ofLibrary);
    }),
    { numRuns: 3000 },
  );
});

it('both find the same groups from an index on', () => {
  for (const compile of [compileGoRegExp, compileInBrowser]) {
    const expression = compile('(a+)(?:-)(x)?(b)');
    const found = typeof expression === 'string' ? expression : expression.findGroups('a-b aa-b', 1);
    expect(found).toEqual({ index: 4, groups: ['aa-b', 'aa', '', 'b'] });
  }
});
