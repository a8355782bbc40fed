/** The resources in the discovery document of a server behind an APIService. */

import type { APIService } from '../../protocol/kubernetes/kinds/apiregistration/api-service.ts';
import type { Subresource } from '../../protocol/kubernetes/served-verbs.ts';
import type { ServedResource } from '../../protocol/rest/discovery/served-resource.ts';
import { anyResource } from '../kinds/served-kinds.ts';

/** A resource in an APIResourceList. */
interface APIResource {
  readonly name: string;
  readonly singularName?: string;
  readonly namespaced?: boolean;
  readonly kind: string;
  readonly verbs?: readonly string[];
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
}

/**
 * Returns the resources of a document; none if it is no APIResourceList, as that of a simulated program. The last one
 * stands for all that the server does not list, as metrics in `external.metrics.k8s.io`.
 */
export function resourcesIn(document: string, { spec = {} }: APIService): readonly ServedResource[] {
  const { group = '', version = '' } = spec;
  const listed = parse(document);
  if (listed === undefined) return [];
  const all = [...listed, { name: anyResource, kind: '' }];
  const names = new Set(all.map(({ name }) => name));
  return (
    all
      // The metrics in `custom.metrics.k8s.io` are subresources of resources that are not listed.
      .filter(({ name }) => !names.has(name.slice(0, Math.max(0, name.indexOf('/')))))
      .map((one) => {
        const parts = all
          .filter(({ name }) => name.startsWith(`${one.name}/`))
          .map((part) => partOf(part, group, version));
        return {
          resource: one.name,
          group,
          version,
          kind: one.kind,
          singular: one.singularName ?? '',
          shortNames: one.shortNames ?? [],
          namespaced: one.namespaced === true,
          subresources: parts.map(({ name }) => name),
          categories: one.categories ?? [],
          listKind: `${one.kind}List`,
          verbs: one.verbs ?? [],
          parts,
          storageVersionHash: undefined,
          custom: { schema: undefined },
        };
      })
  );
}

function partOf({ name, kind, verbs = [] }: APIResource, group: string, version: string): Subresource {
  return { name: name.slice(name.indexOf('/') + 1), group, version, kind, verbs, connects: false };
}

function parse(document: string): readonly APIResource[] | undefined {
  try {
    const { kind, resources } = JSON.parse(document) as { kind?: string; resources?: readonly APIResource[] };
    return kind === 'APIResourceList' ? (resources ?? []) : undefined;
  } catch {
    return undefined;
  }
}
