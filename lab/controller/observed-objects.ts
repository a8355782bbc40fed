/** Decides which objects say something about a controller. */

import type { KubernetesObject } from '../../protocol/objects.ts';

/** Kinds that only report or coordinate. Their writes do no work. */
const ignoredResources: readonly string[] = ['events', 'events.events.k8s.io', 'leases.coordination.k8s.io'];
/** Kinds that other components write all the time, or that only repeat what other objects say. */
const systemResources: readonly string[] = [
  'nodes',
  'endpoints',
  'endpointslices.discovery.k8s.io',
  'controllerrevisions.apps',
  'csinodes.storage.k8s.io',
  'componentstatuses',
];
const systemNamespaces = /^kube-(system|public|node-lease)\//;
/** The ConfigMap with the cluster's own certificate, which every namespace has. */
const rootCertificate = /\/kube-root-ca\.crt$/;
/** With this annotation client-go's older leader election keeps its lock in any object. */
const lockAnnotation = 'control-plane.alpha.kubernetes.io/leader';
/** Marks the Deployment of the controller under test, and so its ReplicaSets and pods. */
export const controllerAnnotation = 'troupe/controller-under-test';

/** Returns whether writes of an object can say something about a controller. `key` is `namespace/name`, or `name`. */
export function isObserved(resource: string, key: string, object: KubernetesObject | undefined): boolean {
  return (
    doesWork(resource, object) && !isOfController(object) && !(resource === 'configmaps' && rootCertificate.test(key))
  );
}

/** Returns whether an object runs the controller under test. Plans kill and scale those. */
export function isOfController(object: KubernetesObject | undefined): boolean {
  return object?.metadata.annotations?.[controllerAnnotation] !== undefined;
}

/** Returns whether a write of a controller is left out although it does work: nobody would see what is wrong with it. */
export function isLeftOut(resource: string, key: string, object: KubernetesObject | undefined): boolean {
  return doesWork(resource, object) && !isObserved(resource, key, object);
}

function doesWork(resource: string, object: KubernetesObject | undefined): boolean {
  return !ignoredResources.includes(resource) && !isLeaderLock(object);
}

/**
 * Returns whether an object is usually the cluster's own business. It then counts only if the controller or the workload
 * writes it. `name` is its resource and its key: `nodes node-1`.
 */
export function isSystemObject(name: string): boolean {
  const [resource = '', key = ''] = name.split(' ');
  return systemResources.includes(resource) || systemNamespaces.test(key);
}

/** Returns whether an object is a lock of client-go's older leader election. */
export function isLeaderLock(object: KubernetesObject | undefined): boolean {
  return object?.metadata.annotations?.[lockAnnotation] !== undefined;
}

/** Returns who has such a lock; undefined without anybody. */
export function leaderOf({ metadata }: KubernetesObject): string | undefined {
  try {
    const { holderIdentity } = JSON.parse(metadata.annotations?.[lockAnnotation] ?? '{}') ?? {};
    return holderIdentity;
  } catch {
    return undefined;
  }
}
