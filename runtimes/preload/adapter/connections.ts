/** The clients that an adapter opens: one for each simulated client, or one store for all. */

import type { AdapterCall } from '../../../protocol/client-history.ts';

/** The functions that a script exports, by their names. */
export type Adapter = Readonly<Record<string, ((...args: unknown[]) => unknown) | undefined>>;

type Open = (signal: AbortSignal) => Promise<unknown>;

export interface ConnectionSource {
  /** Does the work of a call, which gets its client by calling `open`. */
  use(call: AdapterCall, work: (open: Open) => Promise<unknown>): Promise<unknown>;
}

export class Connections implements ConnectionSource {
  readonly #adapter: Adapter;
  /** By the number of the simulated client and the server. */
  readonly #opened = new Map<string, Promise<unknown>>();

  constructor(adapter: Adapter) {
    this.#adapter = adapter;
  }

  /** A client is closed after an error, so that no call waits for the back-off of a library. */
  async use({ client, server }: AdapterCall, work: (open: Open) => Promise<unknown>): Promise<unknown> {
    const key = `${client} ${server}`;
    for (const other of this.#opened.keys()) if (other !== key && other.startsWith(`${client} `)) this.#close(other);
    try {
      return await work((signal) => this.#opened.get(key) ?? this.#open(key, server, signal));
    } catch (error) {
      this.#close(key);
      throw error;
    }
  }

  #open(key: string, server: string, signal: AbortSignal): Promise<unknown> {
    const opened = (async () => (this.#adapter.open === undefined ? server : this.#adapter.open(server, signal)))();
    this.#opened.set(key, opened);
    opened.catch(() => this.#opened.get(key) === opened && this.#opened.delete(key));
    return opened;
  }

  #close(key: string): void {
    if (this.#adapter.close === undefined) return;
    this.#opened
      .get(key)
      ?.then((client) => this.#adapter.close?.(client))
      .catch(() => {});
    this.#opened.delete(key);
  }
}

/** Opens a store once. On SIGTERM it waits for the open calls, and closes the store. */
export async function sharedStore(adapter: Adapter, place: string): Promise<ConnectionSource> {
  const store = adapter.open === undefined ? place : await adapter.open(place, new AbortController().signal);
  const open = new Set<Promise<unknown>>();
  let isClosing = false;
  process.once('SIGTERM', async () => {
    isClosing = true;
    await Promise.allSettled(open);
    await adapter.close?.(store);
    process.exit(0);
  });
  return {
    use(_, work) {
      if (isClosing) return Promise.reject(new Error('the store is closing'));
      const done = work(async () => store);
      open.add(done);
      return done.finally(() => open.delete(done));
    },
  };
}
