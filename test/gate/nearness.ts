/** Which long tests are near to a change, and in which order they run. All functions are pure. */

import { posix } from 'node:path';
import { foldersOf, type LongTest } from './long-tests.ts';

/** A test, and how far it is from a file or folder. */
interface Neighbour {
  readonly test: LongTest;
  readonly distance: number;
}

/**
 * Returns the tests that are near to some changed files, in the order in which they should run. A test file that has
 * changed comes first. Each other changed file has a queue of tests, the nearest first, and all queues get the same time.
 * So a large change of one layer does not crowd out a small change of another.
 */
export function orderByNearness(
  tests: readonly LongTest[],
  changed: readonly string[],
  secondsOf: (test: LongTest) => number,
): LongTest[] {
  const index = indexByPlace(tests);
  /** After how many seconds a test would have ended in the queue that reaches it first. */
  const ends = new Map<LongTest, number>();
  for (const test of tests) if (changed.includes(test.file)) ends.set(test, 0);
  for (const file of changed.filter(canBreakOthers)) {
    const queue = neighboursOf(file, index).sort(
      (a, b) => a.distance - b.distance || secondsOf(a.test) - secondsOf(b.test),
    );
    let end = 0;
    for (const test of new Set(queue.map((one) => one.test))) {
      end += secondsOf(test);
      ends.set(test, Math.min(ends.get(test) ?? end, end));
    }
  }
  return [...ends].sort(([a, aEnd], [b, bEnd]) => aEnd - bEnd || secondsOf(a) - secondsOf(b)).map(([test]) => test);
}

/** Of the pages, only the manual has transcripts. */
function canBreakOthers(file: string): boolean {
  return file.endsWith('.md') ? file === 'README.md' || file.startsWith('docs/') : !file.endsWith('.test.ts');
}

/** Returns the tests around a file. Each folder between the file and a test's place adds one to the distance. */
function neighboursOf(file: string, index: ReadonlyMap<string, readonly Neighbour[]>): Neighbour[] {
  return [file, ...foldersOf(file)].flatMap((path, depth) =>
    (file.startsWith('test/') ? [path] : [path, nameOf(path)])
      .flatMap((place) => index.get(place) ?? [])
      .map(({ test, distance }) => ({ test, distance: distance + depth })),
  );
}

function indexByPlace(tests: readonly LongTest[]): Map<string, Neighbour[]> {
  const index = new Map<string, Neighbour[]>();
  for (const test of tests)
    for (const [place, distance] of placesOf(test)) index.set(place, [...(index.get(place) ?? []), { test, distance }]);
  return index;
}

/** Returns the paths and the name that a test is about, each with its distance. */
function placesOf({ file, subjects, imports }: LongTest): (readonly [place: string, distance: number])[] {
  const ownFolders = foldersOf(file).filter((folder) => folder !== 'test');
  return [
    // Beside the code, a test is named after its file. In `test/`, it is named after a part of any layer.
    [file.startsWith('test/') ? nameOf(file) : file.replace(/\.\w+\.test\.ts$/, '.ts'), 0],
    ...subjects.map((path) => [path, 0] as const),
    ...ownFolders.map((folder, depth) => [folder, depth] as const),
    ...imports.map((path) => [path, 1] as const),
  ];
}

/** Returns the name of a file or folder in the singular, so that `jobs.story.test.ts` is about the folder `job`. */
function nameOf(path: string): string {
  const [name = ''] = posix.basename(path).split('.');
  return `named ${name.replace(/s$/, '')}`;
}
