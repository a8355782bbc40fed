/** A resource in one version, with the names and verbs that discovery and OpenAPI show. */

import { sha256 } from '@noble/hashes/sha2.js';
import { apiVersionOf, type ResourceKind } from '../../kubernetes/resources.ts';
import { type Subresource, subresourcesOf, verbsOf } from '../../kubernetes/served-verbs.ts';
import { memoizeByObject } from '../../memoize.ts';
import type { JsonSchema } from './json-schema.ts';

/** One resource in one version. */
export interface ServedResource extends ResourceKind {
  readonly listKind: string;
  readonly verbs: readonly string[];
  readonly parts: readonly Subresource[];
  /** Tells clients when objects are stored in another form; undefined for a resource that is not stored. */
  readonly storageVersionHash: string | undefined;
  /** The schema of a custom kind. */
  readonly custom?: CustomSchema;
}

/** The schema of a custom kind. Absent if the definition has none, or a non-structural one. */
export interface CustomSchema {
  readonly schema: JsonSchema | undefined;
}

/** Kinds that Kubernetes still stores in their beta version. */
const storedAsBeta: ReadonlySet<string> = new Set(['apiextensions.k8s.io/v1 CustomResourceDefinition']);

/**
 * Adds what discovery shows of a kind, and returns the same object again for the same kind. A custom kind already has it
 * from its definition.
 */
export const servedResource = memoizeByObject((kind: ResourceKind | ServedResource): ServedResource => {
  if ('parts' in kind) return kind;
  return {
    ...kind,
    listKind: kind.listKind ?? `${kind.kind}List`,
    verbs: verbsOf(kind),
    parts: subresourcesOf(kind),
    storageVersionHash: kind.verbs === undefined ? storageVersionHash(storedForm(kind)) : undefined,
  };
});

/** Returns the stored form of a kind: `group/version/Kind`. */
function storedForm(kind: ResourceKind): string {
  const apiVersion = kind.storedAs ?? apiVersionOf(kind);
  const groupVersion = apiVersion.includes('/') ? apiVersion : `/${apiVersion}`;
  const isBeta = storedAsBeta.has(`${apiVersion} ${kind.kind}`);
  return `${groupVersion}${isBeta ? 'beta1' : ''}/${kind.kind}`;
}

/**
 * Hashes `group/version/Kind` as apiserver's `discovery.StorageVersionHash` does: the first 8 bytes of SHA-256 in base 64.
 */
export function storageVersionHash(groupVersionKind: string): string {
  return sha256(new TextEncoder().encode(groupVersionKind)).subarray(0, 8).toBase64();
}
