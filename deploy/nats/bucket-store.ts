/**
 * What hosts need from JetStream. `nats-store.ts` has the real one, `testing/memory-nats.ts` one in virtual time,
 * and both pass `testing/conformance.ts`.
 */

import type { NatsConnection } from 'nats';
import type { Clock } from '../../engine/event-loop/clock.ts';

/** The latest value of a key. */
export interface BucketEntry {
  readonly value: string;
  /** Counts the writes to the whole bucket. It starts again at 1 in a bucket that was lost and recreated. */
  readonly revision: number;
  /** In ms since the Unix epoch, on the server's clock. */
  readonly writtenAt: number;
}

/** A key-value bucket. Writes return the new revision. Failures are the errors of the NATS client, without retries. */
export interface Bucket {
  get(key: string): Promise<BucketEntry | undefined>;
  put(key: string, value: string, timeoutMs: number): Promise<number>;
  /** Returns undefined if the key exists. */
  create(key: string, value: string): Promise<number | undefined>;
  /** Returns undefined unless `revision` is the key's, and the latest of the whole bucket. */
  replace(key: string, value: string, revision: number): Promise<number | undefined>;
  delete(key: string): Promise<void>;
}

/** The two buckets of a cluster. */
export interface ClusterBuckets {
  readonly store: BucketStore;
  readonly cluster: string;
  readonly placement: Bucket;
  readonly leases: Bucket;
  /** In ms, as the bucket is configured. */
  readonly leaseMaxAgeMs: number;
  /** When the lease bucket was created: ms since the Unix epoch, on the server's clock. */
  readonly leasesSince: number;
  /** How many copies of the document NATS keeps. */
  readonly replicas: number;
}

/** The options for opening buckets. */
export interface OpenOptions {
  readonly isFounding: boolean;
  /** Whether a host restores a cluster that NATS has lost. Its other hosts may be alive. */
  readonly isRestoring?: boolean;
  readonly isHost?: boolean;
  readonly leaseMaxAgeMs?: number;
}

/** A host's copies of the keys of the API servers. */
export interface KeyCopies {
  readKey(name: string): string | undefined;
}

/** The server that a process is connected to. */
export type ServerConnection = Pick<NatsConnection, 'info' | 'getServer'>;

/** One process's access to JetStream, with its time and its randomness. */
export interface BucketStore {
  readonly connection: ServerConnection;
  readonly clock: Clock;
  random(): number;
  /** Connects to another server of the cluster, if there is one. */
  changeServer(): void;
  /**
   * Opens the buckets of a cluster, and creates them for a new one. A host also adds as many replicas as the servers
   * allow. @throws HostsError if there is no such cluster, or NATS has no JetStream
   */
  open(cluster: string, options: OpenOptions): Promise<ClusterBuckets>;
  /** Adds the missing replicas, if there are enough servers by now. */
  addMissingReplicas(cluster: string): Promise<void>;
  /** Stores the keys, if NATS has lost them. @throws HostsError */
  restoreKeys(cluster: string, copies: KeyCopies): Promise<void>;
  /** Deletes a cluster's buckets. @throws HostsError */
  remove(cluster: string): Promise<void>;
}
