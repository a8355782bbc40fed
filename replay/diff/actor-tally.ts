/** Counts of what the actors of a run did: messages by type, starts, and how they ended. */

import { CONTROL } from '../../engine/core/envelope.ts';
import type { StopReason } from '../../protocol/actor.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';

/** The counts of one actor. */
export interface ActorRow {
  readonly address: string;
  /** Messages it sent, by type. */
  readonly sent: Map<string, number>;
  /** How often it was started. */
  lives: number;
  /** How often it ended, by reason. */
  readonly ends: Map<StopReason, number>;
}

/** Counts what each actor does. */
export class ActorTally {
  /** By address. */
  readonly rows = new Map<string, ActorRow>();

  /** Counts the next record. */
  add(record: TraceRecord): void {
    if (record.what === 'message.sent') {
      const { from, type, role } = record.message;
      // Hosts' own messages about a stream depend on the clock, not on what an actor does.
      if (role === CONTROL) return;
      const { sent } = this.#rowOf(from);
      sent.set(type, (sent.get(type) ?? 0) + 1);
    } else if (record.what === 'actor.spawned') this.#rowOf(record.address).lives++;
    else if (record.what === 'actor.ended') {
      const { ends } = this.#rowOf(record.address);
      ends.set(record.reason, (ends.get(record.reason) ?? 0) + 1);
    }
  }

  #rowOf(address: string): ActorRow {
    return this.rows.getOrInsertComputed(address, () => ({ address, sent: new Map(), lives: 0, ends: new Map() }));
  }
}
