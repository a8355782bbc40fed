/** CustomResourceDefinitions: their spec, and the conditions in their status. */

import type * as apiextensions from '../../api-types/apiextensions-v1.ts';
import type { KubernetesObject } from '../../objects.ts';
import { hasCondition } from '../conditions.ts';
import type { StructuralSchema } from './structural-schema.ts';
import { byVersionPriority } from './version-priority.ts';

/** The group-resource of CustomResourceDefinitions. */
export const crdResource = 'customresourcedefinitions.apiextensions.k8s.io';

/** A version of a custom resource, with its own schema. */
export interface DefinitionVersion
  extends Omit<apiextensions.CustomResourceDefinitionVersion, 'schema' | 'additionalPrinterColumns'> {
  schema?: { openAPIV3Schema?: StructuralSchema };
  additionalPrinterColumns?: readonly PrinterColumn[];
}

/** A printer column of kubectl. */
export type PrinterColumn = apiextensions.CustomResourceColumnDefinition;
/** The names of a custom resource. */
export type DefinitionNames = apiextensions.CustomResourceDefinitionNames;
/** A condition of a CustomResourceDefinition. */
export type DefinitionCondition = apiextensions.CustomResourceDefinitionCondition;
/** The paths of the scale fields in a custom resource. */
export type ScalePaths = apiextensions.CustomResourceSubresourceScale;

/** The object that defines a custom resource. */
export interface CustomResourceDefinition extends KubernetesObject {
  spec: Omit<apiextensions.CustomResourceDefinitionSpec, 'versions'> & { versions: readonly DefinitionVersion[] };
  status?: apiextensions.CustomResourceDefinitionStatus;
}

/** The finalizer with which the API server keeps a definition until its objects are deleted. */
export const cleanupFinalizer = 'customresourcecleanup.apiextensions.k8s.io';

/** Returns whether the API server serves the resource: its names are accepted, or once were. */
export function isServing(crd: CustomResourceDefinition): boolean {
  return hasCondition(crd, 'Established') || hasCondition(crd, 'NamesAccepted');
}

/** Returns whether discovery includes the resource, which needs the condition Established. */
export function isEstablished(crd: CustomResourceDefinition): boolean {
  return hasCondition(crd, 'Established');
}

/** Returns the version in which objects are stored. */
export function storageVersion({ spec }: CustomResourceDefinition): string {
  return spec.versions.find(({ storage }) => storage)?.name ?? '';
}

/** Returns the served versions, the preferred one first. */
export function servedVersions({ spec }: CustomResourceDefinition): readonly DefinitionVersion[] {
  return spec.versions.filter(({ served }) => served).sort((a, b) => byVersionPriority(a.name, b.name));
}

/** Returns the schema of a version; undefined if it has none. */
export function schemaOfVersion({ spec }: CustomResourceDefinition, version: string): StructuralSchema | undefined {
  return spec.versions.find(({ name }) => name === version)?.schema?.openAPIV3Schema;
}

/** Returns the warning for clients of a deprecated version (`Warning` header); undefined for any other version. */
export function deprecationOf(crd: CustomResourceDefinition, version: string): string | undefined {
  const { group, versions, names } = crd.spec;
  const one = versions.find(({ name }) => name === version);
  if (one?.deprecated !== true) return undefined;
  if (one.deprecationWarning !== undefined) return one.deprecationWarning;
  const better = servedVersions(crd).find(
    (candidate) => candidate.deprecated !== true && byVersionPriority(candidate.name, version) < 0,
  );
  const warning = `${group}/${version} ${names.kind} is deprecated`;
  return better === undefined ? warning : `${warning}; use ${group}/${better.name} ${names.kind}`;
}
