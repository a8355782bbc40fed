/** Collects the packets of users' connections from the records of a run, and notes how each begins and ends. */

import { isFromClient, lookupOf } from '../../actors/node/network/packet.ts';
import { messageId } from '../../protocol/message.ts';
import type { ConnectionRelease, ConnectionsEnded, Packet, PacketAck } from '../../protocol/messages/network.ts';
import type { RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';
import type { ConnectionChange } from './entries.ts';
import { type Moment, RecordedConnection, type SentPacket, type Side } from './recorded-connection.ts';

/** An attempt or a call that is younger than this when the records end may still get its answer. */
export const patienceMs = 1000;

/** The roles in the addresses of clients outside the cluster. */
const outsideRoles = /^[^.]+\.(host|client|actor)\./;

export function isContainer(address: string): boolean {
  return address.includes('.container.');
}

/** A change of a connection, and the number of its record. */
export interface NotedChange extends Pick<ConnectionChange, 'change' | 'by' | 'idleMs' | 'waitedMs' | 'reason'> {
  readonly connection: RecordedConnection;
  readonly moment: Moment;
  readonly id: string;
}

/** Keeps references to the payloads, and reads none of them. */
export class ConnectionLog {
  readonly connections = new Map<string, RecordedConnection>();
  readonly #changes: NotedChange[] = [];
  /** The connections that have not ended, by their client. */
  readonly #open = new Map<string, Set<RecordedConnection>>();
  readonly #isUserByAddress = new Map<string, boolean>();

  handleRecord(record: TraceRecord, atMs: number, order: number): void {
    if (record.what === 'message.sent') this.#handleSent(record.message, atMs, order);
    else if (record.what === 'message.delivered' && record.message.type === 'packet.forward')
      this.#handleArrival(record.message, record.receiver, atMs, order);
    else if (record.what === 'records.lost')
      for (const open of this.#open.values()) for (const connection of open) connection.gapOrder ??= order;
  }

  /** Returns the changes of all connections, if the records end at this time. */
  changes(endMs: number): readonly NotedChange[] {
    const waiting = [...this.#open.values()].flatMap((open) => [...open]).filter(({ isOpening }) => isOpening);
    const unanswered = waiting.filter(({ first }) => endMs - first.sent.atMs >= patienceMs);
    return [...this.#changes, ...unanswered.flatMap((connection) => unansweredAttempt(connection, endMs))];
  }

  #handleSent(message: RecordedMessage, atMs: number, order: number): void {
    switch (message.type) {
      case 'packet.forward':
        if (this.#isUser((message.body as Packet).origin)) this.#handlePacket(message, { atMs, order });
        return;
      case 'connection.release':
        this.#handleRelease(message, { atMs, order });
        return;
      case 'connections.ended':
        this.#handleEnded(message, { atMs, order });
        return;
      case 'packet.ack': {
        const { flow, isReset, isToServer } = message.body as PacketAck['body'];
        const connection = isReset ? this.connections.get(flow) : undefined;
        if (connection) this.#end(connection, 'reset', isToServer ? 'client' : 'server', message, { atMs, order });
      }
    }
  }

  /** Kubelets, API servers and load balancers have connections too, which no developer has written. */
  #isUser(address: string): boolean {
    let isUser = this.#isUserByAddress.get(address);
    if (isUser === undefined) {
      isUser = isContainer(address) || outsideRoles.test(address);
      this.#isUserByAddress.set(address, isUser);
    }
    return isUser;
  }

  #handlePacket(message: RecordedMessage, sent: Moment): void {
    const packet = message.body as Packet;
    const { payload, origin } = packet;
    const side = isFromClient(packet) ? 'client' : 'server';
    // The hops on its way send it again.
    if (side === 'client' ? message.from !== origin : payload.kind === 'data' && !isContainer(message.from)) return;
    if (lookupOf(packet) === undefined) this.#addPacket(message, side, sent);
  }

  #addPacket(message: RecordedMessage, side: Side, sent: Moment): RecordedConnection {
    const packet = message.body as Packet;
    const { payload, flow } = packet;
    const one: SentPacket = { side, payload, from: message.from, seq: message.seq, sent, arrived: undefined };
    const connection = this.connections.get(flow) ?? this.#begin(packet, one);
    if (payload.kind === 'accepted') this.#accept(connection, payload.connection.server, message, sent);
    if (payload.kind === 'reset') this.#handleReset(connection, one, message);
    connection.add(one, packet);
    if (payload.kind === 'data' && payload.isLast) this.#end(connection, 'closed', side, message, sent);
    if (payload.kind === 'response' && (payload.closes || (connection.isDraining && !connection.hasOpenRequest)))
      this.#end(connection, 'closed', 'server', message, sent);
    // A request that has opened its own connection ends it.
    if (payload.kind === 'response' && connection.isForOneRequest) this.#forget(connection);
    return connection;
  }

  #begin(packet: Packet, first: SentPacket): RecordedConnection {
    const connection = new RecordedConnection(packet, first);
    this.connections.set(packet.flow, connection);
    this.#open.getOrInsertComputed(packet.origin, () => new Set()).add(connection);
    return connection;
  }

  #forget(connection: RecordedConnection): void {
    connection.end ??= 'closed';
    this.#open.get(connection.client)?.delete(connection);
  }

  #accept(connection: RecordedConnection, server: string, message: RecordedMessage, moment: Moment): void {
    if (!connection.isOpening) return;
    connection.server = server;
    connection.isOpening = false;
    const waitedMs = moment.atMs - connection.first.sent.atMs;
    this.#changes.push({ connection, moment, id: messageId(message), change: 'opened', waitedMs });
  }

  #handleReset(connection: RecordedConnection, { payload, side, sent }: SentPacket, message: RecordedMessage): void {
    if (payload.kind !== 'reset') return;
    const isAttempt = connection.isOpening || (connection.server === undefined && connection.end === undefined);
    if (!isAttempt) {
      // A client of whole requests gets a reset also where the program has only closed its socket.
      const isClosed = payload.message?.endsWith('EOF') === true;
      this.#end(connection, isClosed ? 'closed' : 'reset', side, message, sent, payload.message);
      return;
    }
    const waitedMs = sent.atMs - connection.first.sent.atMs;
    this.#changes.push({ connection, moment: sent, id: messageId(message), change: payload.reason, waitedMs });
    connection.isOpening = false;
    connection.end = 'reset';
    this.#forget(connection);
  }

  #handleArrival(message: RecordedMessage, receiver: string, atMs: number, order: number): void {
    const packet = message.body as Packet;
    if (!this.#isUser(packet.origin)) return;
    const side = isFromClient(packet) ? 'client' : 'server';
    const isAtEnd = side === 'server' ? receiver === packet.origin : packet.connection || isContainer(receiver);
    if (!isAtEnd) return;
    let connection = this.connections.get(packet.flow);
    if (lacksSending(connection, side, message)) {
      // The records of its sender are missing, and may have more.
      connection = this.#addPacket(message, side, { atMs, order });
      connection.gapOrder ??= order;
    }
    if (connection === undefined) return;
    if (side === 'client' && packet.payload.kind !== 'open') connection.server ??= receiver;
    const sent = connection.findSent(side, packet, message.seq);
    if (sent === undefined || sent.arrived !== undefined) return;
    sent.arrived = { atMs, order };
    connection.usedMs[side === 'client' ? 'server' : 'client'] = atMs;
  }

  #handleRelease(message: RecordedMessage, moment: Moment): void {
    const { flow, isReset } = message.body as ConnectionRelease['body'];
    const connection = this.connections.get(flow);
    // A fault can reset a connection in the name of neither end.
    const by = message.from === connection?.client ? 'client' : undefined;
    if (connection === undefined || (by === undefined && !isReset)) return;
    if (!connection.isOpening) this.#end(connection, isReset ? 'reset' : 'closed', by, message, moment);
    else {
      this.#changes.push(...unansweredAttempt(connection, moment.atMs));
      connection.isOpening = false;
      connection.end = 'reset';
      this.#forget(connection);
    }
  }

  #handleEnded(message: RecordedMessage, moment: Moment): void {
    const { process, flow, isIdleOnly, direction, resets } = message.body as ConnectionsEnded['body'];
    const by = direction?.isToServer ? 'client' : 'server';
    const open = this.#open.get(direction?.isToServer ? direction.origin : message.to);
    const named = flow === undefined ? undefined : this.connections.get(flow);
    for (const connection of named === undefined ? (open ?? []) : [named]) {
      const isMeant =
        by === 'client'
          ? connection.server === message.to && (connection.clientProcess ?? process) === process
          : connection === named || (flow === undefined && connection.serverProcess === process);
      if (!isMeant || (isIdleOnly && connection.hasData)) continue;
      if (isIdleOnly && connection.hasArrivedRequest) connection.isDraining = true;
      else this.#end(connection, resets?.includes(connection.flow) ? 'reset' : 'closed', by, message, moment);
    }
  }

  /** Notes the first end of a connection, and a reset that follows when its other side goes on sending. */
  #end(
    connection: RecordedConnection,
    change: 'closed' | 'reset',
    by: Side | undefined,
    message: RecordedMessage,
    moment: Moment,
    reason?: string,
  ): void {
    if (connection.end === 'reset' || connection.end === change) return;
    connection.end = change;
    this.#forget(connection);
    const idleMs = moment.atMs - connection.usedMs[by ?? 'client'];
    const noted = { connection, moment, id: messageId(message), change, idleMs };
    this.#changes.push({ ...noted, ...(by && { by }), ...(reason && { reason }) });
  }
}

/** Where records are missing, the answer may be among them. */
function unansweredAttempt(connection: RecordedConnection, untilMs: number): readonly NotedChange[] {
  if (connection.gapOrder !== undefined) return [];
  const { first } = connection;
  const waitedMs = untilMs - first.sent.atMs;
  return [{ connection, moment: first.sent, id: messageId(first), change: 'unanswered', waitedMs }];
}

function lacksSending(connection: RecordedConnection | undefined, side: Side, message: RecordedMessage): boolean {
  const packet = message.body as Packet;
  const { payload } = packet;
  if (payload.kind === 'accepted' || payload.kind === 'reset') return connection?.isOpening === true;
  const isWhole = payload.kind === 'request' || payload.kind === 'response';
  const hasBytes = payload.kind === 'data' && payload.text !== '' && packet.protocol === 'TCP';
  const known = connection?.findSent(side, packet, message.seq);
  return (isWhole || hasBytes) && known === undefined;
}
