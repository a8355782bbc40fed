/**
 * Fast-forwarding: while nothing disturbs a run, what only repeats is left out.
 *
 *   off ── calm for some minutes, no fault lasts, all actors are idle ──► on
 *    ▲                                                                     │
 *    └───── any input, a process of a machine starts or ends, a message that the rule names, or an hour has passed
 *
 * It ends before the disturbance takes effect, and never looks ahead: it is the same whatever a story does later.
 */

import { delayOf, fastForwardLogs, type HeartbeatAges, longestSkipMs } from '../../protocol/fast-forward.ts';
import type { Message } from '../../protocol/message.ts';
import type { FastForwardSwitched } from '../../protocol/messages/system.ts';
import type { ActorInstance } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import type { EngineInput } from '../core/engine-input.ts';
import { makeSystemEnvelope } from '../core/envelope.ts';
import type { DisturbanceRule, FastForwardHooks } from '../core/fast-forward-hooks.ts';
import type { MachineProcessor } from '../core/machine-processor.ts';
import { healthyDisk } from '../core/machines.ts';
import { type CancellableTask, type QueuedEvent, Timer } from '../core/queued-event.ts';
import { type Random, splitRandom } from '../hash/random.ts';
import { deliver } from './delivery.ts';
import { LeftOutEvents, RenewalPeriods } from './left-out-events.ts';

/** µs after the start, a step or a fault. By then nodes that started together renew at different times. */
const settleUs = 300_000_000;
/** µs after what the run does by itself. By then silent streams and connections are closed. */
const shortSettleUs = 90_000_000;
/** µs for which heartbeats run after the longest time without them. Those after a disturbance are not measured either. */
const refreshUs = 30_000_000;
/** It begins at a random time within this many µs, so that the timers that stand still do so at any phase. */
const spreadUs = 10_000_000;

/** The switch. As a task it turns itself on, or off after the longest time. */
export class FastForward implements FastForwardHooks, CancellableTask {
  handle = -1;
  private readonly core: EngineCore;
  private readonly address: string;
  private readonly rule: DisturbanceRule;
  private readonly random: Random;
  /** Undefined while it is off. */
  private leftOut: LeftOutEvents | undefined;
  private readonly periods = new RenewalPeriods();
  private calmSinceUs = 0;
  private notBeforeUs = settleUs;
  /** Why it stays off for good. */
  private refusal: string | undefined;
  private readonly lastingFaults = new Set<unknown>();

  /** `address` is that of its log lines. */
  constructor(core: EngineCore, address: string, rule: DisturbanceRule) {
    this.core = core;
    this.address = address;
    this.rule = rule;
    const { low, high } = core.slotOf(address);
    this.random = splitRandom(core.seed, low, high, 0);
    this.#plan();
  }

  get isOn(): boolean {
    return this.leftOut !== undefined;
  }

  handleInput(input: EngineInput, isOfSetUp: boolean): void {
    if ('do' in input && input.do === 'tellFault') {
      const [, { id, is }] = input.args;
      if (is === 'begin') this.lastingFaults.add(id);
      else this.lastingFaults.delete(id);
    }
    if (isOfSetUp) this.#disturb('a machine or a process starts or ends');
    else this.#disturb('a step or a fault begins', settleUs);
  }

  handleSent(message: Message, sender: ActorInstance | undefined): void {
    if (sender === undefined || this.refusal !== undefined) return;
    const found = this.rule(message, { kind: sender.slot.kind, process: sender.root.slot.kind });
    if (found === undefined) return;
    const { why, forMs = shortSettleUs / 1000 } = found;
    this.#disturb(why, forMs * 1000);
    if (forMs !== Number.POSITIVE_INFINITY) return;
    // It is logged by the next event, since not all recorders are there during the set-up.
    this.refusal = why;
    this.core.cancel(this);
    this.core.schedule(this, this.core.nowUs, this.core.slotOf(this.address));
  }

  handleLife(instance: ActorInstance, isRoot: boolean): void {
    this.leftOut?.skipped.handleChange(instance);
    if (isRoot || instance.definition.fastForward?.isTold) this.#disturb(`${instance.address} starts or ends`);
    this.periods.forget(instance);
  }

  beforeStep(instance: ActorInstance): void {
    this.leftOut?.skipped.handleChange(instance);
  }

  handleProcessor(processor: MachineProcessor, isMeasured: boolean): void {
    this.leftOut?.skipped.handleProcessor(processor, isMeasured);
  }

  uncountedMs(processor: MachineProcessor): number {
    return this.leftOut?.skipped.uncountedMs(processor) ?? 0;
  }

  leavesOut(event: QueuedEvent, instance: ActorInstance): boolean {
    if (this.leftOut !== undefined) return this.leftOut.add(event, instance);
    const { nowUs } = this.core;
    if (event instanceof Timer && instance.definition.fastForward?.renews?.delay === delayOf(event.name))
      this.periods.record(instance, nowUs, this.lastingFaults.size > 0 ? nowUs : this.calmSinceUs + refreshUs);
    return false;
  }

  fire(): void {
    const { core } = this;
    this.handle = -1;
    if (this.refusal !== undefined) this.#log(fastForwardLogs.refused, { why: this.refusal });
    else if (this.leftOut !== undefined) this.#disturb('the Leases are renewed', refreshUs);
    else if (core.nowUs < this.notBeforeUs || !this.#isCalm()) this.#plan();
    else this.#begin();
  }

  /** Plans the next attempt to begin. */
  #plan(): void {
    const { core } = this;
    core.cancel(this);
    const atUs = Math.max(this.notBeforeUs, core.nowUs + spreadUs) + Math.floor(this.random.next() * spreadUs);
    // Certificates are checked with each message, from the time at which the first one ends or a clock is set.
    if (atUs < core.guardedFromUs) core.schedule(this, atUs, core.slotOf(this.address));
  }

  #isCalm(): boolean {
    const { faults, machines, slots, nowUs, guardedFromUs } = this.core;
    if (faults.isActive || this.lastingFaults.size > 0 || nowUs >= guardedFromUs - settleUs) return false;
    for (const { isUp, disk } of machines.values())
      if (!isUp || disk.failure !== undefined || disk.fsyncMs !== healthyDisk.fsyncMs) return false;
    const calmMs = (nowUs - this.calmSinceUs) / 1000;
    for (const { instance, isRoot } of slots.values()) {
      if (instance === undefined ? isRoot : instance.pausedUntilUs > nowUs) return false;
      if (instance?.definition.fastForward?.isIdle?.(instance.self, calmMs) === false) return false;
    }
    return true;
  }

  #begin(): void {
    const { core } = this;
    this.#log(fastForwardLogs.began, undefined);
    this.leftOut = new LeftOutEvents(core);
    core.schedule(
      this,
      Math.min(core.nowUs + longestSkipMs * 1000, core.guardedFromUs - settleUs),
      core.slotOf(this.address),
    );
    this.#tell(this.leftOut, { isOn: true, skippedMs: 0 });
  }

  #disturb(why: string, forUs = shortSettleUs): void {
    const { core, leftOut } = this;
    this.calmSinceUs = core.nowUs;
    this.notBeforeUs = Math.max(this.notBeforeUs, core.nowUs + forUs);
    if (leftOut === undefined) return;
    this.leftOut = undefined;
    const skippedMs = (core.nowUs - leftOut.sinceUs) / 1000;
    this.#log(fastForwardLogs.ended, { skippedMs, why });
    const heartbeats = leftOut.bringBackAll(this.periods);
    this.#plan();
    core.betweenSteps(() => this.#tell(leftOut, { isOn: false, skippedMs }, heartbeats));
  }

  /** Delivers at once: the fault that follows may end the receiver, or start another one at its address. */
  #tell({ told }: LeftOutEvents, change: FastForwardSwitched['body'], heartbeats?: HeartbeatAges): void {
    const { core } = this;
    const { causeFrom, causeSeq, nowMs } = core;
    for (const { isLiving, address, slot, definition } of told) {
      const body = heartbeats && definition.fastForward?.hearsHeartbeats ? { ...change, heartbeats } : change;
      const notice = { type: 'fast-forward.switched', body, from: address, to: address, causeFrom, causeSeq };
      if (isLiving) deliver(core, makeSystemEnvelope({ atMs: nowMs, ...notice }), slot);
    }
    core.setCause(causeFrom, causeSeq);
  }

  #log(message: string, fields: Record<string, unknown> | undefined): void {
    this.core.recorder?.logged?.(this.address, 'info', message, fields, this.core.nowMs);
  }
}
