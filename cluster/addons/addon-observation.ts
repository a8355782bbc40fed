/** What the invariants and measures of an add-on get as their argument. */

import { type Addon, actorsOf, type ClusterObservation } from '../../actors/addons/addon.ts';
import type { Engine } from '../../engine/engine.ts';
import type { Flags, FlagValues } from '../../protocol/flags.ts';
import { deepFreeze } from '../../protocol/freeze.ts';
import type { ReadActors } from '../../protocol/observed-actor.ts';

/** A story and a live cluster each have their own. */
interface Sources {
  readonly actors: ReadActors;
  objects(resource: string): readonly unknown[];
  now(): number;
}

export function observationOf(
  engine: Engine,
  addon: Addon,
  config: object,
  { actors, objects, now }: Sources,
): ClusterObservation<FlagValues<Flags>> {
  return {
    config: config as FlagValues<Flags>,
    actors,
    objects: (resource: string) => deepFreeze(objects(resource) as never),
    now,
    read<Value>(reading: string) {
      const owners = actorsOf(addon).filter(({ readings = {} }) => reading in readings);
      if (owners.length === 0)
        throw new Error(`no actor of ${addon.name} has a reading "${reading}"; add it to "readings" in defineActor`);
      const addresses = owners.flatMap(({ kind }) => actors(kind).map(({ address }) => address)).sort();
      return addresses.map((address) => engine.read(address, reading) as Value).filter((one) => one !== undefined);
    },
  };
}
