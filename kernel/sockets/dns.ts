/** The wire format of DNS (RFC 1035 §4), for programs with a resolver of their own. The cluster's DNS takes messages. */

import type { DnsRecord, DnsResponse } from '../../protocol/messages/dns-records.ts';
import type { SocketAddress } from '../../protocol/messages/network.ts';

export const dnsPort = 53;

/** A query, with all that its response needs. */
export interface DnsQuery {
  readonly localPort: number;
  readonly server: SocketAddress;
  /** The ID of its link, if it has come over TCP. */
  readonly connection?: string;
  /** It has no final dot. */
  readonly name: string;
  readonly type: string;
  /** Its head and its question, with a character for each byte. */
  readonly start: string;
  /** The size of the largest response that the client takes, if it has said so with EDNS. */
  readonly bytesMax: number | undefined;
}

const recordTypes = { A: 1, NS: 2, CNAME: 5, SOA: 6, PTR: 12, MX: 15, TXT: 16, AAAA: 28, SRV: 33, OPT: 41 } as const;
const codes = ['NOERROR', 'FORMERR', 'SERVFAIL', 'NXDOMAIN', 'NOTIMP', 'REFUSED'];
const flags = { response: 0x8000, authoritative: 0x400, truncated: 0x200, recursionAvailable: 0x80 } as const;
/** Recursion desired, and checking disabled. */
const echoedFlags = 0x110;
const headBytes = 12;
const plainBytesMax = 512;

/** Returns undefined for anything but a query with one question. */
export function parseDnsQuery(given: Uint8Array, localPort: number, server: SocketAddress): DnsQuery | undefined {
  const bytes = Buffer.from(given);
  if (bytes.length < headBytes || bytes.readUInt16BE(2) >> 11 !== 0 || bytes.readUInt16BE(4) !== 1) return undefined;
  const labels = [];
  let at = headBytes;
  for (let size = bytes[at++]; size; size = bytes[at++]) {
    labels.push(bytes.toString('latin1', at, at + size));
    at += size;
  }
  const end = at + 4;
  if (end > bytes.length) return undefined;
  const number = bytes.readUInt16BE(at);
  const type = Object.entries(recordTypes).find(([, one]) => one === number)?.[0] ?? `TYPE${number}`;
  const hasOptions = bytes.length >= end + 5 && bytes.readUInt16BE(end + 1) === recordTypes.OPT;
  const bytesMax = hasOptions ? Math.max(plainBytesMax, bytes.readUInt16BE(end + 3)) : undefined;
  return {
    localPort,
    server,
    name: labels.join('.').toLowerCase(),
    type,
    start: bytes.toString('latin1', 0, end),
    bytesMax,
  };
}

/** Returns a response. Records that do not fit are left out, and if those are answers, it says that it is truncated. */
export function formatDnsResponse(query: DnsQuery, response: DnsResponse): Uint8Array {
  const writer = new MessageWriter(query);
  const options =
    query.bytesMax === undefined ? [] : [0, ...short(recordTypes.OPT), ...short(query.bytesMax), 0, 0, 0, 0, 0, 0];
  const bytesMax = (query.connection === undefined ? (query.bytesMax ?? plainBytesMax) : 0xffff) - options.length;
  const [answers = 0, authorities = 0, additions = 0] = [response.answer, response.authority, response.additional].map(
    (records) => records.filter((record) => writer.add(record, bytesMax)).length,
  );
  const bytes = Buffer.from([...writer.bytes, ...options]);
  let bits = flags.response | (bytes.readUInt16BE(2) & echoedFlags) | Math.max(0, codes.indexOf(response.code));
  bits |= response.isAuthoritative ? flags.authoritative : flags.recursionAvailable;
  if (answers < response.answer.length) bits |= flags.truncated;
  bytes.set([bits, 1, answers, authorities, additions + Math.sign(options.length)].flatMap(short), 2);
  return new Uint8Array(bytes);
}

/** Adds records to a question. A name that the message has already becomes a pointer. */
class MessageWriter {
  readonly bytes: number[];
  readonly #places = new Map<string, number>();
  #isFull = false;

  constructor({ start, name }: DnsQuery) {
    this.bytes = [...Buffer.from(start, 'latin1')];
    this.#places.set(name, headBytes);
  }

  /** Returns false if the record does not fit, or an earlier one has not. */
  add({ name, type, ttl, data }: DnsRecord, bytesMax: number): boolean {
    if (this.#isFull) return false;
    const { bytes } = this;
    const before = bytes.length;
    this.#addName(name);
    const start = bytes.push(...short(recordTypes[type as keyof typeof recordTypes]), 0, 1, ...long(ttl), 0, 0);
    this.#addData(type, data);
    bytes.splice(start - 2, 2, ...short(bytes.length - start));
    this.#isFull = bytes.length > bytesMax;
    if (this.#isFull) bytes.length = before;
    return !this.#isFull;
  }

  #addData(type: string, data: string): void {
    const { bytes } = this;
    if (type === 'A') bytes.push(...data.split('.').map(Number));
    else if (type === 'TXT') bytes.push(data.length - 2, ...Buffer.from(data.slice(1, -1)));
    else
      for (const word of data.split(' ')) {
        // The target of a service is never compressed (RFC 2782).
        if (word.endsWith('.')) this.#addName(word.slice(0, -1), type !== 'SRV');
        else bytes.push(...(type === 'SOA' ? long : short)(Number(word)));
      }
  }

  #addName(name: string, mayPoint = true): void {
    const { bytes } = this;
    const labels = name.split('.').filter(Boolean);
    for (const [i, label] of labels.entries()) {
      const rest = labels.slice(i).join('.');
      const place = this.#places.get(rest);
      if (mayPoint && place !== undefined) {
        bytes.push(...short(0xc000 | place));
        return;
      }
      if (bytes.length < 0x4000) this.#places.set(rest, bytes.length);
      bytes.push(label.length, ...Buffer.from(label, 'latin1'));
    }
    bytes.push(0);
  }
}

function short(number: number): number[] {
  return [(number >>> 8) & 0xff, number & 0xff];
}

function long(number: number): number[] {
  return [...short(number >>> 16), ...short(number)];
}
