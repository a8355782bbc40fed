/**
 * The transmission of a message to its receiver: faults and the actors on its way delay it or stop it, and TCP sends it
 * again.
 *
 * A way is straight, or leads over other addresses (`via`). The message is one event in both cases, on arrival.
 */

import { dropReasons } from '../../protocol/trace/drop-reasons.ts';
import type { ActorSlot, AddressLink } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { type Envelope, SEND } from '../core/envelope.ts';
import type { FakeAnswer, Judgement, MessageDelay } from '../core/faults.ts';
import type { ScheduledTask } from '../core/queued-event.ts';
import { judgePart } from './judged-parts.ts';
import { drawLatency, isGone, linkTo, queueInOrder, queueOutOfOrder, routeOf } from './links.ts';
import { logDropped } from './message-log.ts';
import { endStall, handleDelay, handleLoss, isInTurn } from './tcp.ts';

/** Returns whether every actor on a message's way is alive and awake, and no lost message of its connection is before it. */
export function isWayFree(core: EngineCore, slot: ActorSlot, link: AddressLink, envelope: Envelope): boolean {
  if (core.hasPaused || link.stalled !== undefined) return false;
  return routeOf(core, slot, link, envelope)?.isWhole ?? true;
}

/** Loses a message where it would have arrived. If TCP carries it, it is sent again. */
export function loseOnArrival(core: EngineCore, envelope: Envelope, receiver: ActorSlot, reason: string): void {
  const sender = core.slotOf(envelope.from);
  if (envelope.role !== SEND || envelope.options?.resends === undefined) logDropped(core, envelope, receiver, reason);
  else new Transmission(core, sender, linkTo(core, sender, receiver.address), envelope).lose(reason);
}

/** When a message arrives, as far as it is known. */
interface Arrival {
  atUs: number;
  /** Later messages of its link do not wait for it. */
  isOvertaken: boolean;
  /** ms after which it arrives again. */
  duplicatesAfterMs: readonly number[];
}

/** Gives the sender of a request the answer of a fault. */
type AnswerSender = (core: EngineCore, request: Envelope, receiver: ActorSlot, answer: FakeAnswer) => void;

/** A message at the n-th address of its way, from where it goes on; the 0th is its sender's. */
export class Transmission implements ScheduledTask {
  private readonly core: EngineCore;
  readonly slot: ActorSlot;
  readonly link: AddressLink;
  readonly envelope: Envelope;
  private readonly place: number;
  /** Whether TCP sends it again. */
  private readonly isAgain: boolean;

  constructor(core: EngineCore, slot: ActorSlot, link: AddressLink, envelope: Envelope, place = 0, isAgain = false) {
    this.core = core;
    this.slot = slot;
    this.link = link;
    this.envelope = envelope;
    this.place = place;
    this.isAgain = isAgain;
  }

  /** Goes on after the pause of an actor on the way. */
  fire(): void {
    this.goOn(0);
  }

  /**
   * Goes on as far as faults and the actors on the way let it pass. `latencyUs` is that of the rest of the way.
   *
   * `answer` is called if a fault answers in place of the receiver.
   */
  goOn(latencyUs: number, answer?: AnswerSender): void {
    this.#travel(this.place, { atUs: this.core.nowUs + latencyUs, isOvertaken: false, duplicatesAfterMs: [] }, answer);
  }

  #travel(start: number, arrival: Arrival, answer: AnswerSender | undefined): void {
    const core = this.core;
    const hops = routeOf(core, this.slot, this.link, this.envelope)?.hops ?? [];
    for (let place = start; place <= hops.length; place++) {
      const from = place === 0 ? this.slot : (hops[place - 1] as ActorSlot);
      if (place > 0 && this.#isKeptBy(from, place, arrival.atUs)) return;
      if (!core.faults.isActive) continue;
      const part = { place, from, to: hops[place] ?? this.link.to };
      if (!this.#passes(judgePart(core, this.slot, this.envelope, part, this.isAgain), place, arrival, answer)) return;
    }
    this.#arrive(arrival);
  }

  /** Does what the faults have decided on one part of the way. Returns whether the message goes on now. */
  #passes(judgement: Judgement, place: number, arrival: Arrival, answer: AnswerSender | undefined): boolean {
    if (judgement === undefined) return true;
    if (typeof judgement === 'string') this.lose(judgement === 'drop' ? dropReasons.fault : dropReasons.corrupt);
    else if ('answer' in judgement) answer?.(this.core, this.envelope, this.link.to, judgement);
    else if ('whenDecided' in judgement)
      judgement.whenDecided((decided) => {
        // A copy, since a saved run may get here several times.
        const later = { ...arrival, atUs: Math.max(arrival.atUs, this.core.nowUs) };
        if (this.#passes(decided, place, later, answer)) this.#travel(place + 1, later, answer);
      });
    else {
      this.#delay(arrival, judgement);
      return true;
    }
    return false;
  }

  /** Returns another message on the same link. */
  with(envelope: Envelope): Transmission {
    return new Transmission(this.core, this.slot, this.link, envelope);
  }

  /** Sends the message once more. */
  sendAgain(): void {
    const core = this.core;
    const { slot, link, envelope } = this;
    new Transmission(core, slot, link, envelope, 0, true).goOn(drawLatency(core, slot, link, envelope));
  }

  /** Loses the message. Its sender is not told, but TCP sends it again. */
  lose(reason: string): void {
    logDropped(this.core, this.envelope, this.link.to, reason);
    if (this.envelope.options?.resends !== undefined) handleLoss(this.core, this);
  }

  /** Returns whether an actor on the way stops the message, because it has ended, or keeps it until its pause is over. */
  #isKeptBy(hop: ActorSlot, place: number, atUs: number): boolean {
    const core = this.core;
    if (isGone(core, hop)) {
      this.lose(dropReasons.noHop + hop.address);
      return true;
    }
    if ((hop.instance?.root.pausedUntilUs ?? 0) <= atUs) return false;
    // The kernel answers a handshake also for a process that is paused.
    if (place === 1 && this.envelope.options?.resends === 'opening' && hop.machine === this.slot.machine) return false;
    const rest = new Transmission(core, this.slot, this.link, this.envelope, place, this.isAgain);
    core.queue.push(atUs, this.slot, ++this.slot.queueOrder, rest, hop);
    return true;
  }

  #delay(arrival: Arrival, { delayMs, queuedMs, isOvertaken, duplicatesAfterMs }: MessageDelay): void {
    const isByTcp = this.envelope.options?.resends !== undefined;
    // TCP throws duplicates away, and a late message holds up only its own connection.
    if (!isByTcp && duplicatesAfterMs.length > 0) arrival.duplicatesAfterMs = duplicatesAfterMs;
    if (isOvertaken !== undefined) arrival.isOvertaken ||= isByTcp || isOvertaken;
    arrival.atUs += Math.round((delayMs + queuedMs) * 1000);
  }

  #arrive({ atUs, isOvertaken, duplicatesAfterMs }: Arrival): void {
    const core = this.core;
    const { slot, link, envelope } = this;
    if (!isInTurn(core, this, atUs)) return;
    if (isOvertaken && envelope.options?.connection !== undefined) {
      handleDelay(core, this, new Transmission(core, slot, link, envelope, Number.POSITIVE_INFINITY), atUs);
      return;
    }
    if (isOvertaken) queueOutOfOrder(core, slot, link, envelope, atUs);
    else queueInOrder(core, slot, link, envelope, atUs);
    endStall(core, this, atUs);
    const firstUs = isOvertaken ? atUs : link.lastArrivalUs;
    for (const afterMs of duplicatesAfterMs) queueOutOfOrder(core, slot, link, envelope, firstUs + afterMs * 1000);
  }
}
