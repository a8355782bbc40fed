import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { matchesPattern, StarPattern } from './star-pattern.ts';

test('a pattern matches what its regular expression does', async () => {
  const textOf = (signs: string) => fc.string({ unit: fc.constantFrom(...signs), maxLength: 6 });
  const property = fc.property(textOf('aAb**'), textOf('aAb'), fc.boolean(), (pattern, text, ignoresCase) => {
    const expression = new RegExp(`^${pattern.replaceAll('*', '.*')}$`, ignoresCase ? 'i' : '');
    return new StarPattern(pattern, { ignoresCase }).test(text) === expression.test(text);
  });
  await fc.assert(property, { seed: 1, numRuns: 3000 });
});

test('many stars do not keep it from ending', () => {
  expect(matchesPattern(`${'*a'.repeat(40)}*b`, 'a'.repeat(10_000))).toBe(false);
});
