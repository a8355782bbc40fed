/** Polls the hosts of a story, and merges their events into one sequence. */

import type { NodeConfig } from '../../../../protocol/node-config.ts';
import type { PublishedBlock } from '../../../../trace/hosts/received-blocks.ts';
import { StoryError } from '../../play/story-error.ts';
import type { HostCalls } from '../host/host-calls.ts';
import { type HostCall, type HostReport, realNow, type StoryPlan, type TimedEvent } from '../story-protocol.ts';
import { HostError, type HostLink } from './host-link.ts';

/** The result of a call on one host. */
type ResultOf<Name extends keyof HostCalls> = ReturnType<HostCalls[Name]>;

/** What the runner knows of a host. */
interface KnownHost {
  readonly name: string;
  report: HostReport;
  /** Its events that were not taken yet, from `next` on. */
  events: TimedEvent[];
  next: number;
  nodes: readonly NodeConfig[];
  readonly values: Map<string, unknown>;
  /** How far its real clock is ahead of the runner's, as the fastest round trip has shown. */
  offsetMs: number;
  fastestMs: number;
  /** Whether the runner has dealt with the trigger point at which it waits. */
  isReleased: boolean;
}

/** For how many exchanges the hosts keep a read up to date after its last use. */
const keptExchanges = 200;

/** The hosts of a story that has begun. */
export class HostFeed {
  /** The most that a host was behind another, or the runner behind the hosts, in ms of the cluster's time. */
  lagMs = 0;
  /** How long all exchanges took, in ms of the cluster's time. */
  roundTripsMs = 0;
  exchanges = 0;
  /** Called when the nodes of a host have changed. */
  onNodes = () => {};
  /** Gets what the hosts record, from the next exchange on. */
  onBlock: ((block: PublishedBlock) => void) | undefined;
  readonly #blocks: PublishedBlock[] = [];
  readonly #link: HostLink;
  readonly #hosts: readonly KnownHost[];
  /** The reads that each exchange repeats, with the exchange of their last use. */
  readonly #reads = new Map<string, { readonly read: HostCall; usedAt: number }>();
  #failure: StoryError | undefined;
  #isThrown = false;

  /** Begins the story on all hosts. @throws HostError */
  constructor(link: HostLink, plan: StoryPlan) {
    this.#link = link;
    const reports = link.ask<HostReport>(() => ({ do: 'begin', ...plan }));
    this.#blocks.push(...reports.flatMap(({ blocks }) => blocks));
    this.#hosts = reports.map((report, i) => ({
      name: link.transport.hosts[i] as string,
      report,
      events: [...report.events],
      next: 0,
      nodes: report.nodes ?? [],
      values: new Map(),
      isReleased: false,
      offsetMs: 0,
      fastestMs: Number.POSITIVE_INFINITY,
    }));
  }

  /** Why the story cannot go on with these hosts. From then on calls do nothing. */
  get failure(): StoryError | undefined {
    return this.#failure;
  }

  /** Throws the failure, if there is one that was not thrown yet. The story then stops, and still gives its outcome. */
  throwFailure(): void {
    if (this.#failure === undefined || this.#isThrown) return;
    this.#isThrown = true;
    throw this.#failure;
  }

  /** The time of the earliest event that was not taken yet. */
  get firstMs(): number {
    return Math.min(
      this.nowMs,
      ...this.#hosts.map(({ events, next }) => events[next]?.atMs ?? Number.POSITIVE_INFINITY),
    );
  }

  /** The time that all hosts have reached. One that waits at a trigger point does not hold up the others. */
  get nowMs(): number {
    const running = this.#hosts.filter(({ report }) => !report.isStopped);
    return Math.min(...(running.length > 0 ? running : this.#hosts).map(({ report }) => report.nowMs));
  }

  get speed(): number {
    return Math.max(...this.#hosts.map(({ report }) => report.speed));
  }

  get nodesByHost(): ReadonlyMap<string, readonly NodeConfig[]> {
    return new Map(this.#hosts.map(({ name, nodes }) => [name, nodes]));
  }

  /** Makes a call on one host, or on all. Returns the results of those that were called. */
  call<Name extends keyof HostCalls>(
    host: string | undefined,
    name: Name,
    ...args: Parameters<HostCalls[Name]>
  ): ResultOf<Name>[] {
    const calls: HostCall[] = [[name, ...args]];
    return this.#exchange((one) => (host === undefined || one.name === host ? calls : [])) as ResultOf<Name>[];
  }

  /** Like `call` on all hosts, with the results of the last exchange if it had the same read. */
  read<Name extends keyof HostCalls>(name: Name, ...args: Parameters<HostCalls[Name]>): (ResultOf<Name> | undefined)[] {
    const read: HostCall = [name, ...args];
    const key = JSON.stringify(read);
    const isKnown = this.#reads.has(key);
    this.#reads.set(key, { read, usedAt: this.exchanges });
    if (!isKnown) this.#exchange(() => []);
    return this.#hosts.map(({ values }) => values.get(key) as ResultOf<Name> | undefined);
  }

  /** Fetches new events. With `releases`, the hosts whose trigger points were dealt with go on. */
  poll(releases: boolean, aheadMs?: number): void {
    this.#exchange((host) => {
      if (!releases || !host.isReleased) return [];
      host.isReleased = false;
      return [['release']];
    }, aheadMs);
  }

  rest(ms: number): void {
    if (!this.#hosts.some(({ isReleased }) => isReleased)) this.#link.transport.rest(ms);
  }

  /**
   * Takes the next event, unless it is after a time or an earlier one may still come. They are ordered by real time,
   * since a host that lags behind would otherwise put an effect before its cause.
   */
  take(untilMs: number, isAccepted?: (event: TimedEvent) => boolean): TimedEvent | undefined {
    let first: KnownHost | undefined;
    let firstMs = Number.POSITIVE_INFINITY;
    for (const host of this.#hosts) {
      const realMs = (host.events[host.next] ?? host.report).realMs - host.offsetMs;
      if (realMs < firstMs) {
        first = host;
        firstMs = realMs;
      }
    }
    const next = first?.events[first.next];
    if (first === undefined || next === undefined || next.atMs > untilMs || isAccepted?.(next) === false)
      return undefined;
    first.next++;
    if (next.event.is === 'stopped') first.isReleased = true;
    return next;
  }

  /** The hosts then run on for `aheadMs`. While the story acts, their time all but stands still, as virtual time does. */
  #exchange(callsOf: (host: KnownHost) => readonly HostCall[], aheadMs = 5): unknown[] {
    if (this.#failure !== undefined) return [];
    for (const [key, { usedAt }] of this.#reads) if (this.exchanges - usedAt > keptExchanges) this.#reads.delete(key);
    const reads = [...this.#reads.values()].map(({ read }) => read);
    const calls = new Map(this.#hosts.map((host) => [host.name, callsOf(host)]));
    const sentAt = realNow();
    const beforeMs = this.nowMs;
    let reports: HostReport[];
    try {
      reports = this.#link.ask<HostReport>((host) => ({
        do: 'exchange',
        aheadMs,
        calls: calls.get(host) ?? [],
        reads,
      }));
    } catch (error) {
      if (!(error instanceof HostError)) throw error;
      this.#failure = new StoryError(error.message);
      return [];
    }
    const tookMs = realNow() - sentAt;
    for (const [i, host] of this.#hosts.entries()) this.#handleReport(host, reports[i] as HostReport, sentAt, tookMs);
    this.exchanges++;
    this.roundTripsMs += Math.min(tookMs * this.speed, this.nowMs - beforeMs);
    this.lagMs = Math.max(this.lagMs, ...reports.map(({ nowMs }) => nowMs - this.nowMs));
    this.#blocks.push(...reports.flatMap(({ blocks }) => blocks));
    for (const block of this.onBlock ? this.#blocks.splice(0) : []) this.onBlock?.(block);
    if (reports.some(({ nodes }) => nodes !== undefined)) this.onNodes();
    return reports.flatMap(({ results }) => results);
  }

  #handleReport(host: KnownHost, report: HostReport, sentAt: number, tookMs: number): void {
    host.report = report;
    host.events = host.events.slice(host.next).concat(report.events);
    host.next = 0;
    host.nodes = report.nodes ?? host.nodes;
    for (const [key, value] of report.values) host.values.set(key, value);
    if (tookMs >= host.fastestMs) return;
    host.fastestMs = tookMs;
    // Clocks that agree as far as a round trip can tell are taken as they are.
    const offsetMs = report.realMs - (sentAt + tookMs / 2);
    host.offsetMs = Math.abs(offsetMs) <= tookMs ? 0 : offsetMs;
  }
}
