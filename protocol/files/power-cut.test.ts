/** All outcomes of a power cut, for the usual ways to save a file. */

import { expect, test } from 'vitest';
import type { FileChange, FileTable } from './changes.ts';
import type { PagedFile } from './file-content.ts';
import {
  bytesWithBlocks,
  changedPages,
  emptyFile,
  pageBytes,
  textOf,
  withBlocks,
  withSize,
  withWrite,
} from './pages.ts';
import { describeLoss, survivePowerCut } from './power-cut.ts';

const create = (path: string): FileChange => ({ do: 'put', path, content: '', attributes: 'file' });
const write = (path: string, bytes: string, at = 0): FileChange => ({ do: 'write', path, at, bytes });
const sync = (path: string): FileChange => ({ do: 'sync', path });
const resize = (size: number): FileChange => ({ do: 'resize', path: 'db', size });
const remove = (path: string): FileChange => ({ do: 'put', path });
const rename = { do: 'rename', path: 'new', to: 'db' } as const;
const link: FileChange = { ...rename, do: 'link' };
/** Returns a page for each letter. */
const pages = (letters: string) => letters.replace(/./g, (letter) => letter.repeat(pageBytes));
const cached = (changes: FileChange[], ageMs = 0) => changes.map((change) => ({ change, ageMs, isWhole: false }));

/** Returns what the file `db` can have afterwards. */
function outcomesOf(before: FileTable, changes: FileChange[], ageMs?: number): string[] {
  let state = 1;
  const random = () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
  const outcomes = Array.from({ length: 400 }, () => {
    const files = { ...before };
    survivePowerCut(files, cached(changes, ageMs), random);
    const text = textOf(files.db) ?? 'missing';
    return text.length < pageBytes ? text : text.charAt(0) + text.charAt(pageBytes) + text.charAt(2 * pageBytes);
  });
  return [...new Set(outcomes)].sort();
}

test.each<[string, FileTable, FileChange[], string[]]>([
  ['a synced write stays', {}, [create('db'), write('db', 'a'), sync('db')], ['a']],
  ['the sync of another file saves only the name', {}, [create('db'), write('db', 'a'), sync('other')], ['', 'a']],
  ['an appended part has no holes', { db: pages('a') }, [write('db', pages('bc'), pageBytes)], ['a', 'ab', 'abc']],
  ['overwritten pages come in any order', { db: pages('aa') }, [write('db', pages('bb'))], ['aa', 'ab', 'ba', 'bb']],
  ['a rename after a sync is atomic', { db: 'a' }, [create('new'), write('new', 'b'), sync('new'), rename], ['a', 'b']],
  ['a rename may overtake the data', {}, [create('new'), write('new', 'b'), rename], ['', 'b', 'missing']],
  ['a sync follows a rename', {}, [create('new'), write('new', 'b'), rename, sync('db')], ['b']],
  ['a link may overtake the data', {}, [create('new'), write('new', 'b'), link, remove('new'), sync('')], ['', 'b']],
  ['a sync follows a link', {}, [create('new'), write('new', 'b'), link, remove('new'), sync('db')], ['b']],
  ['a write reaches all names', { new: 'a' }, [link, { ...write('new', 'b'), otherPaths: ['db'] }, sync('db')], ['b']],
  ['an exchange is atomic', { db: 'a', new: 'b' }, [{ ...rename, do: 'exchange' }], ['a', 'b']],
  [
    'an exchange saves no data',
    { db: 'a', new: 'b' },
    [write('new', 'c'), { ...rename, do: 'exchange' }, sync('new')],
    ['b', 'c'],
  ],
  ['rewriting may leave nothing', { db: 'a' }, [resize(0), write('db', 'b')], ['', 'a', 'b']],
  ['a larger size saves no data', { db: 'a' }, [write('db', 'b'), resize(2), sync('other')], ['a\0', 'b\0']],
  ['a smaller size saves no data', { db: 'aa' }, [write('db', 'bb'), resize(1), sync('other')], ['a', 'b']],
  ['a size that is set stays without its data', {}, [create('db'), write('db', 'a'), resize(1), sync('')], ['\0', 'a']],
  [
    'what is appended after a truncation has no holes',
    { db: pages('aaa') },
    [write('db', pages('b')), resize(pageBytes), write('db', pages('cd'), pageBytes), sync('other')],
    ['a', 'ac', 'acd', 'b', 'bc', 'bcd'],
  ],
  [
    'the pages of a preallocated part come in any order',
    { db: '' },
    [resize(2 * pageBytes), sync('db'), write('db', pages('ab'))],
    ['\0\0', '\0b', 'a\0', 'ab'],
  ],
  [
    'a sync of a range saves only its pages, but those whole',
    { db: pages('aa') },
    [write('db', pages('bb')), { do: 'sync', path: 'db', range: { start: pageBytes + 9, end: pageBytes + 10 } }],
    ['ab', 'bb'],
  ],
])('%s', (_, before, changes, outcomes) => {
  expect(outcomesOf(before, changes)).toEqual(outcomes);
});

test('names are safe after 5 s, and data after 30 s', () => {
  const after = (ms: number) => outcomesOf({}, [create('db'), write('db', 'a')], ms);
  expect([4999, 5000, 30_000].map(after)).toEqual([['', 'a', 'missing'], ['', 'a'], ['a']]);
});

test.each([
  ['its last write that spans pages', [], pages('abc')],
  ['no write that is synced', [sync('db')], `${pages('abcd')}e`],
])('a disk that tears writes cuts off %s', (_, more, text) => {
  const files: FileTable = {};
  const writes = [pages('ab'), pages('cd'), 'e'].map((bytes, i) => write('db', bytes, 2 * i * pageBytes));
  survivePowerCut(files, cached([create('db'), ...writes, ...more]), () => 0, true);
  expect(textOf(files.db)).toBe(text);
});

test('the losses name each file', () => {
  const losses = survivePowerCut(
    {},
    cached([create('new'), write('new', 'ab'), write('new', 'c', 2), rename]),
    () => 0,
  );
  expect(losses.map(describeLoss)).toEqual(['new: 2 writes (3 bytes), create, rename']);
});

test('a write that a truncation has removed is no loss', () => {
  const changes = [write('db', 'b'), write('db', 'c', 5), resize(1), sync('other')];
  expect(survivePowerCut({ db: 'a' }, cached(changes), () => 0).map(describeLoss)).toEqual(['db: 1 write (1 byte)']);
});

test('a file has blocks where it was written or preallocated, until it is cut off', () => {
  const file = withBlocks(withWrite(emptyFile, 0, 'a'), { start: pageBytes, end: 3 * pageBytes });
  const roomIn = (one: PagedFile) => bytesWithBlocks(one, { start: 1, end: 9 * pageBytes }) + 1;
  const files = [file, withSize(file, 5 * pageBytes), withSize(file, 1)];
  expect(files.map(roomIn)).toEqual([3 * pageBytes, 3 * pageBytes, pageBytes]);
});

test('holes take no room, and a write shares all other pages', () => {
  const file = withWrite(withSize(emptyFile, 2 ** 40), 2 ** 39, 'abc');
  const next = withWrite(file, 0, 'd');
  expect([next.size, next.storedBytes, changedPages(file, next)]).toEqual([2 ** 40, 4, [0]]);
  expect(Object.values(next.extents)[1]).toBe(Object.values(file.extents)[0]);
});
