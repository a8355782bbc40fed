/** The event loop: takes one event after the other from the queue and has it processed. */

import { checkServer } from '../bus/client-stream.ts';
import { checkAfterRequest, waitsForCheck } from '../bus/connection-health.ts';
import { retryRequest } from '../bus/requests.ts';
import { keepAlive } from '../bus/server-stream.ts';
import { LivelockError } from '../core/actor-failure.ts';
import type { ActorInstance, ActorSlot } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { Envelope } from '../core/envelope.ts';
import { ClientStream, ServerStream } from '../core/open-streams.ts';
import { PendingRequest } from '../core/pending-requests.ts';
import { type QueuedEvent, Timer } from '../core/queued-event.ts';
import { fireTimer, startActor } from './actor-step.ts';
import { BeforeEventHooks } from './before-event-hooks.ts';
import { deferIfPaused } from './deferred-events.ts';
import { deliver } from './delivery.ts';

/** How many of the last events before a livelock are counted by receiver. */
const tallyLength = 1000;

/** Processes events one by one. */
export class EventLoop {
  private readonly core: EngineCore;
  /** True while an event is processed: later ones wait until it is done. */
  isBusy = false;
  readonly beforeEventHooks = new BeforeEventHooks();
  private failure: unknown;

  /** Counts the events of the current instant. */
  private instant = 0;
  private readonly tallyFrom: number;
  /** The receivers of the last events of an instant that has nearly too many. */
  private readonly tally = new Map<string, number>();

  constructor(core: EngineCore) {
    this.core = core;
    this.tallyFrom = core.settings.eventsPerInstantMax - tallyLength;
  }

  /** Processes everything that is due until a time (µs), and advances to that time. */
  runTo(untilUs: number): void {
    const core = this.core;
    this.#assertNotFailed();
    this.instant = 0;
    while (core.queue.nextTime() <= untilUs) this.next();
    if (untilUs > core.nowUs) this.#setNow(untilUs);
  }

  /** Processes one event, unless a hook does something before it. Returns false when no event is left. */
  next(): boolean {
    const core = this.core;
    const { queue } = core;
    this.#assertNotFailed();
    if (this.beforeEventHooks.hasHooks && this.beforeEventHooks.runHooks(queue)) return true;
    if (!queue.pop()) return false;
    const event = queue.event as QueuedEvent;
    const slot = queue.receiver as ActorSlot;
    core.eventCount++;
    if (queue.time !== core.nowUs) this.#setNow(queue.time);
    else this.#countEvent(slot);
    if (core.hasPaused && deferIfPaused(core, event, slot)) return true;
    this.#process(event, slot);
    return true;
  }

  /** Processes what an input from outside has queued, such as the start of an actor or the notification of its end. */
  flush(): void {
    if (!this.isBusy && this.core.localEvents.length > 0) {
      this.#assertNotFailed();
      this.instant = 0;
      this.#process(undefined, undefined);
    }
    this.core.pacer?.hurry();
  }

  #process(event: QueuedEvent | undefined, slot: ActorSlot | undefined): void {
    const core = this.core;
    this.isBusy = true;
    try {
      if (event instanceof Envelope) deliver(core, event, slot as ActorSlot);
      else if (event !== undefined) processDue(core, event, slot as ActorSlot);
      if (core.localEvents.length > 0) this.#processLocal();
    } catch (error) {
      // After an event that was only partly processed the run cannot continue, whether an actor, a recorder or a fault
      // threw.
      this.failure ??= error;
      throw error;
    }
    this.isBusy = false;
    core.setCause('', 0);
  }

  #processLocal(): void {
    const core = this.core;
    const { localEvents, localReceivers } = core;
    for (let i = 0; i < localEvents.length; i++) {
      const event = localEvents[i] as (typeof localEvents)[number];
      const slot = localReceivers[i] as ActorSlot;
      this.#countEvent(slot);
      if (event instanceof Envelope) deliver(core, event, slot);
      else startActor(core, event);
    }
    clearKeepingCapacity(localEvents);
    clearKeepingCapacity(localReceivers);
  }

  #setNow(us: number): void {
    this.core.setNow(us);
    this.instant = 0;
  }

  /** Counts an event of the current instant. Fails when there are so many that time no longer seems to advance. */
  #countEvent(receiver: ActorSlot): void {
    if (++this.instant <= this.tallyFrom) return;
    const core = this.core;
    const tally = this.tally;
    const { address } = receiver;
    if (this.instant <= core.settings.eventsPerInstantMax) {
      tally.set(address, (tally.get(address) ?? 0) + 1);
      return;
    }
    const busiest = [...tally].sort((a, b) => b[1] - a[1]).slice(0, 5);
    const names = busiest.map(([name, count]) => `${name} (${count})`).join(', ');
    this.failure = new LivelockError(
      `the run is stuck at virtual time ${new Date(core.nowMs).toISOString()} (seed ${core.settings.seed}): ` +
        `${this.instant - 1} events at one instant; the last ${tallyLength} went to ${names}`,
    );
    throw this.failure;
  }

  #assertNotFailed(): void {
    if (this.failure !== undefined) throw this.failure;
  }
}

/** Processes what has come due at an actor, or a task of the engine itself. */
function processDue(core: EngineCore, event: Exclude<QueuedEvent, Envelope>, slot: ActorSlot): void {
  // What an actor has scheduled is cancelled when it ends, so the actor still lives.
  const instance = slot.instance as ActorInstance;
  if (core.fastForward?.leavesOut(event, instance)) return;
  if (event instanceof Timer) {
    if (!core.sharedRenewals?.leavesOut(event, instance)) fireTimer(core, instance, event);
  } else if (event instanceof PendingRequest) {
    checkAfterRequest(core, instance, event);
    retryRequest(core, instance, event);
  } else if (event instanceof ServerStream) keepAlive(core, instance, event);
  else if (event instanceof ClientStream) {
    if (!waitsForCheck(core, instance, event)) checkServer(core, instance, event);
  } else event.fire();
}

/**
 * Empties a list item by item, which keeps its capacity: it is filled again at once, and setting its length would free
 * the memory.
 */
function clearKeepingCapacity(list: unknown[]): void {
  while (list.length > 0) list.pop();
}
