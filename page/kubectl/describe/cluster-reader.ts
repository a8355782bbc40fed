/** Reads what belongs to a described object: its pods, its endpoints, its events. */

import type { Query } from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { RestClient } from '../api/rest-client.ts';

/** What describers ask the cluster. */
export interface ClusterReader {
  /** Returns the cluster's time, in ms since 1970. */
  now(): number;
  /** Reads one object. @throws ServerError */
  get<T>(path: string): Promise<T>;
  /** Reads all objects of a collection. @throws ServerError */
  list<T>(path: string, query?: Query): Promise<T[]>;
}

/** Largest number of objects in an answer, as `--chunk-size`. */
const defaultChunkSize = 500;

/** Makes a reader that uses the requests of one command. */
export function clusterReader(
  client: Pick<RestClient, 'get'>,
  now: () => number,
  chunkSize = defaultChunkSize,
): ClusterReader {
  return {
    now,
    get: <T>(path: string) => client.get(path) as Promise<T>,
    async list<T>(path: string, query: Query = {}) {
      const items: T[] = [];
      let next: string | undefined;
      do {
        const list = await client.get(path, { query: { ...query, limit: chunkSize, continue: next } });
        items.push(...((list.items ?? []) as T[]));
        next = list.metadata?.continue;
      } while (next);
      return items;
    },
  };
}
