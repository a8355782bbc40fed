/** The experiments and examples that are part of the package, found by their names. */

import { existsSync, readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, normalize, relative, sep } from 'node:path';
import { closestWord } from '../protocol/spelling.ts';
import { InputError } from '../protocol/text/input-error.ts';

/** The folder of Troupe's own package, with `experiments/` and `docs/`. */
export const packageFolder = dirname(createRequire(import.meta.url).resolve('troupe/package.json'));

const experimentsFolder = join(packageFolder, 'experiments');
const outagesFolder = join(experimentsFolder, 'outages');

/** Returns the names of all shipped experiments, in order; the outages come last. */
export function experimentNames(): string[] {
  return [...storiesIn(experimentsFolder), ...outageNames()];
}

/** Returns the names of the published outages, in order. */
export function outageNames(): string[] {
  return storiesIn(outagesFolder);
}

function storiesIn(folder: string): string[] {
  return readdirSync(folder)
    .flatMap((file) => /^(.+)\.yaml$/.exec(file)?.[1] ?? [])
    .sort();
}

/** Returns the path of a shipped experiment. */
export function shippedFile(name: string): string {
  return join(outageNames().includes(name) ? outagesFolder : experimentsFolder, `${name}.yaml`);
}

/**
 * Returns the path of the story that a user names: an existing path, the name of a story in the current folder without
 * `.yaml`, or the name of a shipped experiment. Any other text that has a dot or a slash is a path, and stays as it is.
 *
 * @throws InputError for a name that nothing has
 */
export function findStory(name: string): string {
  if (existsSync(name) || !/^[\w-]+$/.test(name)) return name;
  const file = `${name}.yaml`;
  if (existsSync(file)) return file;
  const names = experimentNames();
  if (names.includes(name)) return pathFromHere(shippedFile(name));
  const close = closestWord(name, names);
  const suggestion = close === undefined ? '' : `did you mean "${close}"? `;
  const others = storiesIn(experimentsFolder).join(', ');
  const fix = `${suggestion}pass a file, a folder, an outage (see troupe lab outages), or an experiment: ${others}`;
  throw new InputError([{ file: name, what: 'there is no such file, folder or experiment', fix }]);
}

/** Returns the package's path for `examples/…` if only the package has it. Any other path stays as it is. */
export function findExample(path: string): string {
  if (!normalize(path).startsWith(`examples${sep}`) || existsSync(path)) return path;
  const shipped = join(packageFolder, path);
  return existsSync(shipped) ? pathFromHere(shipped) : path;
}

/** Returns the name of the experiment that the path of a missing file may mean. */
export function suggestExperiment(file: string): string | undefined {
  return closestWord(basename(file).replace(/\.ya?ml$/, ''), experimentNames());
}

/** Returns a path as the user can type it: relative for a file below the current folder. */
export function pathFromHere(path: string): string {
  const nearby = relative('', path);
  return nearby.startsWith('..') ? path : nearby;
}
