/** Reads the newest revision of a cluster from its etcd, without any message. */

import type { ApiServerState } from '../../actors/control-plane/apiserver/state.ts';
import type { EtcdMemberState } from '../../actors/control-plane/etcd/state.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { etcdAddresses } from './live-cluster.ts';

/** Returns the newest revision that a living member of etcd on this host has; 0 without one. */
export function newestRevision({ engine, spec }: Pick<Cluster, 'engine' | 'spec'>): number {
  const members = etcdAddresses(spec).filter((address) => engine.summarizeActor(address) !== undefined);
  return Math.max(
    0,
    ...members.map((address) => (engine.selfOf(address).state as EtcdMemberState).store.mvcc.revision),
  );
}

/** Returns the newest revision that one of several hosts knows. It may have an API server, and no member of etcd. */
export function newestRevisionOfHost(cluster: Pick<Cluster, 'engine' | 'spec' | 'apiserver'>): number {
  const { engine, spec, apiserver } = cluster;
  const servers = Array.from({ length: spec.controlPlane.apiserver }, (_, i) => `${apiserver}.${i}`);
  const local = servers.filter((address) => engine.summarizeActor(address) !== undefined);
  const cached = local.map((address) => (engine.selfOf(address).state as ApiServerState).revision);
  return Math.max(newestRevision(cluster), ...cached);
}
