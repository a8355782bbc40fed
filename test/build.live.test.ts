/** The output folder: running programs keep the build that they run from, and nothing is built twice. */

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { rolldown } from 'rolldown';
import { afterEach, beforeEach, expect, test } from 'vitest';

type Build = (folder: string) => Promise<void>;
interface BuildOptions {
  readonly root: string;
  readonly output: string;
  readonly entries: readonly string[];
  readonly build: Build;
}
const module = join(import.meta.dirname, '..', 'cli', 'build', 'output-folder.mjs');
const { newestBuild } = (await import(module)) as { newestBuild(options: BuildOptions): Promise<string> };

let root = '';
let built: string[] = [];
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'troupe-build-'));
  writeFileSync(join(root, 'package.json'), '{"type": "module"}');
  built = [];
});
afterEach(() => rmSync(root, { recursive: true }));

const output = () => join(root, 'dist');
const program = () => join(output(), 'cli', 'main.js');
const change = (text: string) => writeFileSync(join(root, 'source.txt'), text);
const buildWith = (build: Build) => newestBuild({ root, output: output(), entries: ['cli/main'], build });

/** Makes a program that prints its source: at once, and again from a module that it loads for each line of input. */
async function buildProgram(folder: string): Promise<void> {
  const source = readFileSync(join(root, 'source.txt'), 'utf8');
  built.push(source);
  const bundle = await rolldown({
    input: join(import.meta.dirname, '..', 'engine', 'process', 'running-build.ts'),
    platform: 'node',
  });
  await bundle.write({ file: join(folder, 'engine', 'process', 'running-build.js'), format: 'esm' });
  await bundle.close();
  mkdirSync(join(folder, 'cli'));
  writeFileSync(join(folder, 'cli', 'late.js'), `console.log('late ${source}');`);
  const main = `console.log('${source}'); process.stdin.once('data', () => import('./late.js').then(() => process.exit()));`;
  writeFileSync(join(folder, 'cli', 'main.js'), main);
}

async function nextOutput({ stdout }: ChildProcess): Promise<string> {
  const [data] = (await once(stdout!, 'data')) as [Buffer];
  return data.toString().trim();
}

test('a running program loads the rest of its own build, however often others are built', async () => {
  change('one');
  const first = await buildWith(buildProgram);
  const running = spawn(process.execPath, [program()], { stdio: ['pipe', 'pipe', 'inherit'] });
  // Node can report the end of a process before its last output.
  const ended = once(running, 'close');
  expect(await nextOutput(running)).toBe('one');
  const folders = [];
  for (const source of ['two', 'three', 'four']) {
    change(source);
    folders.push(await buildWith(buildProgram));
  }
  expect(execFileSync(process.execPath, [program()], { input: '\n', encoding: 'utf8' })).toBe('four\nlate four\n');
  // Nobody uses the second build. The third may just have been started when the fourth was published.
  expect(folders.map((folder) => existsSync(folder))).toEqual([false, true, true]);
  running.stdin?.write('\n');
  expect(await nextOutput(running)).toBe('late one');
  await ended;

  change('five');
  await buildWith(buildProgram);
  expect(existsSync(first)).toBe(false);
});

test('the same sources are built once, also by several builders at a time', async () => {
  change('one');
  const folders = await Promise.all([1, 2, 3].map(() => buildWith(buildProgram)));
  expect(new Set(folders).size).toBe(1);
  const { mtimeMs, mode } = statSync(program());
  expect(mode & 0o111).toBe(0o111);
  await buildWith(buildProgram);
  expect(statSync(program()).mtimeMs).toBe(mtimeMs);
  expect(built).toEqual(['one']);
});

test('what was saved during a build is in the build that follows at once', async () => {
  change('one');
  const folder = await buildWith(async (folder) => {
    await buildProgram(folder);
    change('two');
  });
  expect(built).toEqual(['one', 'two']);
  expect(execFileSync(process.execPath, [program()], { input: '\n', encoding: 'utf8' })).toBe('two\nlate two\n');
  const folders = readdirSync(join(output(), 'builds'), { withFileTypes: true }).filter((entry) => entry.isDirectory());
  expect(folders.map(({ name }) => name)).toEqual([basename(folder)]);
});

test('a failed build leaves the last one, and the next one begins anew', async () => {
  change('one');
  await buildWith(buildProgram);
  change('two');
  const failing = buildWith(async (folder) => {
    mkdirSync(folder);
    throw new Error('it does not compile');
  });
  await expect(failing).rejects.toThrow('it does not compile');
  expect(execFileSync(process.execPath, [program()], { input: '\n', encoding: 'utf8' })).toBe('one\nlate one\n');
  await buildWith(buildProgram);
  expect(execFileSync(process.execPath, [program()], { input: '\n', encoding: 'utf8' })).toBe('two\nlate two\n');
});
