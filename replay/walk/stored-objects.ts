/** The API objects in etcd at a position in a trace, read from the member with the newest revision. */

import type { EtcdMemberState } from '../../actors/control-plane/etcd/state.ts';
import { type Mvcc, selectRange } from '../../actors/control-plane/etcd/store/mvcc.ts';
import { collectionPrefix } from '../../protocol/kubernetes/storage/storage-keys.ts';
import { fromStored } from '../../protocol/kubernetes/storage/stored-object.ts';
import { prefixEnd } from '../../protocol/messages/etcd.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { TraceCursor } from './trace-cursor.ts';
import { explainUnknownState } from './unknown-state.ts';
import { WalkError } from './walk-error.ts';

/**
 * Returns the objects of a resource, named with its group (`deployments.apps`), in the order of an API list. By default
 * they are from all namespaces.
 */
export function storedObjects(cursor: TraceCursor, resource: string, namespace = ''): KubernetesObject[] {
  const key = collectionPrefix(resource, namespace);
  return selectRange(newestStore(cursor), { key, rangeEnd: prefixEnd(key) }).kvs.map(fromStored);
}

function newestStore(cursor: TraceCursor): Mvcc {
  const members = [...cursor.records.reader.index.actors.keys()].filter((address) =>
    /\.master\.etcd\.\d+$/.test(address),
  );
  if (members.length === 0) {
    const fix = 'objects are only in traces of a host that runs an etcd member, and in those from troupe trace record';
    throw new WalkError('this trace has no etcd member', fix);
  }
  const stores: Mvcc[] = [];
  let unknown: WalkError | undefined;
  for (const address of members) {
    const solo = cursor.actor(address).at(cursor.position);
    if (solo !== undefined) stores.push((solo.state as EtcdMemberState).store.mvcc);
    else unknown ??= explainUnknownState(cursor, address);
  }
  const [first, ...others] = stores;
  if (first === undefined)
    throw unknown ?? new WalkError('no etcd member is running at this point', 'move forward until one is: until +1s');
  return others.reduce((newest, one) => (one.revision > newest.revision ? one : newest), first);
}
