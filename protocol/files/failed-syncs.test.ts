/** What failed syncs leave on the disk, held against a page cache with a dirty bit for each page. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { applyChange, type FileChange, type FileTable } from './changes.ts';
import { type AttemptedChange, afterFailedSyncs } from './failed-syncs.ts';
import { pageBytes, textOf } from './pages.ts';

const half = pageBytes / 2;
type Step = FileChange | 'fail';

const write = (letter: string, at: number, halves = 1): FileChange => ({
  do: 'write',
  path: 'db',
  at: at * half,
  bytes: letter.repeat(halves * half),
});
const sync: FileChange = { do: 'sync', path: 'db' };

/** Returns a letter for each half page of a file: on the disk, and in the cache. */
function play(steps: readonly Step[], path = 'db', ageMs = (_step: number) => 0) {
  const all = steps.map(
    (step, i): AttemptedChange => ({
      change: step === 'fail' ? sync : step,
      ageMs: ageMs(i),
      isWhole: false,
      hasFailed: step === 'fail',
    }),
  );
  const { changes, unsaved } = afterFailedSyncs(all);
  const files: FileTable = { db: '' };
  const read = () =>
    [...(textOf(files[path]) ?? '')]
      .filter((_, i) => i % half === 0)
      .join('')
      .replaceAll('\0', '0');
  for (const { change } of changes) applyChange(files, change);
  const disk = read();
  for (const change of unsaved) applyChange(files, change);
  return { disk, cache: read() };
}

// The first two are what ext4 on a loop device has after the same calls.
test.each<[string, Step[], string, string]>([
  [
    'a sync is only repeated',
    [write('a', 0, 2), sync, write('b', 2, 2), 'fail', sync, write('c', 4)],
    'aa00c',
    'aabbc',
  ],
  ['its page is written again', [write('a', 0, 2), sync, write('b', 2), 'fail', sync, write('c', 3)], 'aabc', 'aabc'],
  ['it overwrites', [write('a', 0, 4), sync, write('b', 0, 4), 'fail', write('c', 3)], 'aabc', 'bbbc'],
  ['the file is cut off', [write('a', 0, 6), 'fail', { do: 'resize', path: 'db', size: 3 * half }], '00a', 'aaa'],
  ['the file is replaced', [write('a', 0), 'fail', { do: 'put', path: 'db', content: '' }], '', ''],
])('after a failed sync, if %s', (_, steps, disk, cache) => {
  expect(play(steps)).toEqual({ disk, cache });
});

test('unsaved pages follow a rename', () => {
  expect(play([write('a', 0), 'fail', { do: 'rename', path: 'db', to: 'new' }], 'new')).toEqual({
    disk: '',
    cache: 'a',
  });
});

test('a page that was written back long before does not depend on the sync', () => {
  const ages = [40_000, 20_000, 0];
  expect(play([write('a', 0, 2), write('b', 2), 'fail'], 'db', (i) => ages[i] ?? 0).disk).toBe('aa');
});

/** Plays the steps as Linux does, and writes all dirty pages back at the end. */
function playOnLinux(steps: readonly Step[]) {
  const cache: string[] = [];
  const disk: string[] = [];
  const dirty = new Set<number>();
  for (const step of [...steps, sync]) {
    if (step !== 'fail' && step.do === 'write') {
      for (let at = step.at; at < step.at + step.bytes.length; at += half) {
        cache[at / half] = step.bytes.charAt(0);
        dirty.add(Math.floor(at / pageBytes));
      }
    } else if (step !== 'fail' && step.do === 'resize') {
      const size = step.size / half;
      for (const file of [cache, disk]) file.length = Math.min(file.length, size);
      if (size % 2 === 1) dirty.add(size >> 1);
    } else {
      for (const page of step === 'fail' ? [] : dirty)
        for (const i of [2 * page, 2 * page + 1]) disk[i] = cache[i] ?? '0';
      dirty.clear();
    }
  }
  const textOf = (file: string[]) => Array.from(file, (letter = '0') => letter).join('');
  return { disk: textOf(disk), cache: textOf(cache) };
}

test('drawn calls leave the same pages as on Linux', async () => {
  const place = fc.integer({ min: 0, max: 6 });
  const step = fc.oneof(
    {
      weight: 3,
      arbitrary: fc
        .tuple(fc.constantFrom(...'abcdef'), place, fc.integer({ min: 1, max: 3 }))
        .map((one) => write(...one)),
    },
    { weight: 2, arbitrary: fc.constantFrom<Step>(sync, 'fail', 'fail') },
    { weight: 1, arbitrary: place.map((at): Step => ({ do: 'resize', path: 'db', size: at * half })) },
  );
  const padded = ({ disk, cache }: { disk: string; cache: string }) => [disk, cache].map((one) => one.padEnd(10, '0'));
  const agrees = fc.property(fc.array(step, { maxLength: 10 }), (steps) => {
    expect(padded(play(steps))).toEqual(padded(playOnLinux(steps)));
  });
  await fc.assert(agrees, { numRuns: 300 });
});
