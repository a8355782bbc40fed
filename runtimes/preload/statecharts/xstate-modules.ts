/** Finds XState when a program loads its own copy. */

import type { ActorPrototype } from './actor-watcher.ts';

interface LoadedModule {
  load(this: LoadedModule, file: string): void;
  exports?: { Actor?: { prototype: ActorPrototype } };
}

/** All builds of XState for Node, its ES module too, come down to CommonJS files. One of them exports `Actor`. */
export function onXState(moduleClass: { prototype: object }, handle: (actors: ActorPrototype) => void): void {
  const prototype = moduleClass.prototype as LoadedModule;
  const { load } = prototype;
  prototype.load = function (file) {
    load.call(this, file);
    const actors = file.includes('/xstate/dist/') ? this.exports?.Actor?.prototype : undefined;
    if (actors !== undefined) handle(actors);
  };
}
