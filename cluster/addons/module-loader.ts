/** Loads users' modules in TypeScript or JavaScript. */

import { createRequire } from 'node:module';
import { resolve, sep } from 'node:path';
import type { Jiti } from 'jiti';
import * as xstate from 'xstate';
import * as actorsApi from './actors-api.ts';

/** Modules get the running Troupe's own API and XState, so they need no node_modules beside them. */
export const providedPackages = { 'troupe/actors': actorsApi, xstate };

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

/** Returns the source files of a loaded module: itself and its imports, without packages. */
export function sourcesOf(file: string): readonly string[] {
  return sources.get(resolve(file)) ?? [];
}

/** Loads jiti only now: most stories have no code, and it would slow down the start of every command. */
function createLoader(): Jiti {
  const { createJiti } = createRequire(import.meta.url)('jiti') as typeof import('jiti');
  return createJiti(import.meta.url, { fsCache: false, interopDefault: true, virtualModules: providedPackages });
}
