/** Tells whether a cluster is ready, and waits for a starting one. */

import { isNodeUp } from '../../protocol/kubernetes/node-readiness.ts';
import type { Message } from '../../protocol/message.ts';
import type { ObjectChanged, ObjectWatch, RequestRefused } from '../../protocol/messages/api.ts';
import type { ServerHealth } from '../../protocol/rest/discovery/health.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';

/** Called with the number of nodes that are Ready: each time the API server has opened a watch, and after each change. */
export type OnProgress = (ready: number) => void;

/** Waits until these nodes are Ready, or until `signal` is aborted. */
export async function nodesReady(
  client: ClusterClient,
  apiserver: string,
  names: readonly string[],
  options: { onProgress: OnProgress; signal: AbortSignal },
): Promise<void> {
  const { onProgress, signal } = options;
  const awaited = new Set(names);
  const ready = new Set<string>();
  while (!signal.aborted) {
    const stream = client.openStream<ObjectWatch>(apiserver, 'object.watch', {
      resource: 'nodes',
      sendInitialEvents: true,
      announce: true,
    });
    const close = () => stream.close();
    signal.addEventListener('abort', close, { once: true });
    for await (const message of stream) {
      if (message.type === 'watch.opened') onProgress(ready.size);
      if (message.type !== 'object.changed') continue;
      const { object } = (message as ObjectChanged).body;
      const name = object.metadata?.name ?? '';
      if (!awaited.has(name)) continue;
      if (isNodeUp(object)) ready.add(name);
      else ready.delete(name);
      onProgress(ready.size);
      if (ready.size === awaited.size) break;
    }
    signal.removeEventListener('abort', close);
    if (ready.size === awaited.size) return;
    // The API server does not answer yet, or the watch broke.
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

/** Timeout of the check in ms (apiserver's `--etcd-readycheck-timeout` and similar ones are 2 s). */
const timeoutMs = 2_000;

/** Checks the health with a request that needs filled caches and a working etcd. */
async function checkHealth(client: ClusterClient, apiserver: string): Promise<ServerHealth> {
  const body = { resource: 'namespaces', name: 'default' };
  const reply = await client.request<Message>(apiserver, 'object.get', body, { deadlineMs: timeoutMs });
  if (reply.type === 'request.succeeded') return { isSynced: true, isDraining: false };
  const status = reply.type === 'request.refused' ? (reply as RequestRefused).body.status : undefined;
  if (status?.code === 503) return { isSynced: false, isDraining: false };
  return { isSynced: true, isDraining: false, etcd: status?.message ?? 'context deadline exceeded' };
}

/**
 * Returns the health check of a host. It fails until each of the host's own API servers has served once. Other servers
 * answer for the host meanwhile, and a rolling upgrade would go on to stop them.
 */
export function healthCheckOf(
  client: ClusterClient,
  apiserver: string,
  ownServers: readonly string[] = [],
): () => Promise<ServerHealth> {
  const starting = new Set(ownServers);
  return async () => {
    for (const server of starting) {
      const health = await checkHealth(client, server);
      if (apiFailureOf(health) !== undefined) return health;
      starting.delete(server);
    }
    return checkHealth(client, apiserver);
  };
}

/** Waits until the API servers serve, for at most a minute. */
export async function serversReady(client: ClusterClient, apiserver: string, signal: AbortSignal): Promise<void> {
  for (const untilMs = performance.now() + 60_000; !signal.aborted && performance.now() < untilMs;) {
    if (apiFailureOf(await checkHealth(client, apiserver)) === undefined) return;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

/** Returns why the API servers cannot serve; undefined if they can. */
export function apiFailureOf({ isSynced, etcd }: ServerHealth): string | undefined {
  return isSynced ? etcd : 'its caches have not synced yet';
}
