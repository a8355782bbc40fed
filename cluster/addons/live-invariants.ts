/** Checks the invariants of users' add-ons in a live cluster, after each step of the actors that they read. */

import { type Addon, actorsOf, type ClusterObservation } from '../../actors/addons/addon.ts';
import type { Engine } from '../../engine/engine.ts';
import { observationOf } from './addon-observation.ts';
import { ObservedActors } from './observed-actors.ts';

/** What a host knows, and where it reports. */
export interface LivePlace {
  readonly engine: Engine;
  readonly addons: readonly Addon[];
  configOf(addon: Addon): object;
  /** Returns whether all actors of an add-on run on this host. */
  isWhole(addon: Addon): boolean;
  warn(message: string): void;
}

interface Watched {
  readonly name: string;
  readonly check: (seen: ClusterObservation<never>) => boolean | string;
  readonly addon: Addon;
  /** The kinds of the actors that it has read. */
  readonly kinds: Set<string>;
  holds: boolean;
  /** Why this host cannot check it. */
  unchecked?: string;
}

export class LiveInvariants {
  readonly #place: LivePlace;
  readonly #actors: ObservedActors;
  readonly #watched: readonly Watched[];

  constructor(place: LivePlace) {
    const { engine, addons } = place;
    this.#place = place;
    this.#actors = new ObservedActors(engine, addons.flatMap(actorsOf));
    this.#watched = addons.flatMap((addon) =>
      Object.entries(addon.invariants ?? {}).map(([name, check]) => {
        return { name: `${addon.name}: ${name}`, check, addon, kinds: new Set<string>(), holds: false };
      }),
    );
    if (this.#watched.length === 0) return;
    this.#actors.follow((kind) => {
      for (const one of this.#watched) if (one.kinds.has(kind)) this.#check(one);
    });
  }

  checkAll(): void {
    for (const one of this.#watched) this.#check(one);
  }

  #check(watched: Watched): void {
    if (watched.unchecked !== undefined) return;
    const { warn } = this.#place;
    const result = this.#evaluate(watched);
    const uncopied = this.#actors.takeUncopiedRead();
    if (uncopied !== undefined) watched.unchecked = `it reads ${uncopied}`;
    if (watched.unchecked !== undefined)
      warn(`the invariant "${watched.name}" is unchecked here: ${watched.unchecked}`);
    else if (result !== true && watched.holds)
      warn(`the invariant "${watched.name}" is violated${result === false ? '' : `: ${result}`}`);
    watched.holds = result === true;
  }

  #evaluate(watched: Watched): boolean | string {
    const { engine, addons, configOf, isWhole } = this.#place;
    const sources = {
      actors: (kind: string) => {
        watched.kinds.add(kind);
        const owner = addons.find((addon) => actorsOf(addon).some((one) => ObservedActors.namesOf(one).includes(kind)));
        if (!isWhole(owner ?? watched.addon)) watched.unchecked = 'other hosts run some of the actors that it reads';
        return this.#actors.of(kind);
      },
      objects: () => {
        watched.unchecked = 'it reads objects, so only a story checks it';
        return [];
      },
      now: () => engine.now(),
    };
    try {
      return watched.check(observationOf(engine, watched.addon, configOf(watched.addon), sources) as never);
    } catch (error) {
      return `it failed: ${(error as Error).message}`;
    }
  }
}
