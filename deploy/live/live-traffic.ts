/** Sends requests to the Services of a live cluster, and reads their results. */

import type { TrafficState } from '../../actors/outside/traffic/state.ts';
import { parseTarget } from '../../actors/outside/traffic/target.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { externalMachine } from '../../cluster/cluster-part.ts';
import {
  type EntryCandidate,
  entryNodesOf,
  explainHollowEntry,
  findHollowRequest,
} from '../../cluster/hollow-requests.ts';
import type { Clock } from '../../engine/event-loop/clock.ts';
import { isHollow } from '../../protocol/hollow-nodes.ts';
import { quantileMs } from '../../protocol/latency-buckets.ts';
import type { FailureKind, TrafficInput, TrafficNodesChanged, TrafficSecond } from '../../protocol/messages/traffic.ts';
import { clientAddress, controlPlaneGroup } from '../../protocol/subjects.ts';

/** A request of `troupe cluster traffic`. */
export type TrafficCommand =
  | {
      readonly do: 'traffic';
      readonly to: string;
      readonly ratePerSecond: number;
      readonly timeoutMs?: number;
      readonly method?: string;
      readonly latencyMs?: number;
      /** The traffic stops if nobody asks for its results for this many ms of real time. */
      readonly leaseMs?: number;
    }
  /** Asks for the results since the last time. */
  | { readonly do: 'traffic-results'; readonly name: string }
  | { readonly do: 'traffic-stop'; readonly name: string };

/** The answer to `traffic`. */
export interface TrafficStarted {
  readonly name: string;
}

/** The results of a time. */
export interface TrafficResults {
  readonly answered: number;
  readonly failed: number;
  readonly failures: Partial<Record<FailureKind, number>>;
  /** 0 without an answer. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Set if requests may have failed only because they went to a hollow node of another host. */
  readonly notSimulated?: string;
}

/** More requests than these would make a live cluster fall behind the clock. */
export const ratePerSecondMax = 10_000;

/** Returns whether a request is about traffic. */
export function isTrafficCommand(request: unknown): request is TrafficCommand {
  return ['traffic', 'traffic-results', 'traffic-stop'].includes(String((request as { do?: unknown } | null)?.do));
}

/** The options of a cluster's traffic. */
export interface LiveTrafficOptions {
  /** The real time, for leases. */
  readonly clock?: Pick<Clock, 'wait'>;
  /** On one of several hosts: the name and address of its n-th generator, and the nodes of all hosts. */
  readonly generator?: (number: number) => { readonly name: string; readonly address: string };
  readonly nodes?: () => readonly EntryCandidate[];
}

type ResultCounts = Pick<TrafficSecond, 'ok' | 'failed' | 'failures' | 'latency'>;

const noResults: ResultCounts = { ok: 0, failed: 0, failures: {}, latency: {} };

/** A running traffic generator. */
interface Generator {
  readonly address: string;
  readonly leaseMs: number | undefined;
  /** All results at the last read. */
  read: ResultCounts;
  /** Why its results mean nothing: a request has reached a hollow node of this host. */
  refusal?: string | undefined;
  readonly unwatch: () => void;
  cancelLease?: (() => void) | undefined;
}

/** The traffic of one live cluster. */
export class LiveTraffic {
  readonly #cluster: Cluster;
  readonly #options: LiveTrafficOptions;
  readonly #generators = new Map<string, Generator>();
  #count = 0;

  constructor(cluster: Cluster, options: LiveTrafficOptions = {}) {
    this.#cluster = cluster;
    this.#options = options;
  }

  /** Carries out a request. @throws Error with what is wrong in it */
  answer(request: TrafficCommand): TrafficStarted | TrafficResults | object {
    if (request.do === 'traffic') return this.#start(request);
    const { name } = request;
    const generator = this.#generators.get(name);
    if (generator === undefined) throw new Error(`there is no traffic "${name}"`);
    generator.cancelLease?.();
    const { refusal } = generator;
    if (request.do === 'traffic-results' && refusal === undefined) {
      this.#lease(name, generator);
      return this.#read(generator);
    }
    this.#generators.delete(name);
    this.#cluster.engine.stop(generator.address);
    generator.unwatch();
    if (request.do === 'traffic-results') throw new Error(refusal);
    return {};
  }

  /** Tells the generators which nodes there are now. */
  setNodes(nodes: readonly EntryCandidate[]): void {
    for (const { address } of this.#generators.values())
      this.#cluster.engine.inject<TrafficNodesChanged>(address, 'traffic.nodes-changed', {
        nodes: entryNodesOf(nodes),
      });
  }

  /** Cancels all leases. */
  stop(): void {
    for (const { cancelLease } of this.#generators.values()) cancelLease?.();
  }

  #lease(name: string, generator: Generator): void {
    if (generator.leaseMs === undefined) return;
    generator.cancelLease = this.#options.clock?.wait(
      generator.leaseMs,
      () => this.answer({ do: 'traffic-stop', name }),
      true,
    );
  }

  #start({
    to,
    ratePerSecond,
    timeoutMs,
    method,
    latencyMs,
    leaseMs,
  }: TrafficCommand & { do: 'traffic' }): TrafficStarted {
    if (!(ratePerSecond > 0 && ratePerSecond <= ratePerSecondMax)) {
      throw new Error(`cannot send ${ratePerSecond} requests per second: the maximum is ${ratePerSecondMax}`);
    }
    if (parseTarget(to) === undefined)
      throw new Error(`${to} is not a URL: use one such as http://shop/ or shop.default:8080`);
    const { engine, spec } = this.#cluster;
    const nodes = this.#options.nodes?.() ?? this.#cluster.nodes;
    const refusal = explainHollowEntry(nodes, parseTarget(to)?.host);
    if (refusal !== undefined) throw new Error(refusal);
    const ownName = `traffic-${++this.#count}`;
    const { name = ownName, address = clientAddress(spec.name, name) } = this.#options.generator?.(this.#count) ?? {};
    const input: TrafficInput = {
      name,
      target: to,
      ratePerSecond,
      nodes: entryNodesOf(nodes),
      dns: controlPlaneGroup(spec.name, 'dns'),
      startAt: engine.now(),
      ...(timeoutMs !== undefined && { timeoutMs }),
      ...(method !== undefined && { method }),
      ...(latencyMs !== undefined && { latencyMs }),
    };
    engine.spawn(address, 'traffic', input, { machine: externalMachine });
    const unwatch = engine.record({
      dropped: (_message, receiver) => {
        generator.refusal ??= findHollowRequest(engine, receiver)?.text;
      },
    });
    const generator: Generator = { address, leaseMs, read: noResults, unwatch };
    this.#generators.set(name, generator);
    this.#lease(name, generator);
    return { name };
  }

  /** Returns the results of the requests that have ended since the last read, without any message. */
  #read(generator: Generator): TrafficResults {
    const { measurements } = this.#cluster.engine.selfOf(generator.address).state as TrafficState;
    const before = generator.read;
    generator.read = sumOf(measurements.seconds, noResults);
    const { ok, failed, failures, latency } = sumOf([generator.read], before);
    const quantile = (share: number) => (ok === 0 ? 0 : quantileMs(latency, share));
    const results = { answered: ok, failed, failures, p50Ms: quantile(0.5), p99Ms: quantile(0.99) };
    const isUnwatched = (node: EntryCandidate) => isHollow(node) && !this.#cluster.nodesByName.has(node.name);
    const notSimulated = 'pods on hollow nodes answer no request, so these may be no failures of the application';
    return failed > 0 && this.#options.nodes?.().some(isUnwatched) ? { ...results, notSimulated } : results;
  }
}

/** Adds up results, without those that were `known`. */
function sumOf(all: readonly ResultCounts[], known: ResultCounts): ResultCounts {
  const total = (field: 'ok' | 'failed') => all.reduce((sum, one) => sum + one[field], 0) - known[field];
  const totals = (field: 'failures' | 'latency') => {
    const sums = new Map(Object.entries(known[field]).map(([key, count]) => [key, -count]));
    for (const one of all)
      for (const [key, count] of Object.entries(one[field])) sums.set(key, (sums.get(key) ?? 0) + count);
    return Object.fromEntries([...sums].filter(([, count]) => count > 0));
  };
  return { ok: total('ok'), failed: total('failed'), failures: totals('failures'), latency: totals('latency') };
}
