/** Each call that takes a directory and a name looks for the name in that directory, and not in the working one. */

import { expect, test } from 'vitest';
import { TestHost } from './testing/test-host.ts';

const setUp = [
  'mkdirat CWD path(d) 0o755',
  'openat CWD path(d) DIRECTORY 0',
  'openat CWD path(d/a) WRONLY|CREAT 0o644',
  'write 4 data(abc)',
  'symlinkat path(a) CWD path(d/l)',
];
const isThere = (path: string) => `faccessat CWD path(${path}) 0 → 0`;

test.each([
  ['newfstatat 3 path(a) status() 0 → 0 100644 links 1 size 3'],
  ['newfstatat 3 path(l) status() AT_NOFOLLOW → 0 120777 links 1 size 1'],
  ['newfstatat 4 path() status() EMPTY_PATH → 0 100644 links 1 size 3'],
  ['newfstatat 4 path(d) status() 0 → ENOTDIR'],
  ['newfstatat 9 path(d) status() 0 → EBADF'],
  ['newfstatat 9 path(/data/d) status() 0 → 0 40755'],
  ['statx 3 path(d) 0 0 extended() → ENOENT'],
  ['faccessat 3 path(a) 4 → 0'],
  ['readlinkat 3 path(l) room(9) → 1 "a"'],
  ['fchownat 3 path(a) -1 -1 0 → 0'],
  ['utimensat 3 path(a) 0 0 → 0'],
  ['fchmodat 3 path(a) 0o600 → 0', 'fstat 4 status() → 0 100600 links 1 size 3'],
  ['openat 3 path(a) RDONLY 0 → 5', 'read 5 room(9) → 3 "abc"'],
  ['mkdirat 3 path(b) 0o755 → 0', isThere('d/b')],
  ['mknodat 3 path(b) FIFO 0 → 0', isThere('d/b')],
  ['symlinkat path(a) 3 path(b) → 0', isThere('d/b')],
  ['linkat 3 path(a) CWD path(b) 0 → 0', 'linkat CWD path(b) 3 path(c) 0 → 0', isThere('d/c')],
  ['renameat 3 path(a) CWD path(b) → 0', 'renameat CWD path(b) 3 path(c) → 0', isThere('d/c')],
  ['unlinkat 3 path(a) 0 → 0', 'faccessat CWD path(d/a) 0 → ENOENT'],
])('%s', (...transcript) => {
  expect(new TestHost().play([...setUp, ...transcript]).slice(setUp.length)).toEqual(transcript);
});
