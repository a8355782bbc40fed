/** Any character, as the unit of random strings, and the parts of URLs. */

import * as fc from 'fast-check';

// Surrogates are halves of characters.
const firstSurrogate = 0xd800;
const surrogates = 0x800;
const lastCodePoint = 0x10ffff;

/**
 * Does what `unit: 'binary'` of fast-check does, which makes a table of all characters: that takes a second and 100 MB
 * in each worker.
 */
export const anyCharacter = fc.nat(lastCodePoint - surrogates).map(
  (index) => String.fromCodePoint(index < firstSurrogate ? index : index + surrogates),
  (character) => {
    const codePoint = typeof character === 'string' ? character.codePointAt(0) : undefined;
    if (codePoint === undefined || String.fromCodePoint(codePoint) !== character) throw new Error('no character');
    return codePoint < firstSurrogate ? codePoint : codePoint - surrogates;
  },
);

/** A part of a URL's path. `webSegment` of fast-check makes the same table. */
export const urlSegment = fc.string({
  unit: fc.oneof(fc.constantFrom(..."aZ09-._~!$&'()*+,;=:@"), anyCharacter.map(encodeURIComponent)),
});
