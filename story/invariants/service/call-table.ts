/**
 * The evidence on which all verdicts about service rest: how each kind of call has ended, for each key, at each server.
 * Times are in ms since the start, and places are those of the clients' history.
 */

import type { CallTarget } from '../../../protocol/client-events.ts';
import type { Period } from './periods.ts';
import { Roles } from './roles.ts';

/** The name of the watches that look at old events. Those that follow all changes are `watch`. */
export const replayName = 'replay';

/** Returns whether a call reads or writes the data, as watches and maintenance do not. */
export function isDataCall(name: string): boolean {
  return name !== 'watch' && name !== replayName && name !== 'maintain';
}

/** One call that has ended. */
export interface Attempt extends CallTarget, Period {
  readonly start: number;
  readonly end: number;
  /** Why it has not served; undefined if it has. */
  readonly problem: string | undefined;
  readonly isWrite?: boolean;
  /** Whether it was never made, since the call that prepares it has failed. */
  readonly isUnmade?: boolean;
  /** For a watch that was accepted but leaves out writes: when it last delivered anything. */
  readonly silentSinceMs?: number;
  /** Why it does not show that its server is up to date after the story, although it has served. */
  readonly lag?: string | undefined;
}

/** The latest attempts for one target. */
export interface Cell {
  failed?: Attempt;
  served?: Attempt;
  /** The latest that has served without a lag, and the latest without faults. */
  current?: Attempt;
  calm?: Attempt;
}

/** One kind of call at one server. */
export interface Row {
  readonly cells: Map<string, Cell>;
  failed?: Attempt;
}

export class CallTable {
  /** In the order of their ends. */
  readonly attempts: Attempt[] = [];
  readonly roles = new Roles();
  /** By the name of the call, and then by server. */
  private readonly rows = new Map<string, Map<string, Row>>();
  private hasServed = false;
  private hasHadFault = false;

  rowOf({ name, server }: Omit<CallTarget, 'key'>): Row | undefined {
    return this.rows.get(name)?.get(server);
  }

  cellOf(target: CallTarget): Cell {
    return this.rowOf(target)?.cells.get(target.key) ?? {};
  }

  add(attempt: Attempt, isFaultFree: boolean): void {
    const { name, key, server, problem, lag } = attempt;
    const rows = this.rows.getOrInsertComputed(name, () => new Map<string, Row>());
    const row = rows.getOrInsertComputed(server, (): Row => ({ cells: new Map() }));
    const cell = row.cells.getOrInsertComputed(key, (): Cell => ({}));
    this.attempts.push(attempt);
    this.hasHadFault ||= !isFaultFree;
    if (problem !== undefined) {
      row.failed = attempt;
      cell.failed = attempt;
      if (this.hasServed && !this.hasHadFault) this.roles.noteRefused(attempt);
      return;
    }
    this.hasServed = true;
    cell.served = attempt;
    if (lag === undefined) cell.current = attempt;
    if (!isFaultFree) return;
    this.roles.noteServed(attempt);
    const before = cell.calm;
    cell.calm = attempt;
    if (before === undefined || hasFailedSince(row, before) || this.roles.isSharedByAll(name, rows.keys())) return;
    // Another server has served the same key between two calls here, and neither has failed a call. So neither is a leader.
    for (const other of rows.values()) {
      const between = other.cells.get(key)?.calm;
      if (between === undefined || between.start < before.end || between.end > attempt.start) continue;
      if (!hasFailedSince(other, between)) for (const one of [attempt, between]) this.roles.noteShared(one);
    }
  }
}

function hasFailedSince({ failed }: Row, { start }: Attempt): boolean {
  return failed !== undefined && failed.end > start;
}
