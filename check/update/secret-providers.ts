/** The SecretProviderClass of the Secrets Store CSI driver: pods wait for it, but no simulated cluster serves its kind. */

import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { apiVersionOf, groupResource, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';

const providerKind: ResourceKind = {
  group: 'secrets-store.csi.x-k8s.io',
  version: 'v1',
  kind: 'SecretProviderClass',
  resource: 'secretproviderclasses',
  singular: 'secretproviderclass',
  namespaced: true,
  shortNames: [],
  subresources: [],
  categories: [],
};

/** Returns whether an object is a SecretProviderClass. */
export function isProvider({ object }: Pick<Manifest, 'object'>): boolean {
  return object.kind === providerKind.kind;
}

/** Returns a SecretProviderClass without a spec, since all that matters is when it exists. */
export function providerOf(metadata: KubernetesObject['metadata']): KubernetesObject {
  const namespace = metadata.namespace || 'default';
  return { apiVersion: apiVersionOf(providerKind), kind: providerKind.kind, metadata: { ...metadata, namespace } };
}

/** Returns the manifest of a SecretProviderClass. */
export function readProvider({ object, position, locate }: Pick<Manifest, 'object' | 'position' | 'locate'>): Manifest {
  return {
    object: providerOf(object.metadata),
    kind: providerKind,
    resource: groupResource(providerKind),
    position,
    locate,
  };
}

/** Returns the ConfigMap that simulated pods wait for in place of a SecretProviderClass, and any other object as it is. */
export function standInFor(holder: Pick<Manifest, 'object'>): Pick<Manifest, 'object'> {
  if (!isProvider(holder)) return holder;
  const { name, namespace = 'default' } = holder.object.metadata;
  return {
    object: { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `secretproviderclass.${name}`, namespace } },
  };
}
