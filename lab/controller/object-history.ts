/** Follows the objects of a run: how often each was created, and in which versions something else was wanted of it. */

import type { KubernetesObject } from '../../protocol/objects.ts';
import type { ObjectWrite } from '../../story/invariants/cluster/stored-objects.ts';
import { isObserved, isSystemObject } from './observed-objects.ts';
import type { ObjectVersion } from './recorded-run.ts';
import { stableKey, wantedPart } from './stable-objects.ts';
import { type Workload, writtenObjects } from './workload.ts';

/** A version with the revision that made it, and the `namespace/name` of its object. */
type RevisedVersion = ObjectVersion & { readonly revision: number; readonly objectKey: string };

/** A moment in the past of an object. */
export interface PastMoment {
  readonly revision: number;
  /** `namespace/name`, or `name`. */
  readonly objectKey: string;
}

/** The history of one run. */
export class ObjectHistory {
  readonly versions: RevisedVersion[] = [];
  /** How often each object was created, by its stable key. Those that the garbage collector removes at once do not count. */
  readonly creations: Record<string, number> = {};
  private readonly last = new Map<string, RevisedVersion>();
  /** The uids of deleted objects, and of all that was made for them later. */
  private readonly gone = new Set<string>();

  /** The stable keys of the system objects that the controller or the workload writes. */
  readonly systemObjects = new Set<string>();

  constructor(workload: Workload) {
    for (const { resource, name } of writtenObjects(workload)) this.include(`${resource} ${name}`);
  }

  /** Lets an object count from now on, even if it is a system object. */
  include(key: string): void {
    if (isSystemObject(key)) this.systemObjects.add(key);
  }

  /** Notes a write. Returns whether it says something about a controller. */
  note(write: ObjectWrite): boolean {
    const { resource, revision, now, before } = write;
    const object = now ?? before;
    if (!isObserved(resource, write.key, object)) return false;
    const key = stableKey(resource, write.key, object);
    if (before === undefined && !this.isForGone(object)) this.creations[key] = (this.creations[key] ?? 0) + 1;
    if (now === undefined) this.gone.add(object?.metadata.uid ?? '');
    const wanted = now === undefined ? '' : wantedPart(now);
    const last = this.last.get(key);
    if (last?.wanted === wanted) return this.counts(key);
    const version = { resource, key, nth: (last?.nth ?? 0) + 1, wanted, revision, objectKey: write.key };
    this.last.set(key, version);
    this.versions.push(version);
    return this.counts(key);
  }

  private counts(key: string): boolean {
    return !isSystemObject(key) || this.systemObjects.has(key);
  }

  /**
   * Returns whether an object is made for owners that are gone. Any controller whose cache is late makes such objects; owner
   * references are there so that it does no harm.
   */
  private isForGone(object: KubernetesObject | undefined): boolean {
    const { uid = '', ownerReferences = [] } = object?.metadata ?? {};
    const isForGone = ownerReferences.length > 0 && ownerReferences.every((owner) => this.gone.has(owner.uid));
    if (isForGone) this.gone.add(uid);
    return isForGone;
  }

  /**
   * Returns the last moment at which an object had a version; undefined where it has had no later one. By then its status
   * has followed.
   */
  lastMomentOf(key: string, nth: number): PastMoment | undefined {
    const find = (number: number) => this.versions.find((version) => version.key === key && version.nth === number);
    const version = find(nth);
    const next = find(nth + 1);
    return version && next && { revision: next.revision - 1, objectKey: version.objectKey };
  }

  /** Returns the versions of objects of some kinds. */
  versionsOf(kinds: ReadonlySet<string>): ObjectVersion[] {
    const ofKinds = this.versions.filter(({ resource, key }) => kinds.has(resource) && this.counts(key));
    return ofKinds.map(({ revision, objectKey, ...version }) => version);
  }
}
