/** The gate finds the files of a change in a real git repository. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readChange } from './changed-files.ts';

let folder: string;

function git(args: string[], env = {}): void {
  const user = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  execFileSync('git', [...user, ...args], { cwd: folder, env: { ...process.env, ...env }, stdio: 'pipe' });
}

function commit(file: string, time: string): void {
  writeFileSync(join(folder, file), file);
  git(['add', file]);
  git(['commit', '-m', file], { GIT_COMMITTER_DATE: `2026-01-01T${time}:00Z` });
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'troupe-gate-'));
  git(['init', '--initial-branch=main']);
  commit('first.ts', '08:00');
});

afterEach(() => rmSync(folder, { recursive: true }));

test('without a base, the change is the commits of the last three hours of work', () => {
  commit('earlier.ts', '10:50');
  commit('a.ts', '11:10');
  commit('b.ts', '14:00');
  expect(readChange(folder)?.files).toEqual(['a.ts', 'b.ts']);
});

test('with a base, it is all of the branch, and nothing that only the base has', () => {
  commit('on-main.ts', '09:00');
  git(['checkout', '-b', 'work', 'HEAD~']);
  commit('a.ts', '10:00');
  commit('b.ts', '20:00');
  expect(readChange(folder, 'main')?.files).toEqual(['a.ts', 'b.ts']);
});

test('it has the files that are not committed, and both names of a moved one', () => {
  git(['mv', 'first.ts', 'moved.ts']);
  writeFileSync(join(folder, 'new ü.ts'), '');
  expect(readChange(folder, 'HEAD')?.files).toEqual(['first.ts', 'moved.ts', 'new ü.ts']);
});

test('it is unknown without an earlier commit', () => {
  expect(readChange(folder)).toBeUndefined();
});

test.each(['missing', '--independent'])('the base %s is refused', (base) => {
  expect(() => readChange(folder, base)).toThrow(`TROUPE_BASE is "${base}"`);
});
