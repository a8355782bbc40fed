/** The list of a host's actors, in pages that fit into one message. */

import type { Engine } from '../../engine/engine.ts';
import type { StateValue } from '../../engine/statechart/chart.ts';
import type { Activity } from '../../protocol/actor.ts';

/** An actor in the list. */
export interface ListedActor {
  readonly address: string;
  readonly kind: string;
  /** Its state value as in XState; absent before its first step, and for external actors. */
  readonly state?: StateValue;
  readonly incarnation: number;
  /** Empty when the actor is on no machine. */
  readonly machine: string;
  /** The syncs or requests that it works on, the oldest first; absent for none. Of many it has the first ones. */
  readonly activities?: readonly ListedActivity[];
}

/** A sync or a request, and the stage that it waits at. */
export type ListedActivity = Pick<Activity, 'about' | 'stage'>;

/** The selection of a page: actors that match a NATS pattern, after an address, at most `limit`. */
export interface ActorQuery {
  readonly pattern?: string;
  readonly after?: string;
  readonly limit?: number;
}

/** A page, sorted by address. */
export interface ActorPage {
  readonly actors: readonly ListedActor[];
  /** The last address of this page, where more actors follow. */
  readonly next?: string;
}

/** The part of the engine that the list is read from. */
export type ActorSource = Pick<Engine, 'actors' | 'summarizeActor'>;

const limitMax = 5_000;
/** Approximate size of a page in bytes. NATS accepts 1 MiB in a message by default. */
const defaultBytesMax = 500_000;
/** A busy API server works on hundreds of requests. */
const activitiesMax = 100;

/** Returns a page of actors. */
export function listActors(
  source: ActorSource,
  { pattern = '>', after = '', limit = limitMax }: ActorQuery,
  bytesMax = defaultBytesMax,
): ActorPage {
  const addresses = source.actors(pattern);
  const actors: ListedActor[] = [];
  let bytes = 0;
  for (let i = firstAfter(addresses, after); i < addresses.length; i++) {
    const actor = summarize(source, addresses[i] as string);
    if (actor === undefined) continue;
    bytes += JSON.stringify(actor).length + 1;
    const last = actors.at(-1);
    if (last !== undefined && (actors.length >= Math.min(limit, limitMax) || bytes > bytesMax)) {
      return { actors, next: last.address };
    }
    actors.push(actor);
  }
  return { actors };
}

function summarize(source: ActorSource, address: string): ListedActor | undefined {
  const summary = source.summarizeActor(address);
  if (summary === undefined) return undefined;
  const { kind, incarnation, machine, stateValue } = summary;
  const activities = summary.activities.slice(0, activitiesMax).map(({ about, stage }) => ({ about, stage }));
  return {
    address,
    kind,
    ...(stateValue !== undefined && { state: stateValue }),
    incarnation,
    machine,
    ...(activities.length > 0 && { activities }),
  };
}

function firstAfter(sorted: readonly string[], after: string): number {
  if (after === '') return 0;
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] as string) <= after) low = middle + 1;
    else high = middle;
  }
  return low;
}
