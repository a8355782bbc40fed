/** A watcher that updates the served kinds when CustomResourceDefinitions change. */

import { crdResource } from '../../protocol/kubernetes/custom-resources/definition.ts';
import type { ObjectChanged, ObjectWatch } from '../../protocol/messages/api.ts';
import { customKindsOf } from '../../protocol/rest/discovery/custom-resources.ts';
import type { ClusterClient, IncomingStream } from '../cluster/cluster-client.ts';
import type { RestMapper, ServedKind } from './served-kinds.ts';

/** Real time in ms until a watch that ended is opened again. */
const reopenMs = 250;

/** Watches the definitions from `start` to `stop`. */
export class CustomKindWatcher {
  readonly #client: ClusterClient;
  readonly #apiserver: string;
  readonly #kinds: RestMapper;
  #stream: IncomingStream | undefined;
  #retryTimer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(client: ClusterClient, apiserver: string, kinds: RestMapper) {
    this.#client = client;
    this.#apiserver = apiserver;
    this.#kinds = kinds;
  }

  /** Starts the watch. While no API server answers, the served kinds stay as they are. */
  start(): void {
    void this.#handleEvents();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#retryTimer);
    this.#stream?.close();
  }

  async #handleEvents(): Promise<void> {
    const body = { resource: crdResource, sendInitialEvents: true, allowWatchBookmarks: true };
    this.#stream = this.#client.openStream<ObjectWatch>(this.#apiserver, 'object.watch', body);
    const kindsByName = new Map<string, readonly ServedKind[]>();
    let isWhole = false;
    for await (const message of this.#stream) {
      if (message.type !== 'object.changed') continue;
      const { type, object } = message.body as ObjectChanged['body'];
      if (type === 'ERROR') break;
      if (type === 'BOOKMARK') isWhole = true;
      else if (type === 'DELETED') kindsByName.delete(object.metadata.name);
      else kindsByName.set(object.metadata.name, customKindsOf(object));
      if (isWhole) this.#kinds.setCustom([...kindsByName.values()].flat());
    }
    if (this.#isStopped) return;
    this.#retryTimer = setTimeout(() => this.start(), reopenMs);
    this.#retryTimer.unref();
  }
}
