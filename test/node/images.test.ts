/** What the image of a project has, and how its TypeScript runs. */

import { mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { changedFiles, readNodeModule } from '../../cluster/extensions/typescript/node-modules.ts';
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
function run(files: Files) {
  const pods = new NodePods(join(project(files), Object.keys(files)[0] ?? ''));
  onTestFinished(() => pods.release());
  return { ...pods.run([], { command: undefined }), omissions: pods.omissions };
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
    expect(log.slice(0, 3)).toEqual(['red 3', 'Error: at 8', expect.stringContaining('/app/src/main.ts:8:7')]);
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
  expect(omissions.join('\n')).toContain('the file /app/.env, which is left out of the image, is not simulated');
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
