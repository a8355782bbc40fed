/** The default class of a PersistentVolumeClaim or an Ingress (DefaultStorageClass, DefaultIngressClass). */

import type * as core from '../../../../protocol/api-types/core-v1.ts';
import type * as networking from '../../../../protocol/api-types/networking-v1.ts';
import { defaultClassOf } from '../../../../protocol/kubernetes/default-class.ts';
import { hasClass } from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import type { ApiServerState } from '../state.ts';
import { cacheOf } from '../watch/watch-cache.ts';

type Claim = Omit<core.PersistentVolumeClaim, 'apiVersion' | 'kind' | 'metadata'> & KubernetesObject;
type Ingress = Omit<networking.Ingress, 'apiVersion' | 'kind' | 'metadata'> & KubernetesObject;
type Caches = Pick<ApiServerState, 'caches'>;

const oldIngressAnnotation = 'kubernetes.io/ingress.class';

/** Sets the default storage class in a claim without a class. */
export function addStorageClass(state: Caches, claim: Claim): Claim {
  if (hasClass(claim)) return claim;
  const storageClassName = defaultClassOf('storage', cachedObjects(state, 'storageclasses.storage.k8s.io'));
  return storageClassName === undefined ? claim : { ...claim, spec: { ...claim.spec, storageClassName } };
}

/** Sets the default class in an Ingress without a class. */
export function addIngressClass(state: Caches, ingress: Ingress): Ingress {
  const { spec, metadata } = ingress;
  if (spec?.ingressClassName !== undefined || metadata.annotations?.[oldIngressAnnotation] !== undefined) {
    return ingress;
  }
  const ingressClassName = defaultClassOf('ingress', cachedObjects(state, 'ingressclasses.networking.k8s.io'));
  return ingressClassName === undefined ? ingress : { ...ingress, spec: { ...spec, ingressClassName } };
}

function cachedObjects(state: Caches, resource: string): KubernetesObject[] {
  return [...cacheOf(state, resource).entries.values()].map(({ object }) => object);
}
