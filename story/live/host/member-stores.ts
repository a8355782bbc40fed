/** Reads what the etcd members of a host have committed, for the runner of a story. */

import type { EtcdMemberState } from '../../../actors/control-plane/etcd/state.ts';
import { firstChange, isAlive, type Mvcc } from '../../../actors/control-plane/etcd/store/mvcc.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { Engine } from '../../../engine/engine.ts';
import type { KeyValue } from '../../../protocol/messages/etcd.ts';
import { controlPlaneGroup } from '../../../protocol/subjects.ts';
import type { HostDescription, HostEvent } from '../story-protocol.ts';

const byRevision = (a: KeyValue, b: KeyValue) => a.modRevision - b.modRevision;

function storeOf(engine: Engine, member: string): Mvcc {
  return (engine.selfOf(member).state as EtcdMemberState).store.mvcc;
}

/** Returns the present objects of the member with the highest revision; undefined on a host without a member. */
export function snapshotOf({ engine, spec }: Cluster): HostDescription['etcd'] {
  const stores = engine.actors(`${controlPlaneGroup(spec.name, 'etcd')}.*`).map((one) => storeOf(engine, one));
  const [store] = stores.sort((a, b) => b.revision - a.revision);
  if (store === undefined) return undefined;
  const heads = [...store.histories.values()].map(({ head }) => head);
  return { revision: store.revision, versions: heads.filter(isAlive).sort(byRevision) };
}

/** Follows one run of a member. */
export class MemberStore {
  readonly #engine: Engine;
  readonly #member: string;
  readonly #since: number;
  #store: Mvcc | undefined;
  #revision = 0;

  /** Versions up to the revision `since` are left out. */
  constructor(engine: Engine, member: string, since: number) {
    this.#engine = engine;
    this.#member = member;
    this.#since = since;
  }

  /** Returns what the member has committed since the last call, if anything. */
  read(): HostEvent | undefined {
    if (this.#engine.processOf(this.#member) === '') return undefined;
    const store = storeOf(this.#engine, this.#member);
    const isWhole = store !== this.#store;
    const { revision, compactRevision } = store;
    if (!isWhole && revision === this.#revision) return undefined;
    const versions = isWhole ? allVersions(store) : store.changes.slice(firstChange(store, this.#revision + 1));
    this.#store = store;
    this.#revision = revision;
    const later = versions.filter(({ modRevision }) => modRevision > this.#since && modRevision <= revision);
    return { is: 'committed', member: this.#member, versions: later, revision, compactRevision, isWhole };
  }
}

/** Returns all versions in a store. Those of one revision keep their order. */
function allVersions({ histories, changes }: Mvcc): KeyValue[] {
  const first = changes[0]?.modRevision ?? Number.POSITIVE_INFINITY;
  const kept = [...histories.values()].flatMap(({ head, past }) => [...past.map(({ kv }) => kv), head]);
  return [...kept.filter(({ modRevision }) => modRevision < first).sort(byRevision), ...changes];
}
