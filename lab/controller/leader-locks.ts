/** The objects with which the replicas of a controller elect a leader. */

import type { Lease } from '../../protocol/objects.ts';
import type { StoredObjects } from '../../story/invariants/cluster/stored-objects.ts';
import { isLeaderLock, leaderOf } from './observed-objects.ts';

export const leaseResource = 'leases.coordination.k8s.io';

/** ms that another replica has to take over from a paused one. */
export const takeOverMs = 15_000;
/** ms without a write after which the other replica has done its work. */
export const takeOverRestMs = 1_500;
/** Why a `lease` plan was not played. */
export const noNewLeader = 'no other replica became the leader while it was paused';

/** One such object. */
export interface LeaderLock {
  /** What a request for it names. */
  readonly target: { readonly resource: string; readonly namespace: string; readonly name: string };
  /** The replica that has it; undefined or empty without one. */
  readonly leader: string | undefined;
}

/**
 * Returns the locks of a controller: the Leases that it has written, by their `namespace/name`, and the ConfigMaps and
 * Endpoints of the older leader election.
 */
export function leaderLocks(objects: StoredObjects, leases: Iterable<string>): LeaderLock[] {
  const lockOf = (resource: string, key: string, leader: string | undefined) => {
    const [namespace = '', name = ''] = key.split('/');
    return { target: { resource, namespace, name }, leader };
  };
  const holderOf = (key: string) => objects.of<Lease>(leaseResource).get(key)?.spec?.holderIdentity;
  const older = ['configmaps', 'endpoints'].flatMap((resource) =>
    [...objects.of(resource)]
      .filter(([, object]) => isLeaderLock(object))
      .map(([key, object]) => lockOf(resource, key, leaderOf(object))),
  );
  return [...[...leases].map((key) => lockOf(leaseResource, key, holderOf(key))), ...older];
}

/** Returns the replicas that have some locks. */
export function leadersOf(locks: readonly LeaderLock[]): string[] {
  return locks.flatMap(({ leader = '' }) => (leader === '' ? [] : [leader]));
}
