/**
 * One server's part in a group of three. The second and third stand by, without users, until the first has checked them
 * and restarts as their peer. From then on all three are equal.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { NatsConnection } from 'nats';
import { isListening } from '../../engine/nats/greeting.ts';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import { bucketName } from '../nats/cluster-buckets.ts';
import { jetStreamManager } from '../nats/kv-bucket.ts';
import { traceStreamName } from '../recording/trace-stream.ts';
import { type Admissions, type Decision, laterOf, type MemberServer } from './admissions.ts';
import { AdmissionsBucket } from './admissions-bucket.ts';
import { findCutLink } from './link-watch.ts';
import { serversWanted } from './member-servers.ts';
import { exchangeWithPeers } from './peer-exchange.ts';
import type { CertificateWithKey } from './server-folder.ts';
import {
  askPeer,
  connectAsServer,
  linkTestsOver,
  type SharedState,
  serveLinkTests,
  serveState,
  withConnection,
} from './server-peers.ts';
import { type KeptServer, noMajorityError, StoreKeeper } from './store-keeper.ts';
import { copyStream, replicateStreams } from './stream-upkeep.ts';

/** What a server needs to take part. */
export interface GroupOptions extends KeptServer {
  readonly cluster: string;
  readonly isFirst: boolean;
  readonly authority: CertificateWithKey;
  /** Restarts the first server as one of three. */
  readonly replicate: () => Promise<unknown>;
  readonly print: (line: string) => void;
  readonly warn: (line: string) => void;
}

/** The pauses between two runs of each task, in ms. */
const pausesMs = { form: 500, follow: 2_000, links: 250, streams: 2_000, store: 500 };
/** The pause between two checks of a store that works, in ms. */
const settledPauseMs = 2_000;
/** How long a change waits for a second server, in ms. */
const secondServerMaxMs = 20_000;
/** Servers that start need some seconds to find each other, so a problem is reported only after this many ms. */
const patienceMs = 15_000;

/** The tasks of a server, from `start` to `stop`. */
export class ServerGroup {
  /** The host to whose server the link is cut, while this server is stopped for that. */
  cutFrom: string | undefined;
  readonly store: StoreKeeper;
  readonly #options: GroupOptions;
  readonly #stopping = new AbortController();
  readonly #clients = new Map<string, Promise<NatsClient>>();
  #bucket: AdmissionsBucket | undefined;
  #running: Promise<void> | undefined;
  #formingSince: number | undefined;
  #warning = '';

  constructor(options: GroupOptions) {
    this.#options = options;
    this.store = new StoreKeeper(options);
  }

  /** Answers the other servers, and begins its tasks unless they run. @throws NatsConnectionError */
  async start(): Promise<void> {
    if (this.#options.isFirst || this.#isReplicated) await Promise.all([this.#own(), this.#peers()]);
    this.#running ??= this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.allSettled([...this.#clients.values()].map(async (client) => (await client).close()));
  }

  /**
   * Changes the admissions. When this returns they are in force on all servers that answer, and on the disks of at least
   * two. The bucket may have lost a change, but any two servers have every one that was confirmed.
   *
   * @throws HostsError, DataError
   */
  async change<Result extends Decision>(decide: (latest: Admissions) => Result): Promise<Result> {
    const { local } = this.#options;
    const { admissions: ofPeer } = await this.#askAnyPeer<SharedState>('state');
    const result = await (await this.#openBucket()).change(laterOf(local.admissions, ofPeer), decide);
    const { admissions } = result;
    try {
      // The others come first: a server that has been revoked loses its route with the reload here.
      if (admissions.changes !== ofPeer.changes) await this.#askAnyPeer('apply', JSON.stringify(admissions));
    } finally {
      await local.apply(admissions);
    }
    return result;
  }

  /** Asks both peers until one of them answers. For a change, it waits for the other too. @throws HostsError */
  async #askAnyPeer<Answer>(request: 'state' | 'apply', text?: string): Promise<Answer> {
    const { signal } = this.#stopping;
    const nats = await this.#peers();
    for (const until = performance.now() + secondServerMaxMs; performance.now() < until && !signal.aborted; ) {
      const answers = this.#others.map(async ({ host }) => {
        return (await askPeer<Answer>(nats, host, request, text)) ?? Promise.reject();
      });
      if (request === 'apply') await Promise.allSettled(answers);
      const answer = await Promise.any(answers).catch(() => undefined);
      if (answer !== undefined) return answer;
      await sleep(pausesMs.form);
    }
    throw noMajorityError(this.#options);
  }

  get #isReplicated(): boolean {
    return this.#options.local.admissions.isReplicated === true;
  }

  get #servers(): readonly MemberServer[] {
    return this.#options.local.admissions.servers ?? [];
  }

  get #others(): MemberServer[] {
    return this.#servers.filter(({ host }) => host !== this.#options.host);
  }

  async #run(): Promise<void> {
    const form = () =>
      (this.#options.isFirst ? this.#form() : this.#standBy()).catch((error) => this.#reportDelay(error));
    await this.#repeat(pausesMs.form, form, () => this.#isReplicated);
    void this.#repeat(pausesMs.follow, () => this.#follow());
    void this.#repeat(pausesMs.store, () => this.#keepStore());
    void this.#repeat(pausesMs.links, () => this.#checkLinks());
    void this.#repeat(pausesMs.streams, () => this.#keepStreams());
  }

  /** Repeats a task. One that fails, as during an election, is simply tried again. */
  async #repeat(pauseMs: number, task: () => Promise<unknown>, isDone = () => false): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted && !isDone()) {
      await task().catch(() => {});
      await sleep(pauseMs, undefined, { signal }).catch(() => {});
    }
  }

  /** Joins the other two servers once they have elected a leader, so that a blocked port never stops the cluster. */
  async #form(): Promise<void> {
    const { folder, cluster, replicate } = this.#options;
    const others = this.#others;
    if (others.length < serversWanted - 1) return;
    for (const { host, address, route } of others)
      for (const one of [address, route])
        if (!(await isListening(one)))
          throw new Error(`${host} does not answer at ${one}; check that no firewall blocks it`);
    const addresses = others.map(({ address }) => address);
    await withConnection(connectAsServer(folder, 'streams', addresses), async (there) => {
      await jetStreamManager(there).catch(() => {
        throw new Error(
          `${others.map(({ host, route }) => `${host} (${route})`).join(' and ')} do not reach each other`,
        );
      });
      // What changes most comes last. The hosts write again what a copy lacks, as after NATS was restored from a backup.
      const buckets = (['keys', 'leases', 'placement'] as const).map((one) => `KV_${bucketName(cluster, one)}`);
      for (const name of [traceStreamName(cluster), ...buckets]) await copyStream(name, await this.#streams(), there);
    });
    if (!this.#stopping.signal.aborted) await replicate();
  }

  /** Follows the admissions of the first server. */
  async #standBy(): Promise<void> {
    const { folder, host, local } = this.#options;
    const first = this.#others[0] as MemberServer;
    const connecting = this.#connectOnce('first', () => connectAsServer(folder, 'peers', [first.address]));
    const nats = await connecting.catch(() => undefined);
    if (nats && (await askPeer<number>(nats, first.host, 'ping')) === local.admissions.changes) return;
    // If the first one has lost its power just after it has formed the cluster, the third may know that.
    await local.apply((await exchangeWithPeers(folder, host, local.admissions)).admissions);
    if (this.#isReplicated) await nats?.close();
  }

  #reportDelay({ message }: Error): void {
    this.#formingSince ??= performance.now();
    if (performance.now() - this.#formingSince < patienceMs || message === this.#warning) return;
    this.#warning = message;
    if (!this.#stopping.signal.aborted) this.#options.warn(`NATS still runs on the first machine alone: ${message}`);
  }

  /** Takes later admissions from the bucket, or puts those of this server there. */
  async #follow(): Promise<void> {
    const { local } = this.#options;
    const bucket = await this.#openBucket();
    await local.apply((await bucket.change(local.admissions, (admissions) => ({ admissions }))).admissions);
  }

  async #keepStore(): Promise<void> {
    if (this.store.isSettled) await sleep(settledPauseMs, undefined, { signal: this.#stopping.signal });
    await this.store.check(() => [this.#own(), this.#streams()]);
  }

  async #checkLinks(): Promise<void> {
    const { host, local, print, warn } = this.#options;
    const cutFrom = await findCutLink(this.#servers, host, this.cutFrom, linkTestsOver(await this.#peers()));
    if (cutFrom === this.cutFrom || this.#stopping.signal.aborted) return;
    this.cutFrom = cutFrom;
    if (cutFrom === undefined) print('starting the NATS server of this machine again');
    else
      warn(
        `the link between ${cutFrom} and ${host} is cut: stopping the NATS server here, so that its hosts use the others`,
      );
    await local.setSuspended(cutFrom !== undefined);
  }

  async #keepStreams(): Promise<void> {
    // Two changes of a stream at once could give it two groups of replicas.
    if (this.#servers[0]?.host !== this.#options.host) return;
    await replicateStreams(await this.#peers());
    await replicateStreams(await this.#streams());
  }

  async #openBucket(): Promise<AdmissionsBucket> {
    const nats = await this.#peers();
    this.#bucket ??= new AdmissionsBucket(nats);
    return this.#bucket;
  }

  /** Returns the connection that stays with the own server, where a peer without a route looks for this host. */
  #own(): Promise<NatsConnection> {
    const { folder, addresses, host, local, authority } = this.#options;
    return this.#connectOnce('own', async () => {
      const client = await connectAsServer(folder, 'peers', [addresses[0]]);
      serveState(client.nats, host, local, () => ({
        admissions: local.admissions,
        authority,
        store: this.store.report,
      }));
      await client.nats.flush().catch(() => {});
      return client;
    });
  }

  /** Returns the connection that moves to another server while the own one is down. */
  #peers(): Promise<NatsConnection> {
    const { folder, addresses, host, local } = this.#options;
    return this.#connectOnce('peers', async () => {
      const others = this.#isReplicated ? this.#others.map(({ address }) => address) : [];
      const client = await connectAsServer(folder, 'peers', [addresses[0], ...others], { ownServer: () => addresses });
      serveLinkTests(client.nats, host, local);
      await client.nats.flush().catch(() => {});
      return client;
    });
  }

  #streams(): Promise<NatsConnection> {
    const { folder, addresses } = this.#options;
    return this.#connectOnce('streams', () => connectAsServer(folder, 'streams', [addresses[0]]));
  }

  async #connectOnce(name: string, connect: () => Promise<NatsClient>): Promise<NatsConnection> {
    this.#stopping.signal.throwIfAborted();
    const client = this.#clients.get(name) ?? connect();
    this.#clients.set(name, client);
    client.catch(() => this.#clients.delete(name));
    return (await client).nats;
  }
}
