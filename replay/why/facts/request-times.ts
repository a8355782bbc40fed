/** Where the time of requests went, and how much each server had to do, second by second. */

import type { Packet } from '../../../protocol/messages/network.ts';
import type { Witness } from '../../../protocol/reasons/cause.ts';
import type { LineLogged, RecordedMessage, TraceRecord } from '../../../protocol/trace/records.ts';
import { type RequestNotes, requestKey } from '../../../protocol/trace/request-notes.ts';
import { RecentMap } from '../../export/recent-map.ts';
import type { ContainerRun, ProcessCourses } from './process-courses.ts';
import { type Sighting, sightingOf } from './sightings.ts';
import type { Try, TryLog } from './try-log.ts';

/** A part of the time of a request: on the network, in a server, before it could be sent, or in a try that failed. */
export interface TimeSpan extends Sighting {
  readonly place: 'network' | 'server' | 'unsent' | 'failed';
  /** The addresses from the client to the server. */
  readonly way: readonly string[];
  readonly ms: number;
  readonly tried?: Try;
}

/** The requests that have reached a container in one second. */
export interface ServerSecond {
  readonly atMs: number;
  count: number;
  /** By the address of the client at the start of their chain of calls. */
  readonly arrived: Map<string, number>;
  answered: number;
  /** Those that it has answered with an error of its own. */
  errors: number;
  /** The time of the answered ones, with their calls. */
  sumMs: number;
  /** The most requests that were without a response at once. */
  openMax: number;
  /** The longest part of the calls that it has finished or waited for in this second. */
  slowestCall?: TimeSpan;
  /** The first of the requests. */
  first?: Sighting;
}

/** The successful requests that a client has sent in one second. */
export interface ClientSecond {
  count: number;
  /** By the place and the workloads there. */
  readonly places: Map<string, { sumMs: number; longest: TimeSpan }>;
}

interface Exchange {
  readonly witness: Witness;
  root: string;
  parent: Exchange | undefined;
  readonly way: readonly string[];
  /** When it began to connect, or else was sent. */
  readonly atMs: number;
  readonly spans: TimeSpan[];
  /** Its call in progress. */
  call?: { readonly number: number; readonly atMs: number };
  callsMs: number;
  arrivedMs?: number;
  answeredMs?: number;
  second?: ServerSecond;
}

interface ServerLoad {
  open: number;
  readonly seconds: Map<number, ServerSecond>;
  /** Its calls that are in their servers, by their numbers, oldest first. */
  readonly calls: Map<number, Exchange>;
}

/** Measures the HTTP requests of a trace. It handles the records in their order, each after the `TryLog`. */
export class RequestTimes {
  /** By the address of the client, and the second. */
  readonly clients = new Map<string, Map<number, ClientSecond>>();
  /** By the run of a container. */
  readonly #servers = new Map<ContainerRun, ServerLoad>();
  readonly #processes: ProcessCourses;
  readonly #tries: TryLog;
  readonly #exchanges = new RecentMap<string, Exchange>(100_000);
  /** When connections and DNS queries began. */
  readonly #begunMs = new RecentMap<string, number>(20_000);
  /** By a client and its number of a try: the request that it is made for. */
  readonly #parents = new RecentMap<string, Exchange>(100_000);
  /** The failed tries of the requests that may yet succeed. */
  readonly #retried = new Map<string, TimeSpan>();
  readonly #givenUp = new RecentMap<string, true>(100_000);

  constructor(processes: ProcessCourses, tries: TryLog) {
    this.#processes = processes;
    this.#tries = tries;
  }

  handleRecord(record: TraceRecord, atMs: number): void {
    if (record.what === 'line.logged') this.#handleNote(record, atMs);
    else if (record.what === 'message.sent') this.#handleSent(record.message, atMs);
    else if (record.what === 'message.delivered') this.#handleDelivered(record.message, record.receiver, atMs);
  }

  /** Returns the seconds in which a container had requests, in a period. */
  secondsOf(run: ContainerRun, fromMs = Number.NEGATIVE_INFINITY, toMs = Number.POSITIVE_INFINITY): ServerSecond[] {
    return [...(this.#servers.get(run)?.seconds.values() ?? [])].filter(
      ({ atMs }) => atMs + 1000 > fromMs && atMs <= toMs,
    );
  }

  /** Adds the retries of the requests that have not failed in the end. */
  finish(): void {
    for (const span of this.#retried.values()) this.#add(span.way[0] as string, span.atMs, [span]);
    for (const open of [this.#exchanges, this.#begunMs, this.#parents, this.#givenUp]) open.clear();
  }

  #handleSent({ type, from, seq, body, request }: RecordedMessage, atMs: number): void {
    if (type === 'name.resolve' && this.clients.has(from)) this.#begunMs.set(`${from} ${request}`, atMs);
    if (type !== 'packet.forward') return;
    const packet = body as Packet;
    const { payload, origin, flow, connection, exchange } = packet;
    if (this.#processes.isCallOfScript(origin, packet.dst.ip, packet.dst.port)) return;
    if (payload.kind === 'open' && from === origin) this.#begunMs.set(flow, atMs);
    else if (payload.kind === 'request' && from === origin && connection !== undefined && !payload.ping) {
      const way = [origin, ...connection.way, connection.server];
      const { witness } = sightingOf({ from, seq }, atMs);
      const begunMs = this.#begunMs.get(flow) ?? atMs;
      const own = { witness, root: origin, parent: undefined, way, atMs: begunMs, spans: [], callsMs: 0 };
      this.#begunMs.delete(flow);
      this.#exchanges.set(requestKey(packet), own);
    } else if (payload.kind === 'response' && exchange) {
      const own = this.#exchanges.get(requestKey(packet));
      const run = this.#serverAt(from);
      if (own?.second === undefined || own.answeredMs !== undefined || run === undefined) return;
      own.answeredMs = atMs;
      own.second.answered++;
      own.second.sumMs += atMs - (own.arrivedMs ?? atMs);
      if (payload.status >= 400 && !own.spans.some(({ tried }) => tried)) own.second.errors++;
      run.open--;
    }
  }

  #handleDelivered({ type, from, seq, body, request }: RecordedMessage, receiver: string, atMs: number): void {
    const askedMs = type === 'name.resolved' ? this.#begunMs.get(`${receiver} ${request}`) : undefined;
    if (askedMs !== undefined) {
      const { witness } = sightingOf({ from, seq }, atMs);
      this.#add(receiver, askedMs, [
        { place: 'unsent', way: [receiver, from], atMs: askedMs, ms: atMs - askedMs, witness },
      ]);
    }
    const packet = body as Packet;
    if (type !== 'packet.forward' || !packet.exchange) return;
    const key = requestKey(packet);
    const name = `${packet.origin} ${packet.exchange}`;
    const own = this.#exchanges.get(key);
    if (own === undefined) return;
    const run = this.#serverAt(receiver);
    if (packet.payload.kind === 'request' && run !== undefined && own.arrivedMs === undefined) {
      // A client notes what a call is for after it has sent it.
      const parent = this.#parents.get(name);
      const root = parent?.root ?? own.root;
      const second = secondOf(run.seconds, atMs);
      second.arrived.set(root, (second.arrived.get(root) ?? 0) + 1);
      second.count++;
      second.first ??= { atMs: own.atMs, witness: own.witness };
      second.openMax = Math.max(second.openMax, ++run.open);
      const [oldest] = run.calls.values();
      if (oldest !== undefined && atMs - oldest.atMs > Math.max(1000, second.slowestCall?.ms ?? 0))
        second.slowestCall = {
          place: 'server',
          way: oldest.way,
          atMs: oldest.atMs,
          ms: atMs - oldest.atMs,
          witness: oldest.witness,
        };
      if (parent !== undefined && !this.#givenUp.get(name))
        this.#serverAt(packet.origin)?.calls.set(packet.exchange, own);
      own.root = root;
      own.parent = parent;
      own.second = second;
      own.arrivedMs = atMs;
    } else if (packet.payload.kind === 'response' && receiver === packet.origin) {
      this.#exchanges.delete(key);
      this.#parents.delete(name);
      this.#serverAt(receiver)?.calls.delete(packet.exchange);
      if (packet.payload.status < 400 && !this.#givenUp.get(name)) this.#handleSuccess(own, atMs);
    }
  }

  #handleSuccess(own: Exchange, nowMs: number): void {
    const { way, atMs, arrivedMs = atMs, answeredMs = arrivedMs, callsMs, parent, spans, witness } = own;
    spans.push(
      { place: 'network', way, atMs, ms: nowMs - atMs - (answeredMs - arrivedMs), witness },
      { place: 'server', way, atMs: arrivedMs, ms: Math.max(0, answeredMs - arrivedMs - callsMs), witness },
    );
    const calledMs = parent?.call?.atMs ?? atMs;
    if (calledMs < atMs) spans.push({ place: 'unsent', way, atMs: calledMs, ms: atMs - calledMs, witness });
    if (parent === undefined) this.#add(own.root, atMs, spans).count++;
    else this.#endCall(parent, spans, nowMs);
  }

  #handleNote({ address, message, fields }: LineLogged, atMs: number): void {
    if (message !== 'call sent' && message !== 'request failed') return;
    const { number, serves, first, isLast, tookMs } = fields as RequestNotes['request failed'];
    const parent = this.#exchanges.get(serves ?? '');
    if (message === 'call sent') {
      if (parent === undefined) return;
      this.#parents.set(`${address} ${number}`, parent);
      if (parent.call?.number !== number) parent.call = { number, atMs };
      return;
    }
    this.#serverAt(address)?.calls.delete(number);
    this.#givenUp.set(`${address} ${number}`, true);
    const fromMs = parent?.call?.number === number ? parent.call.atMs : atMs - tookMs;
    const tried = this.#tries.last as Try;
    const { witness } = tried;
    const span = { place: 'failed', way: [address], atMs: fromMs, ms: atMs - fromMs, tried, witness } as const;
    if (parent !== undefined) this.#endCall(parent, [span], atMs);
    else if (isLast) this.#retried.delete(`${address} ${first}`);
    else this.#retried.set(`${address} ${first}`, span);
  }

  #endCall(parent: Exchange, spans: readonly TimeSpan[], atMs: number): void {
    const run = this.#serverAt(parent.way.at(-1) as string);
    const second = run && secondOf(run.seconds, atMs);
    for (const span of spans) {
      parent.spans.push(span);
      parent.callsMs += span.ms;
      if (second !== undefined && span.ms > (second.slowestCall?.ms ?? 0)) second.slowestCall = span;
    }
  }

  #serverAt(address: string) {
    const run = this.#processes.running.get(address);
    return (
      run &&
      this.#servers.getOrInsertComputed(run, (): ServerLoad => ({ open: 0, seconds: new Map(), calls: new Map() }))
    );
  }

  #add(client: string, atMs: number, spans: readonly TimeSpan[]): ClientSecond {
    const seconds = this.clients.getOrInsertComputed(client, () => new Map<number, ClientSecond>());
    const second = seconds.getOrInsertComputed(
      Math.floor(atMs / 1000),
      (): ClientSecond => ({ count: 0, places: new Map() }),
    );
    for (const span of spans) {
      const key = `${span.place} ${this.#processes.workloads.get(span.way.at(-1) as string)}`;
      const sum = second.places.getOrInsertComputed(key, () => ({ sumMs: 0, longest: span }));
      sum.sumMs += span.ms;
      if (span.ms > sum.longest.ms) sum.longest = span;
    }
    return second;
  }
}

function secondOf(seconds: Map<number, ServerSecond>, atMs: number): ServerSecond {
  const empty = () => ({
    atMs: atMs - (atMs % 1000),
    arrived: new Map(),
    count: 0,
    answered: 0,
    errors: 0,
    sumMs: 0,
    openMax: 0,
  });
  return seconds.getOrInsertComputed(Math.floor(atMs / 1000), empty);
}
