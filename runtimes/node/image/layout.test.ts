/** Which files of a project its image gets, and where its packages go. */

import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { ImportResolver } from './imports.ts';
import type { Contents } from './layers.ts';
import { layOut } from './layout.ts';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-layout-')));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A text that begins with an arrow is a link, and an object is JSON. The first file is the entry. */
function layoutOf(files: Record<string, string | object>, include: string[] = []) {
  const root = mkdtempSync(join(folder, 'project-'));
  for (const [name, content] of Object.entries(files)) {
    const path = join(root, name);
    mkdirSync(dirname(path), { recursive: true });
    if (typeof content !== 'string') writeFileSync(path, JSON.stringify(content));
    else if (content.startsWith('→ ')) symlinkSync(content.slice(2), path);
    else writeFileSync(path, content);
  }
  const layout = layOut(join(root, Object.keys(files)[0] as string), include, new ImportResolver());
  const list = (contents: Contents) =>
    [...contents]
      .flatMap(([at, one]) => ('copyOf' in one ? at : 'target' in one ? `${at} → ${one.target}` : []))
      .sort();
  return { ...layout, own: list(layout.own), packages: list(layout.packages) };
}

const needs = (...names: string[]) => ({ dependencies: Object.fromEntries(names.map((name) => [name, '*'])) });

test('it has the packages that the program needs, with their commands, and each version where Node.js finds it', () => {
  const { packages, leftOut } = layoutOf({
    'main.js': "require('unlisted'); require('fs');",
    'package.json': { ...needs('a', 'b'), devDependencies: { lint: '*' } },
    'node_modules/a/package.json': { name: 'a', bin: 'cli.js', ...needs('b') },
    'node_modules/a/node_modules/b/package.json': {},
    'node_modules/b/package.json': {},
    'node_modules/lint/package.json': {},
    'node_modules/unlisted/package.json': {},
  });
  expect(packages).toEqual([
    '/app/node_modules/.bin/a → ../a/cli.js',
    '/app/node_modules/a/node_modules/b/package.json',
    '/app/node_modules/a/package.json',
    '/app/node_modules/b/package.json',
    '/app/node_modules/unlisted/package.json',
  ]);
  expect([...leftOut]).toEqual([['/app/node_modules/lint', { include: 'node_modules' }]]);
});

test("a package of the workspace is the user's own, and lies outside of node_modules", () => {
  const { own, packages } = layoutOf({
    'api/main.js': '',
    'api/package.json': needs('lib'),
    'lib/package.json': {},
    'lib/.env': 'KEY=1',
    'node_modules/lib': '→ ../lib',
  });
  expect(own).toEqual(['/app/.packages/lib/package.json', '/app/main.js', '/app/package.json']);
  expect(packages).toEqual(['/app/node_modules/lib → /app/.packages/lib']);
});

test('an installed program that one of its packages needs is still its own, so its private files stay out', () => {
  const { own, packages } = layoutOf({
    'node_modules/tool/main.js': '',
    'node_modules/tool/package.json': needs('plugin'),
    'node_modules/tool/.env': 'KEY=1',
    'node_modules/plugin/package.json': needs('tool'),
  });
  expect(packages).toEqual(['/app/node_modules/plugin/package.json', '/app/node_modules/tool → /app/.packages/tool']);
  expect(own.filter((path) => path.endsWith('.env'))).toEqual([]);
});

test('what it imports from outside keeps its place beside it, and nothing else comes from there', () => {
  const files = {
    'api/main.js': "import '../shared/a.js';",
    'api/package.json': {},
    'shared/a.js': '',
    'shared/b.js': '',
  };
  expect(layoutOf(files)).toMatchObject({
    entry: '/app/api/main.js',
    directory: '/app/api',
    own: ['/app/api/main.js', '/app/api/package.json', '/app/shared/a.js'],
  });
});

const project = {
  'api/main.js': '',
  'api/package.json': {},
  'api/.env': 'KEY=1',
  'api/run.troupe': '',
  'api/.keys/a': '',
  'api/.keys/b': '',
  'api/inner': '→ main.js',
  'api/outer': '→ ../secret',
  secret: '',
};

test.each([
  [[], []],
  [['.env'], ['/app/.env']],
  [['.keys/a'], ['/app/.keys/a']],
  [['outer'], ['/app/outer']],
])('hidden files, traces and links that lead out come only if they are included: %j', (include, added) => {
  const usual = ['/app/inner → main.js', '/app/main.js', '/app/package.json'];
  expect(layoutOf(project, include).own).toEqual([...usual, ...added].sort());
});

test('it notes how to include what it leaves out, and refuses to include what is not there', () => {
  const { leftOut } = layoutOf(project);
  expect(leftOut.get('/app/.env')).toEqual({ include: '.env', variables: ['KEY'] });
  expect(leftOut.get('/app/outer')).toEqual({ include: 'outer', isLink: true });
  expect(() => layoutOf(project, ['data'])).toThrow('"include" names data, which is not there');
});
