/** Reports the steps of the program's XState actors, from when the program loads its own XState. */

import { ActorWatcher } from '../statecharts/actor-watcher.ts';
import { builtin, type Internal } from './internals.ts';
import { tell } from './kernel.ts';

export const actorWatcher = new ActorWatcher({
  contexts: (changes) => tell('contexts', changes),
  step: (step) => tell('statechart', step),
});

/** All builds of XState for Node, its ES module too, come down to CommonJS files. One of them exports `Actor`. */
export function watchStatecharts(): void {
  const { prototype } = builtin('module');
  const { load } = prototype;
  prototype.load = function (this: Internal, file: string) {
    load.call(this, file);
    const actors = file.includes('/xstate/dist/') ? this.exports?.Actor?.prototype : undefined;
    if (actors !== undefined) actorWatcher.watch(actors);
  };
}
