/** The kinds that the API serves now: built-in, aggregated and custom ones. */

import { apiVersionOf, type ResourceKind, resourceKinds } from '../../protocol/kubernetes/resources.ts';
import type { CustomColumn } from '../../protocol/kubernetes/tables/custom.ts';
import type { Requester } from '../../protocol/messages/api.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';

/** A served kind. */
export interface ServedKind extends ResourceKind {
  /** The printer columns of a custom resource in this version; empty if its definition has none. */
  readonly columns?: readonly CustomColumn[];
  /** The address of the server of an aggregated API; absent for the API server itself. */
  readonly server?: string;
  /** Forwards requests to the real server of an aggregated API. */
  readonly forward?: (requester: Requester, request: HttpRequest) => Promise<HttpResponse>;
}

/** The name of the kind that stands for all resources of a version which its server does not list. */
export const anyResource = '*';

/** Returns the kinds of metrics.k8s.io, which metrics-server serves. */
export function metricsKinds(server: string): readonly ServedKind[] {
  const rest = {
    group: 'metrics.k8s.io',
    version: 'v1beta1',
    subresources: [],
    categories: [],
    shortNames: [],
    server,
  };
  const verbs = ['get', 'list'];
  return [
    { ...rest, resource: 'nodes', kind: 'NodeMetrics', singular: '', namespaced: false, verbs },
    { ...rest, resource: 'pods', kind: 'PodMetrics', singular: '', namespaced: true, verbs },
  ];
}

/** Finds served kinds by the group, version and resource of a path. */
export class RestMapper {
  /** Grows with each change, so that data made from the kinds can be cached until then. */
  generation = 0;
  readonly #constant: readonly ServedKind[];
  #custom: readonly ServedKind[] = [];
  #aggregated: readonly ServedKind[] = [];
  #all: readonly ServedKind[];
  #byPath: ReadonlyMap<string, ServedKind>;

  /** Starts with the built-in kinds and those of aggregated APIs. */
  constructor(aggregated: readonly ServedKind[] = []) {
    this.#constant = [...resourceKinds, ...aggregated];
    this.#all = this.#constant;
    this.#byPath = index(this.#all);
  }

  get all(): readonly ServedKind[] {
    return this.#all;
  }

  /** Returns the kind of a resource; undefined if it is not served. */
  find(group: string, version: string, resource: string): ServedKind | undefined {
    return this.#byPath.get(pathOf(group, version, resource)) ?? this.#byPath.get(pathOf(group, version, anyResource));
  }

  /** Replaces the custom kinds. */
  setCustom(kinds: readonly ServedKind[]): void {
    this.#custom = kinds;
    this.#update();
  }

  /** Replaces the kinds that servers behind APIServices serve. They go before others of the same group and version. */
  setAggregated(kinds: readonly ServedKind[]): void {
    this.#aggregated = kinds;
    this.#update();
  }

  #update(): void {
    const versions = new Set(this.#aggregated.map(apiVersionOf));
    const others = [...this.#constant, ...this.#custom];
    const served = [...others.filter((kind) => !versions.has(apiVersionOf(kind))), ...this.#aggregated];
    this.#all = served.filter(({ resource }) => resource !== anyResource);
    this.#byPath = index(served);
    this.generation++;
  }
}

function index(kinds: readonly ServedKind[]): ReadonlyMap<string, ServedKind> {
  return new Map(kinds.map((kind) => [pathOf(kind.group, kind.version, kind.resource), kind]));
}

function pathOf(group: string, version: string, resource: string): string {
  return `${group}/${version}/${resource}`;
}
