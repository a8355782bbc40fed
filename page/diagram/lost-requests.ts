/** The requests to pods that have gone wrong: their clients have noted a failure, or their server has ended over them. */

import type { Packet } from '../../protocol/messages/network.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { type RequestNotes, requestKey } from '../../protocol/trace/request-notes.ts';
import { RecentMap } from '../../replay/export/recent-map.ts';
import { messageOf } from '../../trace/record-filter.ts';

/** A request that has gone wrong. */
export interface LostRequest {
  /** As `requestKey` makes it. */
  readonly key: string;
  readonly server: string;
  /** When it went wrong, in ms since the start. */
  readonly atMs: number;
  /** Whether its server was working on it when it threw an exception. */
  readonly isInCrash?: true;
}

/** The most lost requests that are kept, and the most open ones of a server. */
const keptMax = 50_000;
const openMax = 100;

/** Finds them in the records. */
export class LostRequests {
  readonly all: LostRequest[] = [];
  /** The server of each recent request, and by server those that it has got and not answered. */
  readonly #servers = new RecentMap<string, string>(10_000);
  readonly #open = new Map<string, Set<string>>();

  handleRecord(record: TraceRecord, atMs: number): void {
    const key = requestKeyOf(record);
    if (record.what === 'evidence.reported' && record.evidence.type === 'program.panicked') {
      const server = record.address;
      for (const open of this.#open.get(server) ?? []) this.#add({ key: open, server, atMs, isInCrash: true });
    } else if (record.what === 'actor.ended') this.#open.delete(record.address);
    else if (key === undefined) return;
    else if (record.what === 'line.logged') {
      const server = this.#servers.get(key);
      if (server !== undefined) this.#add({ key, server, atMs });
    } else if (record.what === 'message.sent' || record.what === 'message.delivered') {
      const { from, to, body } = record.message;
      const isRequest = (body as Packet).payload.kind === 'request';
      if (record.what === 'message.delivered') {
        if (isRequest) this.#addOpen(record.receiver, key);
      } else if (isRequest) this.#servers.set(key, to);
      else this.#open.get(from)?.delete(key);
    }
  }

  #addOpen(server: string, key: string): void {
    const open = this.#open.getOrInsertComputed(server, () => new Set());
    if (open.add(key).size > openMax) open.delete(open.values().next().value!);
  }

  #add(request: LostRequest): void {
    if (this.all.push(request) > keptMax) this.all.splice(0, keptMax / 2);
  }
}

/** Returns the request of a packet, or of a client's note on its failure. */
export function requestKeyOf(record: TraceRecord): string | undefined {
  if (record.what === 'line.logged') return record.message === 'request failed' ? keyOfNote(record.fields) : undefined;
  const message = messageOf(record);
  return message?.type === 'packet.forward' ? keyOfPacket(message.body) : undefined;
}

/** Returns the request whose failure a client has noted. */
export function keyOfNote(fields: unknown): string | undefined {
  const { flow, number } = fields as RequestNotes['request failed'];
  return flow === undefined ? undefined : requestKey({ flow, exchange: number });
}

/** Returns the request that a packet carries or answers. */
export function keyOfPacket(body: unknown): string | undefined {
  const kind = Object(body).payload?.kind;
  return kind === 'request' || kind === 'response' ? requestKey(body as Packet) : undefined;
}
