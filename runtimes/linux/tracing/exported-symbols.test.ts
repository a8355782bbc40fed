/** The address of an exported function follows from the symbols of its file, and from where a process has mapped that. */

import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { afterEach, expect, test, vi } from 'vitest';
import { folderWithCache, writeFiles } from '../images/testing/own-cache.ts';
import { ints, words } from '../processors/words.ts';
import { findExport } from './exported-symbols.ts';

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** Returns an ELF file with one segment at 0x400000 and three sections. It exports `run` and `stop`, and imports `used`. */
function library(): Buffer {
  const file = Buffer.alloc(1024);
  const symbol = (nameAt: number, section: number, address: number) => [ints(nameAt, section << 16), words(address, 0)];
  const section = (type: number, at: number, size: number, link: number) => [
    ints(0, type),
    words(0, 0, at, size),
    ints(link, 0),
    words(0, 0),
  ];
  const put = (at: number, ...parts: Buffer[]) => Buffer.concat(parts).copy(file, at);
  file.write('\x7fELF\x02\x01');
  put(16, ints(3, 1), words(0, 64, 512), ints(0, 64 | (56 << 16), 1 | (64 << 16), 3));
  put(64, ints(1, 5), words(0, 0x40_0000, 0, 1024, 1024));
  file.write('\0run\0used\0stop\0', 128);
  put(256, ...symbol(0, 0, 0), ...symbol(1, 1, 0x40_0010), ...symbol(5, 0, 0), ...symbol(10, 1, 0x40_0020));
  put(512 + 64, ...section(11, 256, 4 * 24, 2), ...section(3, 128, 15, 0));
  return file;
}

test.each([
  ['run', 0x7000_0010],
  ['stop', 0x7000_0020],
  ['used', undefined],
  ['other', undefined],
])('%s is at %s', (name, address) => {
  const folder = writeFiles(folderWithCache(), { 'lib.so': library(), text: 'no program' });
  const maps = [
    `10000000-10001000 r--p 00000000 08:01 1    ${folder}/gone`,
    `20000000-20001000 r--p 00000000 08:01 2    ${folder}/text`,
    `60000000-60001000 r-xp 00001000 08:01 3    ${folder}/lib.so`,
    `70000000-70001000 r--p 00000000 08:01 3    ${folder}/lib.so`,
  ];
  vi.spyOn(fs, 'readFileSync').mockReturnValueOnce(maps.join('\n'));
  syncBuiltinESMExports();
  expect(findExport(1, name)).toBe(address);
});
