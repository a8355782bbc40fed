/** What Troupe takes for ignored, against git itself. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { IgnoreFiles } from './ignore-files.ts';

const folders = ['', 'a/', 'b [1]/', 'a/a/', 'a/B/', 'a/a/b/'];
const files = folders.flatMap((folder) => ['x.key', 'y.js', 'c', '#d', '!e f'].map((name) => `${folder}${name}`));
const ignoreFiles = ['.git/info/exclude', '.git/of-user', '.gitignore', 'a/.gitignore', 'a/a/.gitignore'];

const name = fc.constantFrom(
  ...['a', 'b', 'B', 'c', '*', '**', '?', '*.key', 'x.*', 'y.js', '[a-c]', '[!a]', 'b \\[1\\]', '\\#d', '#d', '\\!e f'],
);
const pattern = fc
  .tuple(
    fc.constantFrom('', '', '!'),
    fc.constantFrom('', '', '/'),
    fc.array(name, { minLength: 1, maxLength: 3 }),
    fc.constantFrom('', '', '/', ' ', '\r'),
  )
  .map(([not, start, names, end]) => `${not}${start}${names.join('/')}${end}`);
const texts = fc.array(fc.array(pattern, { maxLength: 4 }), { minLength: 5, maxLength: 5 });

test('the same files are ignored as by git check-ignore', async () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-ignore-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const git = (args: readonly string[], input = '') => spawnSync('git', args, { cwd: root, input, encoding: 'utf8' });
  const write = (file: string, text: string) => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  };
  expect(git(['init']).status).toBe(0);
  git(['config', 'core.excludesFile', join(root, '.git/of-user')]);
  for (const file of files) write(file, '');
  git(['add', 'a/a/x.key']);
  let count = 0;
  await fc.assert(
    fc.property(texts, (all) => {
      for (const [i, file] of ignoreFiles.entries()) write(file, `${all[i]?.join('\n')}\n`);
      const byGit = git(['check-ignore', '-z', '--stdin'], files.join('\0')).stdout.split('\0').filter(Boolean);
      const rules = new IgnoreFiles();
      expect(files.filter((file) => rules.ignores(join(root, file)))).toEqual(byGit);
      count += byGit.length;
    }),
    { seed: 1, numRuns: 300 },
  );
  expect(count).toBeGreaterThan(1000);
});
