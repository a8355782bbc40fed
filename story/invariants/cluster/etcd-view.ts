/** Follows the data of a cluster's etcd write by write. It reads the members' state directly, without any message. */

import type { EtcdMemberState } from '../../../actors/control-plane/etcd/state.ts';
import type { Mvcc } from '../../../actors/control-plane/etcd/store/mvcc.ts';
import type { EndedActor, SpawnedActor } from '../../../engine/core/recorder.ts';
import type { Engine } from '../../../engine/engine.ts';
import { CommittedLog } from './committed-log.ts';
import { type ObjectWrite, StoredObjects } from './stored-objects.ts';

/** Follows one cluster. It must be informed about all actors that start and end. */
export class EtcdView {
  readonly objects = new StoredObjects();
  readonly log = new CommittedLog();
  /** The running members. */
  private readonly members = new Set<string>();
  /** How many steps the actors had taken at the last read, if the run was fast-forwarding. */
  private steps = -1;

  /** Handles the start of an actor. */
  handleSpawned({ kind, address }: SpawnedActor): void {
    if (kind === 'etcd') this.members.add(address);
  }

  /** Handles the end of an actor. */
  handleEnded({ address }: EndedActor): void {
    this.members.delete(address);
  }

  /**
   * Reads all commits since the last call, and calls `take` for each write of an object after `objects` was updated.
   * Returns false if the run is fast-forwarding and no actor has done anything since then.
   */
  read(engine: Engine, take: (write: ObjectWrite) => void): boolean {
    const before = this.steps;
    this.steps = engine.isFastForwarding ? engine.statistics.steps : -1;
    if (before >= 0 && before === this.steps) return false;
    const stores = new Map<string, Mvcc>();
    for (const address of this.members)
      stores.set(address, (engine.selfOf(address).state as EtcdMemberState).store.mvcc);
    this.log.read(stores, (change) => {
      const write = this.objects.applyChange(change);
      if (write !== undefined) take(write);
    });
    return true;
  }
}
