/** A keeper reads the same volumes from their small records, whatever was done to their files. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeFrame } from '../../engine/disk/journal-frames.ts';
import { applyChange, type FileChange, type FileTable } from '../../protocol/files/changes.ts';
import { changedPages, emptyFile, pageAt, withWrite } from '../../protocol/files/pages.ts';
import { storedVolumes } from '../../protocol/messages/volume-log.ts';
import { recordsOfVolumes } from './volume-records.ts';

const path = fc.constantFrom('', 'a', 'a/b', 'c', '__proto__');
const offset = fc.oneof(fc.nat(10_000), fc.nat(1_000_000));
const file = { path, attributes: fc.constantFrom(undefined, 'mode 600', 'folder') };
const bytes = fc.tuple(fc.constantFrom('x', '\0', 'ÿ'), fc.oneof(fc.nat(9_000), fc.nat(300_000)));
const change: fc.Arbitrary<FileChange> = fc.oneof(
  fc.record({ ...file, do: fc.constant('put' as const), content: fc.constantFrom('', 'text €', undefined) }),
  fc.record({ ...file, do: fc.constant('write' as const), at: offset, bytes: bytes.map(([one, n]) => one.repeat(n)) }),
  fc.record({ ...file, do: fc.constant('resize' as const), size: offset }),
  fc.record({
    ...file,
    do: fc.constant('allocate' as const),
    range: offset.map((start) => ({ start, end: start + 9 })),
  }),
  fc.record({ path, do: fc.constant('rename' as const), to: fc.constant('c') }),
);

/** Returns all that a program can see of the files. */
function visible(files: FileTable = {}) {
  const entries = Object.entries(files).map(([name, content]) => {
    if (typeof content === 'string') return [name, content] as const;
    const { size, storedBytes, allocated = [] } = content;
    const pages = changedPages(emptyFile, content).map((page) => [page, pageAt(content, page)]);
    return [name, { size, storedBytes, allocated, pages }] as const;
  });
  return new Map<string, unknown>(entries);
}

test('after any changes', async () => {
  const check = (changes: FileChange[]) => {
    const files: FileTable = { a: '', c: '' };
    for (const one of changes) applyChange(files, one);
    const records = recordsOfVolumes({ volume: files });
    expect([...records]).toHaveLength(records.length);
    expect(visible(storedVolumes([...records]).volume)).toEqual(visible(files));
  };
  await fc.assert(fc.property(fc.array(change, { maxLength: 12 }), check), { seed: 1, numRuns: 300 });
});

test('and no record is large, for a large file or for many small ones', () => {
  const small = Object.fromEntries(Array.from({ length: 5_000 }, (_, i) => [`file-${i}`, 'y'.repeat(1_000)]));
  const volumes = { one: { large: withWrite(emptyFile, 0, 'x'.repeat(5_000_000)) }, other: small };
  const sizes = [...recordsOfVolumes(volumes)].map((record) => encodeFrame(0, record).length);
  expect(Math.max(...sizes)).toBeLessThan(600_000);
  expect(sizes.length).toBeLessThan(50);
});
