/** A path is ignored by the rules of gitignore(5) and of `.dockerignore`, unless a build has made it. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWithCache, writeFiles } from '../../linux/images/testing/own-cache.ts';
import { IgnoreFiles } from './ignore-files.ts';

/** A path that ends with a slash is a directory. */
function ignoredOf(files: Record<string, string>, paths: string[], output?: string, inner?: string): string[] {
  const folder = writeFiles(folderWithCache(), files);
  const at = (path = '') => join(folder, path);
  const rules = new IgnoreFiles();
  rules.addPackage(at());
  if (output !== undefined) rules.addOutput(at(output));
  if (inner !== undefined) rules.addPackage(at(inner));
  return paths.filter((path) => rules.ignores(at(path.replace(/\/$/, '')), path.endsWith('/')));
}

test.each<[Record<string, string>, string[], string[]]>([
  [{ '.gitignore': '\uFEFF*.key\n!b.key' }, ['a.key', 'x/a.key'], ['b.key', 'a.js']],
  [{ '.gitignore': '/a' }, ['a', 'a/b'], ['x/a']],
  [{ '.gitignore': 'a/' }, ['a/', 'x/a/b'], ['a']],
  [{ '.gitignore': 'a/\n!a/b', 'a/.gitignore': '!c' }, ['a/b', 'a/c'], []],
  [{ '.gitignore': 'a/*\n!a/b' }, ['a/c'], ['a/b', 'a/']],
  [{ '.gitignore': '*.key', 'x/.gitignore': '!a.key\nb' }, ['a.key', 'x/b', 'x/c.key'], ['x/a.key', 'b']],
  [{ '.gitignore': 'a/\n*.key', 'x/.gitignore': '!a/' }, ['a/b', 'x/a/b.key'], ['x/a/b']],
  [{ '.dockerignore': '*.key\na' }, ['a.key', 'a/', 'a/b'], ['x/a.key']],
  [{ '.dockerignore': 'a\n!a/b' }, ['a/c'], ['a/', 'a/b']],
  [{ 'Dockerfile.dockerignore': '**/*.key', '.gitignore': '!a.key' }, ['a.key', 'x/a.key'], ['a.KEY']],
])('%j ignores %j, and not %j', (files, ignored, kept) => {
  expect(ignoredOf(files, [...ignored, ...kept])).toEqual(ignored);
});

test.each<[Record<string, string>, string[], string[]]>([
  [{ '.gitignore': 'dist\n*.pem' }, ['dist/a.pem', 'x/dist/a.js'], ['dist/', 'dist/a.js', 'dist/x/', 'dist/a.json']],
  [{ '.gitignore': '*.js\n*.json' }, ['a.js', 'dist/a.json'], ['dist/a.js']],
  [{ '.gitignore': 'dist\nsecret.js' }, ['dist/x/secret.js'], ['dist/x/a.js']],
  [{ '.dockerignore': 'dist\n**/*.pem' }, ['dist/a.pem'], ['dist/', 'dist/a.js']],
])('with a build in dist, %j ignores %j, and not %j', (files, ignored, kept) => {
  expect(ignoredOf(files, [...ignored, ...kept], 'dist')).toEqual(ignored);
});

test('a package that is ignored whole keeps its files, but for those that are named', () => {
  const files = { '.gitignore': 'out\n*.pem', 'out/.gitignore': 'b' };
  expect(ignoredOf(files, ['out/a', 'out/a.pem', 'out/b'], undefined, 'out')).toEqual(['out/a.pem', 'out/b']);
});
