import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { dns1123Subdomain } from './names.ts';
import { generateName, makeUid, nameSuffix } from './uid.ts';

/** Returns a random stream that returns the given numbers in turn. */
function stream(numbers: readonly number[]): () => number {
  let next = 0;
  return () => numbers[next++ % numbers.length] ?? 0;
}
const randoms = fc
  .array(fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }), { minLength: 1, maxLength: 50 })
  .map(stream);

describe('random IDs', () => {
  it('are UUIDs of version 4', async () => {
    await fc.assert(
      fc.property(randoms, (random) => {
        expect(makeUid(random)).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
      }),
    );
  });

  it('use every bit of the randomness', () => {
    expect(makeUid(stream([0x0012_0fff / 2 ** 32, 0, 1 - 2 ** -32]))).toBe('00120fff-0000-4000-bfff-ffff00120fff');
  });

  it('are equal for equal random numbers', () => {
    expect(makeUid(stream([0.1, 0.7, 0.3]))).toBe(makeUid(stream([0.1, 0.7, 0.3])));
  });

  it('have suffixes of five characters without vowels', async () => {
    await fc.assert(
      fc.property(randoms, (random) => {
        expect(nameSuffix(random)).toMatch(/^[bcdfghjklmnpqrstvwxz2456789]{5}$/);
        expect(nameSuffix(random, 10)).toHaveLength(10);
      }),
    );
  });

  it('keep generated names valid, with at most 63 characters', () => {
    const name = generateName(`${'a'.repeat(80)}-`, stream([0.5]));
    expect(name).toHaveLength(63);
    expect(dns1123Subdomain(generateName('frontend-', stream([0.2])))).toEqual([]);
  });
});
