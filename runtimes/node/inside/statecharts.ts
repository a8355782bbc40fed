/** Reports the steps of the program's XState actors, from when the program loads its own XState. */

import { ActorWatcher } from '../../preload/statecharts/actor-watcher.ts';
import { onXState } from '../../preload/statecharts/xstate-modules.ts';
import { builtin } from './internals.ts';
import { tell } from './kernel.ts';

export const actorWatcher = new ActorWatcher({
  contexts: (changes) => tell('contexts', changes),
  step: (step) => tell('statechart', step),
});

export function watchStatecharts(): void {
  onXState(builtin('module'), (actors) => actorWatcher.watch(actors));
}
