/** Loads the programs of the catalogue's images when a container first needs one, and guards them like a user's. */

import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { BuiltInProgram } from '../../actors/programs/built-in-program.ts';
import type { Program } from '../../actors/programs/program.ts';
import { guardProgram } from './guards/guard-program.ts';
import { exportsOf } from './module-loader.ts';

let loaded: ReadonlyMap<string, BuiltInProgram> | undefined;

/** Returns a program of the add-on `e2e-images`, or undefined if it has none of this name. */
export function loadImageProgram(name: string): BuiltInProgram | undefined {
  loaded ??= load();
  return loaded.get(name);
}

function load(): ReadonlyMap<string, BuiltInProgram> {
  const isBuilt = import.meta.url.endsWith('.js');
  const file = fileURLToPath(new URL(`../../actors/addons/e2e-images/addon.${isBuilt ? 'js' : 'ts'}`, import.meta.url));
  // A container cannot wait for `import()`.
  const module = isBuilt && process.features.require_module ? createRequire(import.meta.url)(file) : exportsOf(file);
  const programs = Object.entries(module.programs as Record<string, Program>);
  return new Map(programs.map(([name, program]) => [name, guardProgram(name, program, [file])]));
}
