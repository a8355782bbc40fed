/**
 * All that the statechart of a server does on this machine and with the other two. The second and third stand by, without
 * users, until the first has checked them and restarts as their peer.
 */

import { systemClock } from '../../engine/event-loop/clock.ts';
import { isListening } from '../../engine/nats/greeting.ts';
import { bucketName } from '../nats/cluster-buckets.ts';
import { jetStreamManager } from '../nats/kv-bucket.ts';
import { traceStreamName } from '../recording/trace-stream.ts';
import type { Admissions, MemberServer } from './admissions.ts';
import type { ClusterIdentity } from './cluster-identity.ts';
import type { LaunchPlan, SightedPlace } from './group/events.ts';
import type { PeerNews, ServerSite } from './group/tasks.ts';
import { findCutLink } from './link-watch.ts';
import type { LocalServer } from './local-server.ts';
import { exchangeWithPeers } from './peer-exchange.ts';
import { showCertificates } from './server-certificates.ts';
import type { ServerConnections } from './server-connections.ts';
import type { ServerFolder } from './server-folder.ts';
import { findDiskProblem } from './server-health.ts';
import { askPeer, connectAsServer, linkTestsOver, withConnection } from './server-peers.ts';
import type { ServerPlace } from './server-place.ts';
import type { SharedAdmissions } from './shared-admissions.ts';
import type { Sighting, Successor } from './sightings.ts';
import { checkStore } from './store-check.ts';
import type { StoreCheck, StoreRecord } from './store-recovery.ts';
import { copyStream, replicateStreams } from './stream-upkeep.ts';

/** A server and its machine. */
export interface SiteOptions {
  readonly cluster: string;
  readonly host: string;
  readonly folder: ServerFolder;
  readonly place: ServerPlace;
  /** The addresses of this server: the one for this machine, then the one for others. */
  readonly addresses: readonly [local: string, advertised: string];
  readonly local: LocalServer;
  readonly identity: ClusterIdentity;
  readonly connections: ServerConnections;
  readonly shared: SharedAdmissions;
  readonly fingerprint: string;
  /** Restarts the first server as one of three. */
  readonly replicate: () => Promise<unknown>;
  readonly print: (line: string) => void;
  readonly warn: (line: string) => void;
}

/** The real site of a server. */
export class LocalSite implements ServerSite {
  readonly clock = systemClock;
  readonly print: (line: string) => void;
  readonly warn: (line: string) => void;
  readonly #options: SiteOptions;

  constructor(options: SiteOptions) {
    this.#options = options;
    this.print = options.print;
    this.warn = options.warn;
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
    const { host, identity, fingerprint, connections } = this.#options;
    const earlier = identity.earlierAddresses;
    const places =
      at === 'peers'
        ? servers.filter((one) => one.host !== host).map(({ address, host: peer }) => ({ address, peer }))
        : earlier.filter((one) => servers.every(({ address }) => address !== one)).map((address) => ({ address }));
    // A peer that answers through NATS is the true one.
    const client = at === 'peers' ? await connections.findOpen('peers') : undefined;
    const look = async (place: Pick<Sighting, 'address' | 'peer'>) => {
      const answers = client?.isConnected && (await askPeer(client.nats, place.peer ?? '', 'ping')) !== undefined;
      return answers ? undefined : identity.sight(place, fingerprint);
    };
    return (await Promise.all(places.map(look))).filter((one) => one !== undefined);
  }

  async findCutLink(known: string | undefined): Promise<string | undefined> {
    const { host, connections } = this.#options;
    return findCutLink(this.#servers, host, known, linkTestsOver(await connections.peers()));
  }

  /** Joins the other two servers once they have elected a leader, so that a blocked port never stops the cluster. */
  async form(): Promise<void> {
    const { folder, cluster, connections, replicate } = this.#options;
    const { others } = connections;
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
      for (const name of [traceStreamName(cluster), ...buckets])
        await copyStream(name, await connections.streams(), there);
    });
    if (!connections.isClosed) await replicate();
  }

  async agreesWithFirst(): Promise<boolean> {
    const { connections } = this.#options;
    const first = connections.others[0] as MemberServer;
    const nats = await connections.first(first.address).catch(() => undefined);
    return nats !== undefined && (await askPeer<number>(nats, first.host, 'ping')) === this.admissions().changes;
  }

  async apply(admissions: Admissions): Promise<void> {
    await this.#options.local.apply(admissions);
    if (admissions.isReplicated) await (await this.#options.connections.findOpen('first'))?.close();
  }

  /** Takes later admissions from the bucket, or puts those of this server there. */
  async followAdmissions(): Promise<void> {
    await this.apply(await this.#options.shared.exchangeWithBucket());
  }

  async keepStreams(): Promise<void> {
    const { host, connections } = this.#options;
    // Two changes of a stream at once could give it two groups of replicas.
    if (this.#servers[0]?.host !== host) return;
    await replicateStreams(await connections.peers());
    await replicateStreams(await connections.streams());
  }

  checkStore(): Promise<StoreCheck> {
    const { host, addresses, connections } = this.#options;
    const name = this.#servers.find((one) => one.host === host)?.name ?? '';
    return checkStore({ name, address: addresses[0] }, [connections.own(), connections.streams()]);
  }

  beginGeneration(generation: number): Promise<void> {
    return this.#options.local.beginGeneration(generation);
  }

  markRefilled(): void {
    this.#options.local.store.markRefilled();
  }

  async launch({ admissions, generation, distrust }: LaunchPlan): Promise<void> {
    const { local, connections } = this.#options;
    if (generation !== undefined) local.store.beginGeneration(generation);
    if (distrust !== undefined) local.store.discardReplica(distrust);
    this.resume();
    await local.apply(admissions);
    await connections.open();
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

  get #servers(): readonly MemberServer[] {
    return this.#options.local.admissions.servers ?? [];
  }
}
