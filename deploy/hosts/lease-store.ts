/** The store of all hosts' leases in NATS, which shows the hosts that are alive. */

import { type Clock, sleep } from '../../engine/event-loop/clock.ts';
import type { BucketEntry, ClusterBuckets, ServerConnection } from '../nats/bucket-store.ts';
import { escapeKey } from '../nats/cluster-buckets.ts';
import { retryWhileElecting } from '../nats/leader-election.ts';
import { explainNatsError } from '../nats/nats-error.ts';
import type { ClusterDocument, HostProcess } from './cluster-document.ts';

/** How long a renewal may wait for its confirmation before it is tried again, in ms. */
const renewTimeoutMs = 2_000;
/** How long the leases count that were read together with the own new lease, in ms. */
const readMaxAgeMs = 1_000;
/** How often the leases are read again when NATS answers with old data. */
const readsMax = 20;

/** Reads and writes the leases of a cluster. */
export class LeaseStore {
  readonly clock: Clock;
  readonly #buckets: ClusterBuckets;
  readonly #connection: ServerConnection;

  constructor(buckets: ClusterBuckets) {
    this.clock = buckets.store.clock;
    this.#buckets = buckets;
    this.#connection = buckets.store.connection;
  }

  /** Returns how long a lease lasts without renewal, in ms. */
  get maxAgeMs(): number {
    return this.#buckets.leaseMaxAgeMs;
  }

  /** Renews a lease. Returns its revision once NATS has confirmed it. @throws HostsError */
  renew(host: string, process: HostProcess): Promise<number> {
    return this.#once(this.#renewing(host), this.#put(host, process));
  }

  /** Writes a lease for the first time. The bucket may be so new that it has no leader yet. @throws HostsError */
  create(host: string, process: HostProcess): Promise<number> {
    return this.#retry(this.#renewing(host), () => this.#put(host, process));
  }

  /** Connects to another server of the cluster, if there is one. */
  changeServer(): void {
    if (this.#connection.info?.cluster !== undefined) this.#buckets.store.changeServer();
  }

  /** Removes a lease, so that other hosts can take the claim at once. @throws HostsError */
  remove(host: string, id: string): Promise<void> {
    return this.#once(`releasing the lease of host ${host}`, this.#buckets.leases.delete(keyOf(host, id)));
  }

  /** Returns a lease, whose revision changes with each renewal; undefined if there is none. @throws HostsError */
  find(host: string, id: string): Promise<BucketEntry | undefined> {
    return this.#retry(`reading the lease of host ${host}`, () => this.#buckets.leases.get(keyOf(host, id)));
  }

  /** Returns the hosts that have a lease. @throws HostsError */
  async liveHosts({ hosts }: ClusterDocument): Promise<Set<string>> {
    const found = await Promise.all(
      Object.entries(hosts).map(async ([host, { id }]) => ((await this.find(host, id)) ? host : undefined)),
    );
    return new Set(found.filter((host) => host !== undefined));
  }

  /**
   * Returns the same as `liveHosts`, but safe for a host that is about to take over a claim, even when NATS has just lost
   * a server. The read must show the lease that this host has just written, so that it is no older than that. The
   * bucket must also have existed for as long as a lease lasts: before that, a missing lease proves nothing.
   */
  async certainlyAlive(document: ClusterDocument, host: string, process: HostProcess): Promise<Set<string>> {
    const { clock } = this;
    const { store, cluster } = this.#buckets;
    for (let reads = 0; reads < readsMax; reads++) {
      const startedAt = clock.now();
      const revision = await this.create(host, process);
      const living = await this.liveHosts(document);
      const own = await this.find(host, process.id);
      const isFresh = clock.now() - startedAt < readMaxAgeMs;
      if (own === undefined) continue;
      // NATS may have lost the bucket since it was opened.
      const { leasesSince } = await store.open(cluster, { isFounding: false, leaseMaxAgeMs: this.maxAgeMs });
      const missingMs = this.maxAgeMs - (own.writtenAt - leasesSince);
      if (missingMs > 0) await sleep(clock, missingMs);
      else if (own.revision >= revision && isFresh) return living;
    }
    const timeout = Object.assign(new Error('reads are stale'), { name: 'TimeoutError' });
    throw explainNatsError(timeout, this.#connection, 'checking which hosts are alive');
  }

  #put(host: string, { id, machine, pid }: HostProcess): Promise<number> {
    const lease = JSON.stringify({ host, machine, pid, at: this.clock.wall(), server: this.#connection.getServer() });
    return this.#buckets.leases.put(keyOf(host, id), lease, renewTimeoutMs);
  }

  #renewing(host: string): string {
    return `renewing the lease of host ${host} of cluster ${this.#buckets.cluster}`;
  }

  #once<Result>(activity: string, request: Promise<Result>): Promise<Result> {
    return request.catch((error) =>
      Promise.reject(explainNatsError(error, this.#connection, activity, { isOpen: true })),
    );
  }

  #retry<Result>(activity: string, request: () => Promise<Result>): Promise<Result> {
    return retryWhileElecting(this.#connection, activity, request, { isOpen: true, clock: this.clock });
  }
}

function keyOf(host: string, id: string): string {
  return `${escapeKey(host)}.${id}`;
}
