/** Responses with only the metadata of objects: `meta.k8s.io` `PartialObjectMetadata` and its list. */

import type { ResourceKind } from '../kubernetes/resources.ts';
import { failure } from '../kubernetes/status.ts';
import type { KubernetesList } from '../messages/api.ts';
import type { KubernetesObject, ListMeta, ObjectMeta } from '../objects.ts';
import { StatusError } from './status-error.ts';

/** The metadata of an object. */
export interface PartialObjectMetadata {
  readonly kind: 'PartialObjectMetadata';
  readonly apiVersion: string;
  readonly metadata: ObjectMeta;
}

/** The metadata of the objects in a list. */
export interface PartialObjectMetadataList {
  readonly kind: 'PartialObjectMetadataList';
  readonly apiVersion: string;
  readonly metadata: ListMeta;
  readonly items: readonly PartialObjectMetadata[];
}

/** Returns whether a response is a list: it has items and no name. An object of a custom kind may have items too. */
export function isList(result: KubernetesObject | KubernetesList): result is KubernetesList {
  return Array.isArray((result as KubernetesList).items) && (result as KubernetesObject).metadata?.name === undefined;
}

/** Returns the metadata of an object in a version of `meta.k8s.io`. */
export function partialOf({ metadata }: KubernetesObject, version: string): PartialObjectMetadata {
  return { kind: 'PartialObjectMetadata', apiVersion: `meta.k8s.io/${version}`, metadata };
}

/** Returns the metadata of an object. @throws StatusError 406 for a list */
export function asPartialObjectMetadata(
  result: KubernetesObject | KubernetesList,
  kind: NamedKind,
  version: string,
): PartialObjectMetadata {
  if (!isList(result)) return partialOf(result, version);
  const found = `a list (${goType(kind)}List)`;
  throw new StatusError(
    failure.notAcceptable(`you requested PartialObjectMetadata, but the requested object is ${found}`),
  );
}

/** Returns the metadata of a list's items. @throws StatusError 406 for an object that is no list */
export function asPartialObjectMetadataList(
  result: KubernetesObject | KubernetesList,
  kind: NamedKind,
  version: string,
): PartialObjectMetadataList {
  if (isList(result)) {
    const items = result.items.map((item) => partialOf(item, version));
    return {
      kind: 'PartialObjectMetadataList',
      apiVersion: `meta.k8s.io/${version}`,
      metadata: result.metadata,
      items,
    };
  }
  const found = `not a list (${goType(kind)})`;
  throw new StatusError(
    failure.notAcceptable(`you requested PartialObjectMetadataList, but the requested object is ${found}`),
  );
}

/** The kind that an error names. */
export type NamedKind = Pick<ResourceKind, 'group' | 'kind'> & { readonly isCustom?: boolean };

/** Returns the Go type of a kind in kube-apiserver, which is part of these errors: `*core.Pod`, `*rbac.Role`. */
function goType({ group, kind, isCustom = false }: NamedKind): string {
  if (isCustom) return '*unstructured.Unstructured';
  const [groupName = ''] = group.split('.');
  return `*${groupName === '' || groupName === 'events' ? 'core' : groupName}.${kind}`;
}
