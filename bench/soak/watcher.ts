/**
 * A client of the soak that follows all objects by watches, as informers do: it goes on from the last revision on another
 * API server when one ends. Each event must fit to the one before, so that a missed one shows.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { type ApiClient, ApiError, type ApiList, type ApiObject, type WatchEvent } from './api-client.ts';
import type { Write } from './ledger.ts';

/** How long a server keeps a watch. */
const watchSeconds = 30;
/** After this much silence, the client believes that the server is dead. */
const silentMs = 45_000;
const retryMs = 500;

/** The objects as the events of watches tell them. */
export class ObjectWatcher {
  readonly problems: string[] = [];
  events = 0;
  /** How often it had to list all objects again, because no server had the events since its last revision. */
  relists = -1;
  readonly #path: string;
  readonly #clients: readonly ApiClient[];
  readonly #objects = new Map<string, ApiObject>();
  /** The revision of each write that an event has told. */
  readonly #revisions = new Map<string, string>();
  readonly #stop = new AbortController();
  #revision = '';
  /** The revision of the last list: there are events of all later writes. */
  #listedRevision = 0;
  #running: Promise<void> | undefined;

  constructor(path: string, clients: readonly ApiClient[]) {
    this.#path = path;
    this.#clients = clients;
  }

  start(): void {
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  /** Waits until it has all events up to this revision. */
  async until(revision: string): Promise<void> {
    while (Number(this.#revision) < Number(revision)) await pause(retryMs);
  }

  /** Compares all events with a list that the watcher has reached, and with the writes. Nobody writes any more. */
  check(items: readonly ApiObject[], writes: readonly Write[]): string[] {
    const listed = new Map(items.map(({ metadata }) => [metadata.name, metadata.resourceVersion]));
    const names = new Set([...listed.keys(), ...this.#objects.keys()]);
    const differences = [...names].filter(
      (name) => listed.get(name) !== this.#objects.get(name)?.metadata.resourceVersion,
    );
    const missed = writes.filter(
      ({ id, revision = '0' }) =>
        Number(revision) > this.#listedRevision && this.#revisions.get(String(id)) !== revision,
    );
    const undone = writes.filter(({ id, outcome }) => outcome === 'refused' && this.#revisions.has(String(id)));
    return [
      ...this.problems,
      ...undone.map(({ id, name }) => `write ${id} of ${name} was refused, and yet done`),
      ...differences.map((name) => `${name} is another one in the watch than in the list`),
      ...missed.map(({ id, name }) => `the watch has no event of the acknowledged write ${id} of ${name}`),
    ];
  }

  async #run(): Promise<void> {
    for (let turn = 0; !this.#stop.signal.aborted; turn++) {
      try {
        await this.#follow(this.#clients[turn % this.#clients.length] as ApiClient);
      } catch (error) {
        if (error instanceof ApiError && error.code === 410) this.#revision = '';
        await pause(retryMs);
      }
    }
  }

  async #follow(client: ApiClient): Promise<void> {
    if (this.#revision === '') await this.#list(client);
    const query = `watch=1&allowWatchBookmarks=true&timeoutSeconds=${watchSeconds}&resourceVersion=${this.#revision}`;
    const signal = AbortSignal.any([this.#stop.signal, AbortSignal.timeout(silentMs)]);
    for await (const event of client.watch(`${this.#path}&${query}`, signal)) this.#take(event);
  }

  async #list(client: ApiClient): Promise<void> {
    const { metadata, items } = await client.call<ApiList>('GET', this.#path);
    this.relists++;
    this.#listedRevision = Number(metadata.resourceVersion);
    this.#objects.clear();
    for (const item of items) this.#objects.set(item.metadata.name, item);
    this.#revision = metadata.resourceVersion;
  }

  #take({ type, object }: WatchEvent): void {
    if (type === 'ERROR') throw new ApiError(object.code ?? 0, object.message ?? '');
    const { name, resourceVersion } = object.metadata;
    if (Number(resourceVersion) < Number(this.#revision) || (type !== 'BOOKMARK' && resourceVersion === this.#revision))
      this.problems.push(`the watch went back from revision ${this.#revision} to ${resourceVersion}`);
    this.#revision = resourceVersion;
    if (type === 'BOOKMARK') return;
    this.events++;
    const before = this.#objects.get(name);
    if (
      (before === undefined) !== (type === 'ADDED') ||
      (type === 'MODIFIED' && counterValue(object) !== counterValue(before) + 1)
    )
      this.problems.push(`the watch missed an event of ${name} before ${type} at revision ${resourceVersion}`);
    if (type === 'DELETED') this.#objects.delete(name);
    else {
      this.#objects.set(name, object);
      this.#revisions.set(String(object.data?.write), resourceVersion);
    }
  }
}

/** Returns the value of a counter, which every write raises by one. */
function counterValue(object: ApiObject | undefined): number {
  return Number(object?.data?.value);
}
