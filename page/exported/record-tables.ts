/** The records in a file of the page: what its writer and the browser must agree on. */

import type { StoredPlaces } from '../diagram/actor-places.ts';
import type { FaultAct } from '../diagram/fault-acts.ts';

/**
 * The columns of the tables, after the time in µs since the start of the run. The rows of the first three have a common
 * order: `skip` counts the rows that the other two have had since the last row of the same table.
 */
export const tableColumns = {
  /**
   * `seq` is the difference from the last one of the actor. `cause`: how many rows before; 0 none, -1 not in the file.
   * `way` is 0 for a message that went straight to its receiver. `origin` is the first sender of a forwarded one, or -1.
   */
  events: ['actor', 'to', 'type', 'role', 'seq', 'cause', 'topic', 'way', 'origin', 'skip'],
  /** `step` is the difference from the event of the last arrival. `why` is 0 unless the message was lost. */
  arrivals: ['step', 'receiver', 'why', 'skip'],
  transitions: ['actor', 'type', 'state', 'skip'],
  /** The stages of syncs and requests. `activity` counts these. `table` and `stage` are types; a stage of -1 is the end. */
  stages: ['actor', 'activity', 'isOlder', 'table', 'about', 'stage'],
} as const;

/** Names a table. */
export type TableName = keyof typeof tableColumns;

// The roles of events that are not messages. They follow those of messages (engine/core/envelope.ts).
export const timerRole = 8;
export const logRole = 9;
export const lifeRole = 10;

/** The values that the numbers in the tables stand for. */
export interface EventIndex {
  readonly cluster: string;
  readonly actors: readonly string[];
  readonly places: StoredPlaces;
  readonly faults: readonly FaultAct[];
  readonly types: readonly string[];
  /** What events are about: `pods default/web`. */
  readonly topics: readonly string[];
  /** The ways of messages over other actors, by their numbers. */
  readonly ways: readonly (readonly number[])[];
  /** State values of statecharts. */
  readonly states: readonly unknown[];
  /** Why messages were lost. */
  readonly reasons: readonly string[];
  /** The address of the kubelet's worker for each pod of the page, by its number from 1 on. */
  readonly pods: readonly string[];
}
