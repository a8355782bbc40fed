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
import type { Admissions, Decision, MemberServer } from './admissions.ts';
import { AdmissionsBucket } from './admissions-bucket.ts';
import { findCutLink } from './link-watch.ts';
import type { LocalServer } from './local-server.ts';
import { serversWanted } from './member-servers.ts';
import type { CertificateWithKey } from './server-folder.ts';
import {
  askPeer,
  connectAsServer,
  linkTestsOver,
  type SharedState,
  servePeers,
  withConnection,
} from './server-peers.ts';
import { copyStream, replicateStreams } from './stream-upkeep.ts';

/** What a server needs to take part. */
export interface GroupOptions {
  readonly cluster: string;
  readonly host: string;
  readonly isFirst: boolean;
  readonly folder: string;
  /** The addresses of this server: the one for this machine, then the one for others. */
  readonly addresses: readonly [local: string, advertised: string];
  readonly local: LocalServer;
  readonly authority: CertificateWithKey;
  /** Restarts the first server as one of three. */
  readonly replicate: () => Promise<unknown>;
  readonly print: (line: string) => void;
  readonly warn: (line: string) => void;
}

/** The pauses between two runs of each task, in ms. */
const pausesMs = { form: 500, follow: 2_000, links: 250, streams: 2_000 };
/** Servers that start need some seconds to find each other, so a problem is reported only after this many ms. */
const patienceMs = 15_000;

/** The tasks of a server, from `start` to `stop`. */
export class ServerGroup {
  /** The host to whose server the link is cut, while this server is stopped for that. */
  cutFrom: string | undefined;
  readonly #options: GroupOptions;
  readonly #stopping = new AbortController();
  readonly #clients = new Map<string, Promise<NatsClient>>();
  #bucket: AdmissionsBucket | undefined;
  #running: Promise<void> | undefined;
  #formingSince: number | undefined;
  #warning = '';

  constructor(options: GroupOptions) {
    this.#options = options;
  }

  /** Answers the other servers, and begins its tasks unless they run. @throws NatsConnectionError */
  async start(): Promise<void> {
    if (this.#options.isFirst || this.#isReplicated) await this.#peers();
    this.#running ??= this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.allSettled([...this.#clients.values()].map(async (client) => (await client).close()));
  }

  /** Changes the admissions. They are in force on all servers that answer when this returns. @throws HostsError, DataError */
  async change<Result extends Decision>(decide: (latest: Admissions) => Result): Promise<Result> {
    const { local } = this.#options;
    const nats = await this.#peers();
    const before = local.admissions;
    this.#bucket ??= new AdmissionsBucket(nats);
    const result = await this.#bucket.change(before, decide);
    if (result.admissions.changes === before.changes) return result;
    // The others come first: a server that has been revoked loses its route with the reload here.
    await Promise.all(this.#others.map(({ host }) => askPeer(nats, host, 'apply', JSON.stringify(result.admissions))));
    await local.apply(result.admissions);
    return result;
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
    void this.#repeat(pausesMs.follow, () => this.change((admissions) => ({ admissions })));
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
    const { folder, local } = this.#options;
    const { host, address } = this.#others[0] as MemberServer;
    const nats = await this.#connectOnce('first', () => connectAsServer(folder, 'peers', [address]));
    const changes = await askPeer<number>(nats, host, 'ping');
    if (changes === undefined || changes === local.admissions.changes) return;
    const state = await askPeer<SharedState>(nats, host, 'state');
    if (state !== undefined) await local.apply(state.admissions);
    if (this.#isReplicated) await nats.close();
  }

  #reportDelay({ message }: Error): void {
    this.#formingSince ??= performance.now();
    if (performance.now() - this.#formingSince < patienceMs || message === this.#warning) return;
    this.#warning = message;
    if (!this.#stopping.signal.aborted) this.#options.warn(`NATS still runs on the first machine alone: ${message}`);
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

  #peers(): Promise<NatsConnection> {
    const { folder, addresses, host, local, authority } = this.#options;
    return this.#connectOnce('peers', async () => {
      const others = this.#isReplicated ? this.#others.map(({ address }) => address) : [];
      const client = await connectAsServer(folder, 'peers', [addresses[0], ...others], { ownServer: () => addresses });
      servePeers(client.nats, host, local, authority);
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
