/** The servers of other clusters that a server finds, and what they mean for its own. All functions are pure. */

import { listWords } from '../../protocol/text/lists.ts';
import { HostsError } from '../nats/hosts-error.ts';
import type { Admissions } from './admissions.ts';
import { formatTime } from './join-token.ts';

/** A server that does not have this cluster's certificate authority. */
export type Sighting = {
  readonly address: string;
  /** The peer whose address that is, if any. */
  readonly peer?: string | undefined;
} & (
  | /** It has proved nothing. */ { readonly kind: 'stranger' }
  /** It belongs to the cluster from which this one was restored. */
  | { readonly kind: 'predecessor' }
  /** It has this cluster's keys. A successor was restored later, and for this very address. */
  | { readonly kind: 'copy' | 'successor'; readonly foundedAt: number }
);

/** A restored cluster at the address of a peer. A server keeps it on disk. */
export interface Successor {
  readonly peer: string;
  readonly address: string;
  readonly foundedAt: number;
  /** Set once the operator has decided to keep the old cluster. */
  readonly isOverruled?: true;
}

/** Returns the successor for which a cluster has to stop, unless its operator has decided against that one. */
export function successorAmong(sightings: readonly Sighting[], known: Successor | undefined): Successor | undefined {
  const [found] = sightings.flatMap((sighting) => {
    if (sighting.kind !== 'successor' || sighting.peer === undefined) return [];
    const { peer, address, foundedAt } = sighting;
    return foundedAt > (known?.foundedAt ?? 0) ? [{ peer, address, foundedAt }] : [];
  });
  return found;
}

/** Returns the warning about a server that does not stop this one; undefined if it is of no concern. */
export function describeSighting(sighting: Sighting): string | undefined {
  const { address, peer } = sighting;
  if (sighting.kind === 'predecessor')
    return `the cluster from which this one was restored still runs at ${address}: stop its hosts, unless this one is meant as a copy`;
  const fix = peer && `if ${peer} is gone for good, run troupe cluster token --revoke ${peer}`;
  if (sighting.kind === 'stranger')
    return (
      fix &&
      `the server at ${address} is not ${peer}: it has another certificate authority, and this cluster goes on without it; ${fix}`
    );
  const what = `another cluster with the keys of this one, from ${formatTime(sighting.foundedAt)}, answers at ${address}`;
  return `${what}: both take writes, so stop one of them, unless it is meant as a copy${fix ? `; ${fix}` : ''}`;
}

/** Returns why a superseded cluster does nothing, and what its operator can decide. */
export function supersededError(successor: Successor | undefined, { servers = [] }: Admissions): HostsError {
  const { peer, address, foundedAt = 0 } = successor ?? {};
  const others = servers.map(({ host }) => host).filter((host) => host !== peer);
  return new HostsError(
    'differs',
    'this cluster',
    `was restored on ${peer} (${address}) at ${formatTime(foundedAt)}, so its old machines take no write`,
    `to go on with the restored one, stop this host and join with a new line from there; to keep this one instead, run troupe cluster hosts --keep-cluster on ${listWords(others)}`,
  );
}
