/** Which files a part of `check:all` runs, derived from imports. It errs toward too many. */

import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Part } from '../check-all/parts.ts';
import { isTest, layerOf, root } from '../tidy/sources.ts';

/** The files of the project, by their paths from the root. */
export interface ImportGraph {
  readonly paths: readonly string[];
  importsOf(path: string): readonly string[];
}

/** The modules that are started or loaded by their path, so that no import leads to them. */
const innerEntries: string[] = JSON.parse(readFileSync(join(root, 'cli/build/inner-entries.json'), 'utf8'));
/** It names every command, but loads only the one that is run. */
const commandTable = 'cli/commands.ts';

/** Returns the files that a module names by a relative path, in an import or anywhere else. */
export function findImports(path: string, text: string): string[] {
  const loaded = path === commandTable ? text.replaceAll("import('.", '') : text;
  const quoted = loaded.match(/'\.\.?\/[\w./-]+'/g) ?? [];
  return quoted.map((name) => posix.join(posix.dirname(path), name.slice(1, -1)));
}

/** Returns the graph of this checkout. It reads each module once, when it is first asked about it. */
export function readImportGraph(paths: readonly string[]): ImportGraph {
  const known = new Map<string, string[]>();
  return {
    paths,
    importsOf(path) {
      const imports = known.get(path) ?? readImports(path);
      known.set(path, imports);
      return imports;
    },
  };
}

function readImports(path: string): string[] {
  const file = join(root, path);
  return /\.(tsx?|[cm]js)$/.test(path) && existsSync(file) ? findImports(path, readFileSync(file, 'utf8')) : [];
}

/**
 * Returns a part's own files, the commands that it starts and all that these import, and the layers of these files. A
 * layer counts as run whole, so that data and modules that are loaded by path are included.
 */
export function reachOf({ own, starts = [] }: Pick<Part, 'own' | 'starts'>, graph: ImportGraph) {
  const files = new Set([...graph.paths.filter((path) => own?.test(path)), ...starts]);
  if (starts.length > 0) files.add('cli/main.ts');
  const layers = new Set<string>();
  // The loop also visits what is added meanwhile.
  for (const file of files) {
    for (const imported of graph.importsOf(file)) files.add(imported);
    const layer = layerOf(file);
    if (layers.has(layer)) continue;
    layers.add(layer);
    for (const worker of workersIn(layer)) files.add(worker);
  }
  return { files, layers };
}

/** Returns the modules of the product that a layer may start by their path. They can import further layers. */
function workersIn(layer: string): string[] {
  return innerEntries.map((entry) => `${entry}.ts`).filter((file) => isOfProduct(file) && layerOf(file) === layer);
}

/** Returns a function that tells whether a change of a file outdates the result of a part. */
export function fileMatcherOf(part: Pick<Part, 'own' | 'starts'>, graph: ImportGraph): (file: string) => boolean {
  const { files, layers } = reachOf(part, graph);
  return (file) => {
    if (files.has(file) || part.own?.test(file) || file === 'test/check-all/parts.ts') return true;
    if (!isOfProduct(file)) return false;
    // Outside the layers are the packages, the examples and the experiments, which any part may read.
    const isOutsideLayers = layerOf(file) === '';
    return part.starts === undefined || isOutsideLayers || layers.has(layerOf(file));
  };
}

function isOfProduct(file: string): boolean {
  return !isTest(file) && !file.endsWith('.md') && !/^(bench|docs|\.ci|\.github)\//.test(file);
}
