/** Tests of which open files go with a story. */

import { expect, test } from 'vitest';
import { partsOf } from './story-parts.ts';

test('a new manifest goes with the story once the story names it', () => {
  const files = [
    { name: 'shop.yaml', text: 'a', role: 'part' },
    { name: 'new.yaml', text: 'b', role: 'manifest' },
    { name: 'other.yaml', text: 'c', role: 'manifest' },
  ] as const;
  expect(partsOf('manifests: [shop.yaml, new.yaml]', files)).toEqual({ 'shop.yaml': 'a', 'new.yaml': 'b' });
});
