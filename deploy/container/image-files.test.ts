/** The libraries of a program are where its loader finds them in an image. */

import { expect, test } from 'vitest';
import { placeLibraries } from './image-files.ts';

test('a library from a folder of ld.so.conf goes beside libc, and the loader keeps its path', () => {
  const listing = `
	linux-vdso.so.1 (0x00007f99e847f000)
	libatomic.so.1 => /opt/lib/libatomic.so.1 (0x00007f99e8462000)
	libc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x00007f99e0a1e000)
	/lib64/ld-linux-x86-64.so.2 (0x00007f99e8481000)
`;
  expect(placeLibraries(listing)).toEqual([
    { from: '/opt/lib/libatomic.so.1', to: '/lib/x86_64-linux-gnu/libatomic.so.1' },
    { from: '/lib/x86_64-linux-gnu/libc.so.6', to: '/lib/x86_64-linux-gnu/libc.so.6' },
    { from: '/lib64/ld-linux-x86-64.so.2', to: '/lib64/ld-linux-x86-64.so.2' },
  ]);
});
