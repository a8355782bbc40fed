/** What a `package.json` says is read as npm and Node.js read it, and a file that an image lacks is named with its fix. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWithCache, writeFiles } from '../../linux/images/testing/own-cache.ts';
import { describeMissing } from './left-out.ts';
import {
  commandsOf,
  dependenciesOf,
  entriesOf,
  findPackage,
  manifestOf,
  packageFolderOf,
  startToolsOf,
  toolsOf,
} from './packages.ts';
import { commandFolder } from './places.ts';

const packageWith = (manifest: object, files = {}) =>
  writeFiles(folderWithCache(), { 'package.json': `\uFEFF${JSON.stringify(manifest)}`, ...files });

test('a package needs its dependencies and its required peers, but no types', () => {
  const folder = packageWith({
    dependencies: { a: '1', '@types/a': '1', troupe: '1' },
    devDependencies: { b: '1' },
    optionalDependencies: { c: '1' },
    peerDependencies: { d: '1', e: '1' },
    peerDependenciesMeta: { e: { optional: true } },
  });
  expect(dependenciesOf(folder)).toEqual(['a', 'c', 'd']);
});

test('packages and their folders are sought upwards', () => {
  const folder = packageWith({}, { 'node_modules/a/package.json': '{' });
  const installed = join(folder, 'node_modules/a');
  expect([findPackage('a', join(folder, 'x/y')), findPackage('troupe-none', folder)]).toEqual([installed, undefined]);
  expect([packageFolderOf(join(folder, 'x/y/a.js')), packageFolderOf(join(installed, 'a.js'))]).toEqual([
    folder,
    installed,
  ]);
  expect(() => manifestOf(installed)).toThrow('is not JSON');
  expect(manifestOf(undefined)).toEqual({});
});

test.each([
  [{ name: '@scope/tool', bin: 'cli.js' }, { tool: 'cli.js' }],
  [{ bin: { a: 'a.js', '../b': 'b.js' } }, { a: 'a.js', b: 'b.js' }],
  [{}, {}],
])('the commands of %j', (manifest, commands) => {
  expect(commandsOf(packageWith(manifest))).toEqual(commands);
});

test.each([
  [{}, ['index.js']],
  [
    {
      main: 'a.js',
      exports: { '.': { import: './b.js', require: null }, './*': ['./c/*'] },
      imports: { '#d': './d.js' },
    },
    ['a.js', 'b.js', 'c/*', 'd.js'],
  ],
])('the entries of %j', (manifest, paths) => {
  const folder = packageWith(manifest);
  expect(entriesOf(folder)).toEqual(paths.map((path) => join(folder, path)));
});

test('of the installed tools, those are needed that a start script names, also through another script', () => {
  const scripts = {
    prestart: 'npm run prepare',
    prepare: 'gen&&true',
    'start:prod': 'node --import=loader/hooks a',
    test: 'lint',
  };
  const names = ['needed', 'generator', 'loader', 'lint'];
  const files = Object.fromEntries(
    names.map((name) => [`node_modules/${name}/package.json`, JSON.stringify({ bin: { [name.slice(0, 3)]: 'a' } })]),
  );
  const devDependencies = { generator: '1', loader: '1', lint: '1', 'troupe-none': '1' };
  const folder = packageWith({ scripts, dependencies: { needed: '1' }, devDependencies }, files);
  expect(Object.fromEntries(toolsOf(folder))).toEqual({ generator: ['gen'], loader: ['loa'], lint: ['lin'] });
  expect(startToolsOf(folder, toolsOf(folder))).toEqual(['generator', 'loader']);
});

const leftOut = {
  '/app/keys': { include: 'keys' },
  '/app/a b.mts': { include: 'a b.mts' },
  '/app/link': { include: 'link', isLink: true },
  '/app/closed': {},
  '/app/.env': { include: '.env', variables: ['A', 'B'] },
} as const;
const unless = 'which is left out of the image unless its workload has';

test.each<[string, Record<string, string>, string | undefined]>([
  ['/app/keys/a/b.pem', {}, `/app/keys, ${unless} \`include: [keys]\``],
  ['/app/a b.mjs', {}, `/app/a b.mts, ${unless} \`include: ["a b.mts"]\``],
  ['/app/link', {}, `the link /app/link, ${unless} \`include: [link]\``],
  ['/app/closed', {}, '/app/closed, which is left out since Troupe cannot read it'],
  ['/app/.env', { A: '' }, `/app/.env, ${unless} \`include: [.env]\``],
  ['/app/.env', { A: '', B: '' }, undefined],
  ['/app/keys.js', {}, undefined],
  [`${commandFolder}/git`, {}, 'the command git, which the image of a Node.js program lacks'],
])('a program misses %s, with the variables %j', (path, env, text) => {
  expect(describeMissing(leftOut, path, env)?.text).toBe(text);
});
