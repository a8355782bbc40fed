/** What the image of a project has, and how its TypeScript runs. */

import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { contentOf, findLayer, type Layer } from '../../runtimes/linux/images/layer-cache.ts';
import { findStoredImage } from '../../runtimes/linux/images/stored-image.ts';
import type { NodeSettings } from '../../runtimes/modules/addon-module.ts';
import { changedFiles, describeDifferences, nodeAddonOf, readNodeModule } from '../../runtimes/node/modules.ts';
import { NodePods } from './pods.ts';

type Files = Readonly<Record<string, string | { readonly link: string }>>;

function project(files: Files): string {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-project-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    if (typeof content === 'string') writeFileSync(join(folder, name), content);
    else symlinkSync(content.link, join(folder, name));
  }
  return folder;
}

/** Runs the first file of a project. */
function run(files: Files, container: object = {}, settings: NodeSettings = {}) {
  const pods = new NodePods(join(project(files), Object.keys(files)[0] ?? ''), {}, settings);
  onTestFinished(() => pods.release());
  return { ...pods.run([], { command: undefined, ...container }), omissions: pods.omissions };
}

function packageAt(folder: string, code: string, dependencies: object = {}): Files {
  return { [`${folder}/package.json`]: JSON.stringify({ dependencies }), [`${folder}/index.js`]: code };
}

test.each(['{}', '{"type":"module"}', '{"type":"commonjs"}'])(
  'TypeScript runs as with tsx, in the package %s',
  (manifest) => {
    const { log } = run({
      'src/main.ts': `import { Color } from './color';\nimport { Box } from '@/box/index.js';\nimport lib from 'lib';\ninterface Unused {\n  a: 1;\n}\nconsole.log(Color.Red, new Box(lib).size);\nthrow new Error('at 8');`,
      'src/color.ts': 'export enum Color { Red = "red" }',
      'src/box/index.ts': 'export class Box { constructor(readonly size: number) {} }',
      'src/broken.test.ts': 'this is no code',
      'package.json': manifest,
      'tsconfig.json': '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] }, }, /* a comment */ }',
      ...packageAt('node_modules/lib', 'module.exports = 3'),
    });
    expect(log[0]).toBe('red 3');
    expect(log.join('\n')).toMatch(/Error: at 8\n.*\/app\/src\/main\.ts:8:7/);
  },
);

test('a top-level await makes an ES module of a file without a package', () => {
  expect(
    run({ 'main.ts': 'const a: number = await Promise.resolve(1);\nconsole.log(a, import.meta.dirname);' }).log,
  ).toEqual(['1 /app']);
});

test('a mistake in the code is refused with its line', () => {
  expect(() => run({ 'main.ts': "import './other.ts';", 'other.ts': '\nconst = 1;' })).toThrow(/other\.ts:2/);
});

test('each package gets its own versions, and a package that two share is loaded once', () => {
  const store = 'node_modules/.pnpm';
  const { log } = run({
    'apps/api/main.js':
      "const a = require('a');\nconsole.log(a.c, require('c'), a.shared === require('shared'), require('../../tools/x.js'));",
    'apps/api/package.json': '{ "dependencies": { "a": "1", "c": "2" } }',
    'tools/x.js': "module.exports = require('hoisted')",
    ...packageAt('node_modules/hoisted', 'module.exports = "hoisted"'),
    ...packageAt(`${store}/a/node_modules/a`, "module.exports = { c: require('c'), shared: require('shared') }", {
      c: '1',
      shared: '1',
    }),
    ...packageAt(`${store}/c@1/node_modules/c`, 'module.exports = 1'),
    ...packageAt(`${store}/c@2/node_modules/c`, 'module.exports = 2'),
    'libs/shared/package.json': '{ "main": "index.ts" }',
    'libs/shared/index.ts': 'export const isShared: boolean = true;',
    [`${store}/a/node_modules/c`]: { link: '../../c@1/node_modules/c' },
    [`${store}/a/node_modules/shared`]: { link: '../../../../libs/shared' },
    'apps/api/node_modules/a': { link: `../../../${store}/a/node_modules/a` },
    'apps/api/node_modules/c': { link: `../../../${store}/c@2/node_modules/c` },
    'apps/api/node_modules/shared': { link: '../../../libs/shared' },
  });
  expect(log).toEqual(['1 2 true hoisted']);
});

test('hidden files, kubeconfigs and what links lead to stay outside, and the run says so', () => {
  const outside = project({ secret: 'real' });
  const { log, omissions } = run({
    'main.js': "console.log(...['.env', 'config', 'link/secret', 'data.txt'].map(require('fs').existsSync));",
    '.env': 'A=1',
    config: 'users:\n- user:\n    client-key-data: abc\n',
    link: { link: outside },
    'data.txt': '',
  });
  expect(log).toEqual(['false false false true']);
  expect(omissions.join('\n')).toContain(
    '/app/.env, which is left out of the image unless its workload has `include: [.env]`',
  );
});

test('the hash follows the code and the packages, and neither other files nor the place of the project', () => {
  const files = { 'main.js': "require('lib')", 'story.yaml': 'a', ...packageAt('node_modules/lib', '1') };
  const folder = project(files);
  const read = () => readNodeModule(join(folder, 'main.js'));
  const first = read();
  expect(readNodeModule(join(project(files), 'main.js')).node?.image).toBe(first.node?.image);
  writeFileSync(join(folder, 'story.yaml'), 'b');
  expect(read().hash).toBe(first.hash);
  writeFileSync(join(folder, 'node_modules/lib/index.js'), '22');
  const last = read();
  expect(last.hash).not.toBe(first.hash);
  expect(first.node && last.node && changedFiles(first.node, last.node)).toEqual(['story.yaml', 'node_modules/lib']);
});

test('an edit that keeps the size of a file makes another image', () => {
  const script = join(project({ 'main.js': 'process.exit(0)' }), 'main.js');
  const { hash } = readNodeModule(script);
  const { ctimeMs } = statSync(script);
  // The clock of a file system can be coarse.
  while (statSync(script).ctimeMs === ctimeMs) writeFileSync(script, 'process.exit(1)');
  expect(readNodeModule(script).hash).not.toBe(hash);
});

/** Returns the files of a project that are in the image of its first one. */
function packed(files: Files, include: readonly string[] = [], folder = project(files)): string[] {
  const { node } = readNodeModule(join(folder, Object.keys(files)[0] ?? ''), { include });
  const layers = findStoredImage(node?.image)?.layers.slice(2) ?? [];
  const texts = layers.flatMap((digest) => {
    const layer = findLayer(digest) as Layer;
    return layer.entries.map(({ type }, i) => (type === 'file' ? readFileSync(contentOf(layer, i), 'latin1') : ''));
  });
  return Object.keys(files).filter((name) => texts.some((text) => text.includes(`<${name}>`)));
}

/** Returns files that can be recognized in an image. */
function marked(...names: readonly string[]): Files {
  return Object.fromEntries(names.map((name) => [name, `// <${name}>`]));
}

test('what git or Docker ignores stays outside, also if the program imports it', () => {
  const files = {
    'apps/api/main.js': "require('./keys.js'), require('./account.json'), require('../../local/db.js')",
    'apps/api/package.json': '{}',
    '.git/info/exclude': 'mine.txt',
    '.gitignore': '*.key\nlocal/\n',
    '.dockerignore': 'apps/*/notes\n!apps/api/notes/public.txt\ntop.txt',
    'apps/api/.gitignore': 'keys.js\n/account.json\n!test.key',
    ...marked('local/db.js', 'apps/api/keys.js', 'apps/api/account.json', 'apps/api/mine.txt', 'apps/api/tls/a.key'),
    ...marked('apps/api/notes/private.txt', 'apps/api/notes/public.txt', 'apps/api/test.key', 'apps/api/top.txt'),
  };
  expect(packed(files)).toEqual(['apps/api/notes/public.txt', 'apps/api/test.key', 'apps/api/top.txt']);
});

test.each(['dist', 'dist/*', 'dist/**', '*.js'])('the build is inside although %s is ignored', (pattern) => {
  const files = {
    'dist/main.js': '',
    '.gitignore': `${pattern}\n*.pem\n${pattern === '*.js' ? '' : 'logs'}\nold`,
    'package.json': '{}',
    ...marked('dist/routes/lazy.js', 'dist/logs/format.js', 'dist/page.html', 'dist/tls.pem', 'old/unused.js'),
  };
  expect(packed(files)).toEqual(['dist/routes/lazy.js', 'dist/logs/format.js', 'dist/page.html']);
});

test('so are a generated client, the build of a package of the workspace, and installed packages', () => {
  const files = {
    'api/main.js': "require('./db/client'), require('./src/generated/types.js'), require('shared'), require('lib')",
    '.gitignore': 'node_modules\ndist\ngenerated\napi/db\n*.pem\nsecret.json',
    'api/package.json': '{}',
    'api/db/client.js': '/* Generated by a tool. Do not edit. */',
    'shared/package.json': '{ "exports": { ".": { "require": "./dist/index.js" } } }',
    'node_modules/shared': { link: '../shared' },
    ...packageAt('node_modules/lib', ''),
    ...marked('api/db/runtime/engine.js', 'api/src/generated/types.js', 'shared/dist/index.js'),
    ...marked('node_modules/lib/roots.pem', 'shared/secret.json', 'api/db/tls.pem'),
  };
  expect(packed(files)).toEqual([
    'api/db/runtime/engine.js',
    'api/src/generated/types.js',
    'shared/dist/index.js',
    'node_modules/lib/roots.pem',
  ]);
});

test('a package in an ignored folder keeps its files, apart from those that are ignored by name', () => {
  const files = {
    'tmp/app/main.js': '',
    '.gitignore': 'tmp/\n*.pem',
    'tmp/app/package.json': '{}',
    'tmp/app/.gitignore': 'local.js',
    ...marked('tmp/app/page.html', 'tmp/app/tls.pem', 'tmp/app/local.js'),
  };
  expect(packed(files)).toEqual(['tmp/app/page.html']);
});

test('data folders stay outside', () => {
  const data = marked('data/cluster.json', 'data/pki/ca', 'keys/machine.json', 'keys/ca.pem', 'keys/cluster.nk');
  expect(packed({ 'main.js': '', ...data, ...marked('config/cluster.json') })).toEqual(['config/cluster.json']);
});

test('a story includes hidden and ignored files, but no more than it names', () => {
  const files = {
    'main.js': '',
    '.gitignore': 'certs\n*.pem\nlocal',
    ...marked('.output/page.html', '.output/.env', 'certs/ca.pem', 'local/a.json', 'local/b.json', '.env'),
  };
  const expected = ['.output/page.html', 'certs/ca.pem', 'local/a.json'];
  expect(packed(files, ['.output', './certs/', 'local/a.json'])).toEqual(expected);
  expect(() => packed(files, ['.outptu'])).toThrow('"include" names .outptu, which is not there');
});

test('an edit of an ignore file above the package makes another image', () => {
  const files = { 'app/main.js': '', 'app/package.json': '{}', ...marked('app/token') };
  const folder = project(files);
  expect(packed(files, [], folder)).toEqual(['app/token']);
  writeFileSync(join(folder, '.gitignore'), 'token');
  expect(packed(files, [], folder)).toEqual([]);
});

test('a run names the ignored module that its program imports, and the line that includes it', () => {
  const { code, omissions } = run({ 'main.ts': "import './keys.ts';", 'keys.ts': '', '.gitignore': 'keys.ts' });
  expect([code, omissions.join()]).toEqual([1, expect.stringContaining('`include: [keys.ts]`')]);
});

test.each([
  [['--port', '1'], 'main --port,1'],
  [['--config=other.js'], 'main --config=other.js'],
  [['other.js', 'one'], 'other one'],
  [['sh', '-c', 'echo shell'], 'shell'],
])('without a command, the arguments %j print "%s"', (args, line) => {
  const script = (name: string) => `console.log('${name}', process.argv.slice(2).join())`;
  expect(run({ 'main.js': script('main'), 'other.js': script('other') }, { args }).log).toEqual([line]);
});

test.each([
  ['main.cjs', 'module.exports =', []],
  ['main.js', 'export default', []],
  ['main.ts', 'export default', []],
  ['main.cjs', 'module.exports =', [{ name: 'NODE_OPTIONS', value: '--import=node:os' }]],
])('an adapter in %s with "%s" is served, with the variables %j', (name, exported, env) => {
  const ask = "fetch('http://127.0.0.1:7070/').then((one) => one.text()).then(console.log).then(process.exit)";
  const source = `${exported} { write() {}, read() {} };\nsetTimeout(() => ${ask}, 100);`;
  expect(run({ [name]: source }, { env })).toMatchObject({ code: 0, log: ['write', 'read', ''] });
});

test('a program that was recorded on the imitated bindings runs from its present files, with a note', () => {
  const { node, ...module } = readNodeModule(join(project({ 'main.js': '' }), 'main.js'));
  const old = { ...module, hash: 'old', node: { script: module.file, image: '0a1b', files: {}, version: 'v26.0.0' } };
  expect(describeDifferences(old)).toEqual([expect.stringContaining('the run may differ')]);
  expect(nodeAddonOf(old).programs).toHaveLength(1);
});

test('a command runs as it is written, so Node.js itself strips the types', () => {
  const files = {
    'main.ts': "import { Order } from './order.ts';\nconsole.log('ran');",
    'order.ts': 'export interface Order {}',
  };
  expect(run(files).log).toEqual(['ran']);
  expect(run(files, { command: ['node', 'main.ts'] }).log.join()).toContain("does not provide an export named 'Order'");
});

test('a package.json runs its start script, with the tool that it names', () => {
  const manifest = { scripts: { start: 'STAGE=one tool --flag' }, devDependencies: { runner: '1' } };
  const folder = project({
    'package.json': JSON.stringify(manifest),
    'node_modules/runner/package.json': '{ "bin": { "tool": "cli.js" } }',
    'node_modules/runner/cli.js': '#!/usr/bin/env node\nconsole.log(process.env.STAGE, process.argv[2]);',
  });
  chmodSync(join(folder, 'node_modules/runner/cli.js'), 0o755);
  const pods = new NodePods(join(folder, 'package.json'));
  onTestFinished(() => pods.release());
  const { code, log } = pods.run([], { command: undefined });
  expect([code, log.at(-1), pods.omissions]).toEqual([0, 'one --flag', []]);
});

test('other development dependencies, and commands that the image lacks, are named', () => {
  const files = {
    'main.js': "require('child_process').spawnSync('ffmpeg');\ntry { console.log(require(String('pretty'))) } catch {}",
    'package.json': '{ "devDependencies": { "pretty": "1" } }',
    ...packageAt('node_modules/pretty', 'module.exports = "pretty"'),
  };
  const command = expect.stringContaining('the command ffmpeg');
  expect(run(files).omissions).toEqual(
    expect.arrayContaining([command, expect.stringContaining('`include: [node_modules]`')]),
  );
  expect(run(files, {}, { include: ['node_modules'] }).log).toEqual(['pretty']);
});

test('hidden build output is inside, without its secrets', () => {
  const files = {
    'main.js': '',
    '.gitignore': '.next',
    '.dockerignore': '.next',
    ...marked('.next/BUILD_ID', '.next/.env'),
  };
  expect(packed(files)).toEqual(['.next/BUILD_ID']);
});

test.each<[string, Files, object[], number]>([
  ['is named', {}, [{ name: 'A', value: '1' }], 1],
  ['is not named if the container has its variables', {}, ['A', 'B'].map((name) => ({ name, value: '' })), 0],
  ['is not named if Docker leaves it out too', { '.dockerignore': '.env' }, [], 0],
])('a .env that the program asks for %s', (_, others, env, count) => {
  const files = { 'main.js': "console.log(require('fs').existsSync('.env'))", '.env': 'A=1\nB=2', ...others };
  const { log, omissions } = run(files, { env });
  expect([log, omissions.length]).toEqual([['false'], count]);
});

test('a program may look for .git, but not read it unnoticed', () => {
  const ask = (path: string) => run({ 'main.js': `console.log(require('fs').existsSync('${path}'))`, '.git/HEAD': '' });
  expect(ask('.git')).toMatchObject({ log: ['true'], omissions: [] });
  expect(ask('.git/HEAD')).toMatchObject({ log: ['false'], omissions: [expect.stringContaining('/app/.git')] });
});

test('a link that leads out of the folder is named, and followed once it is included', () => {
  const link = join(project({ 'settings.json': 'outside' }), 'settings.json');
  const files = {
    'main.js': "console.log(require('fs').readFileSync('settings.json', 'utf8'))",
    'settings.json': { link },
  };
  expect(run(files).omissions.join()).toMatch(/the link .*`include: \[settings.json\]`/);
  expect(run(files, {}, { include: ['settings.json'] }).log).toEqual(['outside']);
});

test('an edit of a file of the program stores no package again', () => {
  const folder = project({ 'main.js': "require('lib')", ...packageAt('node_modules/lib', '1') });
  const layers = () => findStoredImage(readNodeModule(join(folder, 'main.js')).node?.image)?.layers ?? [];
  const before = layers();
  writeFileSync(join(folder, 'runs.log'), 'PASSED');
  expect(layers().map((layer, i) => layer === before[i])).toEqual([true, true, true, false]);
});

test('an edit of a tsconfig.json that another one extends makes another image', () => {
  const folder = project({
    'app/main.ts': 'export class A { field?: number }',
    'app/package.json': '{}',
    'app/tsconfig.json': '{ "extends": "../base.json" }',
    'base.json': '{ "compilerOptions": { "useDefineForClassFields": true } }',
  });
  const read = () => readNodeModule(join(folder, 'app/main.ts')).node?.image;
  const before = read();
  writeFileSync(join(folder, 'base.json'), '{ "compilerOptions": { "useDefineForClassFields": false } }');
  expect(read()).not.toBe(before);
});

test('a tsconfig.json in UTF-16 is named', () => {
  const folder = project({ 'main.ts': "import '@/one';" });
  writeFileSync(join(folder, 'tsconfig.json'), '\uFEFF{}', 'utf16le');
  expect(() => readNodeModule(join(folder, 'main.ts'))).toThrow(`${folder}/tsconfig.json is in UTF-16`);
});

test.each([
  ['bin/nod', 'which is no file'],
  ['/bin/sh', 'which is not called node'],
])('the execPath %s is refused', (execPath, why) => {
  expect(() => readNodeModule(join(project({ 'main.js': '' }), 'main.js'), { execPath })).toThrow(why);
});
