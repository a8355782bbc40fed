/** References to objects as on kubectl's command line: `pod/a`, `rc/frontend`, `deploy/web`, `no/n1`. */

import type { NamedTarget } from '../../actors/client-go/api-calls.ts';
import { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { groupResource, type ResourceKind, storedForm } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { KubectlError } from './kubectl-error.ts';

/** An object by its name on a command line, by its target, or by itself. */
export type KubectlReference = string | NamedTarget | KubernetesObject;

const builtInKinds = new KindLookup();

/** Finds a resource by any name that kubectl accepts: `po`, `pods`, `deployments.apps`. @throws KubectlError */
export function resourceNamed(name: string, kinds = builtInKinds): ResourceKind {
  const kind = kinds.findByName(name);
  if (kind === undefined) throw new KubectlError(`error: the server doesn't have a resource type "${name}"`);
  return kind;
}

/**
 * Returns the target of a reference. A namespaced object is in `namespace` unless the reference has one.
 *
 * @throws KubectlError
 */
export function targetOf(reference: KubectlReference, namespace = 'default', kinds = builtInKinds): NamedTarget {
  if (typeof reference === 'string') return namedTarget(reference, namespace, kinds);
  if ('resource' in reference) return reference;
  const { metadata } = reference;
  const kind = kindOf(reference, kinds);
  const target = makeTarget(kind, metadata.name, metadata.namespace ?? namespace);
  // Without a version, the API server expects the one in which it stores the kind.
  const stored = kinds.custom.find((one) => groupResource(one) === target.resource) ?? storedForm(kind);
  return stored.version === kind.version ? target : { ...target, version: kind.version };
}

/** Returns the kind of an object. @throws KubectlError */
export function kindOf(
  { apiVersion, kind }: Pick<KubernetesObject, 'apiVersion' | 'kind'>,
  kinds = builtInKinds,
): ResourceKind {
  const resourceKind = kinds.find(apiVersion, kind);
  if (resourceKind === undefined)
    throw new KubectlError(`error: no matches for kind "${kind}" in version "${apiVersion}"`);
  return resourceKind;
}

function namedTarget(reference: string, namespace: string, kinds: KindLookup): NamedTarget {
  const [resource = '', name = '', ...extraParts] = reference.split('/');
  if (!reference.includes('/')) throw new KubectlError('error: resource(s) were provided, but no name was specified');
  if (extraParts.length > 0)
    throw new KubectlError('error: arguments in resource/name form may not have more than one slash');
  if (resource === '' || name === '') {
    throw new KubectlError('error: arguments in resource/name form must have a single resource and name');
  }
  return makeTarget(resourceNamed(resource, kinds), name, namespace);
}

function makeTarget(kind: ResourceKind, name: string, namespace: string): NamedTarget {
  const resource = groupResource(kind);
  return kind.namespaced ? { resource, namespace, name } : { resource, name };
}
