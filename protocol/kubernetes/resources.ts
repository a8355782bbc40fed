/** The built-in kinds of the API, with their names. */

import { resources } from './schema/resources.ts';

/** A kind and its resource. */
export interface ResourceKind {
  /** The plural, as in a URL. */
  readonly resource: string;
  /** Empty for the core group. */
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly singular: string;
  readonly shortNames: readonly string[];
  readonly namespaced: boolean;
  readonly subresources: readonly string[];
  /** Categories, such as `all`, which kubectl expands to several resources. */
  readonly categories: readonly string[];
  /**
   * The supported verbs of a kind whose objects are not stored, but computed on request. Absent:
   * stored, with all verbs.
   */
  readonly verbs?: readonly string[];
  /** The apiVersion in which its objects are stored, if that differs: they are converted when read and written. */
  readonly storedAs?: string;
  /** The kind of its lists, if a CustomResourceDefinition names another than `...List`. */
  readonly listKind?: string;
  /** The fields by which custom resources can be selected, besides their name and namespace: `spec.color`. */
  readonly selectableFields?: readonly string[];
}

/** Reads a line of the generated table: `v1 Node nodes cluster short=no subresources=proxy,status`. */
function readKind(line: string): ResourceKind {
  const [apiVersion = '', kind = '', resource = '', ...facts] = line.split(' ');
  const listOf = (fact: string) => {
    const found = facts.find((one) => one.startsWith(`${fact}=`));
    return found?.slice(fact.length + 1).split(',');
  };
  const slash = apiVersion.indexOf('/');
  const verbs = listOf('verbs');
  const [storedAs] = listOf('stored') ?? [];
  return {
    resource,
    group: apiVersion.slice(0, Math.max(slash, 0)),
    version: apiVersion.slice(slash + 1),
    kind,
    singular: kind.toLowerCase(),
    shortNames: listOf('short') ?? [],
    namespaced: !facts.includes('cluster'),
    subresources: listOf('subresources') ?? [],
    categories: listOf('categories') ?? [],
    ...(verbs && { verbs }),
    ...(storedAs && { storedAs }),
  };
}

/** All kinds, in the order of kube-apiserver's discovery. */
export const resourceKinds: readonly ResourceKind[] = resources.trim().split('\n').map(readKind);

const extensionGroups = [
  'admissionregistration.k8s.io',
  'apiregistration.k8s.io',
  'flowcontrol.apiserver.k8s.io',
  'resource.k8s.io',
];
const extensionResources = ['ipaddresses', 'servicecidrs', 'volumeattributesclasses'];

/**
 * The kinds that configure the API server itself, or that this cluster stores and does not act on. Their objects are in
 * etcd too, but only users work with them: no component of the cluster watches them, so that they cost nothing where
 * nobody uses them.
 */
export const extensionKinds: readonly ResourceKind[] = resourceKinds.filter(
  ({ group, resource }) => extensionGroups.includes(group) || extensionResources.includes(resource),
);

/** The kinds whose objects are in etcd, in their stored versions, and which components of the cluster may watch. */
export const storedKinds: readonly ResourceKind[] = resourceKinds.filter(
  (one) => one.verbs === undefined && one.storedAs === undefined && !extensionKinds.includes(one),
);

const byGroupResource = new Map<string, ResourceKind>();
for (const one of resourceKinds) {
  // The first version of several is the preferred one.
  if (!byGroupResource.has(groupResource(one))) byGroupResource.set(groupResource(one), one);
}
const byKind = new Map(resourceKinds.map((one) => [`${apiVersionOf(one)} ${one.kind}`, one]));

/** Returns a kind by its group-resource: `pods`, `leases.coordination.k8s.io`. The default is the preferred version. */
export function findResource(name: string, version?: string): ResourceKind | undefined {
  const preferred = byGroupResource.get(name);
  if (preferred === undefined || version === undefined || preferred.version === version) return preferred;
  return byKind.get(`${apiVersionOf({ group: preferred.group, version })} ${preferred.kind}`);
}

/** Returns the kind in which the objects of a kind are stored: itself, or the one that it is converted from. */
export function storedForm(kind: ResourceKind): ResourceKind {
  if (kind.storedAs === undefined) return kind;
  return byKind.get(`${kind.storedAs} ${kind.kind}`) ?? kind;
}

/** Returns the kind of an object. */
export function findKind(apiVersion: string, kindName: string): ResourceKind | undefined {
  return byKind.get(`${apiVersion} ${kindName}`);
}

/**
 * Returns a kind by any name that kubectl accepts: `po`, `pod`, `pods`, `Pod`, `deploy`, `deployments.apps`,
 * `deployments.v1.apps`. If several match, the first in the table is returned.
 */
export function findByAnyName(name: string, kinds = resourceKinds): ResourceKind | undefined {
  const [resourceName = '', ...group] = name.toLowerCase().split('.');
  return kinds.find(
    (one) =>
      (one.resource === resourceName || one.singular === resourceName || one.shortNames.includes(resourceName)) &&
      (group.length === 0 || [one.group, `${one.version}.${one.group}`].includes(group.join('.'))),
  );
}

/** Returns the group-resource, the name of a resource in messages: `pods`, `leases.coordination.k8s.io`. */
export function groupResource({ resource, group }: Pick<ResourceKind, 'resource' | 'group'>): string {
  return group === '' ? resource : `${resource}.${group}`;
}

/** Returns the group-kind, the name of a kind in errors: `Pod`, `Lease.coordination.k8s.io`. */
export function groupKind({ kind, group }: Pick<ResourceKind, 'kind' | 'group'>): string {
  return group === '' ? kind : `${kind}.${group}`;
}

/** Returns the `apiVersion` of objects. */
export function apiVersionOf({ group, version }: Pick<ResourceKind, 'group' | 'version'>): string {
  return group === '' ? version : `${group}/${version}`;
}
