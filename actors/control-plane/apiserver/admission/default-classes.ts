/** The default class of a PersistentVolumeClaim or an Ingress (DefaultStorageClass, DefaultIngressClass). */

import type * as core from 'kubernetes-types/core/v1.js';
import type * as networking from 'kubernetes-types/networking/v1.js';
import { oldClass } from '../../../../protocol/kubernetes/kinds/core/persistent-volume.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import type { ApiServerState } from '../state.ts';
import { cacheOf } from '../watch/watch-cache.ts';

type Claim = Omit<core.PersistentVolumeClaim, 'apiVersion' | 'kind' | 'metadata'> & KubernetesObject;
type Ingress = Omit<networking.Ingress, 'apiVersion' | 'kind' | 'metadata'> & KubernetesObject;
type Caches = Pick<ApiServerState, 'caches'>;

const oldIngressAnnotation = 'kubernetes.io/ingress.class';
const storageDefaults = [
  'storageclass.kubernetes.io/is-default-class',
  'storageclass.beta.kubernetes.io/is-default-class',
];
const ingressDefaults = ['ingressclass.kubernetes.io/is-default-class'];

/** Sets the default storage class in a claim without a class. An empty name counts as a class. */
export function addStorageClass(state: Caches, claim: Claim): Claim {
  const { spec, metadata } = claim;
  if (spec?.storageClassName !== undefined || metadata.annotations?.[oldClass] !== undefined) return claim;
  const storageClassName = defaultOf(state, 'storageclasses.storage.k8s.io', storageDefaults);
  return storageClassName === undefined ? claim : { ...claim, spec: { ...spec, storageClassName } };
}

/** Sets the default class in an Ingress without a class. */
export function addIngressClass(state: Caches, ingress: Ingress): Ingress {
  const { spec, metadata } = ingress;
  if (spec?.ingressClassName !== undefined || metadata.annotations?.[oldIngressAnnotation] !== undefined) {
    return ingress;
  }
  const ingressClassName = defaultOf(state, 'ingressclasses.networking.k8s.io', ingressDefaults);
  return ingressClassName === undefined ? ingress : { ...ingress, spec: { ...spec, ingressClassName } };
}

/** Returns the default class. If there are several, it is the newest, and of equally new ones the first by name. */
function defaultOf(state: Caches, resource: string, annotations: readonly string[]): string | undefined {
  const { entries } = cacheOf(state, resource);
  const marked = [...entries.values()]
    .map(({ object }) => object.metadata)
    .filter((metadata) => annotations.some((name) => metadata.annotations?.[name] === 'true'));
  const createdAt = (metadata: KubernetesObject['metadata']) => metadata.creationTimestamp ?? '';
  marked.sort((a, b) =>
    createdAt(a) === createdAt(b) ? (a.name < b.name ? -1 : 1) : createdAt(a) > createdAt(b) ? -1 : 1,
  );
  return marked[0]?.name;
}
