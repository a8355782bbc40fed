/** The project's own sources, as the tidy test reads them. */

import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize, sep } from 'node:path';

/** The repository's root folder. */
export const root = join(import.meta.dirname, '..', '..');

/** The layers, lowest first. Those in one list do not import each other. */
const layers = [
  ['protocol'],
  ['kernel'],
  ['engine', 'actors'],
  ['runtimes'],
  ['cluster'],
  ['faults', 'trace'],
  ['deploy'],
  ['gateway'],
  ['story'],
  ['story/import', 'lab/controller'],
  ['lab/runs'],
  ['check', 'replay'],
  ['page'],
  ['cli'],
  ['bench'],
];

/** What each layer may import besides itself: all that lies below it. */
export const mayImport: Record<string, readonly string[]> = {
  ...Object.fromEntries(layers.flatMap((names, index) => names.map((name) => [name, layers.slice(0, index).flat()]))),
  'protocol/kubernetes/schema/generate': [],
};

export interface Source {
  /** Relative to the root, with `/`. */
  path: string;
  layer: string;
  text: string;
  /** The text without comments and without what stands in quotes; lines keep their numbers. */
  code: string;
  imports: { from: string; line: number }[];
  /** Tests, and what stands in a folder `testing` other than `cli/testing`: not part of the product. */
  isTest: boolean;
}

/** Returns the layer of a file. A layer can lie in the folder of another one. */
export function layerOf(path: string): string {
  const holding = Object.keys(mayImport).filter((layer) => path.startsWith(`${layer}/`));
  return holding.reduce((inner, layer) => (layer.length > inner.length ? layer : inner), '');
}

/** Reads every TypeScript source and style sheet of some folders, by default of the layers. */
export function readSources(folders = Object.keys(mayImport)): Source[] {
  return [...new Set(folders.flatMap((layer) => filesBelow(layer)))]
    .filter((path) => /\.(tsx?|css)$/.test(path))
    .sort()
    .map((path) => readSource(path, readFileSync(join(root, path), 'utf8')));
}

/** Makes a source of a path and its text. */
export function readSource(path: string, text: string): Source {
  return { path, layer: layerOf(path), text, code: bare(text), imports: importsOf(text), isTest: isTest(path) };
}

/** Tells whether a file is a test, or only there for tests. */
export function isTest(path: string): boolean {
  return /\.test\.tsx?$/.test(path) || path.startsWith('test/') || /(?<!^cli)\/testing\//.test(path);
}

/** Where an import leads: the path of a file of ours, or the package's name. */
export function targetOf(source: Source, from: string): string {
  return from.startsWith('.')
    ? normalize(join(dirname(source.path), from))
        .split(sep)
        .join('/')
    : from;
}

/** Returns the types that a source exports, with their lines. */
export function exportedTypes({ code }: Source): { name: string; line: number }[] {
  return code.split('\n').flatMap((text, index) => {
    const name = /^export (?:abstract )?(?:type|interface|class|enum) (\w+)/.exec(text)?.[1];
    return name === undefined ? [] : [{ name, line: index + 1 }];
  });
}

/** Returns the paths from the root of all files in a folder and below it. */
export function filesBelow(folder: string): string[] {
  try {
    return readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) =>
        normalize(join(entry.parentPath, entry.name))
          .slice(root.length + 1)
          .split(sep)
          .join('/'),
      );
  } catch {
    return []; // a layer of the design that has no folder yet
  }
}

function importsOf(text: string): Source['imports'] {
  const found: Source['imports'] = [];
  text.split('\n').forEach((line, index) => {
    const match = /^\s*(?:(?:import\b|export\b|\})[^'"]*\bfrom\s+|import\s+|.*\bimport\()['"]([^'"]+)['"]/.exec(line);
    if (match?.[1] !== undefined && !/^\s*(\*|\/\/)/.test(line)) found.push({ from: match[1], line: index + 1 });
  });
  return found;
}

/** Blanks comments, strings and regular expressions out, so that words in them are not taken for code. */
function bare(text: string): string {
  const token =
    /\/\*[\s\S]*?\*\/|\/\/[^\n]*|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|\$\{[^{}]*\}|[^`\\])*`|(?<=[(,=:[!&|?{};\n]\s*)\/(?![*/])(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\\n])+\/[dgimsuvy]*/g;
  return text.replace(token, (found) =>
    found.startsWith('`')
      ? found.replace(/(^|\})[^{}]*?(\$\{|`$)/g, (part) => part.replace(/[^\n${}`]/g, ' '))
      : found.replace(/[^\n]/g, ' '),
  );
}
