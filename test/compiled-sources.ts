/**
 * Lets tests load the sources as plain JavaScript, without their types. Node itself then loads these files: a worker
 * starts sooner than with the module runner of Vitest, and calls between modules cost less. Test files, and the parts
 * of the page that have JSX, still go through Vitest.
 */

import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { SourceMap } from 'node:module';
import { dirname, join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { transformSync } from 'rolldown/utils';
import type { TestUserConfig, Vite } from 'vitest/node';
import { mayImport } from './tidy/sources.ts';

const root = join(import.meta.dirname, '..');
/** Packages are found from here, as from the sources. */
const compiledFolder = join(root, 'node_modules', '.cache', 'troupe-sources');
const isSource = /(?<!\.test|\.d)\.ts$/;

/** Returns the path of the compiled file for a source file. */
function compiledPath(source: string): string {
  return join(compiledFolder, relative(root, source).replace(/\.ts$/, '.js'));
}

/** Compiles the source files that have changed since the last time. */
function compileSources(): void {
  for (const layer of [...Object.keys(mayImport), 'test'])
    for (const name of readdirSync(join(root, layer), { recursive: true, encoding: 'utf8' }))
      if (isSource.test(name)) compileSource(join(root, layer, name));
  writeFileSync(join(compiledFolder, 'package.json'), '{ "type": "module" }');
}

/** Compiles a source file, unless the compiled one has its date. */
function compileSource(source: string): void {
  const target = compiledPath(source);
  const { atime, mtime } = statSync(source);
  if (existsSync(target) && statSync(target).mtime.getTime() === mtime.getTime()) return;
  const { code, map, errors } = transformSync(source, readFileSync(source, 'utf8'), {
    sourcemap: true,
    typescript: { onlyRemoveTypeImports: true, rewriteImportExtensions: true },
  });
  if (errors.length > 0) throw new Error(`${source}: ${errors.map(({ message }) => message).join('; ')}`);
  // A module still finds what lies beside its source.
  const placed = code
    .replaceAll('import.meta.dirname', JSON.stringify(dirname(source)))
    .replaceAll('import.meta.url', JSON.stringify(pathToFileURL(source).href));
  mkdirSync(dirname(target), { recursive: true });
  // Another run of the tests may load the files at this moment.
  const unfinished = `${target}.${process.pid}`;
  writeFileSync(unfinished, JSON.stringify(map));
  renameSync(unfinished, `${target}.map`);
  writeFileSync(unfinished, placed);
  utimesSync(unfinished, atime, mtime);
  renameSync(unfinished, target);
}

/** A plugin that gives test files the compiled sources. Watch mode and coverage need the sources themselves. */
export function compiledSources(): Vite.Plugin {
  let needsSources = false;
  return {
    name: 'compiled-sources',
    enforce: 'pre',
    configureVitest({ vitest }) {
      needsSources = vitest.config.watch || vitest.config.coverage.enabled;
      if (!needsSources) compileSources();
    },
    resolveId(imported, importer) {
      if (needsSources || importer === undefined || !imported.startsWith('.') || !isSource.test(imported)) return null;
      return compiledPath(resolve(dirname(importer), imported));
    },
  };
}

/** Shows the place in the source for a frame of a stack trace. */
export const showSource: NonNullable<TestUserConfig['onStackTrace']> = (_, frame) => {
  if (!frame.file.startsWith(compiledFolder)) return;
  const map = new SourceMap(JSON.parse(readFileSync(`${frame.file}.map`, 'utf8')));
  const place = map.findEntry(frame.line - 1, frame.column - 1);
  if (!('originalLine' in place)) return;
  frame.file = join(root, relative(compiledFolder, frame.file).replace(/\.js$/, '.ts'));
  frame.line = place.originalLine + 1;
  frame.column = place.originalColumn + 1;
};
