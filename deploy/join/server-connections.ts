/** The connections that a host keeps as one of the servers. Each is made when it is first needed. */

import type { NatsConnection } from 'nats';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import type { MemberServer } from './admissions.ts';
import type { LocalServer } from './local-server.ts';
import type { CertificateWithKey, ServerFolder } from './server-folder.ts';
import { connectAsServer, serveLinkTests, serveState } from './server-peers.ts';
import type { StoreReport } from './store-recovery.ts';

/** A server, and what it tells the others. */
export interface ConnectionsOptions {
  readonly host: string;
  readonly isFirst: boolean;
  readonly folder: ServerFolder;
  /** The addresses of this server: the one for this machine, then the one for others. */
  readonly addresses: readonly [local: string, advertised: string];
  readonly local: LocalServer;
  readonly authority: CertificateWithKey;
  readonly report: () => StoreReport;
}

type ConnectionName = 'own' | 'peers' | 'streams' | 'first';

/** The connections of one server, until `close`. Those who make one get NatsConnectionError if that fails. */
export class ServerConnections {
  readonly #options: ConnectionsOptions;
  readonly #closing = new AbortController();
  readonly #clients = new Map<ConnectionName, Promise<NatsClient>>();

  constructor(options: ConnectionsOptions) {
    this.#options = options;
  }

  get isClosed(): boolean {
    return this.#closing.signal.aborted;
  }

  /** The servers of the other hosts. */
  get others(): MemberServer[] {
    const { local, host } = this.#options;
    return local.admissions.servers?.filter((one) => one.host !== host) ?? [];
  }

  /** Answers the other servers from now on, if there are any and they may ask. */
  async open(): Promise<void> {
    const { local, isFirst } = this.#options;
    const { isReplicated, servers } = local.admissions;
    if (isReplicated || (isFirst && servers !== undefined)) await Promise.all([this.own(), this.peers()]);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.allSettled([...this.#clients.values()].map(async (client) => (await client).close()));
  }

  /** Returns the connection that stays with the own server, where a peer without a route looks for this host. */
  own(): Promise<NatsConnection> {
    const { folder, addresses, host, local, authority, report } = this.#options;
    return this.#connectOnce('own', async () => {
      const client = await connectAsServer(folder.path, 'peers', [addresses[0]]);
      serveState(client.nats, host, local, () => ({ admissions: local.admissions, authority, store: report() }));
      await client.nats.flush().catch(() => {});
      return client;
    });
  }

  /** Returns the connection that moves to another server while the own one is down. */
  peers(): Promise<NatsConnection> {
    const { folder, addresses, host, local } = this.#options;
    return this.#connectOnce('peers', async () => {
      const others = local.admissions.isReplicated ? this.others.map(({ address }) => address) : [];
      const client = await connectAsServer(folder.path, 'peers', [addresses[0], ...others], {
        ownServer: () => addresses,
      });
      serveLinkTests(client.nats, host, local);
      await client.nats.flush().catch(() => {});
      return client;
    });
  }

  /** Returns the connection to the cluster's streams on the own server. */
  streams(): Promise<NatsConnection> {
    const { folder, addresses } = this.#options;
    return this.#connectOnce('streams', () => connectAsServer(folder.path, 'streams', [addresses[0]]));
  }

  /** Returns the connection of a server that stands by to the first one, which has this address. */
  first(address: string): Promise<NatsConnection> {
    return this.#connectOnce('first', () => connectAsServer(this.#options.folder.path, 'peers', [address]));
  }

  /** Returns a connection without making it. */
  async findOpen(name: ConnectionName): Promise<NatsClient | undefined> {
    return this.#clients.get(name)?.catch(() => undefined);
  }

  async #connectOnce(name: ConnectionName, connect: () => Promise<NatsClient>): Promise<NatsConnection> {
    this.#closing.signal.throwIfAborted();
    const client = this.#clients.get(name) ?? connect();
    this.#clients.set(name, client);
    client.catch(() => this.#clients.delete(name));
    return (await client).nats;
  }
}
