/**
 * A host's own services. They answer in JSON over NATS, so that anybody with the `nats` tool can use them:
 *
 *   nats request c.host.a.health ''                              its health
 *   nats request c.host.a.actors '{"pattern":"c.node.n1.>"}'     its actors, a page of them
 *   nats request c.host.a.activities c.master.apiserver.0        the syncs or requests of an actor, with their stages
 *   nats request c.host.a.clock ''                               its clock; `host-clock.ts` has more requests
 *
 * They also answer while the host's lease is not valid: that is when they are needed most.
 */

import type { NatsConnection, Subscription } from 'nats';
import type { Engine } from '../../engine/engine.ts';
import { every } from '../../engine/event-loop/clock.ts';
import { payloadLimitOf } from '../../engine/nats/payload-limit.ts';
import { hostAddress } from '../../protocol/subjects.ts';
import { Histogram } from '../metrics/metric-family.ts';
import { serveJson } from '../nats/json-service.ts';
import { type ActorQuery, listActors } from './actor-list.ts';
import { ClockMonitor } from './clock-monitor.ts';
import type { ClockAnswer } from './clock-offset.ts';
import { FollowedActors, type FollowedEngine } from './followed-actors.ts';
import { type EnvelopeCounts, type HostHealth, healthOf, sampleEveryMs, UsageSampler } from './health.ts';
import type { HostClock } from './host-clock.ts';
import { hostsWatchedBy } from './host-watch.ts';
import type { Membership } from './membership.ts';

/** The buckets for round trips to NATS, in seconds: from a server beside this host to one overseas. */
const roundTripBuckets = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5];

/** The services of a host. Its transport does not subscribe to their subjects. */
const hostServices = ['health', 'actors', 'activities', 'clock'] as const;

/** The options of a host agent. */
export interface AgentOptions {
  readonly connection: NatsConnection;
  readonly membership: Membership;
  readonly engine: FollowedEngine & Pick<Engine, 'actors' | 'actorCount' | 'lagMs'>;
  /** Answers the requests about the cluster's time. */
  readonly time?: Pick<HostClock, 'answer'>;
  readonly slowdown?: () => HostHealth['slowdown'];
  readonly servers?: () => Pick<HostHealth, 'ownServer' | 'unreachableServers'>;
  readonly storage?: () => Pick<HostHealth, 'unwritable' | 'etcd'>;
  /** Returns the envelopes to and from other hosts until now. */
  readonly traffic: () => EnvelopeCounts;
  readonly warn: (line: string) => void;
}

/** The services of a host, which run from `start` to `stop`. */
export class HostAgent {
  readonly clocks: ClockMonitor;
  /** The round trips to the NATS server until now, in seconds. */
  readonly roundTrips = new Histogram(roundTripBuckets);
  readonly #options: AgentOptions;
  readonly #usage: UsageSampler;
  readonly #followed: FollowedActors;
  #subscriptions: Subscription[] = [];
  #stopSampling = () => {};
  #roundTripMs = 0;

  constructor(options: AgentOptions) {
    this.#options = options;
    const { membership, connection, warn } = options;
    const { cluster, host, clock } = membership;
    this.#followed = new FollowedActors(options.engine, clock);
    this.#usage = new UsageSampler(options.traffic, clock);
    this.clocks = new ClockMonitor(connection, {
      cluster,
      host,
      clock,
      hosts: () => hostsWatchedBy(membership.document, host),
      warn,
    });
  }

  start(): void {
    const { time, membership } = this.#options;
    const { clock } = membership;
    this.#serve('health', () => this.health());
    this.#serve('actors', (asked) =>
      listActors(this.#options.engine, queryOf(asked), payloadLimitOf(this.#options.connection) / 2),
    );
    this.#serve('activities', (address) => this.#followed.activitiesOf(address) ?? {});
    this.#serve('clock', (text, receivedAt) =>
      time === undefined || !text.startsWith('{"do"')
        ? ({ receivedAt, sentAt: clock.wall() } satisfies ClockAnswer)
        : time.answer(JSON.parse(text)),
    );
    this.#stopSampling = every(clock, sampleEveryMs, () => this.#sample());
    this.#sample();
    this.clocks.start();
  }

  stop(): void {
    this.#stopSampling();
    this.clocks.stop();
    this.#followed.stop();
    for (const subscription of this.#subscriptions) subscription.unsubscribe();
    this.#subscriptions = [];
  }

  /** Returns the health of the host. */
  health(): HostHealth {
    const { connection, membership, engine, traffic } = this.#options;
    const engineHealth = { actors: engine.actorCount(), lagMs: engine.lagMs(), traffic: traffic() };
    const nats = { server: connection.getServer(), roundTripMs: this.#roundTripMs };
    const slowdown = this.#options.slowdown?.();
    return {
      ...healthOf(membership, engineHealth, this.#usage.rates, nats, this.clocks.offsets),
      ...(slowdown && { slowdown }),
      ...this.#options.servers?.(),
      ...this.#options.storage?.(),
    };
  }

  #serve(service: (typeof hostServices)[number], answer: (text: string, receivedAt: number) => unknown): void {
    const { connection, membership } = this.#options;
    const subject = hostAddress(membership.cluster, membership.host, service);
    this.#subscriptions.push(serveJson(connection, subject, (text) => answer(text, membership.clock.wall())));
  }

  #sample(): void {
    this.#usage.sample();
    this.#options.connection.rtt().then(
      (ms) => {
        this.#roundTripMs = ms;
        this.roundTrips.observe(ms / 1000);
      },
      () => {}, // Not connected: the last value stays.
    );
  }
}

function queryOf(text: string): ActorQuery {
  if (text.trim() === '') return {};
  const { pattern, after, limit } = JSON.parse(text) as Record<string, unknown>;
  return {
    ...(typeof pattern === 'string' && { pattern }),
    ...(typeof after === 'string' && { after }),
    ...(typeof limit === 'number' && limit > 0 && { limit }),
  };
}
