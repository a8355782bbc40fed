/** The objects of the cluster as etcd has committed them, whether any API server knows them or not. */

import { isFinished } from '../../protocol/kubernetes/kinds/batch/job/job-status-validation.ts';
import { findResource, groupResource, storedKinds } from '../../protocol/kubernetes/resources.ts';
import { atVersion } from '../../protocol/kubernetes/storage/stored-object.ts';
import type { Job, KubernetesObject, Node, Pod } from '../../protocol/objects.ts';
import type { ObjectWrite } from '../invariants/cluster/stored-objects.ts';

/** Called with a changed object: its new and its old version. */
export type ObjectChangeListener = (
  resource: string,
  now: KubernetesObject | undefined,
  before: KubernetesObject | undefined,
) => void;

/** The resource by which the addresses of Services are counted. */
export const slicesResource = 'endpointslices.discovery.k8s.io';

/** Kinds that change for reasons no story is about, or that are requested when needed. */
const unwatchedResources = ['events', 'leases.coordination.k8s.io', 'secrets', 'serviceaccounts', 'configmaps'];

const followedResources = new Set(storedKinds.map(groupResource).filter((one) => !unwatchedResources.includes(one)));

/** Returns whether a run follows a resource. It follows all custom ones. */
export function isFollowed(resource: string): boolean {
  return followedResources.has(resource) || findResource(resource) === undefined;
}

const none: ReadonlyMap<string, KubernetesObject> = new Map();

/** Follows the objects of a cluster, write by write. */
export class ClusterView {
  /** Whether something changed since this was last set to false. */
  hasChanged = false;
  private readonly byResource = new Map<string, Map<string, KubernetesObject>>();
  /** The objects in order, as long as they have not changed. */
  private readonly sorted = new Map<string, readonly KubernetesObject[]>();
  /** The Jobs that were deleted because they had finished. */
  private readonly expired = new Map<string, KubernetesObject>();
  readonly #onChange: ObjectChangeListener;

  constructor(onChange: ObjectChangeListener) {
    this.#onChange = onChange;
  }

  /** Handles the next write that etcd has committed. */
  handleWrite({ resource, key, revision, now }: ObjectWrite): void {
    if (!isFollowed(resource)) return;
    const objects = this.byResource.get(resource) ?? new Map<string, KubernetesObject>();
    this.byResource.set(resource, objects);
    const before = objects.get(key);
    const object = now && atVersion(now, revision);
    if (object === undefined) objects.delete(key);
    else objects.set(key, object);
    if (resource === 'jobs.batch') this.#noteExpiry(key, object, before as Job | undefined);
    this.sorted.delete(resource);
    this.hasChanged = true;
    this.#onChange(resource, object, before);
  }

  #noteExpiry(key: string, now: KubernetesObject | undefined, before: Job | undefined): void {
    if (now !== undefined) this.expired.delete(key);
    else if (before?.spec.ttlSecondsAfterFinished !== undefined && isFinished(before)) this.expired.set(key, before);
  }

  /** Returns the last version of a Job that `ttlSecondsAfterFinished` has deleted. */
  findExpired(resource: string, namespace: string, name: string): KubernetesObject | undefined {
    return resource === 'jobs.batch' ? this.expired.get(`${namespace}/${name}`) : undefined;
  }

  get pods(): readonly Pod[] {
    return this.all<Pod>('pods');
  }

  get nodes(): readonly Node[] {
    return this.all<Node>('nodes');
  }

  /** Returns all objects of a resource, sorted by namespace and name as the API server lists them. */
  all<T extends KubernetesObject>(resource: string): readonly T[] {
    const known = this.sorted.get(resource);
    if (known !== undefined) return known as readonly T[];
    const entries = [...(this.byResource.get(resource) ?? none)].sort(([a], [b]) => (a < b ? -1 : 1));
    const sorted = entries.map(([, object]) => object);
    this.sorted.set(resource, sorted);
    return sorted as readonly KubernetesObject[] as readonly T[];
  }

  /** Returns the same in the order of their creation, which costs nothing. */
  unsorted<T extends KubernetesObject>(resource: string): Iterable<T> {
    return (this.byResource.get(resource) ?? none).values() as Iterable<T>;
  }

  find<T extends KubernetesObject>(resource: string, namespace: string, name: string): T | undefined {
    const key = namespace === '' ? name : `${namespace}/${name}`;
    return this.byResource.get(resource)?.get(key) as T | undefined;
  }
}
