/**
 * The NATS library's list of servers. This is the only file that uses its internals: its `reconnectToServer` cannot
 * wait for a choice. Its packages must all have one version, since each brings the core that it was released with.
 */

import type { NatsConnection } from 'nats';

interface LibraryProtocol {
  /** The library dials the first of these next. */
  readonly servers: {
    getServers(): { readonly listen: string; gossiped: boolean }[];
    addServer(server: string): void;
    update(info: unknown): void;
  };
  readonly transport: { close(): Promise<void>; discard(): void };
  readonly options: { ignoreClusterUpdates: boolean };
  /** Set while it is dialing. */
  readonly connectPromise: unknown;
  dialLoop(): Promise<void>;
}

/** The servers of one connection, as `HOST:PORT`. */
export interface ServerPool {
  /** Returns those that were given, and those that they have announced. */
  all(): string[];
  current(): string;
  /** Returns the servers that the current one has announced. */
  announced(): readonly string[];
  /** Ends the connection, which the library then makes again. */
  disconnect(): void;
  /** Sets the function that says which server to try first after each loss of the connection. */
  chooseBy(choose: () => Promise<string | undefined>): void;
}

const protocolOf = (nats: NatsConnection) => (nats as unknown as { protocol: LibraryProtocol }).protocol;

/** Keeps these servers in the pool. The library forgets those that were down at first, or are no longer announced. */
export function addServers(nats: NatsConnection, addresses: readonly string[]): void {
  const { servers } = protocolOf(nats);
  for (const address of addresses) {
    const known = servers.getServers().find(({ listen }) => listen === address);
    if (known === undefined) servers.addServer(address);
    else known.gossiped = false;
  }
}

/** Lets a connection use the servers that its cluster announces, from now on. */
export function followAnnouncements(nats: NatsConnection): void {
  const { options, servers } = protocolOf(nats);
  options.ignoreClusterUpdates = false;
  servers.update(nats.info ?? {});
}

/** Ends the attempt of a closed connection that still waits for a greeting. It would keep the process alive. */
export function discardAttempt(nats: NatsConnection): void {
  protocolOf(nats).transport.discard();
}

/** Returns the pool of a connection. */
export function serverPoolOf(nats: NatsConnection): ServerPool {
  const protocol = protocolOf(nats);
  return {
    all: () => [...new Set(protocol.servers.getServers().map(({ listen }) => listen))],
    current: () => nats.getServer(),
    announced: () => nats.info?.connect_urls ?? [],
    // The library's `reconnect` first waits for its buffer to drain, which it never does if the server is silent.
    disconnect: () => void protocol.transport.close(),
    chooseBy(choose) {
      const dial = protocol.dialLoop.bind(protocol);
      protocol.dialLoop = async () => {
        // Each attempt that a server refuses counts as another loss.
        if (protocol.connectPromise) return dial();
        const chosen = await choose();
        protocol.servers.getServers().sort((a, b) => Number(b.listen === chosen) - Number(a.listen === chosen));
        return dial();
      };
    },
  };
}
