/**
 * The health of a kept connection, as HTTP/2 checks it: a client that has read nothing for a while sends a ping, and
 * closes the connection if that is not answered either. A request that times out does not close it.
 *
 * A check costs nothing while all is well: it begins when a request or a stream is overdue, and counts from the last read.
 */

import { type ActorInstance, attachedTo } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { CONTROL, type Envelope, REPLY, STREAM_MESSAGE } from '../core/envelope.ts';
import type { KeptConnection } from '../core/kept-connection.ts';
import type { ClientStream } from '../core/open-streams.ts';
import type { PendingRequest } from '../core/pending-requests.ts';
import type { ScheduledTask } from '../core/queued-event.ts';
import { bouncedType } from './bounces.ts';
import { sendControl } from './bus.ts';
import { breakStream, isOverdue } from './client-stream.ts';
import { forgetServer } from './connection-routing.ts';
import { ejectMember } from './outlier-ejection.ts';
import { restartRequests } from './requests.ts';
import { idleTimeoutUs, keepAliveUs, streamEnd, streamKeepAlive } from './stream-control.ts';

/** µs after which a ping is sent again, as TCP would. It is also the least time that a ping gets for its answer. */
const pingAgainUs = 2_000_000;

/** What the engine logs in the name of a client whose connection it closes. */
export const connectionLostLine = 'http2: client connection lost';

/** Records what a message that has arrived in a process says about its connection. */
export function recordRead(
  core: EngineCore,
  instance: ActorInstance,
  connection: KeptConnection,
  read: Envelope,
): void {
  const { role, type, from } = read;
  if (role !== REPLY && role !== STREAM_MESSAGE && role !== CONTROL) return;
  if (role === CONTROL && (type === bouncedType || type === streamEnd)) {
    // No other host has a server, so those of this host get another try.
    if (from === connection.group.subject && core.slotOf(from).isRemote)
      connection.root.slot.ejectedMembers = undefined;
    if (from === connection.server && isSignOfEnd(core, connection, read)) forgetServer(core, connection);
    return;
  }
  if (!connection.isEstablished && from.startsWith(`${connection.group.subject}.`)) establish(core, connection, from);
  if (from !== connection.server) {
    leaveOtherServer(core, instance, connection, read);
    return;
  }
  if (type === streamKeepAlive) recordKeepAlive(connection, core.nowUs);
  else connection.lastSignUs = connection.lastReadUs = core.nowUs;
}

/** Records a keep-alive. The server is reachable, so it would have answered the pings of an idle connection. */
export function recordKeepAlive(connection: KeptConnection, atUs: number): void {
  connection.lastSignUs = Math.max(connection.lastSignUs, atUs);
  const quietUs = Math.max(0, atUs - connection.lastReadUs);
  connection.lastReadUs += quietUs - (quietUs % (connection.rules.pingAfterMs * 1000));
}

/** Returns whether a server on another host has ended. One on this host is looked at before each message. */
function isSignOfEnd(core: EngineCore, { group }: KeptConnection, { type, body, from }: Envelope): boolean {
  const isEnd = type === bouncedType || body === 'closed' || body === 'refused';
  return isEnd && group.hasSeveralServers && core.slotOf(from).isRemote;
}

/** Makes the first server that answers that of the connection. Streams of earlier connections break. */
function establish(core: EngineCore, connection: KeptConnection, server: string): void {
  connection.server = server;
  connection.isEstablished = true;
  connection.lastReadUs = core.nowUs;
  breakStreams(core, connection, 'closed', ({ lastReceivedUs }) => lastReceivedUs < connection.openedUs);
}

/** Breaks a stream that another server has accepted while the connection was being opened. Its message cancels it. */
function leaveOtherServer(core: EngineCore, instance: ActorInstance, connection: KeptConnection, read: Envelope): void {
  if (read.role !== STREAM_MESSAGE && read.type !== streamKeepAlive) return;
  const stream = instance.clientStreams?.get(read.stream);
  if (stream?.to !== connection.group.subject || (stream.server !== '' && stream.server !== read.from)) return;
  breakStream(core, instance, stream, 'closed');
}

/** Begins the health check of the connection of a request that has got no reply in time. */
export function checkAfterRequest(core: EngineCore, instance: ActorInstance, request: PendingRequest): void {
  const connection = checkedConnection(core, instance, request.to);
  if (connection !== undefined && !request.isWaitingToRetry) beginCheck(core, connection);
}

/** Lets a silent stream wait for the health check, if its whole connection is silent. Returns whether it waits. */
export function waitsForCheck(core: EngineCore, instance: ActorInstance, stream: ClientStream): boolean {
  const connection = checkedConnection(core, instance, stream.to);
  if (connection === undefined || !isOverdue(core, stream)) return false;
  beginCheck(core, connection);
  if (!connection.isEstablished || core.nowUs - connection.lastSignUs < idleTimeoutUs - keepAliveUs) return false;
  core.schedule(stream, core.nowUs + pingAgainUs, instance.slot);
  return true;
}

/**
 * Returns the connection that messages to a subject take, if a new one could fare differently: with another server, with
 * a fault that hits only old connections, or with a certificate that is checked again.
 */
function checkedConnection(core: EngineCore, { root }: ActorInstance, to: string): KeptConnection | undefined {
  const { connection } = root;
  if (connection?.group.subject !== to) return undefined;
  const matters = connection.group.hasSeveralServers || core.faults.hitsOldConnections;
  return matters || core.nowUs >= core.guardedFromUs ? connection : undefined;
}

function beginCheck(core: EngineCore, connection: KeptConnection): void {
  // The attempt to connect has failed. A load balancer sends the next one to a server that passes its health checks.
  if (!connection.isEstablished) {
    if (core.nowUs - connection.openedUs >= pingAgainUs) forgetServer(core, connection);
  } else if (!connection.isChecked) {
    connection.isChecked = true;
    new HealthCheck(core, connection).fire();
  }
}

/** Pings the server until something is read, or until the time is up. */
class HealthCheck implements ScheduledTask {
  private readonly core: EngineCore;
  private readonly connection: KeptConnection;
  private readonly lastReadUs: number;
  private hasPinged = false;

  constructor(core: EngineCore, connection: KeptConnection) {
    this.core = core;
    this.connection = connection;
    this.lastReadUs = connection.lastReadUs;
  }

  fire(): void {
    const { core, connection } = this;
    const { root, rules, server, group, isEstablished } = connection;
    const { slot } = root;
    const pingUs = connection.lastReadUs + rules.pingAfterMs * 1000;
    const closeUs = connection.lastReadUs + rules.closeAfterMs * 1000;
    const isAnswered = connection.lastReadUs !== this.lastReadUs;
    if (!root.isLiving || !isEstablished || isAnswered) {
      connection.isChecked = false;
      return;
    }
    if (this.hasPinged && core.nowUs >= closeUs) {
      connection.isChecked = false;
      core.recorder?.logged?.(root.address, 'warn', connectionLostLine, { server }, core.nowMs);
      ejectMember(root, group.subject, server, core.nowUs);
      resetConnection(core, connection, 'silent');
      return;
    }
    let nextUs = pingUs;
    if (core.nowUs >= pingUs) {
      // The engines of all releases answer the keep-alive of a stream that they do not know.
      sendControl(core, slot, server, streamKeepAlive, 0, 0, undefined);
      nextUs = Math.min(core.nowUs + pingAgainUs, this.hasPinged ? closeUs : Number.POSITIVE_INFINITY);
      this.hasPinged = true;
    }
    core.queue.push(nextUs, slot, ++slot.queueOrder, this, slot);
  }
}

/** Ends a connection with all its requests and streams. */
export function resetConnection(core: EngineCore, connection: KeptConnection, reason: 'silent' | 'closed'): void {
  forgetServer(core, connection);
  breakStreams(core, connection, reason, () => true);
  for (const instance of attachedTo(connection.root)) restartRequests(core, instance, connection.group.subject);
}

function breakStreams(
  core: EngineCore,
  { root, group }: KeptConnection,
  reason: string,
  isMeant: (stream: ClientStream) => boolean,
): void {
  for (const instance of attachedTo(root)) {
    for (const stream of [...(instance.clientStreams?.values() ?? [])])
      if (stream.to === group.subject && isMeant(stream)) breakStream(core, instance, stream, reason);
  }
}
