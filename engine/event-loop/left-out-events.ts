/** The timers and keep-alives that one period of fast-forwarding leaves out, and how each comes back. Times are in µs. */

import { delayOf } from '../../protocol/fast-forward.ts';
import { getOrCreate } from '../../protocol/memoize.ts';
import { resumeCheck } from '../bus/client-stream.ts';
import { recordKeepAlive } from '../bus/connection-health.ts';
import { resumeKeepAlives } from '../bus/server-stream.ts';
import { keepAliveUs } from '../bus/stream-control.ts';
import type { ActorInstance } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import type { KeptConnection } from '../core/kept-connection.ts';
import { ClientStream, ServerStream } from '../core/open-streams.ts';
import { type QueuedEvent, Timer } from '../core/queued-event.ts';
import type { Random } from '../hash/random.ts';
import { farUs, SkippedTimers } from './skipped-timers.ts';

/** The watches of components end at random times, spread over this long. */
const reopenUs = 300_000_000;

/** What is left out since a time. */
export class LeftOutEvents {
  readonly sinceUs: number;
  readonly skipped: SkippedTimers;
  private readonly core: EngineCore;
  /** The actors with timers that stand still. */
  private readonly stopped: readonly ActorInstance[];
  /** The connections that carry their heartbeats, with the time of the last read. */
  private readonly lastReads = new Map<KeptConnection, number>();
  /** The last read of each connection, before its keep-alives were brought back. */
  private readonly realReads = new Map<KeptConnection, number>();
  private readonly serverStreams = new Map<ServerStream, ActorInstance>();
  private readonly clientStreams = new Map<ClientStream, ActorInstance>();

  /** `repeating` are the actors that declare repetitions. */
  constructor(core: EngineCore, repeating: readonly ActorInstance[]) {
    this.core = core;
    this.sinceUs = core.nowUs;
    this.skipped = new SkippedTimers(core);
    this.stopped = repeating.filter(({ definition }) => definition.fastForward?.stops !== undefined);
    for (const { root } of this.stopped)
      if (root.connection !== undefined) this.lastReads.set(root.connection, root.connection.lastReadUs);
  }

  /** Leaves out something that has come due, if it only repeats. Returns whether it does. */
  add(event: QueuedEvent, instance: ActorInstance): boolean {
    if (event instanceof Timer) return this.#addTimer(event, instance);
    // The first keep-alive tells the client who its server is.
    if (event instanceof ServerStream && event.hasKeptAlive) this.serverStreams.set(event, instance);
    else if (event instanceof ClientStream && event.server !== '') this.clientStreams.set(event, instance);
    else return false;
    event.handle = -1;
    return true;
  }

  #addTimer(timer: Timer, instance: ActorInstance): boolean {
    const { core } = this;
    const repetitions = instance.definition.fastForward;
    if (repetitions === undefined) return false;
    const delay = delayOf(timer.name);
    if (repetitions.stops?.includes(delay)) {
      core.schedule(timer, core.nowUs + farUs, instance.slot);
      return true;
    }
    return this.skipped.add(timer, instance, repetitions.skips?.[delay]?.(instance.self));
  }

  /** Brings back everything. */
  bringBackAll(random: Random): void {
    const { core } = this;
    const skippedUs = core.nowUs - this.sinceUs;
    this.skipped.bringBackAll();
    for (const instance of this.stopped) {
      for (const timer of instance.timers?.values() ?? []) {
        if (timer.handle < 0 || !instance.definition.fastForward?.stops?.includes(delayOf(timer.name))) continue;
        this.#move(timer, (core.queue.timeOf(timer.handle) % farUs) + skippedUs, instance);
      }
    }
    for (const [connection, lastReadUs] of this.lastReads) {
      connection.lastReadUs = Math.max(connection.lastReadUs, lastReadUs + skippedUs);
      connection.lastSignUs = Math.max(connection.lastSignUs, connection.lastReadUs);
    }
    for (const [stream, server] of this.serverStreams) this.#bringBackStream(stream, server, random);
    for (const [stream, client] of this.clientStreams) resumeCheck(core, client, stream);
  }

  /** Brings both ends of a stream to where its last keep-alive would have left them. */
  #bringBackStream(stream: ServerStream, server: ActorInstance, random: Random): void {
    const { core } = this;
    const client = core.slotOf(stream.client).instance;
    const clientStream = client?.clientStreams?.get(stream.stream);
    // A watch would have been reopened meanwhile, and got another phase. Without that, all keep that of the start.
    const isReopened =
      clientStream?.to === core.servers?.subject && random.next() * reopenUs < core.nowUs - this.sinceUs;
    if (isReopened) stream.lastKeepAliveUs = core.nowUs - Math.floor(random.next() * keepAliveUs);
    if (!resumeKeepAlives(core, server, stream)) return;
    if (client === undefined || clientStream === undefined) return;
    clientStream.lastReceivedUs = Math.max(clientStream.lastReceivedUs, stream.lastKeepAliveUs);
    const { connection } = client.root;
    if (connection?.server !== server.address) return;
    // The pings of a connection without heartbeats count from the last bookmark of a reopened watch.
    const readUs = getOrCreate(this.realReads, connection, () => connection.lastReadUs);
    if (isReopened && !this.lastReads.has(connection)) connection.lastReadUs = Math.max(readUs, stream.lastKeepAliveUs);
    recordKeepAlive(connection, stream.lastKeepAliveUs);
  }

  #move(timer: Timer, dueUs: number, { slot }: ActorInstance): void {
    this.core.cancel(timer);
    this.core.schedule(timer, dueUs, slot);
  }
}
