/** Troupe builds Go programs in all layouts of a project, and changes none of its files. */

import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { buildGoPackage } from '../../runtimes/go/build/build-package.ts';
import { goAddonOf, readGoModule } from '../../runtimes/go/modules.ts';
import { loadUnchangedProgram } from '../../runtimes/unchanged-programs.ts';
import { startTestCluster } from '../test-cluster.ts';
import { goCache, hasGo } from './has-go.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe go '));
const output = captureOutput();
/** Another patch release, as GOTOOLCHAIN names it. Go downloads it into the module cache, where it refuses overlays. */
const otherGo = process.env.OTHER_GO;
const watcher = `package main

import (
	"fmt"
	"os"
	"regexp"
	"runtime"

	"github.com/fsnotify/fsnotify"
)

func main() {
	fmt.Println(runtime.Version(), os.Args, os.Getenv("MODE"))
	watcher, _ := fsnotify.NewWatcher()
	watcher.Add("/config")
	watcher.Add("/config/level")
	for event := range watcher.Events {
		fmt.Println(event.Op, regexp.MustCompile("[0-9][0-9_.]+").ReplaceAllString(event.Name, "DATE"))
	}
}
`;
const requirement = 'module example.com/app\n\ngo 1.27\n\nrequire github.com/fsnotify/fsnotify v1.10.1\n';

function project(name: string, files: Record<string, string>): string {
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name, file)), { recursive: true });
    writeFileSync(join(folder, name, file), text);
  }
  return join(folder, name);
}

function go(cwd: string, ...args: string[]): void {
  execFileSync('go', args, { cwd, stdio: 'pipe' });
}

function contentsOf(root: string): Record<string, string> {
  const files = readdirSync(root, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [path, readFileSync(path, 'latin1')]));
}

/** Returns a project that watches files, with fsnotify in the module cache. */
function watcherProject(name: string): string {
  const root = project(name, { 'go.mod': requirement, 'main.go': watcher });
  go(root, 'mod', 'tidy');
  return root;
}

/** Starts a cluster with a pod for each container, which runs the program of a project. */
function run(root: string, containers: readonly object[]) {
  const [module, workload] = loadUnchangedProgram(
    'go',
    root,
    { image: 'app' },
    { loaded: [], known: [], mayBuild: true },
  );
  const programs = [...(goAddonOf(module).programs ?? [])];
  const cluster = startTestCluster({ nodes: 1, images: [{ image: 'app', workload }], programs });
  const create = (kind: string, name: string, fields: object) =>
    cluster.create({ apiVersion: 'v1', kind, metadata: { name }, ...fields } as KubernetesObject);
  create('ConfigMap', 'config', { data: { level: 'info' } });
  const volumes = [{ name: 'config', configMap: { name: 'config' } }];
  const usual = { name: 'app', image: 'app', volumeMounts: [{ name: 'config', mountPath: '/config' }] };
  for (const [i, container] of containers.entries())
    create('Pod', `app-${i}`, { spec: { containers: [{ ...usual, ...container }], volumes } });
  cluster.advance(30_000);
  return cluster;
}

beforeEach(() => {
  // Go's own cache is below this folder too, and stays where it is.
  if (hasGo) vi.stubEnv('GOCACHE', goCache());
  vi.stubEnv('XDG_CACHE_HOME', join(folder, 'cache'));
});
afterEach(() => vi.unstubAllEnvs());
afterAll(() => rmSync(folder, { recursive: true }));

describe.skipIf(!hasGo)('Troupe', { timeout: 900_000 }, () => {
  test('builds the same binary in any folder, once, and again after a change', () => {
    const root = watcherProject('first');
    const copy = watcherProject('second');
    const before = contentsOf(root);
    const { hash, file } = buildGoPackage(root);
    expect(output).toEqual({ out: '', err: expect.stringMatching(/^Building .*first with go1\S+\n$/) });
    expect(contentsOf(root)).toEqual(before);
    expect(readFileSync(file).includes(folder)).toBe(false);
    expect(buildGoPackage(copy).hash).toBe(hash);
    output.err = '';
    expect(buildGoPackage(root).hash).toBe(hash);
    expect(output.err).toBe('');
    project('first', { 'added.go': 'package main\n\nfunc init() { println() }\n' });
    expect(buildGoPackage(root).hash).not.toBe(hash);
  });

  test('starts the program with the command of its container', () => {
    const cluster = run(watcherProject('second'), [
      {},
      { args: ['sleep', '1'] },
      { command: ['/manager', '-v'], args: ['--leader-elect'] },
      { command: ['sh', '-c', 'export MODE=fast; exec /manager --id=$HOSTNAME'] },
    ]);
    expect([0, 1, 2, 3].map((i) => cluster.logs(`app-${i}`).join().replace(/^\S+ /, ''))).toEqual([
      '[/main] ',
      '[/main sleep 1] ',
      '[/manager -v --leader-elect] ',
      '[/manager --id=app-3] fast',
    ]);
  });

  test('gives fsnotify the events of an updated ConfigMap', () => {
    const cluster = run(watcherProject('second'), [{}]);
    cluster.patch('configmaps', 'config', { data: { level: 'debug', added: '' } });
    cluster.advance(120_000);
    expect(cluster.logs('app-0').slice(1)).toEqual([
      'CREATE /config/..DATE',
      'CHMOD /config/..DATE',
      'CREATE /config/..data_tmp',
      'RENAME /config/..data_tmp',
      'CREATE /config/..data',
      'CREATE /config/added',
      'REMOVE /config/..DATE',
      'CHMOD /config/level',
      'REMOVE /config/level',
    ]);
  });

  test.each([
    ['a vendor folder', ['mod', 'vendor']],
    ['go.work', ['work', 'init', '.']],
  ])('edits a dependency in a project with %s', (name, command) => {
    const root = watcherProject(name);
    go(root, ...command);
    const before = contentsOf(root);
    expect(readFileSync(buildGoPackage(root).file).includes('..data_tmp')).toBe(true);
    expect(contentsOf(root)).toEqual(before);
  });

  test.skipIf(otherGo === undefined)('builds and runs a program with a Go that GOTOOLCHAIN downloads', () => {
    vi.stubEnv('GOTOOLCHAIN', otherGo);
    expect(run(watcherProject('other'), [{}]).logs('app-0')).toEqual([`${otherGo} [/main] `]);
  });

  test('lets automaxprocs and automemlimit find the limits of the container', () => {
    const modules = ['go.uber.org/automaxprocs v1.6.0', 'github.com/KimMachineGun/automemlimit v1.0.2'];
    const imports = modules.map((module) => `import _ "${module.split(' ')[0]}"\n`).join('');
    const main = 'func main() { println(runtime.GOMAXPROCS(0), debug.SetMemoryLimit(-1)>>20) }\n';
    const root = project('limits', {
      'go.mod': `module a/b\n\ngo 1.27\n${modules.map((module) => `require ${module}\n`).join('')}`,
      'main.go': `package main\n\nimport "runtime"\nimport "runtime/debug"\n${imports}${main}`,
    });
    go(root, 'mod', 'tidy');
    const cluster = run(root, [{ resources: { limits: { cpu: '1500m', memory: '100Mi' } } }]);
    expect(cluster.logs('app-0').at(-1)).toBe('1 90');
  });

  test('takes the files for Linux, unless they do not compile or the package names WASI', () => {
    const word = (name: string, text: string, constraint = 'linux') =>
      `//go:build ${constraint}\n\npackage ${name}\n\nconst Word = ${text}\n`;
    const root = project('partial', {
      'go.mod': 'module a/b\n',
      'main.go':
        'package main\n\nimport ("a/b/arm"; "a/b/bad"; "a/b/own")\n\nfunc main() { println(Word, arm.Copy, bad.Word, own.Word) }\n',
      'word_linux.go': word('main', '"linux"'),
      'arm/copy.go': 'package arm\n\nconst Copy = Word\n',
      'arm/word.go': word('arm', '"arm"', 'amd64 || arm64'),
      'bad/word.go': word('bad', 'missing'),
      'bad/other.go': word('bad', '"other"', '!linux'),
      'own/word.go': word('own', '"real"', '!wasip1'),
      'own/other.go': word('own', '"simulated"', 'wasip1'),
    });
    expect(run(root, [{}]).logs('app-0')).toEqual(['linux arm other simulated']);
    expect(readGoModule(root).leftOut).toBe('a/b/bad/word.go, a/b/own/word.go');
  });

  /** Returns a project whose dependency `c/dep` has these files, and which prints its `Word`. */
  function withDependency(name: string, files: Record<string, string>): string {
    const own = Object.entries({ 'go.mod': 'module c/dep\n', ...files }).map(([file, text]) => [`dep/${file}`, text]);
    return project(name, {
      'go.mod': 'module a/b\n\nrequire c/dep v0.0.0\n\nreplace c/dep => ./dep\n',
      'main.go': 'package main\n\nimport "c/dep"\n\nfunc main() { println(dep.Word) }\n',
      ...Object.fromEntries(own),
    });
  }
  const syncing = (constraint: string) => ({
    'sync.go': `//go:build ${constraint}\n\npackage dep\n\nimport "syscall"\n\nconst Word = "syncs"\n\nvar Sync = syscall.Fsync\n`,
    'other.go': `//go:build !(${constraint})\n\npackage dep\n\nconst Word = "does not sync"\n`,
  });
  const assembly = 'TEXT ·unused(SB),4,$0\n\tRET\n';

  test.each([
    ['an empty assembly file', { ...syncing('linux'), 'empty.s': '// Empty.\n', 'a.go': 'package dep\n\nfunc f()\n' }],
    ['assembly for each CPU', { ...syncing('linux'), 'a_arm64.s': assembly, 'a_riscv64.s': assembly }],
    ['a sync only for the usual CPUs', syncing('amd64 || arm64')],
  ])('keeps the sync of a dependency with %s', (name, files) => {
    const root = withDependency(name, files);
    expect(run(root, [{}]).logs('app-0')).toEqual(['syncs']);
    expect(readGoModule(root).leftOut).toBeUndefined();
  });

  test('names the file of a dependency only if a sync is lost with it', () => {
    const root = withDependency('lost sync', { ...syncing('amd64'), 'fast_amd64.go': 'package dep\n' });
    expect(readGoModule(root).leftOut).toBe('c/dep/sync.go');
  });

  test('gives the files for arm64 to a package that lacks a name which another one uses', () => {
    const files = {
      'doc.go': 'package dep\n',
      'wide.go': '//go:build amd64 || arm64\n\npackage dep\n\nconst Word = 64\n',
    };
    expect(run(withDependency('wide', files), [{}]).logs('app-0')).toEqual(['64']);
  });

  const user = 'package main\n\nimport "a/b/lib"\n\nfunc main() { lib.F() }\n';
  test.each([
    ['a/b/lib needs cgo', { 'main.go': user, 'lib/lib.go': 'package lib\n\nimport "C"\n\nfunc F() {}\n' }],
    ['a/b/lib does not support WebAssembly', { 'main.go': user, 'lib/lib_amd64.go': 'package lib\n\nfunc F() {}\n' }],
    [
      'a/b does not compile:\n      ./main.go:5:19: undefined: lib.F',
      { 'main.go': user, 'lib/lib.go': 'package lib\n' },
    ],
    ['it is package lib, not package main', { 'lib.go': 'package lib\n' }],
  ])('says that %s', (message, files) => {
    const root = project(message.replace(/\W/g, ''), { 'go.mod': 'module a/b\n', ...files });
    expect(() => buildGoPackage(root)).toThrow(message);
    expect(() => buildGoPackage(root)).toThrow('or: run it as a real process');
  });

  test('refuses a release of Go that it does not know, and says when there is none', () => {
    const root = project('old', { go: `#!/bin/sh\necho '{"GOVERSION":"go1.26.8"}'\n` });
    chmodSync(join(root, 'go'), 0o755);
    vi.stubEnv('PATH', root);
    expect(() => buildGoPackage(root)).toThrow('Troupe supports Go 1.27, and this is go1.26.8');
    rmSync(join(root, 'go'));
    expect(() => buildGoPackage(root)).toThrow('there is no "go" on the PATH');
  });
});
