/** The API objects as etcd stores them, updated with every write. */

import { collectionPrefix, resourceOfKey } from '../../../protocol/kubernetes/storage/storage-keys.ts';
import type { KeyValue } from '../../../protocol/messages/etcd.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';

/** A write of an object, with its new and old version. Each is undefined where the object does not exist. */
export interface ObjectWrite {
  /** With its group: `deployments.apps`. */
  readonly resource: string;
  /** `namespace/name`, or `name`. */
  readonly key: string;
  readonly revision: number;
  readonly now: KubernetesObject | undefined;
  readonly before: KubernetesObject | undefined;
}

const none: ReadonlyMap<string, KubernetesObject> = new Map();

/** All objects after the last write. They have no resourceVersion here. */
export class StoredObjects {
  private readonly byResource = new Map<string, Map<string, KubernetesObject>>();

  /** All resources that ever had an object. */
  get resources(): IterableIterator<string> {
    return this.byResource.keys();
  }

  /** Returns the objects of a resource, by `namespace/name` or `name`. */
  of<T extends KubernetesObject>(resource: string): ReadonlyMap<string, T> {
    return (this.byResource.get(resource) ?? none) as ReadonlyMap<string, T>;
  }

  /** Applies a change of a key. Returns undefined for a key without an API object. */
  applyChange({ key, value, modRevision, version }: KeyValue): ObjectWrite | undefined {
    const resource = resourceOfKey(key);
    if (resource === undefined) return undefined;
    const name = key.slice(collectionPrefix(resource, '').length);
    const now = version > 0 ? (value as KubernetesObject) : undefined;
    const write = { resource, key: name, revision: modRevision, now, before: this.of(resource).get(name) };
    this.applyWrite(write);
    return write;
  }

  /** Applies a write of an object. */
  applyWrite({ resource, key, now }: ObjectWrite): void {
    const objects = this.byResource.getOrInsertComputed(resource, () => new Map());
    if (now === undefined) objects.delete(key);
    else objects.set(key, now);
  }
}
