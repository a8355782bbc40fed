/** Files that must be found again. */

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { completeLinesOf, makeFolder, writeAtomically } from './durable-files.ts';

const root = mkdtempSync(join(tmpdir(), 'troupe-durable-'));
afterAll(() => rmSync(root, { recursive: true }));

test('a file and its folders are for their owner alone, and a write that fails leaves the old content', () => {
  const folder = join(root, 'a', 'b');
  const path = join(folder, 'file');
  makeFolder(folder);
  writeAtomically(path, 'old');
  expect([folder, path].map((one) => statSync(one).mode & 0o777)).toEqual([0o700, 0o600]);
  expect(readdirSync(folder)).toEqual(['file']);
  mkdirSync(`${path}.new`);
  expect(() => writeAtomically(path, 'new')).toThrow();
  expect(readFileSync(path, 'utf8')).toBe('old');
});

test.each([
  ['a\nb\n', 'a\nb\n'],
  ['a\nb', 'a\n'],
  ['a\nb\0\0\0c\nd\n', 'a\n'],
  ['\0\0', ''],
])('the complete lines of %j are %j', (text, lines) => {
  expect(completeLinesOf(text)).toBe(lines);
});
