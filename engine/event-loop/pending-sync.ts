/** The running sync of a simulated disk: its duration, and the notification of its end. */

import type { ActorSlot } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { type Envelope, makeSystemEnvelope } from '../core/envelope.ts';
import type { ScheduledTask } from '../core/queued-event.ts';
import type { SimulatedDisk } from '../disk/disk.ts';
import type { DiskSyncer } from '../disk/folder-syncer.ts';
import { RealSync } from './real-sync.ts';

/** Lets no sync of an actor's disk end before a time (µs), in place of the time set before. This is an input. */
export function stallDisk(core: EngineCore, slot: ActorSlot, untilUs: number): void {
  core.recordInput({ do: 'stallDisk', args: [slot.address, untilUs] });
  core.stalledDisks.set(slot, untilUs);
  slot.pendingSync?.retry();
}

/** A sync that waits in the event queue for its end. */
export class PendingSync implements ScheduledTask {
  private readonly core: EngineCore;
  private readonly slot: ActorSlot;
  private readonly disk: SimulatedDisk;
  private readonly number: number;
  private readonly causeFrom: string;
  private readonly causeSeq: number;
  dueUs = 0;
  /** Whether it was due while the disk was stalled. */
  private isOverdue = false;
  private isOver = false;
  private real: RealSync | undefined;
  /** The error message of the real disk, if it failed. */
  private realFailure: string | undefined;

  constructor(core: EngineCore, slot: ActorSlot, disk: SimulatedDisk) {
    this.core = core;
    this.slot = slot;
    this.disk = disk;
    this.number = disk.syncCount;
    this.causeFrom = core.causeFrom;
    this.causeSeq = core.causeSeq;
  }

  begin(): void {
    this.dueUs = this.#endUs();
    this.#wait(this.dueUs);
    if (this.slot.folderSyncer !== undefined) this.#beginReal(this.slot.folderSyncer);
  }

  /**
   * Ends the sync earlier if the disk has become faster: as soon as one that begins now. A disk that stalled recovers
   * so.
   */
  reschedule(): void {
    const endUs = this.#endUs();
    if (!this.isAwaited || endUs >= this.dueUs) return;
    // The entry for the later end stays in the queue and will find the sync over.
    this.dueUs = endUs;
    this.#wait(endUs);
    this.real?.moveHold();
  }

  /** Ends an overdue sync now, unless the disk is still stalled. */
  retry(): void {
    if (this.isAwaited && this.isOverdue) this.#wait(this.core.nowUs);
  }

  get isAwaited(): boolean {
    return !this.isOver && this.disk.syncCount === this.number;
  }

  stallUntil(us: number): void {
    stallDisk(this.core, this.slot, us);
  }

  /** Returns when a sync that begins now will end. */
  #endUs(): number {
    return this.core.nowUs + Math.round((this.slot.machine?.disk.fsyncMs ?? 1) * 1000);
  }

  #wait(untilUs: number): void {
    const core = this.core;
    const slot = this.slot;
    core.queue.push(untilUs, slot, ++slot.queueOrder, this, slot);
  }

  /** Starts the real sync. The simulated one never ends before it. */
  #beginReal(syncer: DiskSyncer): void {
    const core = this.core;
    const slot = this.slot;
    const disk = this.disk;
    const run = this.number;
    const files = disk.flushing();
    if (syncer.isNeededFor?.(files) === false) return;
    if (!core.pacer?.isRunning) {
      this.realFailure = syncer.syncNow(files);
      return;
    }
    this.real = new RealSync(core, core.pacer, this);
    syncer.begin(files, (failure) => {
      if (failure !== undefined) core.recordInput({ do: 'failSync', args: [slot.address, run, failure] });
      this.realFailure = failure;
      this.real?.end();
      this.real = undefined;
    });
  }

  fire(): void {
    const core = this.core;
    const slot = this.slot;
    const disk = this.disk;
    if (!this.isAwaited) return;
    const stalledUntilUs = core.stalledDisks.get(slot) ?? 0;
    if (core.nowUs < stalledUntilUs) {
      this.isOverdue = true;
      this.#wait(stalledUntilUs);
      return;
    }
    this.isOver = true;
    const failure = slot.machine?.disk.failure ?? this.realFailure ?? slot.syncFailures?.get(this.number);
    core.setCause(this.causeFrom, this.causeSeq);
    for (const { place, note } of disk.finishSync(failure === undefined)) {
      // An actor that gave no note does not wait for the sync: it is notified only of a failure.
      if (note !== undefined || failure !== undefined) core.enqueueLocal(this.#makeNotice(failure, place, note), slot);
    }
  }

  #makeNotice(failure: string | undefined, place: number, note: unknown): Envelope {
    const { address } = this.slot;
    const causeFrom = this.causeFrom;
    const causeSeq = this.causeSeq;
    const core = this.core;
    return makeSystemEnvelope({
      type: failure === undefined ? 'disk.synced' : 'disk.failed',
      body: failure === undefined ? undefined : { message: failure },
      from: address,
      to: address,
      causeFrom,
      causeSeq,
      atMs: core.nowMs,
      place,
      note,
    });
  }
}
