/** Style and architecture as a test: the sources keep to the layers, the pure layers stay pure, files stay small and named. */

import { describe, expect, test } from 'vitest';
import { strayWrites } from './file-writes.ts';
import { folderCircles } from './folders.ts';
import { importCircles } from './import-circles.ts';
import { missingPaths, readTexts } from './paths.ts';
import { check, checkTypeNames } from './rules.ts';
import { slowPatterns } from './slow-patterns.ts';
import { readSource, readSources } from './sources.ts';
import { misplacedTests } from './tiers.ts';

const messages = (path: string, text: string) => check(readSource(path, text)).map((refusal) => refusal.message);

describe('the sources', () => {
  const sources = readSources();

  test('are found', () => {
    expect(sources.length).toBeGreaterThan(20);
    expect(sources.map(({ path }) => path)).toEqual(
      expect.arrayContaining(['page/browser/app.tsx', 'page/browser/app.css']),
    );
  });

  test('keep to every rule', () => {
    const refusals = sources.flatMap(check).map(({ path, line, message }) => `${path}:${line} ${message}`);
    expect(refusals).toEqual([]);
  });

  test('search long texts in linear time', () => {
    const found = sources
      .filter(({ isTest }) => !isTest)
      .flatMap((source) => slowPatterns(source).map(({ pattern, line }) => `${source.path}:${line} ${pattern}`));
    expect(found).toEqual([]);
  });

  test("write a user's files in one way", () => {
    expect(strayWrites(sources)).toEqual([]);
  });

  test('export types whose names have one meaning', () => {
    const refusals = checkTypeNames(sources).map(({ path, line, message }) => `${path}:${line} ${message}`);
    expect(refusals).toEqual([]);
  });

  test('are in folders that import each other one way', () => {
    expect(folderCircles(sources)).toEqual([]);
  });

  test('do not import each other in a circle', () => {
    expect(importCircles(sources)).toEqual([]);
  });

  test('have no sockets, processes, timers or skips in the first tier of tests', () => {
    expect(misplacedTests([...sources, ...readSources(['test'])])).toEqual([]);
  });

  test('await each property, which would otherwise pass whatever it finds', () => {
    const forgetful = [...sources, ...readSources(['test'])].filter(({ code }) =>
      /(?<!await )\bfc\.assert\(/.test(code),
    );
    expect(forgetful.map(({ path }) => path)).toEqual([]);
  });

  test('name only paths that exist, and so do the pages', () => {
    expect(readTexts().flatMap(({ file, text }) => missingPaths(file, text))).toEqual([]);
  });
});

describe('the rules refuse', () => {
  test.each([
    ['actors/a.ts', "/** A. */\nimport { Engine } from '../engine/engine.ts';", 'imports engine/engine.ts'],
    ['engine/a.ts', "/** A. */\nimport { x } from '../actors/x.ts';", 'imports actors/x.ts'],
    ['engine/a.ts', "/** A. */\nimport { x } from './testing/x.ts';", 'which is for tests'],
    ['story/a.ts', "/** A. */\nimport { x } from '../lab/runs/x.ts';", 'imports lab/runs/x.ts'],
    ['story/a.ts', "/** A. */\nimport { x } from './import/x.ts';", 'imports story/import/x.ts'],
    ['check/testing/a.ts', "import { x } from '../../page/x.ts';", 'which is above it'],
    ['check/testing/a.ts', "import { x } from '../../test/x.ts';", 'which is above it'],
    ['check/a.test.ts', "import { x } from '../bench/x.ts';", 'which is above it'],
    ['protocol/a.test.ts', "import { x } from '../engine/x.ts';", 'which is above it'],
    ['cli/a.live.test.ts', "import { x } from '../test/x.ts';", 'which is above it'],
    ['protocol/a.ts', "/** A. */\nimport { x } from '../actors/x.ts';", 'imports actors/x.ts'],
    ['actors/node/a.ts', "/** A. */\nimport { x } from '../addons/gpus/x.ts';", 'belongs to an add-on'],
    ['actors/control-plane/a.ts', "/** A. */\nimport { x } from '../addons/built-in.ts';", 'belongs to an add-on'],
    ['deploy/a.ts', "/** A. */\nimport { x } from '../actors/addons/cloud/x.ts';", 'belongs to an add-on'],
    ['actors/a.ts', "/** A. */\nimport fs from 'node:fs';", 'imports "node:fs"'],
    ['actors/a.ts', '/** A. */\nconst t = Date.now();', 'uses Date: use self.now()'],
    ['actors/a.ts', '/** A. */\nconst t = Math.random();', 'uses Math.random: use self.random()'],
    ['actors/a.ts', '/** A. */\nsetTimeout(f, 1);', "uses setTimeout: use the statechart's own `after`"],
    // biome-ignore lint/suspicious/noTemplateCurlyInString: it is a source under test.
    ['actors/a.ts', '/** A. */\nconst t = `at ${Date.now()} ms`;', 'uses Date'],
    ['protocol/a.ts', '/** A. */\nasync function f() {}', 'uses async: use a request'],
    ['lab/a.test.ts', "import { a } from './a.ts';\nimport type { A } from './a.ts';", 'imports from ./a.ts twice'],
    ['gateway/a.ts', '/** A. */\nclass A {\n  private readonly b = 1;\n}', 'name it #b'],
    ['cli/a.ts', '/** A. */\nconst [a, b] = [1, 2];', 'one declaration a line'],
    ['cli/a.ts', '/** A. */\nconst c = { ...{ a, b } };', 'write the fields themselves'],
    ['actors/a.ts', 'const a = 1;', 'does not open with one sentence'],
    ['actors/utils.ts', '/** A. */', 'has a name that says nothing'],
    ['actors/KubeThing.ts', '/** A. */', 'is not named as a kebab-case noun'],
    ['actors/a.ts', `/** A. */${'\n'.repeat(500)}`, 'split it by idea'],
    ['page/a.css', `/** A. */${'\n'.repeat(500)}`, 'split it by idea'],
    ['page/a.tsx', "/** A. */\nimport { x } from '../cli/x.ts';", 'imports cli/x.ts'],
  ])('%s: %j', (path, text, message) => {
    expect(messages(path, text)).toContainEqual(expect.stringContaining(message));
  });

  test('nothing that only talks of a clock', () => {
    expect(
      messages('actors/a.ts', "/** Never calls Date.now(). */\nconst s = 'Date'; // Date\nconst r = /Date/;\n"),
    ).toEqual([]);
  });

  test.each([
    ["writeFileSync(path, 'text');", 1],
    ["openSync(path, 'w');", 1],
    ["import { readFile, writeFile } from 'node:fs/promises';", 1],
    ["import fs from 'node:fs';", 1],
    ["openSync(path, 'r');", 0],
  ])('another way to write a file: %s', (text, count) => {
    expect(strayWrites([readSource('cli/a.ts', text)])).toHaveLength(count);
  });

  test('the third type with one name', () => {
    const sources = ['a', 'b', 'c'].map((name) => readSource(`actors/${name}.ts`, 'export interface Queue {}'));
    expect(checkTypeNames(sources.slice(1))).toEqual([]);
    expect(checkTypeNames(sources)).toHaveLength(3);
  });

  test('a regular expression that is slow for long texts', () => {
    const text = "const a = 1;\nconst end = 'a0'.replace(/0+$/, '');\nconst start = 'a0'.replace(/^a+/, '');";
    expect(slowPatterns(readSource('actors/a.ts', text))).toEqual([{ pattern: '/0+$/', line: 2 }]);
  });

  test('two folders that import each other', () => {
    const one = readSource('engine/bus/a.ts', "import { b } from '../disk/b.ts';");
    const other = readSource('engine/disk/b.ts', "import { a } from '../bus/a.ts';");
    expect(folderCircles([one])).toEqual([]);
    expect(folderCircles([one, other])).toEqual([
      'engine/bus/a.ts imports engine/disk/b.ts',
      'engine/disk/b.ts imports engine/bus/a.ts',
    ]);
  });

  test('two files that import each other, but for the types of an excepted file', () => {
    const one = readSource('engine/a.ts', "import { b, type B } from './b.ts';");
    const other = readSource('engine/b.ts', "import {\n  a,\n} from './a.ts';");
    const typed = readSource('engine/b.ts', "import type { A } from './a.ts';\nimport { type C } from './a.ts';");
    const circle = ['engine/a.ts > engine/b.ts > engine/a.ts'];
    expect(importCircles([one, typed])).toEqual(circle);
    expect(importCircles([one, typed], ['engine/a.ts'])).toEqual([]);
    expect(importCircles([one, other], ['engine/a.ts'])).toEqual(circle);
  });

  test.each([
    "import { createServer } from 'node:net';",
    "import { spawn } from 'node:child_process';",
    'await new Promise((resolve) => setTimeout(resolve, 5));',
    'test.skipIf(isMissing)(name, check);',
  ])('a test of the first tier whose fixture has %s', (line) => {
    const withFixture = (path: string) => [
      readSource(path, "import { a } from './a.ts';"),
      readSource('test/a.ts', line),
    ];
    expect(misplacedTests(withFixture('test/a.test.ts'))).toEqual([expect.stringContaining('in test/a.ts')]);
    expect(misplacedTests(withFixture('test/a.live.test.ts'))).toEqual([]);
  });

  test('a comment or page that names a path which does not exist', () => {
    expect(missingPaths('actors/a.ts', `/** See actors/${'gone'}.ts. */\nimport 'actors/no-comment.ts';`)).toEqual([
      'actors/a.ts names actors/gone.ts',
    ]);
    expect(missingPaths('docs/a.md', '[page](gone.md)')).toEqual(['docs/a.md names docs/gone.md']);
  });
});
