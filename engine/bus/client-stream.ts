/** The client's side of a stream: it receives every message in order, or learns that some are missing. */

import type { StreamBroken } from '../../protocol/messages/system.ts';
import type { ActorInstance, ActorSlot } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { type Envelope, makeSystemEnvelope, STREAM_OPEN } from '../core/envelope.ts';
import { ClientStream } from '../core/open-streams.ts';
import { sendControl, sendMessage } from './bus.ts';
import { ejectMember } from './outlier-ejection.ts';
import {
  idleTimeoutUs,
  isSameProcess,
  keepAliveReply,
  openTimeoutUs,
  streamCancel,
  streamEnd,
} from './stream-control.ts';

/** Opens a stream and returns its number. */
export function openStream(
  core: EngineCore,
  instance: ActorInstance,
  to: string,
  type: string,
  body: unknown,
  note: unknown,
): number {
  const { slot } = instance;
  const stream = ++slot.lastRequestNumber;
  const { seq } = sendMessage(core, instance, to, type, body, STREAM_OPEN, 0, stream, 0);
  const clientStream = new ClientStream(stream, to, type, note, seq, slot.lastReceiver, core.nowUs);
  instance.clientStreams ??= new Map();
  instance.clientStreams.set(stream, clientStream);
  // Within one process there is no timeout for a silent server, since nothing is lost there.
  if (!isSameProcess(instance, core.slotOf(to))) scheduleCheck(core, slot, clientStream);
  return stream;
}

/** Schedules the check whether the server has been silent for too long. Its messages do not touch the schedule. */
function scheduleCheck(core: EngineCore, slot: ActorSlot, clientStream: ClientStream): void {
  core.schedule(clientStream, clientStream.lastReceivedUs + timeoutOf(clientStream), slot);
}

/** Continues the checks of a stream that were left out, unless it has ended. */
export function resumeCheck(core: EngineCore, instance: ActorInstance, clientStream: ClientStream): void {
  if (!instance.clientStreams?.has(clientStream.stream)) return;
  const dueUs = clientStream.lastReceivedUs + timeoutOf(clientStream);
  core.cancel(clientStream);
  core.schedule(clientStream, Math.max(dueUs, core.nowUs), instance.slot);
}

/** Gives up a server that has been silent for too long. */
export function checkServer(core: EngineCore, instance: ActorInstance, clientStream: ClientStream): void {
  clientStream.handle = -1;
  if (!isOverdue(core, clientStream)) {
    scheduleCheck(core, instance.slot, clientStream);
    return;
  }
  ejectMember(instance, clientStream.to, clientStream.receiver, core.nowUs);
  breakStream(core, instance, clientStream, 'silent');
}

/** Returns whether the server of a stream has been silent for too long. */
export function isOverdue({ nowUs }: EngineCore, clientStream: ClientStream): boolean {
  return nowUs - clientStream.lastReceivedUs >= timeoutOf(clientStream);
}

function timeoutOf({ server }: ClientStream): number {
  return server === '' ? openTimeoutUs : idleTimeoutUs;
}

/** Closes a stream from the client's side. */
export function closeStream(core: EngineCore, instance: ActorInstance, stream: number): void {
  const clientStream = instance.clientStreams?.get(stream);
  if (clientStream === undefined) return;
  removeClientStream(core, instance, clientStream);
  cancelAtServer(core, instance.slot, clientStream);
}

/** Handles a stream's next message. Returns false when the client must not see it. */
export function receiveStreamMessage(core: EngineCore, instance: ActorInstance, envelope: Envelope): boolean {
  const clientStream = instance.clientStreams?.get(envelope.stream);
  if (clientStream === undefined || !clientStream.isServedBy(envelope.from)) {
    cancelUnwantedStream(core, instance.slot, envelope);
    return false;
  }
  clientStream.lastReceivedUs = core.nowUs;
  if (envelope.place <= clientStream.lastPlace) return false;
  if (envelope.place > clientStream.lastPlace + 1) {
    breakStream(core, instance, clientStream, 'gap');
    return false;
  }
  clientStream.lastPlace = envelope.place;
  envelope.note = clientStream.note;
  return true;
}

/** Handles a control message from the server's engine: a keep-alive, or the end of the stream. */
export function handleServerControl(core: EngineCore, instance: ActorInstance, envelope: Envelope): void {
  const { slot } = instance;
  const clientStream = instance.clientStreams?.get(envelope.stream);
  if (clientStream === undefined || !clientStream.isServedBy(envelope.from)) {
    if (envelope.type !== streamEnd) cancelUnwantedStream(core, slot, envelope);
    return;
  }
  clientStream.lastReceivedUs = core.nowUs;
  if (envelope.place > clientStream.lastPlace) breakStream(core, instance, clientStream, 'gap');
  else if (envelope.type === streamEnd) breakStream(core, instance, clientStream, envelope.body as string);
  else sendControl(core, slot, envelope.from, keepAliveReply, envelope.stream, 0, undefined);
}

/** Tells the sender of a stream message that the receiver does not read that stream, or no longer does. */
export function cancelUnwantedStream(core: EngineCore, client: ActorSlot, envelope: Envelope): void {
  sendControl(core, client, envelope.from, streamCancel, envelope.stream, 0, 'closed');
}

/** Ends all streams that an ended actor had opened; with `isSeen` their servers are notified. */
export function endClientStreams(core: EngineCore, instance: ActorInstance, isSeen: boolean): void {
  for (const clientStream of instance.clientStreams?.values() ?? []) {
    core.cancel(clientStream);
    if (isSeen) cancelAtServer(core, instance.slot, clientStream);
  }
  instance.clientStreams = undefined;
}

/** Breaks an actor's streams from servers that have ended. */
export function resetClientStreams(
  core: EngineCore,
  instance: ActorInstance,
  isGone: (address: string) => boolean,
): void {
  for (const clientStream of [...(instance.clientStreams?.values() ?? [])])
    if (isGone(clientStream.server)) breakStream(core, instance, clientStream, 'closed');
}

/** Tells the server that its client has ended the stream. A server not known yet learns it after its first message. */
function cancelAtServer(core: EngineCore, slot: ActorSlot, clientStream: ClientStream): void {
  const server = core.slotOf(clientStream.server === '' ? clientStream.to : clientStream.server);
  const isReached = server.instance !== undefined || (server.isRemote && clientStream.server !== '');
  if (isReached) sendControl(core, slot, server.address, streamCancel, clientStream.stream, 0, 'closed');
}

/** Ends a stream, and tells its client why. */
export function breakStream(
  core: EngineCore,
  instance: ActorInstance,
  clientStream: ClientStream,
  reason: string,
): void {
  const { stream, to, type, note, lastPlace, server, seq } = clientStream;
  removeClientStream(core, instance, clientStream);
  if (reason === 'gap') cancelAtServer(core, instance.slot, clientStream);
  const body: StreamBroken['body'] = { to, type, reason, lastPlace };
  core.enqueueLocal(
    makeSystemEnvelope({
      type: 'stream.broken',
      body,
      from: server === '' ? to : server,
      to: instance.address,
      causeFrom: instance.address,
      causeSeq: seq,
      atMs: core.nowMs,
      stream,
      note,
    }),
    instance.slot,
  );
}

function removeClientStream(core: EngineCore, instance: ActorInstance, clientStream: ClientStream): void {
  core.cancel(clientStream);
  instance.clientStreams?.delete(clientStream.stream);
}
