/** What an administrator does with a cluster from outside its hosts: reads it, and removes what is gone for good. */

import type { NatsConnection } from 'nats';
import type { BucketStore } from '../nats/bucket-store.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { natsStore } from '../nats/nats-store.ts';
import { forgetMember, releaseHost } from './claims.ts';
import type { ClusterDocument, HostEntry } from './cluster-document.ts';
import { DocumentStore } from './document-store.ts';
import { LeaseStore } from './lease-store.ts';
import { thisProcess } from './this-process.ts';

/** The host name in an administrator's lease. */
const adminHostName = '';

/** Reads a cluster's document. @throws HostsError where there is no such cluster */
export async function readCluster(connection: NatsConnection, cluster: string): Promise<ClusterDocument> {
  return (await adminStoresOf(natsStore(connection), cluster)).placement.read().then(({ document }) => document);
}

/** Returns the hosts with a valid lease. @throws HostsError */
export async function liveHosts(connection: NatsConnection, document: ClusterDocument): Promise<Set<string>> {
  return (await adminStoresOf(natsStore(connection), document.frame.name)).leases.liveHosts(document);
}

/**
 * Releases the claim of a host that is gone for good. Returns what it had.
 *
 * @throws HostsError while the host is alive
 */
export async function releaseHostOf(store: BucketStore, cluster: string, host: string): Promise<HostEntry> {
  const { placement, sure } = await adminStoresOf(store, cluster);
  let released: HostEntry | undefined;
  await placement.change(async (document) => {
    released = document.hosts[host];
    return releaseHost(document, host, await sure(document));
  });
  return released as HostEntry;
}

/** Forgets the lost data of a member of etcd, so that it can start empty. @throws HostsError while the member runs */
export async function forgetEtcdMember(store: BucketStore, cluster: string, index: number): Promise<void> {
  const { placement, sure } = await adminStoresOf(store, cluster);
  await placement.change(async (document) => forgetMember(document, index, await sure(document)));
}

/** Deletes a whole cluster. @throws HostsError while one of its hosts is alive */
export async function deleteCluster(store: BucketStore, cluster: string): Promise<void> {
  const { placement, sure } = await adminStoresOf(store, cluster);
  const { document } = await placement.read();
  const [living] = await sure(document);
  if (living !== undefined) {
    throw new HostsError(
      'in-use',
      `cluster ${cluster}`,
      `still has a running host: ${living}`,
      'stop all its hosts first',
    );
  }
  await store.remove(cluster);
}

/** Opens the stores that an administrator needs. */
async function adminStoresOf(store: BucketStore, cluster: string) {
  const buckets = await store.open(cluster, { isFounding: false });
  const leases = new LeaseStore(buckets);
  const self = thisProcess();
  return {
    leases,
    placement: new DocumentStore(buckets),
    /**
     * Returns the hosts that are certainly alive. It compares their leases with one of its own, under a name no host
     * has.
     */
    sure: async (document: ClusterDocument) => {
      const living = await leases.certainlyAlive(document, adminHostName, self);
      await leases.remove(adminHostName, self.id);
      return living;
    },
  };
}
