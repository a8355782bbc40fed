/**
 * Counts the requests to Services, by second: answered, failed, latency, who sent them, and the nodes that answered them.
 * A traffic generator notes which of its requests have failed, after all their tries. For other clients, packets show it.
 */

import { latencyBucket, quantileMs } from '../../protocol/latency-buckets.ts';
import type { Message } from '../../protocol/message.ts';
import type { TargetsFind } from '../../protocol/messages/balancers.ts';
import type {
  ConnectionRelease,
  NameRefused,
  NameResolve,
  NameResolved,
  Packet,
  PacketForward,
  SocketAddress,
} from '../../protocol/messages/network.ts';
import type { RequestAbandon, TrafficInput } from '../../protocol/messages/traffic.ts';
import { isComponent, nodeOf } from '../../protocol/subjects.ts';
import type { RequestNotes } from '../../protocol/trace/request-notes.ts';
import type { RequestCount, ShownPod } from '../snapshot/cluster-change.ts';
import { isPodOf, visitors } from '../snapshot/service-calls.ts';
import { PendingRequests, type RequestId } from './pending-requests.ts';
import { RequestTargets } from './request-targets.ts';
import { ServerCauses } from './server-causes.ts';

/** What a counter needs to know about pods. A client is the address of an actor. */
export interface KnownPods {
  podOf(client: string): ShownPod | undefined;
  isSidecar(client: string): boolean;
  /** Returns the Service that leads to an address of a pod. */
  serviceAt(address: SocketAddress): string | undefined;
}

type Tally = Map<string, [answered: number, failed: number]>;

interface PendingRequest {
  readonly service: string;
  readonly client: string;
  /** As in `RequestCount.callers`. */
  readonly caller: string | undefined;
  /** Empty while the name is looked up. */
  readonly flow: string;
  readonly exchange: number | undefined;
  readonly fromMs: number;
  /** The node of the pod that it was sent to; empty before one was chosen. */
  node: string;
  /** The nodes on the way on which it was lost. */
  lostOn: readonly string[];
  /** Whether it has come to a pod of the Service. */
  hasArrived?: boolean;
  /** Whether its client has failed it without a connection, as one does that backs off. */
  readonly isUnsent?: boolean;
}

interface SecondOfService {
  answered: number;
  failed: number;
  unresolved: number;
  unreached: number;
  readonly latency: Record<number, number>;
  readonly nodes: Tally;
  readonly callers: Tally;
}

/** A request without an answer counts as failed after this time, in ms: most clients have given up. */
const answerTimeoutMs = 5_000;
/** From a machine without power no answer will come. After this time, in ms, an impatient client has given up. */
const lostAfterMs = 1_000;
/** A try that has neither an answer nor a note after this time, in ms, is forgotten. */
const forgottenMs = 600_000;

/** The end of the address of the client with which a story checks its expectations. It is no visitor. */
const storyProbe = '.client.probe';

/** Counts the requests to Services. */
export class RequestCounter {
  readonly targets = new RequestTargets();
  readonly causes = new ServerCauses((container) => this.#pods.podOf(container));
  readonly #pods: KnownPods;
  readonly #pending = new PendingRequests<PendingRequest>();
  /** The look-ups of the names of Services, by client and request number. */
  readonly #lookups = new Map<string, PendingRequest>();
  /** By client, the look-ups of this second that found no DNS server. They have failed unless they are repeated. */
  readonly #unreachable = new Map<string, PendingRequest[]>();
  /** The requests that their clients have given up in this second, or have noted as failed. */
  #abandoned: PendingRequest[] = [];
  /** The clients that note their failures, each with the lowest status that is one. */
  readonly #noting = new Map<string, number>();
  #second = new Map<string, SecondOfService>();

  constructor(pods: KnownPods) {
    this.#pods = pods;
  }

  /** Handles the start of a traffic generator. Requests on demand get no notes. */
  handleGenerator(address: string, { ratePerSecond, allow4xx }: TrafficInput): void {
    if (ratePerSecond > 0) this.#noting.set(address, allow4xx ? 500 : 400);
  }

  handleLine(address: string, text: string, fields: unknown, atMs: number): void {
    if (text === 'request failed') this.#handleFailedTry(address, fields as RequestNotes[typeof text], atMs);
    else this.causes.handleLine(address, text, fields, atMs);
  }

  /** Only the last try of a request counts. */
  #handleFailedTry(client: string, note: RequestNotes['request failed'], atMs: number): void {
    const service = this.targets.generators.get(client);
    if (service === undefined) return;
    // The start of a generator may be older than the watcher.
    this.#noting.getOrInsert(client, 400);
    const { flow, number, lookup, failure, isLast } = note;
    const key = `${client} ${lookup}`;
    const sent =
      flow === undefined
        ? this.#lookups.get(key)
        : (this.#pending.giveUp({ flow, exchange: number }) ?? this.#pending.giveUp({ flow }));
    this.#lookups.delete(key);
    if (!isLast) return;
    const isUnsent = flow === undefined && failure !== 'dns';
    this.#abandoned.push({ ...(sent ?? this.#requestOf(service, client, { flow: flow ?? '' }, atMs)), isUnsent });
  }

  /** Handles a message that a client sends beside its packets. */
  handleSent(message: Message, atMs: number): void {
    const { type, from } = message;
    if (type === 'packet.forward') {
      const { payload } = message.body as Packet;
      if (payload.kind === 'response' && payload.status >= 500) this.causes.handleError(from, payload.status, atMs);
    } else if (type === 'connection.release')
      this.#abandon(this.#pending.lastOn((message as ConnectionRelease).body.flow));
    else if (type === 'request.abandon') this.#abandon(this.#pending.find((message as RequestAbandon).body));
    else if (type === 'targets.find') this.targets.handleBalancer(message as TargetsFind);
    else if (type === 'name.resolve') {
      const lookup = message as NameResolve;
      const service = this.targets.ofLookup(lookup);
      if (service === undefined) return;
      const first = this.#requestOf(service, from, { flow: '' }, atMs);
      const pending = (lookup.body.tries ?? 1) === 1 ? first : this.#unreachable.get(from)?.pop();
      if (pending !== undefined) this.#lookups.set(`${from} ${message.request}`, pending);
    }
  }

  /** Handles the answer to a look-up, or its timeout. A request whose name is not resolved sends no packet. */
  handleLookupEnd(message: Message, receiver: string, atMs: number): void {
    const key = `${receiver} ${message.request}`;
    const pending = this.#lookups.get(key);
    if (pending === undefined) return;
    this.#lookups.delete(key);
    const { addresses = [], code, isInPods } = message.body as Partial<NameResolved['body'] & NameRefused['body']>;
    if (addresses.length > 0) this.targets.handleResolved(receiver, pending.service, addresses);
    else if (isInPods === true || this.#noting.has(receiver)) return;
    else if (code !== 'UNREACHABLE') this.#count(pending, false, atMs);
    else if (this.#unreachable.get(receiver)?.push(pending) === undefined) this.#unreachable.set(receiver, [pending]);
  }

  /**
   * Handles a packet that has arrived somewhere. Its latency counts from its first sending. The opening of a connection
   * only counts if it fails: otherwise its request follows.
   */
  handleDelivered(packet: Packet, receiver: string, sentMs: number, atMs: number): void {
    const { payload, origin, originalDst } = packet;
    if (beginsRequest(packet)) {
      const pending = this.#pending.find(packet) ?? this.#begin(packet, sentMs);
      if (pending !== undefined && originalDst !== undefined) pending.node = nodeOf(receiver) ?? '';
      if (pending !== undefined) pending.hasArrived ||= this.#isServer(receiver, pending.service);
      return;
    }
    if (receiver !== origin) return;
    // To a program, a status of 4xx is an answer like any other. To a visitor it is not.
    const firstError = this.#noting.get(origin) ?? (this.targets.generators.has(origin) ? 400 : 500);
    const isAnswered = payload.kind === 'response' && payload.status < firstError;
    if (!isAnswered && payload.kind !== 'accepted' && this.#noting.has(origin)) return;
    const pending = this.#pending.take(packet);
    if (pending !== undefined && payload.kind !== 'accepted') this.#count(pending, isAnswered, atMs);
  }

  /**
   * Handles a packet that was lost and that TCP will send again. Its client may give up before that. `way` has the
   * addresses that it should have passed, and its receiver.
   */
  handleLost(packet: Packet, way: readonly string[], sentMs: number): void {
    if (!beginsRequest(packet)) return;
    const pending = this.#pending.find(packet) ?? this.#begin(packet, sentMs);
    if (pending === undefined) return;
    pending.lostOn = way.flatMap((address) => nodeOf(address) ?? []);
    pending.node = pending.lostOn.at(-1) ?? pending.node;
  }

  /** Opens the request of a packet that its client has just sent. */
  expectAnswer({ from, body: packet }: PacketForward, sentMs: number): void {
    if (from === packet.origin && beginsRequest(packet) && this.#pending.find(packet) === undefined)
      this.#begin(packet, sentMs);
  }

  /** Handles a packet that was lost for good. */
  handleDropped(packet: Packet, receiver: string, atMs: number): void {
    const pending = this.#pending.find(packet);
    if (pending === undefined) return;
    if (packet.payload.kind === 'request') pending.node = nodeOf(receiver) ?? pending.node;
    if (this.#noting.has(pending.client)) return;
    this.#pending.take(packet);
    this.#count(pending, false, atMs);
  }

  /** Returns the counts of the second that ends now, and begins the next one. */
  endSecond(fromMs: number, isDark: (node: string) => boolean = () => false): RequestCount[] {
    for (const pending of this.#pending.all()) {
      const patienceMs = pending.lostOn.some(isDark) ? lostAfterMs : answerTimeoutMs;
      if (fromMs - pending.fromMs >= forgottenMs) this.#pending.take(pending);
      else if (fromMs - pending.fromMs >= patienceMs) this.#abandon(pending);
    }
    for (const [key, pending] of this.#lookups) {
      if (fromMs - pending.fromMs < answerTimeoutMs) continue;
      this.#lookups.delete(key);
      if (!this.#noting.has(pending.client)) this.#abandoned.push(pending);
    }
    for (const pending of [this.#abandoned, ...this.#unreachable.values()].flat()) {
      pending.node = pending.lostOn.find(isDark) ?? pending.node;
      this.#count(pending, false, fromMs);
    }
    this.#abandoned = [];
    this.#unreachable.clear();
    const counts = [...this.#second].map(([service, second]): RequestCount => {
      const { answered, failed, unresolved, unreached, latency } = second;
      const tallies = { nodes: Object.fromEntries(second.nodes), callers: Object.fromEntries(second.callers) };
      const quantile = (share: number) => (answered === 0 ? 0 : Math.round(quantileMs(latency, share) * 10) / 10);
      const latencies = { p50Ms: quantile(0.5), p99Ms: quantile(0.99) };
      const cause = failed > 0 && this.causes.find(service, fromMs);
      return {
        service,
        atMs: fromMs,
        answered,
        failed,
        ...tallies,
        ...latencies,
        ...(unresolved > 0 && { unresolved }),
        ...(unreached > 0 && { unreached }),
        ...(cause && { cause }),
      };
    });
    this.#second = new Map();
    return counts;
  }

  #begin(packet: Packet, atMs: number): PendingRequest | undefined {
    const { origin } = packet;
    const service = this.targets.ofPacket(packet) ?? this.#serviceBehind(packet);
    if (service === undefined || this.#pending.isGivenUp(packet) || this.#pods.isSidecar(origin)) return undefined;
    const pending = this.#requestOf(service, origin, packet, atMs);
    this.#pending.add(pending);
    return pending;
  }

  /** Returns the Service of a pod that another pod calls directly, as proxies do. Replicas among themselves do not count. */
  #serviceBehind({ origin, dst }: Packet): string | undefined {
    const pod = this.#pods.podOf(origin);
    const service = pod && this.#pods.serviceAt(dst);
    return pod === undefined || service === undefined || isPodOf(service, pod) ? undefined : service;
  }

  #isServer(address: string, service: string): boolean {
    const pod = this.#pods.podOf(address);
    return pod !== undefined && isPodOf(service, pod);
  }

  #requestOf(service: string, client: string, { flow, exchange }: RequestId, fromMs: number): PendingRequest {
    const isVisitor = !isComponent(client) && !client.endsWith(storyProbe);
    const caller = isVisitor ? visitors : this.#pods.podOf(client)?.group;
    return { service, client, caller, flow, exchange, fromMs, node: '', lostOn: [] };
  }

  /** Gives a request up, unless a note will tell that. An answer that comes later is for nobody. */
  #abandon(pending: PendingRequest | undefined): void {
    if (pending === undefined || this.#noting.has(pending.client)) return;
    this.#pending.giveUp(pending);
    this.#abandoned.push(pending);
  }

  #secondOf(service: string): SecondOfService {
    return this.#second.getOrInsertComputed(service, () => ({
      answered: 0,
      failed: 0,
      unresolved: 0,
      unreached: 0,
      latency: {},
      nodes: new Map(),
      callers: new Map(),
    }));
  }

  #count(request: PendingRequest, isAnswered: boolean, atMs: number): void {
    const { service, client, caller, flow, fromMs, node, hasArrived, isUnsent } = request;
    // A pod that starts may poll for others.
    if (!isAnswered && this.#pods.podOf(client)?.health === 'starting') return;
    const second = this.#secondOf(service);
    addTo(second.nodes, node, isAnswered);
    if (caller !== undefined) addTo(second.callers, caller, isAnswered);
    if (isAnswered) {
      second.answered++;
      const bucket = latencyBucket(atMs - fromMs);
      second.latency[bucket] = (second.latency[bucket] ?? 0) + 1;
    } else {
      second.failed++;
      if (isUnsent) return;
      if (flow === '') second.unresolved++;
      else if (!hasArrived) second.unreached++;
    }
  }
}

function addTo(tally: Tally, key: string, isAnswered: boolean): void {
  tally.getOrInsertComputed(key, (): [number, number] => [0, 0])[isAnswered ? 0 : 1] += 1;
}

/** Returns whether a packet is a request, or opens the connection for one. Look-ups and keepalive pings do not count. */
function beginsRequest({ payload, exchange = 1 }: Packet): boolean {
  return (payload.kind === 'request' && exchange > 0) || (payload.kind === 'open' && payload.lookup === undefined);
}
