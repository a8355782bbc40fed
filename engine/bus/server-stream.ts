/**
 * The server's side of a stream: it numbers the messages, keeps the stream alive, and notices when its client is gone.
 */

import type { StreamKey } from '../../protocol/actor.ts';
import type { StreamClosed } from '../../protocol/messages/system.ts';
import type { ActorInstance, ActorSlot } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { type Envelope, makeSystemEnvelope, STREAM_MESSAGE } from '../core/envelope.ts';
import { ServerStream } from '../core/open-streams.ts';
import { sendControl, sendMessage } from './bus.ts';
import { linkTo } from './links.ts';
import {
  idleTimeoutUs,
  isSameProcess,
  keepAliveUs,
  streamCancel,
  streamEnd,
  streamKeepAlive,
  tailCheckUs,
} from './stream-control.ts';

/** Accepts a stream that a client opens. Returns false when it is open already. */
export function acceptStream(core: EngineCore, instance: ActorInstance, opening: StreamKey): boolean {
  const { from, stream } = opening;
  if (findServerStream(instance, opening) !== undefined) return false;
  const serverStream = new ServerStream(from, stream, core.nowUs);
  instance.serverStreams ??= new Map();
  const streams = instance.serverStreams.get(from) ?? new Map<number, ServerStream>();
  instance.serverStreams.set(from, streams);
  streams.set(stream, serverStream);
  // Within one process there are no keep-alives, since nothing is lost there.
  if (!isSameProcess(instance, core.slotOf(from))) scheduleKeepAlive(core, instance.slot, serverStream);
  return true;
}

/** Sends the next message of a stream. Does nothing when its client has closed it. */
export function pushStream(
  core: EngineCore,
  instance: ActorInstance,
  opening: StreamKey,
  type: string,
  body: unknown,
): void {
  const serverStream = findServerStream(instance, opening);
  if (serverStream === undefined) return;
  const { client, stream } = serverStream;
  serverStream.place++;
  expectLink(core, instance.slot, serverStream);
  sendMessage(core, instance, client, type, body, STREAM_MESSAGE, 0, stream, serverStream.place);
  serverStream.lastSentUs = core.nowUs;
  serverStream.hasUnconfirmed = true;
  // The schedule is touched only when the keep-alive would come too late, so a busy stream costs nothing.
  if (serverStream.handle < 0 || serverStream.dueUs <= serverStream.lastSentUs + tailCheckUs) return;
  core.cancel(serverStream);
  scheduleKeepAlive(core, instance.slot, serverStream);
}

function expectLink(core: EngineCore, slot: ActorSlot, serverStream: ServerStream): void {
  serverStream.link ??= linkTo(core, slot, serverStream.client);
  slot.expectLink(serverStream.link);
}

function scheduleKeepAlive(core: EngineCore, slot: ActorSlot, serverStream: ServerStream): void {
  serverStream.dueUs = Math.min(nextKeepAliveUs(serverStream), serverStream.lastReceivedUs + idleTimeoutUs);
  core.schedule(serverStream, serverStream.dueUs, slot);
}

/** Returns when the next keep-alive is due. */
function nextKeepAliveUs({ lastKeepAliveUs, lastSentUs, hasUnconfirmed }: ServerStream): number {
  const nextUs = lastKeepAliveUs + keepAliveUs;
  return hasUnconfirmed ? Math.min(lastSentUs + tailCheckUs, nextUs) : nextUs;
}

/** Sends a keep-alive if it is due, or gives up a client that has been silent for too long. */
export function keepAlive(core: EngineCore, instance: ActorInstance, serverStream: ServerStream): void {
  const { slot } = instance;
  serverStream.handle = -1;
  if (core.nowUs - serverStream.lastReceivedUs >= idleTimeoutUs) {
    closeByClient(core, instance, serverStream, 'silent');
    return;
  }
  if (core.nowUs >= nextKeepAliveUs(serverStream)) {
    const { client, stream, place } = serverStream;
    serverStream.lastKeepAliveUs = core.nowUs;
    serverStream.hasUnconfirmed = false;
    serverStream.hasKeptAlive = true;
    expectLink(core, slot, serverStream);
    sendControl(core, slot, client, streamKeepAlive, stream, place, undefined);
  }
  scheduleKeepAlive(core, slot, serverStream);
}

/** Continues keep-alives that were left out, as if all had been answered. Returns false if the stream has ended. */
export function resumeKeepAlives(core: EngineCore, instance: ActorInstance, serverStream: ServerStream): boolean {
  if (findServerStream(instance, { from: serverStream.client, stream: serverStream.stream }) === undefined)
    return false;
  if (serverStream.hasUnconfirmed && serverStream.lastSentUs + tailCheckUs <= core.nowUs) {
    serverStream.lastKeepAliveUs = serverStream.lastSentUs + tailCheckUs;
    serverStream.hasUnconfirmed = false;
  }
  serverStream.lastKeepAliveUs = core.nowUs - ((core.nowUs - serverStream.lastKeepAliveUs) % keepAliveUs);
  serverStream.lastReceivedUs = Math.max(serverStream.lastReceivedUs, serverStream.lastKeepAliveUs);
  core.cancel(serverStream);
  scheduleKeepAlive(core, instance.slot, serverStream);
  return true;
}

/** Ends a stream from the server's side. */
export function endStream(core: EngineCore, instance: ActorInstance, opening: StreamKey, reason: string): void {
  const serverStream = findServerStream(instance, opening);
  if (serverStream === undefined) return;
  removeServerStream(core, instance, serverStream);
  notifyClient(core, instance.slot, serverStream, reason);
}

/** Removes a stream without notifying its client, because another actor serves it now. */
export function dropServerStream(core: EngineCore, instance: ActorInstance, opening: StreamKey): void {
  const serverStream = findServerStream(instance, opening);
  if (serverStream !== undefined) removeServerStream(core, instance, serverStream);
}

/** Handles a control message from the client's engine: the answer to a keep-alive, or the end of the stream. */
export function handleClientControl(core: EngineCore, instance: ActorInstance, envelope: Envelope): void {
  const serverStream = findServerStream(instance, envelope);
  if (serverStream === undefined) return;
  serverStream.lastReceivedUs = core.nowUs;
  if (envelope.type === streamCancel) closeByClient(core, instance, serverStream, envelope.body as string);
}

/** Ends all streams that an ended actor served; with `isSeen` their clients are notified. */
export function endServerStreams(core: EngineCore, instance: ActorInstance, isSeen: boolean): void {
  for (const streams of instance.serverStreams?.values() ?? []) {
    for (const serverStream of streams.values()) {
      core.cancel(serverStream);
      if (isSeen) notifyClient(core, instance.slot, serverStream, 'closed');
    }
  }
  instance.serverStreams = undefined;
}

/** Ends an actor's streams to clients that have ended. */
export function resetServerStreams(
  core: EngineCore,
  instance: ActorInstance,
  isGone: (address: string) => boolean,
): void {
  for (const [client, streams] of [...(instance.serverStreams ?? [])]) {
    if (!isGone(client)) continue;
    for (const serverStream of [...streams.values()]) closeByClient(core, instance, serverStream, 'closed');
  }
}

function findServerStream(instance: ActorInstance, { from, stream }: StreamKey): ServerStream | undefined {
  return instance.serverStreams?.get(from)?.get(stream);
}

function notifyClient(core: EngineCore, slot: ActorSlot, serverStream: ServerStream, reason: string): void {
  const { client, stream, place } = serverStream;
  sendControl(core, slot, client, streamEnd, stream, place, reason);
}

/** Ends a stream and notifies its server that the client is gone. */
function closeByClient(core: EngineCore, instance: ActorInstance, serverStream: ServerStream, reason: string): void {
  const { client, stream } = serverStream;
  removeServerStream(core, instance, serverStream);
  const body: StreamClosed['body'] = { reason };
  const { causeFrom, causeSeq, nowMs } = core;
  core.enqueueLocal(
    makeSystemEnvelope({
      type: 'stream.closed',
      body,
      from: client,
      to: instance.address,
      causeFrom,
      causeSeq,
      atMs: nowMs,
      stream,
    }),
    instance.slot,
  );
}

function removeServerStream(core: EngineCore, instance: ActorInstance, serverStream: ServerStream): void {
  const { client, stream } = serverStream;
  core.cancel(serverStream);
  const streams = instance.serverStreams?.get(client);
  streams?.delete(stream);
  if (streams?.size === 0) instance.serverStreams?.delete(client);
}
