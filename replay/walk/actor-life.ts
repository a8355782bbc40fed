/** One life of an actor: its state at the cursor, or when it ended. */

import type { IsolatedActor } from '../../engine/isolated-actor/isolated-actor.ts';
import type { TraceCursor } from './trace-cursor.ts';

/** An actor in one of its lives. It is valid until the cursor replays that address again. */
export interface ActorLife {
  /** Undefined where the trace does not have its state. */
  readonly actor: IsolatedActor | undefined;
  /** The time of that state, in ms since the Unix epoch on the clock of its engine. */
  readonly atMs: number;
  /** Whether this version reproduces all that the actor was recorded to do. */
  readonly isExact: boolean;
}

/** Returns the latest life of an actor up to the cursor, or with `earlier` one before it; undefined if it had none. */
export function lifeOf(cursor: TraceCursor, address: string, earlier = 0): ActorLife | undefined {
  const { records } = cursor;
  const ends: { position: number; atMs: number }[] = [];
  for (const { position, record } of records.before(cursor.position, records.blocksOf(address))) {
    const isLifecycle =
      record.what === 'actor.ended' || record.what === 'actor.spawned' || record.what === 'actor.saved';
    if (!isLifecycle || record.address !== address) continue;
    if (record.what === 'actor.ended') ends.push({ position, atMs: record.clockMs });
    else if (ends.length === 0) ends.push({ position: cursor.position, atMs: cursor.nowMs });
    if (ends.length > earlier) break;
  }
  const end = ends[earlier];
  if (end === undefined) return undefined;
  const replayed = cursor.actor(address);
  const actor = replayed.at(end.position);
  return { actor, atMs: end.atMs + replayed.aheadMs, isExact: replayed.difference === undefined };
}
