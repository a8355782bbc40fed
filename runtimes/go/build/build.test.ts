/** The parts of a build that need no Go: edits, the cache, changed sources, and what a failure says. */

import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { goCache } from '../../modules/program-cache.ts';
import { explainFailure } from './failures.ts';
import { applyEdit } from './overlay.ts';
import type { GoPackage } from './packages.ts';
import { sourcesOf, stampOf } from './sources.ts';
import type { Toolchain } from './toolchain.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'troupe-go-build-'));
  vi.stubEnv('XDG_CACHE_HOME', folder);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

function write(name: string, text: string): void {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
}

test('an edit must fit exactly once', () => {
  const edit = { file: 'net/dial.go', text: 'func dial(', by: 'func $&(' };
  expect(applyEdit('a func dial(b', edit, 'go1.27')).toBe('a func $&(b');
  expect(() => applyEdit('', edit, 'go1.27')).toThrow('does not support go1.27: net/dial.go has "func dial(" 0 times');
  expect(() => applyEdit('func dial( func dial(', edit, 'go1.27')).toThrow('2 times');
});

test('a full cache drops the binaries that were used longest ago', () => {
  const [first, second, third] = [1, 2, 3].map((second) => {
    const { file, hash } = goCache.store(Buffer.alloc(100, second));
    utimesSync(file, second, second);
    return hash;
  });
  goCache.find(first ?? '');
  goCache.trim(250);
  expect(readdirSync(goCache.path()).sort()).toEqual([`${first}.wasm`, `${third}.wasm`].sort());
  expect(goCache.find(second ?? '')).toBeUndefined();
});

test('a hash cannot lead out of the cache', () => {
  write('troupe/other.wasm', '');
  expect(goCache.find('../other')).toBeUndefined();
});

test.each([
  ['app/main.go', true],
  ['app/added.go', true],
  ['app/pages/deep/added.html', true],
  ['go.mod', true],
  ['vendor/modules.txt', true],
  ['app/main_test.go', false],
  ['app/run.troupe', false],
  ['cached/lib/lib.go', false],
])('writing %s changes the sources: %s', (file, isChanged) => {
  for (const name of ['go.mod', 'app/main.go', 'app/pages/index.html', 'cached/lib/lib.go']) write(name, '');
  const settings = { GOMOD: join(folder, 'go.mod'), GOWORK: '', GOMODCACHE: join(folder, 'cached') };
  const sources = sourcesOf({ settings } as Toolchain, [
    { ImportPath: 'lib', Dir: join(folder, 'cached/lib') },
    { ImportPath: 'app', Dir: join(folder, 'app'), EmbedPatterns: ['all:pages/*'] },
  ]);
  const before = stampOf(sources);
  write(file, 'changed');
  expect(stampOf(sources) !== before).toBe(isChanged);
});

test.each([
  [
    'package a/app\n\timports b/top\n\timports b/db: build constraints exclude all Go files in /b/db',
    'b/db, which a/app depends on, needs cgo',
  ],
  ['# b/top\ntop.go:3:1: undefined: open', 'b/top, which a/app depends on, does not support WebAssembly'],
  ['# b/top\ntop.go:3:1: undefined: corev1.Removed', 'b/top uses a name that another package lacks'],
  ['# a/app\n./main.go:3:1: undefined: syscall.Mount', 'a/app does not support WebAssembly'],
  ['# a/app\n./main.go:3:1: undefined: typo', 'a/app does not compile:\n      ./main.go:3:1: undefined: typo'],
  ['go: updates to go.mod needed', 'go build failed:\n      go: updates to go.mod needed'],
])('a failure names the package and the reason: %j', (output, message) => {
  write('db.go', 'package db\n\nimport "C"\n');
  const packages: GoPackage[] = [
    { ImportPath: 'b/db', Module: { Path: 'b' }, Dir: folder, IgnoredGoFiles: ['db.go'] },
    { ImportPath: 'b/top', Module: { Path: 'b' }, Imports: ['b/db'] },
    { ImportPath: 'a/app', Module: { Path: 'a', Main: true }, Imports: ['b/top'] },
  ];
  expect(explainFailure(output, packages).message).toContain(message);
});
