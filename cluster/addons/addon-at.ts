/** Finds the user's add-on that an actor is a part of. */

import type { AddonModule } from '../../runtimes/modules/addon-module.ts';

/** The part of the modules that says where their actors are. */
export type AddonPlaces = readonly Pick<AddonModule, 'components'>[];

/** Returns the name of the add-on; undefined for all other actors. */
export function addonAt(modules: AddonPlaces | undefined, address: string): string | undefined {
  if (modules === undefined) return undefined;
  const [, role, second, third, fourth] = address.split('.');
  const place = role === 'master' ? 'control-plane' : role === 'node' ? 'nodes' : 'outside';
  const tokens = role === 'node' ? [third] : role === 'host' ? [third, fourth] : [second];
  return modules.flatMap(({ components }) => components).find(({ on, token }) => on === place && tokens.includes(token))
    ?.name;
}

/** Returns whether an actor is one of Troupe's informers or elections, which an add-on may have as children. */
export function isLibraryActor(address: string): boolean {
  return /\.(informer|leader-election)\b/.test(address);
}

/**
 * Names one actor of an add-on by its replica or node, and by its path if it is a child: `lease-0`, `lease-0/round`.
 * An informer or an election has the name of its parent. Returns undefined for all other actors.
 */
export function addonActorName(modules: AddonPlaces | undefined, address: string): string | undefined {
  const addon = addonAt(modules, address);
  if (addon === undefined) return undefined;
  const [, role, ...rest] = address.split('.');
  const replica = role === 'master' ? rest[1] : role === 'node' ? rest[0] : undefined;
  const below = isLibraryActor(address) ? [] : rest.slice(role === 'client' ? 1 : 2);
  return [replica === undefined ? addon : `${addon}-${replica}`, ...below].join('/');
}

/** Returns whether a message is of a user's own protocol. Its type then has nothing to do with Troupe's of that name. */
export function isBetweenOwnActors(modules: AddonPlaces | undefined, from: string, to: string): boolean {
  return [from, to].every((end) => !isLibraryActor(end) && addonAt(modules, end) !== undefined);
}
