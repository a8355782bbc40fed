/** Brings streams and their connections to where the messages that were left out would have left them. Times are in µs. */

import type { HeartbeatAges } from '../../protocol/fast-forward.ts';
import { resumeCheck } from '../bus/client-stream.ts';
import { recordKeepAlive } from '../bus/connection-health.ts';
import { resumeKeepAlives } from '../bus/server-stream.ts';
import { tailCheckUs } from '../bus/stream-control.ts';
import type { ActorInstance } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import type { KeptConnection } from '../core/kept-connection.ts';
import { ClientStream, ServerStream } from '../core/open-streams.ts';
import type { QueuedEvent } from '../core/queued-event.ts';

/** Records that a process would have read something from its server at a time. */
export function recordLeftOutRead(connection: KeptConnection | undefined, atUs: number): void {
  if (connection === undefined) return;
  connection.lastReadUs = Math.max(connection.lastReadUs, atUs);
  connection.lastSignUs = Math.max(connection.lastSignUs, atUs);
}

/** The streams whose keep-alives and checks are left out. */
export class LeftOutStreams {
  private readonly core: EngineCore;
  private readonly served = new Map<ServerStream, ActorInstance>();
  private readonly read = new Map<ClientStream, ActorInstance>();

  constructor(core: EngineCore) {
    this.core = core;
  }

  /** Leaves out a keep-alive or a check that has come due. Returns whether it does. */
  add(event: QueuedEvent, instance: ActorInstance): boolean {
    // The first keep-alive tells the client who its server is.
    if (event instanceof ServerStream && event.hasKeptAlive) this.served.set(event, instance);
    else if (event instanceof ClientStream && event.server !== '') this.read.set(event, instance);
    else return false;
    event.handle = -1;
    return true;
  }

  /** Brings back all. `servers` are the actors that know what else their streams have missed. */
  bringBackAll(servers: readonly ActorInstance[], heartbeats: HeartbeatAges): void {
    for (const server of servers)
      for (const streams of server.serverStreams?.values() ?? [])
        for (const stream of streams.values()) if (stream.hasKeptAlive) this.served.set(stream, server);
    const latest = latestByPrefix(heartbeats);
    // Pings count from the last message on any stream of a connection, so all messages come first.
    for (const [stream, server] of this.served) this.#recordMessages(stream, server, latest);
    for (const [stream, server] of this.served) this.#recordKeepAlives(stream, server);
    for (const [stream, client] of this.read) resumeCheck(this.core, client, stream);
  }

  /** A keep-alive follows a second after the last message or the opening, which sets the phase of all later ones. */
  #recordMessages(stream: ServerStream, server: ActorInstance, latest: ReadonlyMap<string, number>): void {
    const { nowUs } = this.core;
    const missed = server.definition.fastForward?.missedOn?.(server.self, {
      from: stream.client,
      stream: stream.stream,
    });
    const ends = this.#clientOf(stream, server);
    if (missed === undefined || ends === undefined) return;
    const { client, clientStream, connection } = ends;
    const timeOf = (agoMs = Number.POSITIVE_INFINITY) => nowUs - Math.round(agoMs * 1000);
    const sentUs = Math.max(timeOf(missed.sentAgoMs), timeOf(latest.get(missed.carries)));
    const lastUs = Math.max(sentUs, timeOf(missed.openedAgoMs));
    recordLeftOutRead(connection, sentUs);
    if (lastUs <= stream.lastSentUs) return;
    stream.lastSentUs = lastUs;
    stream.hasUnconfirmed = true;
    clientStream.lastReceivedUs = Math.max(clientStream.lastReceivedUs, lastUs);
    if (lastUs === sentUs || lastUs + tailCheckUs <= nowUs) return;
    // It has just been reopened, and its client still waits for a sign of the server.
    clientStream.server = '';
    this.read.set(clientStream, client);
  }

  #recordKeepAlives(stream: ServerStream, server: ActorInstance): void {
    if (!resumeKeepAlives(this.core, server, stream)) return;
    const ends = this.#clientOf(stream, server);
    if (ends === undefined) return;
    const { clientStream, connection } = ends;
    clientStream.lastReceivedUs = Math.max(clientStream.lastReceivedUs, stream.lastKeepAliveUs);
    if (connection !== undefined) recordKeepAlive(connection, stream.lastKeepAliveUs);
  }

  /** Returns the other end of a stream, with the kept connection that the stream uses. */
  #clientOf(stream: ServerStream, server: ActorInstance) {
    const client = this.core.slotOf(stream.client).instance;
    const clientStream = client?.clientStreams?.get(stream.stream);
    if (client === undefined || clientStream === undefined) return undefined;
    const { connection } = client.root;
    return { client, clientStream, connection: connection?.server === server.address ? connection : undefined };
  }
}

/** Returns the ms since the last heartbeat for each key, and for each of its beginnings, down to the empty one. */
function latestByPrefix(heartbeats: HeartbeatAges): Map<string, number> {
  const latest = new Map<string, number>();
  for (const [key, agoMs] of Object.entries(heartbeats)) {
    const parts = key.split('/');
    for (let length = 0; length <= parts.length; length++) {
      const prefix = parts.slice(0, length).join('/');
      latest.set(prefix, Math.min(agoMs, latest.get(prefix) ?? agoMs));
    }
  }
  return latest;
}
