/** A container finds the hard links that an earlier one has left on a volume. */

import { expect, test } from 'vitest';
import { TestHost } from '../linux/testing/test-host.ts';

/** Returns a container on a volume with two files: one has the names a, b and c, and the other x and y. */
function laterContainer(): TestHost {
  const earlier = new TestHost();
  earlier.play([
    'openat CWD path(a) WRONLY|CREAT 0o644',
    'write 3 data(old)',
    'openat CWD path(x) WRONLY|CREAT 0o644',
    ...['a b', 'b c', 'x y'].map((names) => `linkat ${names.replace(/\w/g, 'CWD path($&)')} 0`),
  ]);
  return Object.assign(new TestHost(), { fileSystem: () => earlier.fileSystem() });
}

const status = (name: string, links: number, size: number) =>
  `newfstatat CWD path(${name}) status() 0 → 0 100644 links ${links} size ${size}`;

test.each([
  ['each file counts its own names', [status('b', 3, 3), status('a', 3, 3), status('y', 2, 0)]],
  [
    'a write shows under every name',
    ['openat CWD path(b) WRONLY|APPEND 0 → 3', 'write 3 data(er) → 2', status('c', 3, 5), status('x', 2, 0)],
  ],
  ['a name that is removed leaves the others', ['unlinkat CWD path(a) 0 → 0', status('c', 2, 3), status('b', 2, 3)]],
  ['a further name counts for all', ['linkat CWD path(c) CWD path(d) 0 → 0', status('d', 4, 3), status('a', 4, 3)]],
  [
    'a name that is replaced belongs to the other file',
    ['renameat CWD path(x) CWD path(a) → 0', status('a', 2, 0), status('b', 2, 3), status('y', 2, 0)],
  ],
])('%s', (_, transcript) => {
  expect(laterContainer().play(transcript)).toEqual(transcript);
});
