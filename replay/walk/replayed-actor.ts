/** One actor of a trace as it was at any position: replayed alone up to there, from the nearest saved state. */

import { ActivityLog } from '../../engine/activity-log.ts';
import type { IsolatedActor } from '../../engine/isolated-actor/isolated-actor.ts';
import { describeState } from '../../engine/statechart/state-name.ts';
import type { ActorSaved, TraceRecord } from '../../protocol/trace/records.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { bitsOf } from '../../trace/format/trace-index.ts';
import { activitiesOf } from '../actor/activities.ts';
import { isResumable, type OutputDifference } from '../actor/actor-replayer.ts';
import { TraceReplay } from '../actor/replay.ts';
import { type BlockChoice, type IndexedRecord, type RecordIndex, receiverOf } from './record-index.ts';

/** How many records lie between two snapshots; the distance doubles when there are too many snapshots. */
const snapshotInterval = 50_000;
const snapshotsMax = 16;
/** Records that concern all actors of a host or a machine. */
export const sharedBits = bitsOf(['host.begun', 'clocks.set', 'records.lost']);

/** Replays one actor to any position in the trace. */
export class ReplayedActor {
  readonly address: string;
  /** The first output that differs from the trace. The actor's state after it is a guess. */
  difference: OutputDifference | undefined;
  /** How many ms the clock of its host's engine is ahead of the common clock. */
  aheadMs = 0;
  readonly #records: RecordIndex;
  readonly #replay: TraceReplay;
  readonly #isChosen: BlockChoice;
  /** Snapshots to return to, in order of position. */
  #snapshots: IndexedRecord<ActorSaved>[] = [];
  #snapshotInterval = snapshotInterval;
  /** The position of the next snapshot. */
  #nextSnapshotAt = snapshotInterval;
  /** The position of the first record that was not replayed yet. */
  #next = 0;
  /** The position from which the actor was replayed to where it is now. */
  from = 0;
  /** The position at which it entered its present state; undefined where that was before `from`. */
  changedAt: number | undefined;
  #state: string | undefined;
  readonly #beginMs: number;
  /** What it works on where it is now, and what it has done since `from`. */
  activities: ActivityLog;

  constructor(address: string, records: RecordIndex, header: TraceHeader) {
    this.address = address;
    this.#records = records;
    this.#beginMs = header.epochMs;
    this.activities = new ActivityLog(header.epochMs);
    const hasRecordsOfActor = records.blocksOf(address);
    this.#isChosen = (block, i) => hasRecordsOfActor(block, i) || (block.kinds & sharedBits) !== 0;
    this.#replay = new TraceReplay(header, (other) => other === address, {
      pauseEnds: { has: (record) => records.pauseEnds.has(record) },
      onDifference: (difference) => {
        this.difference ??= difference;
      },
    });
  }

  /** Returns the actor as it was after all records before a position; undefined where it did not exist. */
  at(position: number): IsolatedActor | undefined {
    this.#startNear(position);
    return this.#replayTo(position);
  }

  /** Returns what it works on at a position, together with all that it has done since an earlier one. */
  activitiesSince(earlier: number, position: number): ActivityLog {
    if (this.from > earlier || this.#next < earlier || this.#next > position) this.#startNear(earlier);
    this.#replayTo(position);
    return this.activities;
  }

  #replayTo(position: number): IsolatedActor | undefined {
    // A snapshot shortly before this position makes the next steps back fast.
    this.#nextSnapshotAt = Math.max(this.#nextSnapshotAt, position - this.#snapshotInterval / 2);
    for (const next of this.#records.from(this.#next, this.#isChosen)) {
      if (next.position >= position) break;
      this.#replayRecord(next.position, next.record);
    }
    this.#next = position;
    return this.#isolatedActor;
  }

  /**
   * Replays from a position until the actor meets a condition. Returns the position of the record after which it does;
   * undefined where it never does.
   */
  seek(from: number, isWanted: (solo: IsolatedActor | undefined) => boolean): number | undefined {
    this.at(from);
    for (const { position, record } of this.#records.from(from, this.#isChosen)) {
      this.#replayRecord(position, record);
      if (isWanted(this.#isolatedActor)) return position;
    }
    return undefined;
  }

  /** Returns where the actor entered the state that it has at a position; undefined if that was before the trace. */
  since(position: number): number | undefined {
    this.at(position);
    while (this.changedAt === undefined && this.from > 0) this.at(this.from - 1);
    return this.changedAt;
  }

  #replayRecord(position: number, record: TraceRecord): void {
    if (position >= this.#nextSnapshotAt) this.#saveSnapshot(position);
    this.#replay.handleRecord(record);
    this.#next = position + 1;
    if (receiverOf(record) !== this.address) return;
    this.aheadMs = record.atMs - record.clockMs;
    this.#updateActivities(record.clockMs);
    const state = this.#isolatedActor && describeState(this.#isolatedActor.chart.value(this.#isolatedActor));
    if (state !== this.#state) this.changedAt = position;
    this.#state = state;
  }

  get #isolatedActor(): IsolatedActor | undefined {
    const actor = this.#replay.replayers.get(this.address)?.actor;
    return actor?.chartState === undefined ? undefined : actor;
  }

  /** Starts from the nearest saved state before a position, unless the actor is already closer. */
  #startNear(position: number): void {
    const isAhead = this.#next <= position;
    const nearest = this.#nearestSnapshot(position, isAhead ? this.#next : 0);
    if (nearest === undefined && isAhead) return;
    this.difference = undefined;
    this.#replayHostRecords(nearest?.position ?? 0);
    if (nearest === undefined) this.#replay.forget();
    else {
      this.#replay.resume(nearest.record);
      this.aheadMs = nearest.record.atMs - nearest.record.clockMs;
    }
    this.#next = nearest?.position ?? 0;
    this.from = this.#next;
    this.#nextSnapshotAt = this.#next + this.#snapshotInterval;
    this.#state = this.#isolatedActor && describeState(this.#isolatedActor.chart.value(this.#isolatedActor));
    this.changedAt = undefined;
    this.activities = new ActivityLog(this.#beginMs);
    if (nearest !== undefined) this.#updateActivities(nearest.record.clockMs);
  }

  #updateActivities(clockMs: number): void {
    this.activities.update(activitiesOf(this.#isolatedActor), clockMs);
  }

  /** Returns the last saved state between two positions, from the trace or from the snapshots. */
  #nearestSnapshot(before: number, after: number): IndexedRecord<ActorSaved> | undefined {
    const kept = this.#snapshots.findLast(({ position }) => position > after && position <= before);
    const least = Math.max(after, kept?.position ?? 0);
    const saved = new Set(this.#records.reader.index.saved.get(this.address));
    const mayHave: BlockChoice = (_, block) => saved.has(block);
    for (const { position, record } of this.#records.before(before, mayHave)) {
      if (position <= least) break;
      if (record.what === 'actor.saved' && record.address === this.address && isResumable(record))
        return { position: position, record };
    }
    return kept;
  }

  /** Replays the records that say which host ran with which seed, up to the position from which the actor starts. */
  #replayHostRecords(before: number): void {
    const bits = bitsOf(['host.begun']);
    for (const { position, record } of this.#records.from(0, ({ kinds }) => (kinds & bits) !== 0)) {
      if (position >= before) break;
      if (record.what === 'host.begun') this.#replay.handleRecord(record);
    }
  }

  /** Saves a snapshot of the actor, before it handles the record at a position. */
  #saveSnapshot(position: number): void {
    this.#nextSnapshotAt = position + this.#snapshotInterval;
    const player = this.#replay.replayers.get(this.address);
    if (player?.actor === undefined || this.#snapshots.some((kept) => kept.position === position)) return;
    const { actor, run } = player;
    const saved = actor.save();
    if (!isResumable({ state: saved })) return;
    const state = structuredClone(saved);
    const when = { atMs: actor.nowMs, clockMs: actor.nowMs - this.aheadMs, host: run.host };
    this.#snapshots.push({
      position: position,
      record: { what: 'actor.saved', address: this.address, state, ...when },
    });
    this.#snapshots.sort((a, b) => a.position - b.position);
    if (this.#snapshots.length <= snapshotsMax) return;
    // Every other snapshot is dropped, so that the rest still cover the whole trace.
    this.#snapshots = this.#snapshots.filter((_, i) => i % 2 === 0);
    this.#snapshotInterval *= 2;
  }
}
