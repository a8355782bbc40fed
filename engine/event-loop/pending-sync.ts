/** The running sync of a simulated disk: its duration, and the notification of its end. */

import type { ActorSlot } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { type Envelope, makeSystemEnvelope } from '../core/envelope.ts';
import type { ScheduledTask } from '../core/queued-event.ts';
import type { SimulatedDisk } from '../disk/disk.ts';
import type { DiskSyncer } from '../disk/folder-syncer.ts';

/** A sync that waits in the event queue for its end. */
export class PendingSync implements ScheduledTask {
  private readonly core: EngineCore;
  private readonly slot: ActorSlot;
  private readonly disk: SimulatedDisk;
  private readonly number: number;
  private readonly causeFrom: string;
  private readonly causeSeq: number;
  private dueUs = 0;
  private isOver = false;
  /** Blocks the run until the real sync has ended. */
  private holding: { release: () => void } | undefined;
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
    this.#wait(this.#endUs());
    if (this.slot.folderSyncer !== undefined) this.#beginReal(this.slot.folderSyncer);
  }

  /**
   * Ends the sync earlier if the disk has become faster: as soon as one that begins now. A disk that stalled recovers
   * so.
   */
  reschedule(): void {
    const core = this.core;
    const disk = this.disk;
    const holding = this.holding;
    const endUs = this.#endUs();
    if (this.isOver || disk.syncCount !== this.number || endUs >= this.dueUs) return;
    // The entry for the later end stays in the queue and will find the sync over.
    this.#wait(endUs);
    if (holding === undefined) return;
    this.holding = core.hold(endUs);
    holding.release();
  }

  /** Returns when a sync that begins now will end. */
  #endUs(): number {
    return this.core.nowUs + Math.round((this.slot.machine?.disk.fsyncMs ?? 1) * 1000);
  }

  #wait(untilUs: number): void {
    const core = this.core;
    const slot = this.slot;
    this.dueUs = untilUs;
    core.queue.push(untilUs, slot, ++slot.queueOrder, this, slot);
  }

  /** Starts the real sync. It takes another time than the simulated one, at whose end the run waits for it. */
  #beginReal(syncer: DiskSyncer): void {
    const core = this.core;
    const slot = this.slot;
    const disk = this.disk;
    const run = this.number;
    const dueUs = this.dueUs;
    const files = disk.flushing();
    if (syncer.isNeededFor?.(files) === false) return;
    if (!core.canWait) {
      this.realFailure = syncer.syncNow(files);
      return;
    }
    this.holding = core.hold(dueUs);
    syncer.begin(files, (failure) => {
      // An input from outside, like everything the real world does. It is recorded only if the sync fails.
      if (failure !== undefined) core.recordInput({ do: 'failSync', args: [slot.address, run, failure] });
      this.realFailure = failure;
      this.holding?.release();
      this.holding = undefined;
    });
  }

  fire(): void {
    const core = this.core;
    const slot = this.slot;
    const disk = this.disk;
    if (this.isOver || disk.syncCount !== this.number) return;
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
