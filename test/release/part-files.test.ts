/** A change outdates each part of `check:all` that runs it, and spares those that cannot. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type Part, parts } from '../check-all/parts.ts';
import { root } from '../tidy/sources.ts';
import { fileMatcherOf, findImports, type ImportGraph, reachOf, readImportGraph } from './part-files.ts';

test.each([
  ['a/b.ts', "import { c } from './c.ts'; import 'xstate';", ['a/c.ts']],
  ['a/b.ts', "f(await import('../c.ts'), await import('./d/e.mjs'))", ['c.ts', 'a/d/e.mjs']],
  ['a/b.ts', "new URL('./table.json', import.meta.url)", ['a/table.json']],
  ['a/b.ts', 'export {};', []],
  ['cli/commands.ts', "import { a } from './a.ts'; [() => import('./up.ts'), () => import('./run.ts')]", ['cli/a.ts']],
])('%s with %s imports %j', (path, text, imports) => {
  expect(findImports(path, text)).toEqual(imports);
});

describe('in a small project', () => {
  const imports: Record<string, string[]> = {
    'test/own/main.ts': ['test/shared.ts', 'bench/shared/hand-over.ts'],
    'test/shared.ts': ['engine/testing/actors.ts', 'test/own/main.ts'],
    'test/other/main.ts': ['check/a.ts'],
    'cli/main.ts': ['trace/a.ts'],
    'cli/up.ts': ['page/a.ts', 'story/import/a.ts'],
    'page/server/worker.ts': ['replay/a.ts'],
  };
  const graph: ImportGraph = { paths: Object.keys(imports), importsOf: (path) => imports[path] ?? [] };
  const matchers = Object.entries({
    library: fileMatcherOf({ own: /^test\/own\//, starts: [] }, graph),
    up: fileMatcherOf({ starts: ['cli/up.ts'] }, graph),
    whole: fileMatcherOf({}, graph),
  });

  test.each([
    ['test/own/deleted.yaml', ['library']],
    ['engine/testing/actors.ts', ['library']],
    ['bench/shared/hand-over.ts', ['library']],
    ['engine/not-imported.go', ['library', 'whole']],
    ['trace/b.ts', ['up', 'whole']],
    ['replay/b.ts', ['up', 'whole']],
    ['cli/build/bundle.mjs', ['up', 'whole']],
    ['story/import/formats/b.ts', ['up', 'whole']],
    ['check/sources/b.ts', ['whole']],
    ['check/a.ts', ['whole']],
    ['package-lock.json', ['library', 'up', 'whole']],
    ['experiments/guestbook.yaml', ['library', 'up', 'whole']],
    ['test/check-all/parts.ts', ['library', 'up', 'whole']],
    ['test/other/main.ts', []],
    ['engine/a.test.ts', []],
    ['engine/README.md', []],
    ['bench/nats/peer.ts', []],
    ['docs/pictures/page.webp', []],
    ['.github/workflows/daily.yaml', []],
  ])('a change of %s outdates %j', (file, outdated) => {
    expect(matchers.filter(([, runs]) => runs(file)).map(([name]) => name)).toEqual(outdated);
  });
});

describe('in this project', () => {
  const read = (path: string) => readFileSync(join(root, path), 'utf8');
  const testFiles = readdirSync(join(root, 'test'), { recursive: true }).map((name) => `test/${name}`);
  const graph = readImportGraph(testFiles);
  const limited = Object.entries(parts).filter(([, { starts }]) => starts !== undefined);
  const matchers = limited.map(([name, part]) => ({ name, runs: fileMatcherOf(part, graph) }));

  test.each([
    ['check/findings/caveats.ts', []],
    ['check/sources/playable.ts', []],
    ['actors/control-plane/etcd/wal.ts', limited.map(([name]) => name)],
    ['cli/up.ts', ['outages', 'hosts', 'conformance', 'other-specs']],
    ['test/conformance/failing.md', ['conformance', 'other-specs']],
    ['test/upstream/go/go.mod', ['conformance', 'other-specs', 'kubernetes']],
    ['test/etcd/store-model.test.ts', []],
  ])('of the parts that run only some layers, a change of %s outdates %j', (file, outdated) => {
    expect(matchers.filter(({ runs }) => runs(file)).map(({ name }) => name)).toEqual(outdated);
  });

  test.each([
    ['check/findings/caveats.ts', ['test', 'stories', 'live', 'upgrade', 'bench:start']],
    ['engine/disk/disk.test.ts', ['test']],
    ['test/rolling-upgrade.live.test.ts', ['test', 'live', 'upgrade']],
    ['docs/guides/lab.md', ['test', 'stories', 'live']],
    ['bench/main.ts', ['test', 'stories', 'live', 'bench:start']],
  ])('of some that run the whole product, a change of %s outdates %j', (file, outdated) => {
    const isOutdated = (name: string) => fileMatcherOf(parts[name] as Part, readImportGraph([]))(file);
    expect(['test', 'stories', 'live', 'upgrade', 'bench:start'].filter(isOutdated)).toEqual(outdated);
  });

  // Imports do not show which commands a part spawns, so `starts` is compared with the words in its files.
  test.each(limited)('%s lists each command of troupe that its files name', (_, part) => {
    const commands = findImports('cli/all-commands.ts', read('cli/commands.ts'));
    expect(commands).toEqual(expect.arrayContaining([...(part.starts ?? [])]));
    const reached = [...reachOf(part, graph).files];
    if (!reached.some((file) => ['test/built.ts', 'build.mjs', 'cli/commands.ts'].includes(file))) return;
    const text = reached
      .filter((file) => /^test\/.*\.ts$/.test(file))
      .map(read)
      .join('\n');
    const isNamed = (module: string) =>
      module
        .slice('cli/'.length, -'.ts'.length)
        .split('/')
        .every((word) => text.includes(`'${word}'`));
    expect(part.starts).not.toEqual([]);
    expect(commands.filter((module) => isNamed(module) && !part.starts?.includes(module))).toEqual([]);
  });
});
