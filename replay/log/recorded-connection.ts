/** What the records show of one connection: its ends, and the packets with content that each has sent. */

import type { Packet, Payload } from '../../protocol/messages/network.ts';
import type { ConnectionEnds } from './entries.ts';

export type Side = 'client' | 'server';

/** The time of a record, and its number. The numbers are in causal order, also where the clocks of hosts disagree. */
export interface Moment {
  readonly atMs: number;
  readonly order: number;
}

export interface SentPacket {
  readonly side: Side;
  readonly payload: Payload;
  /** The ID of its message. */
  readonly from: string;
  readonly seq: number;
  readonly sent: Moment;
  arrived: Moment | undefined;
}

/** A request and a response that are one packet each. */
export interface WholeCall {
  readonly request: SentPacket;
  response: SentPacket | undefined;
}

export class RecordedConnection {
  readonly flow: string;
  readonly client: string;
  readonly ip: string;
  readonly port: number;
  server: string | undefined;
  /** The IDs of the containers at its ends, if packets have told them. */
  serverProcess: string | undefined;
  readonly clientProcess: string | undefined;
  /** The first packet that the records have. */
  readonly first: SentPacket;
  readonly isForOneRequest: boolean;
  readonly calls: WholeCall[] = [];
  /** The packets with bytes, of both sides. */
  readonly data: SentPacket[] = [];
  isOpening: boolean;
  /** Its server closes it after the open requests. */
  isDraining = false;
  end: 'closed' | 'reset' | undefined;
  /** When each side last sent or received anything. */
  readonly usedMs: Record<Side, number>;
  /** The number of the record after which some are missing. */
  gapOrder: number | undefined;
  #openRequestCount = 0;
  /** The latest call with each of the client's numbers. */
  #callsByExchange: Map<number, WholeCall> | undefined;
  /** The packets with bytes, by `dataKeyOf`. */
  #dataByKey: Map<number | string, SentPacket> | undefined;

  constructor({ flow, origin, src, dst, originalDst, payload, connection }: Packet, first: SentPacket) {
    const dialled = originalDst ?? (first.side === 'client' ? dst : src);
    this.flow = flow;
    this.client = origin;
    this.ip = dialled.ip;
    this.port = dialled.port;
    this.first = first;
    this.usedMs = { client: first.sent.atMs, server: first.sent.atMs };
    this.isOpening = payload.kind === 'open';
    this.isForOneRequest = payload.kind === 'request' && connection === undefined;
    this.clientProcess = payload.kind === 'open' ? payload.streamOf : undefined;
  }

  get ends(): ConnectionEnds {
    return { flow: this.flow, client: this.client, server: this.server, ip: this.ip, port: this.port };
  }

  get hasData(): boolean {
    return this.data.length > 0;
  }

  get hasOpenRequest(): boolean {
    return this.#openRequestCount > 0;
  }

  /** Whether the server is working on a request. */
  get hasArrivedRequest(): boolean {
    return this.hasOpenRequest && this.calls.some(({ request, response }) => request.arrived && !response);
  }

  /** Adds a packet, unless it has it from an earlier hop or sending. */
  add(sent: SentPacket, packet: Packet): void {
    const { payload, side, seq } = sent;
    const accepted = payload.kind === 'accepted' ? payload.connection : packet.connection;
    this.server ??= accepted?.server ?? (payload.kind === 'data' && side === 'server' ? sent.from : undefined);
    this.serverProcess ??= accepted?.process;
    const known = this.findSent(side, packet, seq);
    if (payload.kind === 'request' && known?.seq !== seq) {
      const call = { request: sent, response: undefined };
      this.calls.push(call);
      this.#callsByExchange ??= new Map();
      this.#callsByExchange.set(packet.exchange ?? 0, call);
      this.#openRequestCount++;
    } else if (payload.kind === 'response' && known === undefined) {
      const call = this.#callsByExchange?.get(packet.exchange ?? 0);
      if (call === undefined) return;
      call.response = sent;
      this.#openRequestCount--;
    } else if ('text' in payload && payload.text !== '' && known?.seq !== seq) {
      this.data.push(sent);
      this.#dataByKey ??= new Map();
      this.#dataByKey.set(dataKeyOf(side, packet, seq), sent);
    } else if (payload.kind !== 'accepted') return;
    this.usedMs[side] = sent.sent.atMs;
  }

  /** Returns the first sending of a packet. */
  findSent(side: Side, packet: Packet, seq: number): SentPacket | undefined {
    const { payload, exchange = 0 } = packet;
    if (payload.kind === 'request') return this.#callsByExchange?.get(exchange)?.request;
    if (payload.kind === 'response') return this.#callsByExchange?.get(exchange)?.response;
    return this.#dataByKey?.get(dataKeyOf(side, packet, seq));
  }
}

/** Bytes of TCP are one message from end to end. A datagram has another on each hop, so only its content tells it. */
function dataKeyOf(side: Side, { protocol, payload }: Packet, seq: number): number | string {
  if (protocol === 'UDP' && 'text' in payload) return `${side} ${payload.text}`;
  return side === 'client' ? seq : -seq;
}
