/** Counts the requests to Services, by second: answered, failed, latency, and the nodes that answered them. */

import { ownField } from '../../protocol/copy-object.ts';
import { latencyBucket, quantileMs } from '../../protocol/latency-buckets.ts';
import type { Packet } from '../../protocol/messages/network.ts';
import type { Service } from '../../protocol/objects.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import type { RequestCount } from '../snapshot/cluster-change.ts';
import { RecentKeys } from './recent-keys.ts';

interface PendingRequest {
  readonly service: string;
  readonly fromMs: number;
  /** The node of the pod that it was sent to; empty before one was chosen. */
  node: string;
  /** The nodes on the way on which it was lost. */
  lostOn: readonly string[];
}

interface SecondOfService {
  answered: number;
  failed: number;
  readonly latency: Record<number, number>;
  readonly nodes: Record<string, [answered: number, failed: number]>;
}

/** A request without an answer counts as failed after this time, in ms: most clients have given up. */
const answerTimeoutMs = 5_000;
/** From a machine without power no answer will come. After this time, in ms, an impatient client has given up. */
const lostAfterMs = 1_000;

/** The requests that are remembered after they have counted as failed. */
const givenUpMax = 10_000;

/** Counts the requests to Services. */
export class RequestCounter {
  /** The Services by `IP:port` and, for node ports, by `:port`. */
  readonly #byDestination = new Map<string, string>();
  readonly #destinations = new Map<string, readonly string[]>();
  readonly #pending = new Map<string, PendingRequest>();
  /** What has counted as failed already: TCP sends it again for minutes, though its client has given up. */
  readonly #givenUp = new RecentKeys<string>(givenUpMax);
  #second = new Map<string, SecondOfService>();

  /** Handles a Service that was written. */
  setService(key: string, { spec }: Service): void {
    this.removeService(key);
    const ips = (spec.clusterIPs ?? [spec.clusterIP ?? '']).filter((ip) => ip !== '' && ip !== 'None');
    const destinations = (spec.ports ?? []).flatMap(({ port, nodePort }) => [
      ...ips.map((ip) => `${ip}:${port}`),
      ...(nodePort === undefined ? [] : [`:${nodePort}`]),
    ]);
    this.#destinations.set(key, destinations);
    for (const destination of destinations) this.#byDestination.set(destination, key);
  }

  removeService(key: string): void {
    for (const destination of this.#destinations.get(key) ?? []) this.#byDestination.delete(destination);
    this.#destinations.delete(key);
  }

  /**
   * Handles a packet that has arrived somewhere. Its latency counts from its first sending. The opening of a connection
   * only counts if it fails: otherwise its request follows.
   */
  handleDelivered(packet: Packet, receiver: string, sentMs: number, atMs: number): void {
    const { payload, origin, originalDst } = packet;
    if (beginsRequest(packet)) {
      const pending = this.#pending.get(keyOf(packet)) ?? this.#begin(packet, sentMs);
      if (pending !== undefined && originalDst !== undefined) pending.node = nodeOf(receiver) ?? '';
      return;
    }
    if (receiver !== origin) return;
    const pending = this.#pending.get(keyOf(packet));
    if (pending === undefined) return;
    this.#pending.delete(keyOf(packet));
    if (payload.kind !== 'accepted') this.#count(pending, payload.kind === 'response' && payload.status < 500, atMs);
  }

  /**
   * Handles a packet that was lost and that TCP will send again. Its client may give up before that. `way` has the
   * addresses that it should have passed, and its receiver.
   */
  handleLost(packet: Packet, way: readonly string[], sentMs: number): void {
    if (!beginsRequest(packet)) return;
    const pending = this.#pending.get(keyOf(packet)) ?? this.#begin(packet, sentMs);
    if (pending === undefined) return;
    pending.lostOn = way.flatMap((address) => nodeOf(address) ?? []);
    pending.node = pending.lostOn.at(-1) ?? pending.node;
  }

  /** Handles a packet that was lost for good. */
  handleDropped(packet: Packet, receiver: string, atMs: number): void {
    const pending = this.#pending.get(keyOf(packet));
    if (pending === undefined) return;
    this.#pending.delete(keyOf(packet));
    if (packet.payload.kind === 'request') pending.node = nodeOf(receiver) ?? pending.node;
    this.#count(pending, false, atMs);
  }

  /** Returns the counts of the second that ends now, and begins the next one. */
  endSecond(fromMs: number, isDark: (node: string) => boolean = () => false): RequestCount[] {
    for (const [flow, pending] of this.#pending) {
      const waitedMs = fromMs - pending.fromMs;
      // They are in the order in which they began.
      if (waitedMs < lostAfterMs) break;
      const darkNode = pending.lostOn.find(isDark);
      if (waitedMs < answerTimeoutMs && darkNode === undefined) continue;
      pending.node = darkNode ?? pending.node;
      this.#pending.delete(flow);
      this.#givenUp.add(flow);
      this.#count(pending, false, fromMs);
    }
    const counts = [...this.#second].map(([service, { answered, failed, latency, nodes }]): RequestCount => {
      const quantile = (share: number) => (answered === 0 ? 0 : Math.round(quantileMs(latency, share) * 10) / 10);
      return { service, atMs: fromMs, answered, failed, p50Ms: quantile(0.5), p99Ms: quantile(0.99), nodes };
    });
    this.#second = new Map();
    return counts;
  }

  #begin(packet: Packet, atMs: number): PendingRequest | undefined {
    const { dst, originalDst } = packet;
    const { ip, port } = originalDst ?? dst;
    const service = this.#byDestination.get(`${ip}:${port}`) ?? this.#byDestination.get(`:${port}`);
    if (service === undefined || this.#givenUp.has(keyOf(packet))) return undefined;
    const pending = { service, fromMs: atMs, node: '', lostOn: [] };
    this.#pending.set(keyOf(packet), pending);
    return pending;
  }

  #count({ service, fromMs, node }: PendingRequest, isAnswered: boolean, atMs: number): void {
    let second = this.#second.get(service);
    if (second === undefined) {
      second = { answered: 0, failed: 0, latency: {}, nodes: {} };
      this.#second.set(service, second);
    }
    const ofNode = ownField(second.nodes, node) ?? [0, 0];
    second.nodes[node] = ofNode;
    if (isAnswered) {
      second.answered++;
      ofNode[0]++;
      const bucket = latencyBucket(atMs - fromMs);
      second.latency[bucket] = (second.latency[bucket] ?? 0) + 1;
    } else {
      second.failed++;
      ofNode[1]++;
    }
  }
}

/** Returns what a request and its answer have in common. */
function keyOf({ flow, exchange }: Packet): string {
  return exchange === undefined ? flow : `${flow}/${exchange}`;
}

/** Returns whether a packet is a request, or opens the connection for one. The look-up of a name does not count. */
function beginsRequest({ payload }: Packet): boolean {
  return payload.kind === 'request' || (payload.kind === 'open' && payload.lookup === undefined);
}
