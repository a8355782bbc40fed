/**
 * The syncs and requests of a trace with their stages. The trace has only messages, so controllers and API servers handle
 * theirs again, record by record.
 */

import { ActivityLog, type LoggedActivity } from '../../engine/activity-log.ts';
import type { SavedActor } from '../../engine/core/saved-actor.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { activitiesOf } from '../../replay/actor/activities.ts';
import { TraceReplay } from '../../replay/actor/replay.ts';
import { availableComponents } from '../../replay/rerun/recorded-addons.ts';
import { receiverOf } from '../../replay/walk/record-index.ts';
import type { TraceHeader } from '../../trace/format/header.ts';

/** An activity that has entered a stage or ended. */
export interface ChangedActivity {
  readonly actor: string;
  readonly activity: LoggedActivity;
}

/** Follows all of them through a trace. */
export class ReplayedActivities {
  readonly #startMs: number;
  /** The kinds of actors that have activities. */
  readonly #kinds: ReadonlySet<string>;
  readonly #logs = new Map<string, ActivityLog>();
  readonly #replay: TraceReplay;
  #changes: ChangedActivity[] = [];

  /** `startMs` is what the times of activities count from, in ms since the Unix epoch. */
  constructor(header: TraceHeader, startMs: number) {
    this.#startMs = startMs;
    const { definitions } = availableComponents(header);
    this.#kinds = new Set(definitions.flatMap(({ kind, activities }) => (activities === undefined ? [] : [kind])));
    this.#replay = new TraceReplay(header, (address) => this.#logs.has(address), {
      // Where this code does something else than the recorded one, nobody knows the next stages.
      onDifference: ({ address }) => this.#logs.delete(address),
    });
  }

  handle(record: TraceRecord): void {
    if (record.what === 'actor.spawned') this.#follow(record.address, record.kind);
    else if (record.what === 'actor.saved') this.#follow(record.address, (record.state as SavedActor).kind);
    this.#replay.handleRecord(record);
    const actor = receiverOf(record);
    const log = this.#logs.get(actor);
    if (log === undefined) return;
    for (const activity of log.update(activitiesOf(this.#replay.replayers.get(actor)?.actor), record.clockMs))
      this.#changes.push({ actor, activity });
  }

  /** Returns what has changed since the last call. */
  take(): readonly ChangedActivity[] {
    const changes = this.#changes;
    if (changes.length > 0) this.#changes = [];
    return changes;
  }

  #follow(address: string, kind: string): void {
    if (this.#kinds.has(kind) && !this.#logs.has(address)) this.#logs.set(address, new ActivityLog(this.#startMs));
  }
}
