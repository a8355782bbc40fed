/** Finds the user's add-on that an actor is a part of. */

import type { AddonModule } from './addon-module.ts';

/** Returns the name of the add-on; undefined for all other actors. */
export function addonAt(modules: readonly AddonModule[] | undefined, address: string): string | undefined {
  if (modules === undefined) return undefined;
  const [, role, second, third, fourth] = address.split('.');
  const place = role === 'master' ? 'control-plane' : role === 'node' ? 'nodes' : 'outside';
  const tokens = role === 'node' ? [third] : role === 'host' ? [third, fourth] : [second];
  return modules.flatMap(({ components }) => components).find(({ on, token }) => on === place && tokens.includes(token))
    ?.name;
}
