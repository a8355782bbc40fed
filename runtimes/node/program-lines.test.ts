/** V8's counters become the lines of the user's files, and a stored program starts as in the official image of Node.js. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { digestOfBytes } from '../linux/images/chunks.ts';
import { storeImage } from '../linux/images/stored-image.ts';
import { folderWithCache, writeFiles } from '../linux/images/testing/own-cache.ts';
import { languageDefaults, type NodeImage } from '../modules/addon-module.ts';
import type { CountedScript } from '../preload/counters.ts';
import { type Contents, makeLayer } from './image/layers.ts';
import { findImage, type StoredProgram } from './image/open-image.ts';
import { typeScriptModule } from './image/places.ts';
import { ProgramLines } from './program-lines.ts';

/** Stores a program without Node.js, which imports all its files. */
function store(files: Record<string, string>, more: Partial<StoredProgram> = {}) {
  const folder = writeFiles(folderWithCache(), files);
  const contents: Contents = new Map(Object.entries(files).map(([name, text]) => [`/app/${name}`, { text }]));
  // A process keeps the layers that it has read, so each cache gets its own.
  contents.set('/cache', { text: folder });
  const layers = [makeLayer(contents).digest];
  const stored = {
    layers,
    config: {},
    entry: '/app/main.js',
    isTyped: false,
    leftOut: {},
    imported: [...contents.keys()],
    ...more,
  };
  const image = digestOfBytes(JSON.stringify(stored));
  storeImage({ digest: image, ...stored });
  return { folder, image, script: join(folder, 'main.js') };
}

async function linesOf(files: Record<string, string>, scripts: CountedScript[], imported = ['/app/main.js']) {
  const { folder, image, script } = store(files, { imported });
  const program = new ProgramLines({ image, script } as NodeImage);
  for (const one of scripts) program.add(one);
  const { lines, unknown } = await program.map();
  const short = (file: string) => file.slice(folder.length + 1);
  return [
    ...lines.map(({ file, line, hasRun }) => `${short(file)}:${line}${hasRun ? '' : ' never'}`),
    ...unknown.map((file) => `${short(file)} ?`),
  ];
}

/** The counters of a text that has run, apart from one part of it. */
function counted(text: string, skipped = '', length = text.length): CountedScript {
  const startOffset = text.indexOf(skipped);
  const parts = skipped === '' ? [] : [{ startOffset, endOffset: startOffset + skipped.length, count: 0 }];
  const ranges = [{ startOffset: 0, endOffset: text.length, count: 1 }, ...parts];
  return { path: '/app/main.js', length, functions: [{ functionName: '', isBlockCoverage: true, ranges }] };
}

const code = 'if (a)\n  b();\nelse\n  return;\n';
const mapOf = (source: string) => JSON.stringify({ version: 3, sources: [source], names: [], mappings: 'AAIA,GAAG' });
const inline = `a();\n//# sourceMappingURL=data:application/json;base64,${btoa(mapOf('src/a.ts'))}`;
const beside = 'a();\n//# sourceMappingURL=maps/main.map';

test.each<[string, Record<string, string>, CountedScript[], string[]]>([
  ['one run', { 'main.js': code }, [counted(code, 'b();')], ['main.js:1', 'main.js:2 never', 'main.js:4']],
  [
    'two runs',
    { 'main.js': code },
    [counted(code, 'b();'), counted(code, 'return;')],
    ['main.js:1', 'main.js:2', 'main.js:4'],
  ],
  ['a file that was never loaded', { 'main.js': 'import "a";\nb();' }, [], ['main.js:2 never']],
  ['a byte order mark', { 'main.js': '\uFEFFa();' }, [counted('a();')], ['main.js:1']],
  ['a file that a loader has changed', { 'main.js': code }, [counted(code, '', 99)], ['main.js ?']],
  ['a mistake in the syntax', { 'main.js': '(' }, [], ['main.js ?']],
  ['an inline source map', { 'main.js': inline, 'src/a.ts': '' }, [counted(inline)], ['src/a.ts:5']],
  [
    'a source map in a file',
    { 'main.js': beside, 'maps/main.map': mapOf('../a.ts'), 'a.ts': '' },
    [counted(beside)],
    ['a.ts:5'],
  ],
  ['a source that is not here', { 'main.js': inline }, [counted(inline)], ['main.js ?']],
])('the lines of %s', async (_, files, scripts, lines) => {
  expect(await linesOf(files, scripts)).toEqual(lines);
});

test('packages and data have no lines', async () => {
  const files = { 'main.js': '', 'node_modules/a/a.js': 'a();', 'a.json': '{}' };
  expect(await linesOf(files, [], ['/app/node_modules/a/a.js', '/app/a.json'])).toEqual([]);
});

test.each<[string[], Partial<StoredProgram>, string[]]>([
  [[], {}, ['node', '/app/main.js']],
  [['--config=a.js'], {}, ['node', '/app/main.js', '--config=a.js']],
  [['worker.js', '1'], {}, ['node', 'worker.js', '1']],
  [['worker.ts'], { isTyped: true }, ['node', `--require=${typeScriptModule}`, 'worker.ts']],
  [['/usr/bin/npm', 'test'], {}, ['/usr/bin/npm', 'test']],
  [['1'], { entry: '/app/package.json' }, ['npm', 'start', '--', '1']],
])('the arguments %j of a program with %j run %j', (args, more, argv) => {
  const { image, script } = store({ 'main.js': '' }, more);
  const opened = findImage(image, script);
  expect(opened?.resolveCommand?.([...languageDefaults.node.entrypoint, ...args])).toEqual(argv);
  expect(opened?.resolveCommand?.(['own', ...args])).toEqual(['own', ...args]);
});
