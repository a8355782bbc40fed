/** The actors that exist at a position in a trace. */

import { externalActorKind } from '../../engine/external-actor.ts';
import { bitsOf } from '../../trace/format/trace-index.ts';
import type { TraceCursor } from './trace-cursor.ts';

/** An existing actor, and since when it exists. */
export interface LivingActor {
  readonly address: string;
  readonly kind: string;
  /** How often it was started, this time included; undefined where it started before the trace. */
  readonly incarnation: number | undefined;
  /** ms since the Unix epoch, by the common clock. */
  readonly sinceMs: number | undefined;
}

const lifecycleBits = bitsOf(['actor.spawned', 'actor.ended', 'host.begun']);

/** Returns all existing actors, sorted by address, without external actors. */
export function livingAt(cursor: TraceCursor): LivingActor[] {
  const living = new Map<string, LivingActor>();
  for (const { position, record } of cursor.records.from(0, ({ kinds }) => (kinds & lifecycleBits) !== 0)) {
    if (position >= cursor.position) break;
    if (record.what === 'host.begun') {
      const before = { incarnation: undefined, sinceMs: undefined };
      for (const [address, kind] of record.about.actors) living.set(address, { address, kind, ...before });
    } else if (record.what === 'actor.spawned') {
      const { address, kind, incarnation, clockMs } = record;
      living.set(address, { address, kind, incarnation, sinceMs: clockMs });
    } else if (record.what === 'actor.ended') living.delete(record.address);
  }
  return [...living.values()]
    .filter(({ kind }) => kind !== externalActorKind)
    .sort((a, b) => (a.address < b.address ? -1 : 1));
}
