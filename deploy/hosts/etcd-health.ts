/** How the members of etcd on a host stand in their group, read from their state without any message. */

import type { EtcdMemberState } from '../../actors/control-plane/etcd/state.ts';
import type { Engine } from '../../engine/engine.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';

/** A member of etcd on a host. */
export interface MemberHealth {
  readonly index: number;
  /** Whether it has caught up after it started empty, and so counts for a majority. */
  readonly isVoter: boolean;
  /** How many voters it knows of; 0 before it has caught up. */
  readonly voters: number;
}

/** Returns the state of a member that runs on an engine; undefined for any other. */
export function stateOfMember(engine: Engine, address: string): EtcdMemberState | undefined {
  return engine.summarizeActor(address) && (engine.selfOf(address).state as EtcdMemberState);
}

/** Returns the health of those of these members that run on an engine. */
export function healthOfMembers(engine: Engine, cluster: string, indexes: readonly number[]): MemberHealth[] {
  return indexes.flatMap((index) => {
    const { raft } = stateOfMember(engine, controlPlaneAddress(cluster, 'etcd', index)) ?? {};
    return raft === undefined ? [] : [{ index, isVoter: raft.voters.includes(raft.id), voters: raft.voters.length }];
  });
}
