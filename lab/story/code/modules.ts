/**
 * Loads modules in TypeScript or JavaScript, and finds functions in them that a story refers to. In browsers,
 * `no-modules.ts` takes the place of this module (`browser` in `package.json`).
 */

import { createRequire } from 'node:module';
import { resolve, sep } from 'node:path';
import type { Jiti } from 'jiti';
import type { Mistake } from '../../../deploy/input-error.ts';
import type { CheckFunction } from '../../invariants/custom/check-code.ts';
import { pathOf } from '../field-path.ts';
import { splitReference } from './reference.ts';

/** Returns whether a path is that of a module. */
export function isModule(path: string): boolean {
  return /\.[cm]?[jt]s$/.test(path);
}

/**
 * One loader for all, so that a module imported by two files is loaded once. It strips types alike on every version of
 * Node.
 */
let loader: Jiti | undefined;
/** The source files of each module. */
const sources = new Map<string, readonly string[]>();

/** Returns the exports of a module. @throws whatever the module throws, and Error where it cannot be read */
export function exportsOf(file: string): Readonly<Record<string, unknown>> {
  const path = resolve(file);
  loader ??= createLoader();
  const before = new Set(Object.keys(loader.cache));
  const found = loader(path) as Record<string, unknown>;
  const read = Object.keys(loader.cache).filter((one) => !before.has(one) && !one.includes(`${sep}node_modules${sep}`));
  if (!sources.has(path)) sources.set(path, [...new Set([path, ...read])].sort());
  return found;
}

/** Loads jiti only now: most stories have no code, and it would slow down the start of every command. */
function createLoader(): Jiti {
  const { createJiti } = createRequire(import.meta.url)('jiti') as typeof import('jiti');
  return createJiti(import.meta.url, { fsCache: false, interopDefault: true });
}

/** Returns the source files of a loaded module: itself and its imports, without packages. */
export function sourcesOf(file: string): readonly string[] {
  return sources.get(resolve(file)) ?? [];
}

/** Returns the function of a reference, from the exports or the default export; undefined where there is none. */
export function functionAt(reference: string, folder: string): CheckFunction | undefined {
  const { file, name } = splitReference(reference, folder);
  const all = exportsOf(file);
  const within = (root: unknown) =>
    (pathOf(name) ?? []).reduce(
      (at: unknown, step) => (at as Record<string | number, unknown> | undefined)?.[step],
      root,
    );
  const found = within(all) ?? within(all.default);
  return typeof found === 'function' ? (found as CheckFunction) : undefined;
}

/** Returns what is wrong with a reference; undefined where its function can be called. */
export function problemOfFunction(reference: string, folder: string): Pick<Mistake, 'what' | 'fix'> | undefined {
  const fix = 'name a function that the module exports';
  try {
    return functionAt(reference, folder) === undefined ? { what: `there is no function ${reference}`, fix } : undefined;
  } catch (error) {
    const { file } = splitReference(reference, folder);
    return { what: `${file} cannot be read: ${String(error).split('\n', 1)[0]}`, fix };
  }
}
