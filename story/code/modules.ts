/**
 * Finds the functions that a story refers to in modules. In browsers,
 * `no-modules.ts` takes the place of this module (`browser` in `package.json`).
 */

import { exportsOf } from '../../cluster/addons/module-loader.ts';
import type { Mistake } from '../../protocol/text/input-error.ts';
import { pathOf } from '../field-path.ts';
import type { CheckFunction } from '../invariants/custom/check-code.ts';
import { splitReference } from './reference.ts';

export { exportsOf, sourcesOf } from '../../cluster/addons/module-loader.ts';

/** Returns whether a path is that of a module. */
export function isModule(path: string): boolean {
  return /\.[cm]?[jt]s$/.test(path);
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
