/** Collects the failed requests of a trace from their clients' notes, each try with the hops of its packets. */

import { messageId } from '../../../protocol/message.ts';
import type { NameRefused, Packet, Payload } from '../../../protocol/messages/network.ts';
import type { EventOccurred } from '../../../protocol/messages/pod-worker.ts';
import type { LineLogged, RecordedMessage, TraceRecord } from '../../../protocol/trace/records.ts';
import { type RequestNotes, requestKey, type TryNote } from '../../../protocol/trace/request-notes.ts';
import { RecentMap } from '../../export/recent-map.ts';
import type { ProcessCourses, TableEntry } from './process-courses.ts';
import { type CurrentRecord, type Sighting, sightingOf } from './sightings.ts';

/** One message on the way of a request. */
export interface Hop extends Sighting {
  readonly from: string;
  readonly seq: number;
  readonly to: string;
  readonly kind: Payload['kind'] | 'lookup' | 'answer';
  /** The status of a response, the reason of a reset, or the error of a DNS server. */
  readonly detail: string;
  readonly isToServer: boolean;
  /** The address that it is for. */
  readonly ip: string;
  readonly port: number;
  /** The actors between its sender and its receiver. */
  readonly via: readonly string[];
  /** When it arrived, or why it was lost first. */
  arrivedMs?: number;
  lost?: string;
  /** The rule that its receiver had for it. */
  entry?: TableEntry | undefined;
}

/** Only the hops of a failed try need witnesses. */
type SentHop = Omit<Hop, 'witness'>;

/** A try that has failed, or that a failed one has waited for. Its witness is its first packet, or else its failure. */
export interface Try extends Sighting {
  readonly client: string;
  readonly note: TryNote & Partial<RequestNotes['request failed']>;
  readonly endedMs: number;
  readonly hops: readonly Hop[];
  /** The call that its server had made for it, and that had failed or had no answer. */
  readonly inner: Try | undefined;
  readonly refusal: RequestNotes['request not passed on'] | undefined;
  /** For a try without packets: the last one with packets from its client to the same host. */
  readonly earlier: Try | undefined;
}

/** What a server has done for a request. */
interface ServerWork {
  pending?: Map<number, { readonly client: string; readonly note: TryNote }>;
  failed?: Try;
  refusal?: RequestNotes['request not passed on'];
}

/** Calls can form a ring. */
const depthMax = 20;
/** A connection of bytes can have any number of packets. */
const hopsMax = 24;
const componentCallsMax = 200;
/** The kubelet reports a probe within this many ms after the call that has failed it. */
const probeReportMs = 1000;

/** Failures with this many ms between them have begun anew. */
const quietMs = 10_000;

/** The tries of a trace. It handles the records in their order. */
export class TryLog {
  /** The failed requests that are made for no other, in the order of their ends: all tries of each. */
  readonly failed: (readonly Try[])[] = [];
  /** The failed calls of each program that it has made for no known request. */
  readonly ownCalls = new Map<string, { readonly atMs: number; readonly call: Try }[]>();
  /** The names that each has looked up in vain, whether or not a call was to follow. */
  readonly failedLookups: TryLog['ownCalls'] = new Map();
  /** By the ID of the Event about a failed probe: the call for that probe that had failed, or had no answer. */
  readonly probeCalls = new Map<string | undefined, Try>();
  /** By the address of a container: the last probes for which it has made calls. */
  readonly #probes = new Map<string, string[]>();
  readonly #current: CurrentRecord;
  /** For each host that is called: the first failed try after each time without failures, and when the last followed. */
  readonly onsets = new Map<string, { readonly atMs: number; readonly call: Try; lastMs: number }[]>();
  /** The try that has failed last. */
  last: Try | undefined;
  /** When the first response or the first bytes reached a client. */
  firstServedMs = Number.POSITIVE_INFINITY;
  readonly #processes: ProcessCourses;
  /** By the flow of an opening or a socket; by the client and its number of a try, or of a DNS request. */
  readonly #ways = new RecentMap<string, SentHop[]>();
  /** The key of each try that has reached a connection, as its server knows it. */
  readonly #keys = new RecentMap<string, string>();
  readonly #work = new RecentMap<string, ServerWork>();
  readonly #retried = new RecentMap<string, Try[]>();
  readonly #lastWithHops = new Map<string, Try>();
  /** The flows of the last calls of each component, which notes no failures. */
  readonly #componentCalls = new Map<string, string[]>();

  constructor(processes: ProcessCourses, current: CurrentRecord) {
    this.#current = current;
    this.#processes = processes;
  }

  handleRecord(record: TraceRecord, atMs: number): void {
    if (record.what === 'line.logged') this.#handleLine(record, atMs);
    else if (record.what === 'message.sent') this.#handleSent(record.message, atMs);
    else if (record.what === 'message.delivered' || record.what === 'message.dropped') {
      const { message, receiver } = record;
      const key = wayOf(message);
      const hop = key && this.#ways.get(key)?.findLast(({ from, seq }) => seq === message.seq && from === message.from);
      if (!hop) return;
      if (record.what === 'message.dropped') hop.lost ??= record.why;
      else this.#handleArrival(key, hop, message, receiver, atMs);
    }
  }

  /** Forgets the requests that have not failed. */
  finish(): void {
    for (const open of [this.#ways, this.#keys, this.#work, this.#retried]) open.clear();
  }

  #handleSent(message: RecordedMessage, atMs: number): void {
    const { type, from, body } = message;
    if (type === 'event.occurred' && (body as EventOccurred['body']).reason === 'Unhealthy')
      this.#handleProbe(message, atMs);
    const key = wayOf(message);
    if (key === undefined) return;
    const packet = type === 'packet.forward' ? (body as Packet) : undefined;
    const hop = packet === undefined ? lookupHopOf(message, atMs) : packetHopOf(message, packet, atMs);
    const isFirst =
      from === packet?.origin
        ? hop.kind === 'open' || (hop.kind === 'request' && !isSocket(packet))
        : type === 'name.resolve';
    const hops = isFirst ? undefined : this.#ways.get(key);
    if (isFirst) this.#ways.set(key, [hop]);
    else if (hops?.push(hop) === hopsMax) hops.splice(hopsMax / 3, hopsMax / 3);
    if (hop.kind === 'request' && packet !== undefined) this.#keys.set(key, requestKey(packet));
    if (isFirst && packet !== undefined && from.includes('.master.')) {
      const flows = this.#componentCalls.getOrInsert(from, []);
      if (flows.push(key) > componentCallsMax) flows.shift();
    }
  }

  #handleProbe(message: RecordedMessage, atMs: number): void {
    const container = message.from.replace('.worker.', '.container.');
    const probes = this.#probes.get(container) ?? [];
    // A probe is over at the latest when its call has failed, so an older failure belongs to another probe.
    const calls = probes.flatMap((key) => this.#troubledCallFor(key, atMs, 0) ?? []);
    const call = calls.findLast(({ endedMs }) => atMs - endedMs < probeReportMs);
    if (call !== undefined) this.probeCalls.set(messageId(message), call);
  }

  /** Returns the first call that a component has made in a period, and that has had no good response. */
  unansweredCallOf(component: string, fromMs: number, toMs: number): Try | undefined {
    for (const flow of this.#componentCalls.get(component) ?? []) {
      const first = this.#ways.get(flow)?.[0];
      if (first !== undefined && first.atMs >= fromMs)
        return this.#tryOf(component, { number: 0, host: first.ip, flow, tookMs: toMs - first.atMs }, toMs, 0);
    }
    return undefined;
  }

  #handleArrival(
    key: string,
    hop: SentHop,
    { type, body, request }: RecordedMessage,
    receiver: string,
    atMs: number,
  ): void {
    hop.arrivedMs = atMs;
    const packet = type === 'packet.forward' ? (body as Packet) : undefined;
    if (hop.isToServer && receiver.endsWith('.network')) {
      if (packet !== undefined) hop.entry = this.#processes.entryFor(receiver, packet);
    } else if (type === 'name.resolved' && hop.detail === '') this.#ways.delete(key);
    else if (hop.kind === 'answer') {
      const host = (body as NameRefused['body']).name.replace(/\.$/, '');
      const note = { number: 0, host, lookup: request, failure: 'dns' } as const;
      this.failedLookups.getOrInsert(receiver, []).push({ atMs, call: this.#tryOf(receiver, note, atMs, 0) });
    } else if (
      receiver === packet?.origin &&
      (hop.kind === 'data' || (hop.kind === 'response' && Number(hop.detail) < 400))
    ) {
      this.firstServedMs = Math.min(this.firstServedMs, atMs);
      if (isSocket(packet)) return;
      this.#ways.delete(key);
      this.#keys.delete(key);
      this.#work.delete(requestKey(packet));
    }
  }

  #handleLine({ address, message, fields }: LineLogged, atMs: number): void {
    if (message === 'call sent') {
      const note = fields as RequestNotes[typeof message];
      const work = this.#workOn(note.serves ?? '');
      work.pending ??= new Map();
      work.pending.set(note.number, { client: address, note });
      if (note.serves?.includes('.worker.'))
        this.#probes.set(address, [...(this.#probes.get(address) ?? []).slice(-2), note.serves]);
    } else if (message === 'request not passed on') {
      const note = fields as RequestNotes[typeof message];
      this.#workOn(note.serves).refusal = note;
    } else if (message === 'request failed') this.#handleFailure(address, fields as RequestNotes[typeof message], atMs);
  }

  #handleFailure(client: string, note: RequestNotes['request failed'], atMs: number): void {
    const failed = this.#tryOf(client, note, atMs, 0);
    this.last = failed;
    if (this.#processes.isCallOfScript(client, note.host, failed.hops[0]?.port)) return;
    const onsets = this.onsets.getOrInsert(note.host, []);
    const onset = onsets.at(-1);
    if (onset !== undefined && atMs - onset.lastMs < quietMs) onset.lastMs = atMs;
    else onsets.push({ atMs, call: failed, lastMs: atMs });
    if (failed.hops.length > 0) this.#lastWithHops.set(`${client} ${note.host}`, failed);
    if (note.serves !== undefined) {
      const work = this.#workOn(note.serves);
      work.pending?.delete(note.number);
      work.failed = failed;
      return;
    }
    const name = `${client} ${note.first}`;
    const tries = [...((note.first !== note.number && this.#retried.get(name)) || []), failed];
    this.#retried.delete(name);
    if (!note.isLast) this.#retried.set(name, tries);
    else {
      this.failed.push(tries);
      this.ownCalls.getOrInsert(client, []).push({ atMs, call: failed });
    }
  }

  /** Returns a try as it is now. */
  #tryOf(client: string, note: Try['note'], endedMs: number, depth: number): Try {
    const exchange = `${client} ${note.number}`;
    const sinceMs = endedMs - (note.tookMs ?? Number.POSITIVE_INFINITY) - 1;
    const own = (note.number === 0 ? undefined : this.#ways.get(exchange)?.filter(({ atMs }) => atMs >= sinceMs)) ?? [];
    const key = own.length > 0 ? this.#keys.get(exchange) : this.#keys.get(note.flow ?? '');
    const opening = this.#ways.get(note.flow ?? key?.slice(0, key.lastIndexOf('/')) ?? '') ?? [];
    // The opening of a kept connection belongs to an earlier request.
    const isKept = own.length > 0 && (opening.at(-1)?.arrivedMs ?? 0) < (own[0]?.atMs ?? 0);
    const packets = [...(isKept ? [] : opening), ...own];
    const hops = packets.length > 0 || note.isQueued ? packets : (this.#ways.get(`${client} dns ${note.lookup}`) ?? []);
    const seen = hops.map((hop) => ({ ...hop, ...sightingOf(hop, hop.atMs) }));
    const { atMs, witness } = seen[0] ?? this.#current.sighting();
    const inner = this.#troubledCallFor(key ?? '', endedMs, depth);
    const earlier = hops.length === 0 ? this.#lastWithHops.get(`${client} ${note.host}`) : undefined;
    const { refusal } = this.#work.get(key ?? '') ?? {};
    return { atMs, witness, client, note, endedMs, hops: seen, inner, refusal, earlier };
  }

  /** Returns the call that a server has made for a request, and that has no answer yet or has failed. */
  #troubledCallFor(key: string, atMs: number, depth: number): Try | undefined {
    const work = this.#work.get(key);
    const waited = [...(work?.pending?.values() ?? [])].find((call) => !this.#isAnswered(call));
    return waited && depth < depthMax ? this.#tryOf(waited.client, waited.note, atMs, depth + 1) : work?.failed;
  }

  /** The way of a try is forgotten with a good response, while that of its connection is known until it is closed. */
  #isAnswered({ client, note }: { client: string; note: TryNote }): boolean {
    if (note.flow === undefined || this.#ways.get(`${client} ${note.number}`) !== undefined) return false;
    const last = this.#ways.get(note.flow)?.at(-1);
    return last === undefined || (last.kind === 'accepted' && last.arrivedMs !== undefined);
  }

  #workOn(key: string): ServerWork {
    const work = this.#work.get(key) ?? {};
    this.#work.set(key, work);
    return work;
  }
}

/** Returns the key of the way that a message is a hop of; undefined if it is none. */
function wayOf({ type, from, to, request, body }: RecordedMessage): string | undefined {
  if (type === 'packet.forward') {
    const packet = body as Packet;
    const { payload, origin, exchange, flow } = packet;
    if (payload.kind === 'open' && payload.lookup !== undefined)
      return `${payload.lookup.from} dns ${payload.lookup.request}`;
    return !exchange || isSocket(packet) ? flow : `${origin} ${exchange}`;
  }
  if (type === 'name.resolve') return `${from} dns ${request}`;
  return type === 'name.resolved' || type === 'name.refused' ? `${to} dns ${request}` : undefined;
}

/** The flow of a socket ends with `.s` and a number. */
function isSocket({ flow }: Packet): boolean {
  return flow[flow.lastIndexOf('.') + 1] === 's';
}

function lookupHopOf({ type, from, seq, to, options, body }: RecordedMessage, atMs: number): SentHop {
  const { code, addresses } = body as Partial<NameRefused['body']> & { addresses?: readonly string[] };
  const detail = code ?? (addresses?.length === 0 ? 'NOERROR' : '');
  const isToServer = type === 'name.resolve';
  const kind = isToServer ? 'lookup' : 'answer';
  return { atMs, from, seq, to, via: options?.via ?? [], kind, detail, isToServer, ip: '', port: 53 };
}

function packetHopOf({ from, seq, to, options }: RecordedMessage, packet: Packet, atMs: number): SentHop {
  const { payload, dst, connection } = packet;
  const kind = payload.kind === 'open' && payload.lookup !== undefined ? 'lookup' : payload.kind;
  const detail = payload.kind === 'response' ? String(payload.status) : payload.kind === 'reset' ? payload.reason : '';
  const isToServer =
    payload.kind === 'open' || payload.kind === 'request' || (payload.kind === 'data' && connection !== undefined);
  return { atMs, from, seq, to, via: options?.via ?? [], kind, detail, isToServer, ip: dst.ip, port: dst.port };
}
