/** API objects with only the fields that a test of an invariant is about. The uid of each is its name. */

import { keyOf } from '../../../../protocol/kubernetes/meta.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { StoredObjects } from '../stored-objects.ts';

export interface ObjectFields {
  readonly metadata?: object;
  readonly spec?: object;
  readonly status?: object;
  readonly [field: string]: unknown;
}

export const readyConditions = [{ type: 'Ready', status: 'True' }];
export const deleting = { deletionTimestamp: '2026-01-01T00:00:00Z' };

/** Returns an object in the namespace `default`. */
export function objectOf(name: string, { metadata, ...fields }: ObjectFields = {}): KubernetesObject {
  const own = { name, namespace: 'default', uid: name, ...metadata };
  return { apiVersion: 'v1', kind: 'Object', metadata: own, spec: {}, ...fields } as KubernetesObject;
}

/** Returns an object without a namespace, such as a Node. */
export function clusterObjectOf(name: string, fields: ObjectFields = {}): KubernetesObject {
  return objectOf(name, { ...fields, metadata: { namespace: undefined, ...fields.metadata } });
}

export function podOf(name: string, fields: ObjectFields = {}): KubernetesObject {
  return objectOf(name, { kind: 'Pod', ...fields, spec: { containers: [{ name: 'main' }], ...fields.spec } });
}

/** Returns the metadata of an object that another one controls. */
export function ownedBy(kind: string, name: string): object {
  return { ownerReferences: [{ kind, name, uid: name, controller: true }] };
}

/** Returns the part of a pod's spec that requests CPU. */
export function requesting(cpu: string): object {
  return { containers: [{ name: 'main', resources: { requests: { cpu } } }] };
}

/** Objects by their resource. */
export type ObjectLists = Readonly<Record<string, readonly KubernetesObject[]>>;

export function storedObjectsOf(lists: ObjectLists): StoredObjects {
  const objects = new StoredObjects();
  for (const [resource, list] of Object.entries(lists)) {
    for (const now of list) {
      const key = keyOf(now.metadata.namespace, now.metadata.name);
      objects.applyWrite({ resource, key, revision: 2, now, before: undefined });
    }
  }
  return objects;
}
