/** Finds out whether each watching client has caught up at the end of the run, or has replayed old events once more. */

import { type CallOutcome, describeFailure } from '../../../protocol/client-history.ts';
import type { RecordedCalls, Watch } from './calls.ts';

export interface Follower {
  /** Its last call. */
  readonly call: Watch;
  /** The start of the latest write that it has got, or of its latest replay with events. */
  readonly reached: number;
  readonly error: string | undefined;
}

/** Returns a follower after one more call. */
export function advanceFollower(
  { writes }: RecordedCalls,
  before: Follower | undefined,
  call: Watch,
  { events = [], error }: CallOutcome,
): Follower {
  const starts = events.map(({ value }) => (call.isReplay ? call : writes.get(value))?.start ?? -1);
  return { call, reached: Math.max(before?.reached ?? -1, ...starts), error };
}

/** Says why a follower has not reached the end of the story; undefined if it has. */
export function describeLag({ call, reached, error }: Follower, endedAt: number): string | undefined {
  if (reached >= endedAt) return undefined;
  const place = call.server === '' ? '' : ` at ${call.server}`;
  const why =
    error === undefined
      ? `it waits for revision ${call.revision}${place}`
      : describeFailure(call.name, call.server, error);
  return `the watch of client ${call.client} does not catch up: ${why}`;
}
