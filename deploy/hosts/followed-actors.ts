/** What actors of a host work on. An actor is followed from the first question on, until nobody asks any more. */

import { FollowedActivities, type LoggedActivity } from '../../engine/activity-log.ts';
import type { Engine } from '../../engine/engine.ts';
import type { Clock } from '../../engine/event-loop/clock.ts';

/** The syncs or requests of an actor. Their times are ms since the start of its host's run, as `nowMs` is. */
export interface ActorActivities {
  readonly nowMs: number;
  readonly activities: readonly LoggedActivity[];
}

/** The part of the engine that is asked. */
export type FollowedEngine = Pick<Engine, 'epochMs' | 'now' | 'record' | 'summarizeActor'>;

/** An actor is followed for so long after a question, in ms. */
const keepMs = 10_000;

/** The followed actors of a host. */
export class FollowedActors {
  readonly #engine: FollowedEngine;
  readonly #clock: Clock;
  readonly #followed = new Map<string, { readonly source: FollowedActivities; readonly cancel: () => void }>();

  constructor(engine: FollowedEngine, clock: Clock) {
    this.#engine = engine;
    this.#clock = clock;
  }

  /** Returns what an actor works on, and what it has done since the first question; undefined if it is not here. */
  activitiesOf(address: string): ActorActivities | undefined {
    const engine = this.#engine;
    if (engine.summarizeActor(address) === undefined) return undefined;
    const { source = new FollowedActivities(engine, address), cancel } = this.#followed.get(address) ?? {};
    cancel?.();
    this.#followed.set(address, { source, cancel: this.#clock.wait(keepMs, () => this.#forget(address), true) });
    return { nowMs: engine.now() - engine.epochMs, activities: source.recent };
  }

  /** Follows nobody any more. */
  stop(): void {
    for (const address of this.#followed.keys()) this.#forget(address);
  }

  #forget(address: string): void {
    const { source, cancel } = this.#followed.get(address) ?? {};
    cancel?.();
    source?.stop();
    this.#followed.delete(address);
  }
}
