/** The kinds and resources that a CustomResourceDefinition adds to the API. */

import { hasCondition } from '../../kubernetes/conditions.ts';
import {
  type CustomResourceDefinition,
  type DefinitionVersion,
  isEstablished,
  storageVersion,
} from '../../kubernetes/custom-resources/definition.ts';
import { kindOfVersion } from '../../kubernetes/custom-resources/served-kinds.ts';
import type { ResourceKind } from '../../kubernetes/resources.ts';
import type { Subresource } from '../../kubernetes/served-verbs.ts';
import type { CustomColumn } from '../../kubernetes/tables/custom.ts';
import type { KubernetesObject } from '../../objects.ts';
import type { JsonSchema } from './json-schema.ts';
import { type ServedResource, storageVersionHash } from './served-resource.ts';

/** Returns the kinds that a definition serves, with their columns. */
export function customKindsOf(
  object: KubernetesObject,
): readonly (ServedResource & { columns: readonly CustomColumn[] })[] {
  const { versions } = (object as CustomResourceDefinition).spec;
  return customResources(object).map((kind) => {
    const version = versions.find(({ name }) => name === kind.version);
    return { ...kind, columns: version?.additionalPrinterColumns ?? [] };
  });
}

// In the order of apiextensions-apiserver.
const verbs: readonly string[] = ['delete', 'deletecollection', 'get', 'list', 'patch', 'create', 'update', 'watch'];
/** The verbs while a definition is deleted: its objects can only be read and deleted. */
const verbsWhileDeleting: readonly string[] = ['delete', 'deletecollection', 'get', 'list', 'watch'];
const subresourceVerbs: readonly string[] = ['get', 'patch', 'update'];

/** Returns the resources that a definition adds to discovery and OpenAPI, one for each served version; none before it is established. */
export function customResources(object: KubernetesObject): readonly ServedResource[] {
  const crd = object as CustomResourceDefinition;
  if (!isEstablished(crd)) return [];
  return crd.spec.versions.filter(({ served }) => served).map((version) => resourceOf(crd, version));
}

function resourceOf(crd: CustomResourceDefinition, version: DefinitionVersion): ServedResource {
  const kind = kindOfVersion(crd, version);
  return {
    ...kind,
    listKind: kind.listKind ?? `${kind.kind}List`,
    verbs: hasCondition(crd, 'Terminating') ? verbsWhileDeleting : verbs,
    parts: kind.subresources.map((name) => subresourceEntry(kind, name)),
    storageVersionHash: storageVersionHash(`${kind.group}/${storageVersion(crd)}/${kind.kind}`),
    custom: { schema: version.schema?.openAPIV3Schema as JsonSchema | undefined },
  };
}

function subresourceEntry({ group, version, kind }: ResourceKind, name: string): Subresource {
  const common = { name, verbs: subresourceVerbs, connects: false };
  return name === 'scale'
    ? { ...common, group: 'autoscaling', version: 'v1', kind: 'Scale' }
    : { ...common, group, version, kind };
}
