/** The timers and keep-alives that one period of fast-forwarding leaves out, and how each comes back. Times are in µs. */

import { delayOf, type HeartbeatAges, type Renewal } from '../../protocol/fast-forward.ts';
import type { ActorInstance } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { type QueuedEvent, Timer } from '../core/queued-event.ts';
import { LeftOutStreams, recordLeftOutRead } from './left-out-streams.ts';
import { farUs, SkippedTimers } from './skipped-timers.ts';

/** The measured time from one renewal of an actor to the next: its timer starts when the request has been answered. */
export class RenewalPeriods {
  private readonly measured = new Map<ActorInstance, { lastUs: number; sumUs: number; count: number }>();

  /** Records a renewal. The period that it ends counts if it began after `fromUs`. */
  record(instance: ActorInstance, nowUs: number, fromUs: number): void {
    const one = this.measured.getOrInsertComputed(instance, () => ({ lastUs: 0, sumUs: 0, count: 0 }));
    if (one.lastUs > fromUs) {
      one.sumUs += nowUs - one.lastUs;
      one.count++;
    }
    one.lastUs = nowUs;
  }

  forget(instance: ActorInstance): void {
    this.measured.delete(instance);
  }

  meanUs(instance: ActorInstance): number | undefined {
    const one = this.measured.get(instance);
    return one?.count ? one.sumUs / one.count : undefined;
  }
}

/** What is left out since a time. */
export class LeftOutEvents {
  readonly sinceUs: number;
  readonly skipped: SkippedTimers;
  private readonly streams: LeftOutStreams;
  private readonly core: EngineCore;
  /** The actors that get `fast-forward.switched`. All that leave out heartbeats or serve streams of them are. */
  readonly told: readonly ActorInstance[];
  /** When each had last read from its connection. */
  private readonly lastReadsUs: readonly number[];

  constructor(core: EngineCore) {
    this.core = core;
    this.sinceUs = core.nowUs;
    this.skipped = new SkippedTimers(core);
    this.streams = new LeftOutStreams(core);
    this.told = [...core.slots.values()].flatMap(({ instance }) =>
      instance?.definition.fastForward?.isTold ? instance : [],
    );
    this.lastReadsUs = this.told.map(({ root }) => root.connection?.lastReadUs ?? 0);
  }

  /** Leaves out something that has come due, if it only repeats. Returns whether it does. */
  add(event: QueuedEvent, instance: ActorInstance): boolean {
    if (!(event instanceof Timer)) return this.streams.add(event, instance);
    const { core } = this;
    const repetitions = instance.definition.fastForward;
    if (repetitions === undefined) return false;
    const delay = delayOf(event.name);
    if (repetitions.renews?.delay !== delay && !repetitions.stops?.includes(delay))
      return this.skipped.add(event, instance, repetitions.skips?.[delay]?.(instance.self));
    core.schedule(event, core.nowUs + farUs, instance.slot);
    return true;
  }

  /** Brings back everything. Returns the heartbeats that would have been the last. */
  bringBackAll(periods: RenewalPeriods): HeartbeatAges {
    const skippedUs = this.core.nowUs - this.sinceUs;
    const heartbeats: Record<string, number> = {};
    this.skipped.bringBackAll();
    this.told.forEach((instance, i) => {
      const { renews, stops } = instance.definition.fastForward ?? {};
      for (const timer of instance.timers?.values() ?? []) {
        if (timer.handle < 0) continue;
        const delay = delayOf(timer.name);
        if (renews?.delay === delay) Object.assign(heartbeats, this.#renew(timer, instance, renews, periods));
        if (!stops?.includes(delay)) continue;
        this.#move(timer, this.#dueUs(timer) + skippedUs, instance);
        recordLeftOutRead(instance.root.connection, (this.lastReadsUs[i] as number) + skippedUs);
      }
    });
    this.streams.bringBackAll(
      this.told.filter(({ definition }) => definition.fastForward?.missedOn),
      heartbeats,
    );
    return heartbeats;
  }

  /** Brings back a renewal at its phase. Returns the actor's last heartbeats. */
  #renew(timer: Timer, instance: ActorInstance, renewal: Renewal<never>, periods: RenewalPeriods): HeartbeatAges {
    const { nowUs } = this.core;
    const self = instance.self as never;
    const everyUs = periods.meanUs(instance) ?? renewal.everyMs(self) * 1000;
    const dueUs = this.#dueUs(timer);
    const count = Math.max(0, Math.ceil((nowUs - dueUs) / everyUs));
    const nextUs = dueUs + Math.ceil(count * everyUs);
    this.#move(timer, nextUs, instance);
    const written = renewal.writes(self, Math.max(0, Math.round(nowUs - nextUs + everyUs)) / 1000);
    recordLeftOutRead(instance.root.connection, nowUs - Math.round(Math.min(...Object.values(written)) * 1000));
    return written;
  }

  /** Returns when a timer is due, or was when it was left out. */
  #dueUs({ handle }: Timer): number {
    return this.core.queue.timeOf(handle) % farUs;
  }

  #move(timer: Timer, dueUs: number, { slot }: ActorInstance): void {
    this.core.cancel(timer);
    this.core.schedule(timer, dueUs, slot);
  }
}
