/** The kinds of custom resources, which the API server serves because of CustomResourceDefinitions. */

import type { Status } from '../../objects.ts';
import { hasCondition } from '../conditions.ts';
import { findResource, type ResourceKind } from '../resources.ts';
import { failure } from '../status.ts';
import { type CustomResourceDefinition, deprecationOf, isServing, storageVersion } from './definition.ts';
import { kindOfVersion, servedKinds } from './served-kinds.ts';
import type { StructuralSchema } from './structural-schema.ts';

/** A custom resource, as its definition currently describes it. */
export interface CustomKind {
  readonly crd: CustomResourceDefinition;
  /** The group-resource, which is also the name of the definition. */
  readonly resource: string;
  /** The revision of the definition. */
  readonly revision: number;
  /** The served kinds, one for each version, with the preferred version first. */
  readonly served: readonly ResourceKind[];
  /** The kind of the storage version, which need not be served. */
  readonly stored: ResourceKind;
}

/** The custom resources that are served, by group-resource. */
export type CustomKinds = Map<string, CustomKind>;

/**
 * Returns the custom resource of a definition, or undefined if it is not served (yet). A definition cannot replace a
 * built-in resource.
 */
export function makeCustomKind(crd: CustomResourceDefinition, revision: number): CustomKind | undefined {
  const resource = crd.metadata.name;
  if (!isServing(crd) || findResource(resource) !== undefined) return undefined;
  const stored = crd.spec.versions.find(({ storage }) => storage);
  if (stored === undefined) return undefined;
  return { crd, resource, revision, served: servedKinds(crd), stored: kindOfVersion(crd, stored) };
}

/**
 * Returns the kind of a version. Without a version, returns the storage version if it is served, otherwise the
 * preferred one. If none is served, the objects can still be deleted together with their definition.
 */
export function findVersion(custom: CustomKind, version: string | undefined): ResourceKind | undefined {
  const { served, crd, stored } = custom;
  const requested = version ?? storageVersion(crd);
  const found = served.find((kind) => kind.version === requested);
  if (found !== undefined || version !== undefined) return found;
  return served[0] ?? (hasCondition(crd, 'Terminating') ? stored : undefined);
}

/** Returns the schema for an `apiVersion`, or undefined if the version has none or no longer exists. */
export function schemaFor({ crd }: CustomKind, apiVersion: string): StructuralSchema | undefined {
  const version = apiVersion.slice(apiVersion.indexOf('/') + 1);
  return crd.spec.versions.find(({ name }) => name === version)?.schema?.openAPIV3Schema;
}

/** Returns the deprecation warnings for the clients of a version. */
export function deprecationWarnings({ crd }: CustomKind, version: string): readonly string[] {
  const warning = deprecationOf(crd, version);
  return warning === undefined ? [] : [warning];
}

/** Returns the refusal of a creation whose definition is being deleted, otherwise undefined. */
export function terminatingRefusal(
  { crd, resource }: Pick<CustomKind, 'crd' | 'resource'>,
  name: string,
): Status | undefined {
  return hasCondition(crd, 'Terminating')
    ? failure.forbidden(resource, name, 'create not allowed while custom resource definition is terminating')
    : undefined;
}

/** Returns whether a webhook converts the objects between versions. */
export function isConvertedByWebhook({ crd }: Pick<CustomKind, 'crd'>): boolean {
  return crd.spec.conversion?.strategy === 'Webhook';
}
