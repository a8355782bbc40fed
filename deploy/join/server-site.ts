/**
 * All that the statechart of a server does on this machine and with the other two, and how admissions are changed among
 * three. The second and third stand by, without users, until the first has checked them and restarts as their peer.
 */

import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NatsConnection } from 'nats';
import { systemClock } from '../../engine/event-loop/clock.ts';
import { isListening } from '../../engine/nats/greeting.ts';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { bucketName } from '../nats/cluster-buckets.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { jetStreamManager } from '../nats/kv-bucket.ts';
import { traceStreamName } from '../recording/trace-stream.ts';
import { type Admissions, type Decision, laterOf, type MemberServer } from './admissions.ts';
import { AdmissionsBucket } from './admissions-bucket.ts';
import type { ClusterIdentity } from './cluster-identity.ts';
import type { LaunchPlan, SightedPlace } from './group/events.ts';
import type { PeerNews, ServerSite } from './group/tasks.ts';
import { findCutLink } from './link-watch.ts';
import type { LocalServer } from './local-server.ts';
import { exchangeWithPeers } from './peer-exchange.ts';
import { showCertificates } from './server-certificates.ts';
import type { CertificateWithKey, ServerFolder } from './server-folder.ts';
import { findDiskProblem } from './server-health.ts';
import {
  askPeer,
  connectAsServer,
  linkTestsOver,
  type SharedState,
  serveLinkTests,
  serveState,
  withConnection,
} from './server-peers.ts';
import type { ServerPlace } from './server-place.ts';
import type { Sighting, Successor } from './sightings.ts';
import { checkStore } from './store-check.ts';
import type { StoreCheck, StoreRecord, StoreReport } from './store-recovery.ts';
import { copyStream, replicateStreams } from './stream-upkeep.ts';

/** A server and its machine. */
export interface SiteOptions {
  readonly cluster: string;
  readonly host: string;
  readonly isFirst: boolean;
  readonly folder: ServerFolder;
  readonly place: ServerPlace;
  /** The addresses of this server: the one for this machine, then the one for others. */
  readonly addresses: readonly [local: string, advertised: string];
  readonly local: LocalServer;
  readonly identity: ClusterIdentity;
  readonly authority: CertificateWithKey;
  readonly fingerprint: string;
  readonly report: () => StoreReport;
  /** Restarts the first server as one of three. */
  readonly replicate: () => Promise<unknown>;
  readonly print: (line: string) => void;
  readonly warn: (line: string) => void;
}

/** How long a change waits for a second server, and the pause between two attempts, in ms. */
const secondServerMaxMs = 20_000;
const retryMs = 500;

/** The real site of a server, until `stop`. */
export class LocalSite implements ServerSite {
  readonly clock = systemClock;
  readonly print: (line: string) => void;
  readonly warn: (line: string) => void;
  readonly #options: SiteOptions;
  readonly #stopping = new AbortController();
  readonly #clients = new Map<string, Promise<NatsClient>>();
  #bucket: AdmissionsBucket | undefined;

  constructor(options: SiteOptions) {
    this.#options = options;
    this.print = options.print;
    this.warn = options.warn;
  }

  /** Answers the other servers from now on, if there are any and they may ask. @throws NatsConnectionError */
  async open(): Promise<void> {
    const { isReplicated, servers } = this.admissions();
    if (isReplicated || (this.#options.isFirst && servers !== undefined))
      await Promise.all([this.#own(), this.#peers()]);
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

  /** Returns the error for what cannot be done while this server is alone. */
  noMajorityError(): HostsError {
    const { folder, addresses } = this.#options;
    const restore = `troupe up --serve-nats ${shellQuote(addresses[1])} --restore ${shellQuote(dirname(folder.path))}`;
    const others = this.#others.map(({ host }) => host);
    const fix = `start ${others.join(' or ')}; if they are gone for good, stop this host and run: ${restore}`;
    return new HostsError('nats', 'NATS', 'needs two of its three servers', fix);
  }

  admissions(): Admissions {
    return this.#options.local.admissions;
  }

  record(): StoreRecord {
    return this.#options.local.store.record;
  }

  exchange(own: Admissions): Promise<PeerNews | 'revoked'> {
    return exchangeWithPeers(this.#options.folder.path, this.#options.host, own);
  }

  async sight(at: SightedPlace, { servers = [] }: Admissions): Promise<Sighting[]> {
    const { host, identity, fingerprint } = this.#options;
    const earlier = identity.earlierAddresses;
    const places =
      at === 'peers'
        ? servers.filter((one) => one.host !== host).map(({ address, host: peer }) => ({ address, peer }))
        : earlier.filter((one) => servers.every(({ address }) => address !== one)).map((address) => ({ address }));
    // A peer that answers through NATS is the true one.
    const client = at === 'peers' ? await this.#clients.get('peers')?.catch(() => undefined) : undefined;
    const look = async (place: Pick<Sighting, 'address' | 'peer'>) => {
      const answers = client?.isConnected && (await askPeer(client.nats, place.peer ?? '', 'ping')) !== undefined;
      return answers ? undefined : identity.sight(place, fingerprint);
    };
    return (await Promise.all(places.map(look))).filter((one) => one !== undefined);
  }

  async findCutLink(known: string | undefined): Promise<string | undefined> {
    return findCutLink(this.#servers, this.#options.host, known, linkTestsOver(await this.#peers()));
  }

  /** Joins the other two servers once they have elected a leader, so that a blocked port never stops the cluster. */
  async form(): Promise<void> {
    const { folder, cluster, replicate } = this.#options;
    const others = this.#others;
    for (const { host, address, route } of others)
      for (const one of [address, route])
        if (!(await isListening(one)))
          throw new Error(`${host} does not answer at ${one}; check that no firewall blocks it`);
    const addresses = others.map(({ address }) => address);
    await withConnection(connectAsServer(folder.path, 'streams', addresses), async (there) => {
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

  async agreesWithFirst(): Promise<boolean> {
    const first = this.#others[0] as MemberServer;
    const connect = () => connectAsServer(this.#options.folder.path, 'peers', [first.address]);
    const nats = await this.#connectOnce('first', connect).catch(() => undefined);
    return nats !== undefined && (await askPeer<number>(nats, first.host, 'ping')) === this.admissions().changes;
  }

  async apply(admissions: Admissions): Promise<void> {
    await this.#options.local.apply(admissions);
    if (admissions.isReplicated) await (await this.#clients.get('first')?.catch(() => undefined))?.close();
  }

  /** Takes later admissions from the bucket, or puts those of this server there. */
  async followAdmissions(): Promise<void> {
    const bucket = await this.#openBucket();
    await this.apply((await bucket.change(this.admissions(), (admissions) => ({ admissions }))).admissions);
  }

  async keepStreams(): Promise<void> {
    // Two changes of a stream at once could give it two groups of replicas.
    if (this.#servers[0]?.host !== this.#options.host) return;
    await replicateStreams(await this.#peers());
    await replicateStreams(await this.#streams());
  }

  checkStore(): Promise<StoreCheck> {
    const { host, addresses } = this.#options;
    const name = this.#servers.find((one) => one.host === host)?.name ?? '';
    return checkStore({ name, address: addresses[0] }, [this.#own(), this.#streams()]);
  }

  beginGeneration(generation: number): Promise<void> {
    return this.#options.local.beginGeneration(generation);
  }

  markRefilled(): void {
    this.#options.local.store.markRefilled();
  }

  async launch({ admissions, generation, distrust }: LaunchPlan): Promise<void> {
    const { local } = this.#options;
    if (generation !== undefined) local.store.beginGeneration(generation);
    if (distrust !== undefined) local.store.discardReplica(distrust);
    this.resume();
    await local.apply(admissions);
    await this.open();
  }

  checkHealth(): ReturnType<ServerSite['checkHealth']> {
    return this.#options.local.checkHealth();
  }

  isDiskFull(): Promise<boolean> {
    return this.#options.local.isDiskFull();
  }

  findDiskProblem(): Promise<string | undefined> {
    return findDiskProblem(this.#options.folder.path);
  }

  restart(): Promise<void> {
    return this.#options.local.restart();
  }

  replaceStore(reason: string): Promise<void> {
    return this.#options.local.replaceStore(reason);
  }

  suspend(signal?: 'SIGKILL'): Promise<void> {
    return this.#options.local.setSuspended(true, signal);
  }

  resume(): void {
    void this.#options.local.setSuspended(false);
  }

  storeSuccessor(successor: Successor): void {
    this.#options.folder.storeSuccessor(successor);
  }

  showCertificate(signal: AbortSignal): Promise<void> {
    return showCertificates(this.#options.place.listen, this.#options.folder.readCertificate(), signal);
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
      await sleep(retryMs);
    }
    throw this.noMajorityError();
  }

  get #servers(): readonly MemberServer[] {
    return this.#options.local.admissions.servers ?? [];
  }

  get #others(): MemberServer[] {
    return this.#servers.filter(({ host }) => host !== this.#options.host);
  }

  async #openBucket(): Promise<AdmissionsBucket> {
    const nats = await this.#peers();
    this.#bucket ??= new AdmissionsBucket(nats);
    return this.#bucket;
  }

  /** Returns the connection that stays with the own server, where a peer without a route looks for this host. */
  #own(): Promise<NatsConnection> {
    const { folder, addresses, host, local, authority, report } = this.#options;
    return this.#connectOnce('own', async () => {
      const client = await connectAsServer(folder.path, 'peers', [addresses[0]]);
      serveState(client.nats, host, local, () => ({
        admissions: local.admissions,
        authority,
        store: report(),
      }));
      await client.nats.flush().catch(() => {});
      return client;
    });
  }

  /** Returns the connection that moves to another server while the own one is down. */
  #peers(): Promise<NatsConnection> {
    const { folder, addresses, host, local } = this.#options;
    return this.#connectOnce('peers', async () => {
      const others = local.admissions.isReplicated ? this.#others.map(({ address }) => address) : [];
      const client = await connectAsServer(folder.path, 'peers', [addresses[0], ...others], {
        ownServer: () => addresses,
      });
      serveLinkTests(client.nats, host, local);
      await client.nats.flush().catch(() => {});
      return client;
    });
  }

  #streams(): Promise<NatsConnection> {
    const { folder, addresses } = this.#options;
    return this.#connectOnce('streams', () => connectAsServer(folder.path, 'streams', [addresses[0]]));
  }

  async #connectOnce(name: string, connect: () => Promise<NatsClient>): Promise<NatsConnection> {
    this.#stopping.signal.throwIfAborted();
    const client = this.#clients.get(name) ?? connect();
    this.#clients.set(name, client);
    client.catch(() => this.#clients.delete(name));
    return (await client).nats;
  }
}
