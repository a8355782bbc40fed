/** Finds the assumptions of a cluster that runs on, from what a member of its etcd has now. */

import type { EtcdMemberState } from '../../actors/control-plane/etcd/state.ts';
import { isAlive } from '../../actors/control-plane/etcd/store/mvcc.ts';
import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import type { Engine } from '../../engine/engine.ts';
import { resourceOfKey } from '../../protocol/kubernetes/storage/storage-keys.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { controlPlaneGroup } from '../../protocol/subjects.ts';
import { type Assumption, assumptionsOf } from './assumption.ts';
import { Inventory, isUserObject, type ResourceObject } from './inventory.ts';
import { findOmissions } from './omissions.ts';
import { ReportedOmissions } from './reported-omissions.ts';

const keysPerPart = 5000;

/** Follows a live cluster, or the part of it on one host. */
export class LiveAssumptions {
  readonly #engine: Engine;
  readonly #spec: ClusterSpec;
  readonly #reported: ReportedOmissions;
  /** The names of the items that were found at the last look, and of those among them that were returned. */
  #found: ReadonlySet<string> = new Set();
  #returned = new Set<string>();

  constructor(engine: Engine, spec: ClusterSpec) {
    this.#engine = engine;
    this.#spec = spec;
    this.#reported = new ReportedOmissions(spec, engine);
    engine.record(this.#reported);
  }

  /**
   * Returns the assumptions that are new. Each has to be found twice in a row, since a chart is installed object by
   * object, and a controller may start after its objects.
   */
  takeNew(objects = [...this.readObjects()].flat()): Assumption[] {
    const { watched, called, all } = this.#reported;
    const omissions = [...findOmissions(new Inventory(objects, this.#spec), { watched, visited: [...called] }), ...all];
    const before = this.#found;
    const keyOf = ({ name, subject }: (typeof omissions)[number]) => `${name}:${subject}`;
    const fresh = omissions.filter((one) => before.has(keyOf(one)) && !this.#returned.has(keyOf(one)));
    this.#found = new Set(omissions.map(keyOf));
    this.#returned = new Set([...this.#found].filter((key) => before.has(key)));
    return assumptionsOf(fresh);
  }

  /** Reads the objects of users in parts, between which the cluster may run. A host without a member of etcd has none. */
  *readObjects(): Generator<ResourceObject[]> {
    const [member] = this.#engine.actors(`${controlPlaneGroup(this.#spec.name, 'etcd')}.*`);
    if (member === undefined) return;
    const { histories } = (this.#engine.selfOf(member).state as EtcdMemberState).store.mvcc;
    let objects: ResourceObject[] = [];
    let count = 0;
    for (const { key, head } of histories.values()) {
      const stored = { resource: resourceOfKey(key) ?? '', object: head.value as KubernetesObject };
      if (isAlive(head) && stored.resource !== '' && isUserObject(stored)) objects.push(stored);
      if (++count % keysPerPart > 0) continue;
      yield objects;
      objects = [];
    }
    yield objects;
  }
}
