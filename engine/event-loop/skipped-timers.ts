/** The periodic timers that fast-forwarding skips, and what brings each back at its phase. Times are in µs. */

import type { Question, Repetition } from '../../protocol/fast-forward.ts';
import type { ActorInstance } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { type MachineProcessor, processorOf } from '../core/machine-processor.ts';
import type { Timer } from '../core/queued-event.ts';
import type { ControlGroup } from '../processor/control-group.ts';

/** A timer that is left out is put off by this long. It stays in the queue, so that its actor can cancel it as usual. */
export const farUs = 2 ** 50;

/** For how long a question has the same answer, and the processor time that each answer takes. */
interface Forecast {
  readonly forMs: number;
  readonly workMs: number;
  readonly group: ControlGroup | undefined;
}

const noQuestion: Forecast = { forMs: farUs, workMs: 0, group: undefined };

/** A skipped timer, its phase, and how often it is skipped at most. */
interface SkippedTimer {
  readonly timer: Timer;
  readonly dueUs: number;
  readonly everyUs: number;
  readonly periods: number;
  readonly forecast: Forecast;
}

/** The skipped timers of one period of fast-forwarding. */
export class SkippedTimers {
  private readonly core: EngineCore;
  private readonly skipped = new Map<ActorInstance, SkippedTimer[]>();
  /** The actors whose questions pass an actor or need a processor. */
  private readonly askers = new Map<ActorInstance | MachineProcessor, Set<ActorInstance>>();

  constructor(core: EngineCore) {
    this.core = core;
  }

  /** Skips a timer that has come due, if it has a repetition that changes nothing. Returns whether it does. */
  add(timer: Timer, instance: ActorInstance, repetition: Repetition | undefined): boolean {
    const { core } = this;
    const timers = this.skipped.get(instance) ?? [];
    const before = timers.findIndex((one) => one.timer === timer);
    if (before >= 0) this.#countWork(timers.splice(before, 1)[0] as SkippedTimer);
    if (repetition === undefined) return false;
    const forecast = repetition.asks === undefined ? noQuestion : this.#forecast(instance, repetition.asks);
    if (forecast === undefined) return false;
    const everyUs = Math.ceil(repetition.everyMs * 1000);
    const periods = Math.ceil(Math.min((repetition.forMs ?? farUs) * 1000, forecast.forMs * 1000, farUs) / everyUs);
    if (!(periods > 0 && everyUs > 0)) return false;
    timers.push({ timer, dueUs: core.nowUs, everyUs, periods, forecast });
    this.skipped.set(instance, timers);
    core.schedule(timer, core.nowUs + periods * everyUs, instance.slot);
    return true;
  }

  /** Follows a question to the actor that would answer it. Returns undefined if it has to be asked. */
  #forecast(asker: ActorInstance, { to, message, withinMs }: Question): Forecast | undefined {
    const { core } = this;
    const processor = processorOf(core, asker.slot.machine);
    if (processor.isBusy) return undefined;
    this.askers.getOrInsertComputed(processor, () => new Set()).add(asker);
    for (let hop = core.slotOf(to).instance; hop !== undefined;) {
      this.askers.getOrInsertComputed(hop, () => new Set()).add(asker);
      const { definition, state, self, chart } = hop;
      const next = definition.nextHop?.(state, message);
      if (next === undefined) {
        const answer = definition.fastForward?.answers?.(self, { to, message, withinMs }, chart.value(hop));
        return answer && { forMs: answer.forMs, workMs: answer.workMs, group: hop.controlGroup };
      }
      hop = core.slotOf(next).instance;
    }
    return undefined;
  }

  /** Brings back the timers that depend on an actor, before it is stepped or when it ends. */
  handleChange(instance: ActorInstance): void {
    this.#bringBack(instance);
    this.#bringBackAskers(instance);
  }

  /** Brings back the timers that need a processor if it has become busy, or before its use is measured. */
  handleProcessor(processor: MachineProcessor, isMeasured: boolean): void {
    if (this.askers.has(processor) && (isMeasured || processor.isBusy)) this.#bringBackAskers(processor);
  }

  /** Returns the processor time of skipped timers that is not counted yet. */
  uncountedMs(processor: MachineProcessor): number {
    let sumMs = 0;
    for (const asker of this.askers.get(processor) ?? [])
      for (const one of this.skipped.get(asker) ?? []) sumMs += this.#workMs(one);
    return sumMs;
  }

  bringBackAll(): void {
    for (const instance of this.skipped.keys()) this.#bringBack(instance);
  }

  #bringBackAskers(of: ActorInstance | MachineProcessor): void {
    const askers = this.askers.get(of);
    if (askers === undefined) return;
    this.askers.delete(of);
    for (const asker of askers) this.#bringBack(asker);
  }

  /** Brings back the timers of an actor, each for the next time at which it would have fired. */
  #bringBack(instance: ActorInstance): void {
    const timers = this.skipped.get(instance);
    if (timers === undefined) return;
    this.skipped.delete(instance);
    const { core } = this;
    const { nowUs, queue } = core;
    for (const one of timers) {
      this.#countWork(one);
      const { timer, dueUs, everyUs } = one;
      const nextUs = nowUs + everyUs - ((nowUs - dueUs) % everyUs);
      if (timer.handle < 0 || nextUs >= queue.timeOf(timer.handle)) continue;
      core.cancel(timer);
      core.schedule(timer, nextUs, instance.slot);
    }
  }

  #countWork(skipped: SkippedTimer): void {
    const { group } = skipped.forecast;
    if (group !== undefined) group.usedMs += this.#workMs(skipped);
  }

  #workMs({ dueUs, everyUs, periods, forecast }: SkippedTimer): number {
    return forecast.workMs * Math.min(periods, Math.floor((this.core.nowUs - dueUs) / everyUs) + 1);
  }
}
