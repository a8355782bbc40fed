import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { emptyFile, pageBytes } from '../../protocol/files/pages.ts';
import {
  findRoom,
  isFree,
  isMapped,
  layout,
  type Mapping,
  makeAddressSpace,
  mappingAt,
  replaceMappings,
} from './address-space.ts';

const pageCount = 16;
const addressOf = (page: number) => layout.start + page * pageBytes;
const change = fc.record({ page: fc.nat(pageCount - 1), count: fc.integer({ min: 1, max: 5 }), maps: fc.boolean() });

test('the table of mappings agrees with a list of pages, and counts the references to shared memory', async () => {
  const property = fc.asyncProperty(fc.array(change), async (changes) => {
    const space = makeAddressSpace(1);
    const shared = { piece: 1, references: 0, inode: undefined, shown: emptyFile, isWritten: false };
    /** The offset that each page shows. */
    const pages: (number | undefined)[] = Array(pageCount + 5).fill(undefined);
    for (const { page, count, maps } of changes) {
      const range = { start: addressOf(page), end: addressOf(page + count) };
      const before = pages.slice(page, page + count);
      expect(isFree(space, range)).toBe(before.every((one) => one === undefined));
      expect(isMapped(space, range)).toBe(before.every((one) => one !== undefined));
      const room = pages.findLastIndex(
        (_, i) => i + count <= pageCount && pages.slice(i, i + count).every((one) => one === undefined),
      );
      expect(findRoom(space, count * pageBytes, addressOf(pageCount))).toBe(room < 0 ? undefined : addressOf(room));

      const mapping: Mapping = { ...range, protection: 1, name: '', offset: 0, shared };
      replaceMappings(space, range, () => (maps ? [mapping] : []));
      for (let i = 0; i < count; i++) pages[page + i] = maps ? i * pageBytes : undefined;
      const offsetAt = (at: number, found = mappingAt(space, at)) => found && found.offset + at - found.start;
      expect(pages.map((_, i) => offsetAt(addressOf(i)))).toEqual(pages);
      expect(shared.references).toBe(space.mappings.length);
    }
  });
  await fc.assert(property, { seed: 1 });
});
