/** The message bus in memory: sends each envelope to its receiver, which gets it after the latency of the link. */

import { deepFreeze } from '../../protocol/freeze.ts';
import type { SendOptions } from '../../protocol/message.ts';
import { dropReasons } from '../../protocol/trace/drop-reasons.ts';
import type { ActorInstance, ActorSlot, AddressLink } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import {
  CONTROL,
  Envelope,
  type EnvelopeRole,
  envelopeFromWire,
  PUBLISHED,
  REPLY,
  SEND,
  STREAM_MESSAGE,
  STREAM_OPEN,
} from '../core/envelope.ts';
import type { FakeAnswer, FakeMessage } from '../core/faults.ts';
import { serverFor } from './connection-routing.ts';
import { drawLatency, isWithinProcess, linkTo, queueInOrder } from './links.ts';
import { logDropped, logSent } from './message-log.ts';
import { chooseSubscriber, pickMember, resolveReceiver } from './queue-groups.ts';
import { skipHops } from './skipped-hops.ts';
import { streamEnd } from './stream-control.ts';
import { isWayFree, Transmission } from './transmission.ts';

/** Sends a message from an actor. */
export function sendMessage(
  core: EngineCore,
  instance: ActorInstance,
  to: string,
  type: string,
  body: unknown,
  role: EnvelopeRole,
  request: number,
  stream: number,
  place: number,
  options?: SendOptions,
): Envelope {
  const { slot } = instance;
  if (!instance.isLiving) throw new Error(`${instance.address} has ended: it cannot send "${type}" any more`);
  if (core.settings.isFreezing) deepFreeze(body);
  const { causeFrom, causeSeq, nowMs } = core;
  const { address } = slot;
  const envelope = new Envelope(
    type,
    body,
    address,
    to,
    ++slot.seq,
    causeFrom,
    causeSeq,
    nowMs,
    request,
    stream,
    place,
    role,
  );
  envelope.options = options;
  postEnvelope(core, slot, envelope);
  return envelope;
}

/** Sends a control message between the engines of two actors. No actor sees it, and the sender may have ended. */
export function sendControl(
  core: EngineCore,
  from: ActorSlot,
  to: string,
  type: string,
  stream: number,
  place: number,
  body: unknown,
  request = 0,
  options?: SendOptions,
): void {
  const { causeFrom, causeSeq, nowMs } = core;
  const { address } = from;
  const seq = ++from.seq;
  const envelope = new Envelope(
    type,
    body,
    address,
    to,
    seq,
    causeFrom,
    causeSeq,
    nowMs,
    request,
    stream,
    place,
    CONTROL,
  );
  envelope.options = options;
  postEnvelope(core, from, envelope);
}

/** Tells a client that its stream is refused, or ended after a number of messages. */
export function refuseStream(core: EngineCore, slot: ActorSlot, opening: Envelope, sentCount = 0): void {
  sendControl(core, slot, opening.from, streamEnd, opening.stream, sentCount, 'refused');
}

/** Sends an envelope to the actor at its address, or to one member of the group there. */
export function postEnvelope(core: EngineCore, slot: ActorSlot, envelope: Envelope): void {
  const link = linkTo(core, slot, envelope.to);
  logSent(core, slot, envelope, link);
  const { servers } = core;
  const isKept = envelope.to === servers?.subject && envelope.from === slot.address;
  const server = isKept ? serverFor(core, servers, slot, link) : undefined;
  if (server !== undefined) {
    transmit(core, slot, linkTo(core, slot, server), envelope);
    return;
  }
  if (link.to.instance === undefined && core.subscriptions.hasAny(link.to)) {
    const chosen = chooseSubscriber(core, slot, link);
    transmit(core, slot, chosen === undefined ? link : linkTo(core, slot, chosen.instance.address), envelope);
    return;
  }
  transmit(core, slot, link, envelope);
}

/**
 * Publishes a message to all subscribers of a subject: to every ordinary subscriber and to one member of each queue
 * group. If a group has members on several hosts, one on this host and one on another receive it.
 */
export function publishMessage(
  core: EngineCore,
  instance: ActorInstance,
  subject: string,
  type: string,
  body: unknown,
): void {
  const { slot } = instance;
  const { causeFrom, causeSeq, nowMs } = core;
  if (core.settings.isFreezing) deepFreeze(body);
  const { address } = slot;
  const envelope = new Envelope(
    type,
    body,
    address,
    subject,
    ++slot.seq,
    causeFrom,
    causeSeq,
    nowMs,
    0,
    0,
    0,
    PUBLISHED,
  );
  const link = linkTo(core, slot, subject);
  logSent(core, slot, envelope, link);
  if (link.to.instance !== undefined || link.to.isRemote) transmit(core, slot, link, envelope);
  // A subject below one of this host's addresses can have subscribers on other hosts too.
  if (!link.to.isRemote) core.settings.transport?.send(envelope);
  broadcast(core, slot, link, envelope);
}

/** Sends a message from outside the run, which arrives at the current time. */
export function injectMessage(core: EngineCore, from: string, to: string, type: string, body: unknown): void {
  const sender = core.slotOf(from);
  if (core.settings.isFreezing) deepFreeze(body);
  const envelope = new Envelope(type, body, from, to, ++sender.seq, '', 0, core.nowMs, 0, 0, 0, SEND);
  logSent(core, sender, envelope, linkTo(core, sender, to));
  core.queue.push(core.nowUs, sender, ++sender.queueOrder, envelope, resolveReceiver(core, sender, to));
}

/** Transmits a published message to all subscribers on this host. */
export function broadcast(core: EngineCore, slot: ActorSlot, link: AddressLink, envelope: Envelope): void {
  for (const { subscribers } of core.subscriptions.find(link.to)) {
    const queue = subscribers.filter((one) => one.isQueue);
    for (const one of subscribers) {
      if (!one.isQueue) transmit(core, slot, linkTo(core, slot, one.instance.address), envelope);
    }
    if (queue.length === 0) continue;
    const member = pickMember(core, slot, link, queue);
    transmit(core, slot, linkTo(core, slot, member.instance.address), envelope);
  }
}

/** Transmits an envelope on a link: at once within a process, over the transport to another host, else in time. */
function transmit(core: EngineCore, slot: ActorSlot, link: AddressLink, envelope: Envelope): void {
  const { to } = link;
  const { options } = envelope;
  if (isWithinProcess(slot, to) && options?.via === undefined) {
    core.enqueueLocal(envelope, to);
    return;
  }
  if (options?.skipsHops && skipHops(core, slot, link, envelope)) return;
  const isFree = !core.faults.isActive && (options === undefined || isWayFree(core, slot, link, envelope));
  // The real network adds its own latency. Messages that a fault has delayed go first.
  if (isFree && to.isRemote && link.lastArrivalUs < core.nowUs) {
    sendRemote(core, envelope, to);
    return;
  }
  const latencyUs = drawLatency(core, slot, link, envelope);
  if (isFree) queueInOrder(core, slot, link, envelope, core.nowUs + latencyUs);
  else transmitWithFaults(core, slot, link, envelope, latencyUs);
}

/** Hands an envelope to the transport. One for a group is addressed to its member, if that is chosen already. */
export function sendRemote({ settings }: EngineCore, envelope: Envelope, { address }: ActorSlot): void {
  settings.transport?.send(envelope.to === address ? envelope : envelopeFromWire({ ...envelope, to: address }));
}

/** Transmits an envelope as far as the faults let it pass, or answers it in the name of its receiver. */
export function transmitWithFaults(
  core: EngineCore,
  slot: ActorSlot,
  link: AddressLink,
  envelope: Envelope,
  latencyUs: number,
): void {
  new Transmission(core, slot, link, envelope).goOn(latencyUs, sendFakeAnswer);
}

/** Replies to a request, or refuses a stream, in the name of its receiver. */
export function sendFakeAnswer(
  core: EngineCore,
  opening: Envelope,
  receiver: ActorSlot,
  { answer, last }: FakeAnswer,
  reason: string = dropReasons.answered,
): void {
  const { from, seq, role } = opening;
  const { causeFrom, causeSeq } = core;
  logDropped(core, opening, receiver, reason);
  core.setCause(from, seq);
  if (role !== STREAM_OPEN) sendFake(core, opening, receiver, answer, REPLY);
  else {
    if (last !== undefined) sendFake(core, opening, receiver, last, STREAM_MESSAGE);
    refuseStream(core, receiver, opening, last === undefined ? 0 : 1);
  }
  core.setCause(causeFrom, causeSeq);
}

function sendFake(
  core: EngineCore,
  { from, seq, request, stream }: Envelope,
  sender: ActorSlot,
  { type, body }: FakeMessage,
  role: typeof REPLY | typeof STREAM_MESSAGE,
): void {
  const place = role === STREAM_MESSAGE ? 1 : 0;
  const { address } = sender;
  postEnvelope(
    core,
    sender,
    new Envelope(type, body, address, from, ++sender.seq, from, seq, core.nowMs, request, stream, place, role),
  );
}
