/** Reads the objects of a cluster from the state of its etcd, without a message: the run stays the same. */

import type { EtcdMemberState } from '../../actors/control-plane/etcd/state.ts';
import { selectRange } from '../../actors/control-plane/etcd/store/mvcc.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { type KeyValue, prefixEnd } from '../../protocol/messages/etcd.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';

/** Returns the objects whose keys begin with a prefix, as the member of etcd with the newest has them. */
export function storedObjects({ engine, spec }: Cluster, prefix = '/registry/'): readonly KeyValue[] {
  const members = Array.from({ length: spec.controlPlane.etcd }, (_, i) => controlPlaneAddress(spec.name, 'etcd', i));
  const stores = members
    .filter((member) => engine.summarizeActor(member) !== undefined)
    .map((member) => (engine.selfOf(member).state as EtcdMemberState).store.mvcc)
    .sort((a, b) => b.revision - a.revision);
  return stores[0] === undefined ? [] : selectRange(stores[0], { key: prefix, rangeEnd: prefixEnd(prefix) }).kvs;
}
