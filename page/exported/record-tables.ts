/** The records in a file of the page: what its writer and the browser must agree on. */

/** The columns of the tables, after the time in µs since the start of the run. */
export const tableColumns = {
  /**
   * `seq` is the difference from the last one of the actor. `cause`: how many rows before; 0 none, -1 not in the file.
   * `way` is 0 for a message that went straight to its receiver.
   */
  events: ['actor', 'to', 'type', 'role', 'seq', 'cause', 'topic', 'way'],
  /** `step` is the difference from the event of the last arrival. `why` is 0 unless the message was lost. */
  arrivals: ['step', 'receiver', 'why'],
  transitions: ['actor', 'type', 'state'],
  /** The stages of syncs and requests. `activity` counts these. `table` and `stage` are types; a stage of -1 is the end. */
  stages: ['actor', 'activity', 'isOlder', 'table', 'about', 'stage'],
} as const;

/** Names a table. */
export type TableName = keyof typeof tableColumns;

/**
 * The role of each event, as a word. The first ones are those of messages (engine/core/envelope.ts). A fired timer causes
 * messages too.
 */
export const eventRoles = [
  'message',
  'request',
  'answer',
  'opens a stream',
  'stream message',
  'between hosts',
  'from the host',
  'published',
  'timer',
  'log line',
  'start or end',
] as const;

// The roles of events that are no messages.
export const timerRole = 8;
export const logRole = 9;
export const lifeRole = 10;

/** The values that the numbers in the tables stand for. */
export interface EventIndex {
  readonly cluster: string;
  /** The address and a readable name of each actor. */
  readonly actors: readonly (readonly [address: string, name: string])[];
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
