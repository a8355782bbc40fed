/** Reading and writing a sparse file. */

import { expect, test } from 'vitest';
import { changedPages, emptyFile, pageAt, pageBytes, readPages, withSize, withWrite } from './pages.ts';

const file = withWrite(withWrite(emptyFile, pageBytes - 2, '\x01\xfe\xff'), 3 * pageBytes, '\x80');

test.each([
  ['across two pages', pageBytes - 3, [0, 1, 254, 255, 0]],
  ['within a page', pageBytes - 2, [1]],
  ['from a hole to beyond the end', 3 * pageBytes - 1, [0, 128, 0]],
  ['of nothing', pageBytes - 1, []],
])('a read %s is the same with and without a Buffer', (_, start, bytes) => {
  for (const into of [Buffer.alloc(bytes.length, 9), new Uint8Array(bytes.length).fill(9)]) {
    readPages(file, start, into);
    expect([...into]).toEqual(bytes);
  }
});

test('a large file has every write, and most of them leave its table of extents alone', () => {
  const pages = Array.from({ length: 200 }, (_, i) => (i * 7919) % 20_000);
  let large = withSize(emptyFile, 20_000 * pageBytes);
  const tables = new Set<object>();
  for (const page of pages) {
    const before = large;
    large = withWrite(large, page * pageBytes, `${page}`);
    tables.add(large.extents);
    expect(changedPages(before, large)).toEqual([page]);
  }
  expect(pages.map((page) => pageAt(large, page))).toEqual(pages.map(String));
  expect(tables.size).toBeLessThan(15);
});
