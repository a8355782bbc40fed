/** TCP as Linux has it: a lost message is sent again, and the later ones of its connection wait behind it. */

import { synResendSeconds } from '../../protocol/message.ts';
import type { SendFailed } from '../../protocol/messages/system.ts';
import type { ActorSlot, AddressLink, StalledConnection } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { type Envelope, makeSystemEnvelope } from '../core/envelope.ts';
import type { ScheduledTask } from '../core/queued-event.ts';
import { queueInOrder } from './links.ts';
import { logDropped } from './message-log.ts';
import type { Transmission } from './transmission.ts';

/**
 * s from the first sending to each other one; at the last of them the kernel gives up.
 *
 * `data`: a tail loss probe, then TCP_RTO_MIN, doubled up to TCP_RTO_MAX, and tcp_retries2.
 */
const sendings: Readonly<Record<'opening' | 'data', readonly number[]>> = {
  opening: synResendSeconds,
  data: [
    ...[0.2, 0.4, 0.8, 1.6, 3.2, 6.4, 12.8, 25.6, 51.2, 102.4, 204.8],
    ...[324.8, 444.8, 564.8, 684.8, 804.8, 924.8],
  ],
};

/** Linux gives up a connection when nothing was confirmed for this long (`net.ipv4.tcp_retries2`). */
export const tcpTimeoutMs = 924_600;

/** Sends a message again, which the kernel does even if the sender is paused. */
class Resending implements ScheduledTask {
  readonly isOfKernel = true;
  private readonly core: EngineCore;
  private readonly lost: Transmission;
  private readonly isLast: boolean;
  /** The boot of the sender's machine. After a power loss, its kernel has forgotten the message. */
  private readonly boots: number | undefined;

  constructor(core: EngineCore, lost: Transmission, isLast: boolean) {
    this.core = core;
    this.lost = lost;
    this.isLast = isLast;
    this.boots = lost.slot.machine?.boots;
  }

  fire(): void {
    const { slot } = this.lost;
    const stalled = stalledBehind(this.lost);
    if (stalled !== undefined) stalled.handle = -1;
    if (slot.machine?.boots !== this.boots || slot.machine?.isUp === false) this.#end('its sender has lost power');
    else if (this.isLast) this.#end(undefined);
    else this.lost.sendAgain();
  }

  /** Ends the connection of the message. The sender is told, unless its machine has lost power. */
  #end(whyForgotten: string | undefined): void {
    const core = this.core;
    const { slot, link, envelope } = this.lost;
    const waiting = stalledBehind(this.lost)?.waiting ?? [];
    clearStalled(link, envelope);
    for (const unsent of [envelope, ...waiting.map(({ envelope }) => envelope)]) {
      const { to, type, body, seq } = unsent;
      if (whyForgotten !== undefined) logDropped(core, unsent, link.to, whyForgotten);
      else reportFailure(core, slot, seq, { to, type, body, reason: 'timeout' });
    }
  }
}

/** Has a lost message sent again when its time comes. A later one of its connection waits until the first has arrived. */
export function handleLoss(core: EngineCore, lost: Transmission): void {
  const { envelope } = lost;
  const stalled = stalledBehind(lost);
  if (stalled !== undefined && stalled.head !== envelope) {
    stalled.waiting.push({ envelope, arrivesUs: Number.POSITIVE_INFINITY });
    return;
  }
  const sinceUs = stalled?.sinceUs ?? Math.round((envelope.sentAt - core.settings.epochMs) * 1000);
  const times = sendings[envelope.options?.resends ?? 'data'];
  const next = times.findIndex((seconds) => sinceUs + seconds * 1e6 > core.nowUs);
  const atUs = next < 0 ? core.nowUs : sinceUs + (times[next] as number) * 1e6;
  stall(core, lost, { sinceUs, waiting: stalled?.waiting ?? [] }, atUs, next < 0 || next === times.length - 1);
}

/** Lets the connection of a message wait until the kernel has sent it again, at a time (µs). */
function stall(
  core: EngineCore,
  lost: Transmission,
  { sinceUs, waiting }: Pick<StalledConnection, 'sinceUs' | 'waiting'>,
  atUs: number,
  isLast: boolean,
): void {
  const { slot, link, envelope } = lost;
  const next = new Resending(core, lost, isLast);
  const handle = core.queue.push(Math.round(atUs), slot, ++slot.queueOrder, next, slot);
  setStalled(link, { head: envelope, sinceUs, handle, next, waiting });
}

/** Lets the connection of a message wait until the rest of its transmission, which a fault delays to a time (µs). */
export function handleDelay(core: EngineCore, delayed: Transmission, rest: ScheduledTask, atUs: number): void {
  const { slot, link, envelope } = delayed;
  core.queue.push(atUs, slot, ++slot.queueOrder, rest, link.to);
  const waiting = stalledBehind(delayed)?.waiting ?? [];
  setStalled(link, { head: envelope, sinceUs: core.nowUs, handle: -1, next: rest, waiting });
}

function setStalled(link: AddressLink, stalled: StalledConnection): void {
  const connection = stalled.head.options?.connection;
  if (connection === undefined) return;
  link.stalled ??= new Map();
  link.stalled.set(connection, stalled);
}

function clearStalled(link: AddressLink, { options }: Envelope): void {
  link.stalled?.delete(options?.connection ?? '');
  if (link.stalled?.size === 0) link.stalled = undefined;
}

/**
 * Returns whether a message that arrives at a time (µs) can be delivered then. If an earlier one of its connection is
 * lost, it waits. Its confirmation shows the gap, so that the kernel sends the lost one again at once (RACK).
 */
export function isInTurn(core: EngineCore, transmission: Transmission, atUs: number): boolean {
  const stalled = stalledBehind(transmission);
  if (stalled === undefined || stalled.head === transmission.envelope) return true;
  stalled.waiting.push({ envelope: transmission.envelope, arrivesUs: atUs });
  const confirmedUs = 2 * atUs - core.nowUs;
  if (stalled.handle < 0 || core.queue.timeOf(stalled.handle) <= confirmedUs) return false;
  const { slot } = transmission;
  core.queue.cancel(stalled.handle);
  stalled.handle = core.queue.push(confirmedUs, slot, ++slot.queueOrder, stalled.next, slot);
  return false;
}

/** Lets a connection go on when its lost message arrives, at a time (µs). The next lost one is sent again soon after. */
export function endStall(core: EngineCore, arrived: Transmission, atUs: number): void {
  const stalled = stalledBehind(arrived);
  if (stalled === undefined) return;
  const { slot, link } = arrived;
  clearStalled(link, arrived.envelope);
  const lost = stalled.waiting.findIndex(({ arrivesUs }) => arrivesUs === Number.POSITIVE_INFINITY);
  const ready = lost < 0 ? stalled.waiting : stalled.waiting.slice(0, lost);
  for (const { envelope, arrivesUs } of ready) queueInOrder(core, slot, link, envelope, Math.max(atUs, arrivesUs));
  const next = stalled.waiting[lost];
  if (next === undefined) return;
  const rest = { sinceUs: core.nowUs, waiting: stalled.waiting.slice(lost + 1) };
  stall(core, arrived.with(next.envelope), rest, 2 * atUs - core.nowUs, false);
}

function stalledBehind({ link, envelope }: Transmission): StalledConnection | undefined {
  return link.stalled?.get(envelope.options?.connection ?? '');
}

/** Tells the sender that TCP could not deliver a message, unless it has ended since. */
export function reportFailure(core: EngineCore, slot: ActorSlot, seq: number, body: SendFailed['body']): void {
  const { address, instance } = slot;
  if (instance === undefined || seq <= instance.lastSeqBefore) return;
  const notice = { type: 'send.failed', body, from: body.to, to: address, causeFrom: address, causeSeq: seq };
  core.enqueueLocal(makeSystemEnvelope({ ...notice, atMs: core.nowMs }), slot);
}
