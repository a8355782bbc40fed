/** Polls the hosts of a story, and merges their events into one sequence. */

import type { NodeConfig } from '../../../protocol/node-config.ts';
import type { PublishedBlock } from '../../../trace/hosts/received-blocks.ts';
import { StoryError } from '../../play/story-error.ts';
import type { HostCalls } from '../host/host-calls.ts';
import {
  type HostCall,
  type HostRefusal,
  type HostReport,
  realNow,
  type StoryPlan,
  type TimedEvent,
} from '../story-protocol.ts';
import type { HostLag } from './host-lags.ts';
import type { HostLink } from './host-link.ts';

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
  /** The addresses of its actors. */
  readonly actors: Set<string>;
  /** Set while it takes no part in the story. */
  loss: HostLoss | undefined;
  /** The messages that its actors had sent when it was last lost. */
  sentEarlier: number;
}

/** A time in which a story went on without a host, in ms since the Unix epoch on the cluster's clock. */
export interface HostLoss {
  readonly host: string;
  readonly nodes: readonly string[];
  readonly fromMs: number;
  toMs?: number;
}

/** Returns why a story cannot go on with only some hosts; undefined if it can. */
export type HostNeeds = (remaining: readonly string[]) => string | undefined;

/** How often a lost host is asked whether it is back, in ms of the cluster's time. */
const probeEveryMs = 1_000;

/** For how many exchanges the hosts keep a read up to date after its last use. */
const keptExchanges = 200;

/** The hosts of a story that has begun. */
export class HostFeed {
  /** The most that a host was behind another, or the runner behind the hosts, in ms of the cluster's time. */
  lagMs = 0;
  /** How long all exchanges took, in ms of the cluster's time. */
  roundTripsMs = 0;
  exchanges = 0;
  /** The messages between hosts that were late, with times since the Unix epoch. */
  readonly lags: HostLag[] = [];
  readonly losses: HostLoss[] = [];
  /** Called when nothing more is to be expected of a host. */
  onLoss = (_host: string) => {};
  /** Called when the nodes of a host have changed. */
  onNodes = () => {};
  /** Gets what the hosts record, from the next exchange on. */
  onBlock: ((block: PublishedBlock) => void) | undefined;
  readonly #blocks: PublishedBlock[] = [];
  readonly #link: HostLink;
  readonly #plan: StoryPlan;
  readonly #needs: HostNeeds;
  readonly #all: readonly KnownHost[];
  /** Those that take part. */
  #hosts: readonly KnownHost[];
  #probedMs = 0;
  /** The reads that each exchange repeats, with the exchange of their last use. */
  readonly #reads = new Map<string, { readonly read: HostCall; usedAt: number }>();
  #failure: StoryError | undefined;
  #isThrown = false;

  /** Begins the story on all hosts. @throws HostError */
  constructor(link: HostLink, plan: StoryPlan, needs: HostNeeds) {
    this.#link = link;
    this.#plan = plan;
    this.#needs = needs;
    const reports = link.ask<HostReport>(() => ({ do: 'begin', ...plan }));
    this.#all = reports.map((report, i) => ({
      name: link.transport.hosts[i] as string,
      report,
      events: [],
      next: 0,
      nodes: [],
      values: new Map(),
      isReleased: false,
      offsetMs: 0,
      fastestMs: Number.POSITIVE_INFINITY,
      actors: new Set(),
      loss: undefined,
      sentEarlier: 0,
    }));
    this.#hosts = this.#all;
    for (const host of this.#all) this.#handleReport(host, host.report);
  }

  get hostCount(): number {
    return this.#all.length;
  }

  /** How many messages the actors of all hosts have sent during the story. */
  get sentCount(): number {
    return this.#all.reduce((sum, { report, sentEarlier }) => sum + sentEarlier + report.sent, 0);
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
    const hosts = this.#hosts.length > 0 ? this.#hosts : this.#all;
    const running = hosts.filter(({ report }) => !report.isStopped);
    return Math.min(...(running.length > 0 ? running : hosts).map(({ report }) => report.nowMs));
  }

  get speed(): number {
    return Math.max(...this.#all.map(({ report }) => report.speed));
  }

  /** The nodes of a lost host are still a part of the cluster. */
  get nodesByHost(): ReadonlyMap<string, readonly NodeConfig[]> {
    return new Map(this.#all.map(({ name, nodes }) => [name, nodes]));
  }

  isLost(host: string): boolean {
    return !this.#hosts.some(({ name }) => name === host);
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
    if (releases) this.#takeBackLostHosts();
    this.#exchange((host) => {
      if (!releases || !host.isReleased) return [];
      host.isReleased = false;
      return [['release']];
    }, aheadMs);
  }

  /** Ends the recordings and fetches their last blocks, also after a failure: the survivors' records stay whole. */
  endRecordings(): void {
    if (this.#hosts.length > 0) this.#ask(() => [['endRecording']], [], 5);
  }

  /** Ends the story on all hosts. One that is lost ends it by itself if it does not get this. */
  end(): void {
    const namesOf = (hosts: readonly KnownHost[]) => hosts.map(({ name }) => name);
    this.#link.tryAll(namesOf(this.#hosts), () => ({ do: 'end' }));
    this.#link.probe(namesOf(this.#all.filter(({ loss }) => loss)));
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
    for (const host of this.#all) {
      const next = host.events[host.next];
      if (next === undefined && host.loss !== undefined) continue;
      const realMs = (next ?? host.report).realMs - host.offsetMs;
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
    return this.#ask(callsOf, reads, aheadMs);
  }

  #ask(callsOf: (host: KnownHost) => readonly HostCall[], reads: readonly HostCall[], aheadMs: number): unknown[] {
    const hosts = this.#hosts;
    const calls = new Map(hosts.map((host) => [host.name, callsOf(host)]));
    const sentAt = realNow();
    const beforeMs = this.nowMs;
    const answers = this.#link.tryAll<HostReport>([...calls.keys()], (host) => ({
      do: 'exchange',
      aheadMs,
      calls: calls.get(host) ?? [],
      reads,
    }));
    const tookMs = realNow() - sentAt;
    const reports = answers.flatMap((answer, i) => {
      const host = hosts[i] as KnownHost;
      if ('refusal' in answer) {
        this.#handleRefusal(host, answer);
        return [];
      }
      this.#handleReport(host, answer.value);
      this.#compareClocks(host, sentAt, tookMs);
      return answer.value;
    });
    this.exchanges++;
    if (reports.length === hosts.length) this.roundTripsMs += Math.min(tookMs * this.speed, this.nowMs - beforeMs);
    this.lagMs = Math.max(this.lagMs, ...reports.map(({ nowMs }) => nowMs - this.nowMs));
    for (const block of this.onBlock ? this.#blocks.splice(0) : []) this.onBlock?.(block);
    if (reports.some(({ nodes }) => nodes !== undefined)) this.onNodes();
    return this.#failure === undefined ? reports.flatMap(({ results }) => results) : [];
  }

  /** Goes on without a host that is lost, unless the story needs it. */
  #handleRefusal(host: KnownHost, refusal: HostRefusal): void {
    const { name, report, nodes, actors } = host;
    const { message } = this.#link.errorOf(name, refusal);
    if (refusal.code !== 'lost') {
      this.#failure ??= new StoryError(message);
      return;
    }
    host.loss = { host: name, nodes: nodes.map((node) => node.name), fromMs: report.nowMs };
    this.#hosts = this.#all.filter(({ loss }) => loss === undefined);
    this.onLoss(name);
    const need = this.#needs(this.#hosts.map((one) => one.name));
    if (need !== undefined)
      this.#failure ??= new StoryError(this.#all.length > 1 ? `${message}, and ${need}` : message);
    if (this.#failure !== undefined) return;
    this.losses.push(host.loss);
    host.events.push({
      atMs: report.nowMs,
      realMs: report.realMs,
      event: { is: 'lost', host: name, actors: [...actors] },
    });
    actors.clear();
    host.values.clear();
  }

  /** Begins the story anew on the lost hosts that answer again. */
  #takeBackLostHosts(): void {
    const lost = this.#all.filter(({ loss }) => loss !== undefined);
    if (lost.length === 0 || this.#failure !== undefined || this.nowMs < this.#probedMs + probeEveryMs) return;
    this.#probedMs = this.nowMs;
    const answering = this.#link.probe(lost.map(({ name }) => name));
    for (const host of lost.filter(({ name }) => answering.includes(name))) {
      const returns = this.losses.filter((loss) => loss.host === host.name).length;
      const [answer] = this.#link.tryAll<HostReport>([host.name], () => ({ do: 'begin', ...this.#plan, returns }));
      if (answer === undefined || 'refusal' in answer || host.loss === undefined) continue;
      const atMs = this.nowMs;
      host.loss.toMs = atMs;
      host.loss = undefined;
      host.sentEarlier += host.report.sent;
      host.isReleased = false;
      host.events.push({ atMs, realMs: host.report.realMs, event: { is: 'back', host: host.name } });
      this.#handleReport(host, answer.value);
      this.#hosts = this.#all.filter(({ loss }) => loss === undefined);
      this.onNodes();
    }
  }

  #handleReport(host: KnownHost, report: HostReport): void {
    host.report = report;
    host.events = host.events.slice(host.next).concat(report.events);
    host.next = 0;
    host.nodes = report.nodes ?? host.nodes;
    for (const [key, value] of report.values) host.values.set(key, value);
    for (const { event } of report.events) {
      if (event.is === 'spawned') host.actors.add(event.actor.address);
      else if (event.is === 'ended') host.actors.delete(event.actor.address);
    }
    for (const { atMs, delayMs, host: other } of report.lags)
      this.lags.push({ atMs, delayMs, hosts: [host.name, other] });
    this.#blocks.push(...report.blocks);
  }

  #compareClocks(host: KnownHost, sentAt: number, tookMs: number): void {
    if (tookMs >= host.fastestMs) return;
    host.fastestMs = tookMs;
    // Clocks that agree as far as a round trip can tell are taken as they are.
    const offsetMs = host.report.realMs - (sentAt + tookMs / 2);
    host.offsetMs = Math.abs(offsetMs) <= tookMs ? 0 : offsetMs;
  }
}
