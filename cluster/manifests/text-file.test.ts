/** Text files with the line ends of all systems, however their bytes are split. */

import { expect, test } from 'vitest';
import { LineSplitter } from './text-file.ts';

test.each([
  ['Unix', 'a\nb\n\nc'],
  ['Windows', 'a\r\nb\r\n\r\nc'],
  ['old Macs', 'a\rb\r\rc'],
  ['several of them', 'a\r\nb\r\nc'.replace('b\r\n', 'b\n\r')],
])('the lines of %s', (_, text) => {
  for (let size = 1; size <= text.length; size++) {
    const splitter = new LineSplitter('a.txt');
    const lines: string[] = [];
    const bytes = Buffer.from(text);
    for (let at = 0; at < bytes.length; at += size)
      lines.push(...[...splitter.split(bytes.subarray(at, at + size))].map((line) => line.text));
    lines.push(...[...splitter.end()].map((line) => line.text));
    expect(lines).toEqual(['a', 'b', '', 'c']);
  }
});
