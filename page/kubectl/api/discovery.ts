/** The kinds that the API server serves, and how a user names them: `po`, `deployments.apps`, `Pod`, `all`. */

import { quoted } from '../../../protocol/kubernetes/field-errors.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { apiVersionOf } from '../../../protocol/kubernetes/resources.ts';
import type { RestClient } from './rest-client.ts';

/** A served resource: its names, its kind, and where it is. */
export interface ResourceMapping {
  readonly group: string;
  readonly version: string;
  /** The plural name in paths: `deployments`. */
  readonly resource: string;
  readonly singular: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly verbs: readonly string[];
  readonly subresources: readonly string[];
  /** Whether this is the version that the server prefers for its group. */
  readonly isPreferred: boolean;
}

/** A group of the API with its versions; the preferred version is the first. */
export interface ApiGroup {
  readonly name: string;
  readonly versions: readonly string[];
}

const accept = ['v2', 'v2beta1']
  .map((version) => `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`)
  .concat('application/json')
  .join(',');

/** The API as the server described it. It is read on first use, and again when a name is unknown. */
export class Discovery {
  #resources: readonly ResourceMapping[] | undefined;
  #groups: readonly ApiGroup[] = [];

  /** Returns all resources, in the order in which the server prefers their groups. @throws ServerError */
  async resources(client: RestClient): Promise<readonly ResourceMapping[]> {
    if (this.#resources === undefined) {
      const documents = [await client.get('/api', { accept }), await client.get('/apis', { accept })];
      const groups: JsonFields[] = documents.flatMap(({ items }) => items);
      this.#groups = groups.map(({ metadata = {}, versions }) => ({
        name: metadata.name ?? '',
        versions: versions.map(({ version }: JsonFields) => version),
      }));
      this.#resources = groups.flatMap(mappingsOf);
    }
    return this.#resources;
  }

  /** Returns all groups, also those without resources. @throws ServerError */
  async groups(client: RestClient): Promise<readonly ApiGroup[]> {
    await this.resources(client);
    return this.#groups;
  }

  /** Forgets what is known, since kinds may have been defined. */
  forget(): void {
    this.#resources = undefined;
  }

  /** Finds a resource by any name that a user writes. @throws CommandError where there is none */
  async find(client: RestClient, name: string): Promise<ResourceMapping> {
    const found = findByName(await this.resources(client), name) ?? findByName(await this.#readAgain(client), name);
    if (found !== undefined) return found;
    throw new CommandError(`the server doesn't have a resource type ${quoted(name.split('.')[0] ?? '')}`);
  }

  /** Finds the resource of an object; undefined where the server has no such kind. @throws ServerError */
  async findKind(client: RestClient, apiVersion: string, kind: string): Promise<ResourceMapping | undefined> {
    const matches = (one: ResourceMapping) => one.kind === kind && apiVersionOf(one) === apiVersion;
    return (await this.resources(client)).find(matches) ?? (await this.#readAgain(client)).find(matches);
  }

  /** Returns the resources of a category such as `all`; empty for any other name. @throws ServerError */
  async expandCategory(client: RestClient, name: string): Promise<readonly ResourceMapping[]> {
    const resources = await this.resources(client);
    return resources.filter(({ categories, isPreferred }) => isPreferred && categories.includes(name));
  }

  #readAgain(client: RestClient): Promise<readonly ResourceMapping[]> {
    this.forget();
    return this.resources(client);
  }
}

function mappingsOf({ metadata = {}, versions }: JsonFields): ResourceMapping[] {
  const seen = new Set<string>();
  return versions.flatMap(({ version, resources = [] }: JsonFields) =>
    resources.map((one: JsonFields): ResourceMapping => {
      const isPreferred = !seen.has(one.resource);
      seen.add(one.resource);
      return {
        group: one.responseKind?.group || (metadata.name ?? ''),
        version: one.responseKind?.version || version,
        resource: one.resource,
        singular: one.singularResource || one.responseKind?.kind?.toLowerCase(),
        kind: one.responseKind?.kind ?? '',
        namespaced: one.scope === 'Namespaced',
        shortNames: one.shortNames ?? [],
        categories: one.categories ?? [],
        verbs: one.verbs ?? [],
        subresources: (one.subresources ?? []).map(({ subresource }: JsonFields) => subresource),
        isPreferred,
      };
    }),
  );
}

/**
 * Finds a resource by `pods`, `pod`, `po`, `Pod`, `deployments.apps` or `deployments.v1.apps`. A group may be written
 * by its beginning. Only short names have to be written in lower case.
 */
function findByName(resources: readonly ResourceMapping[], text: string): ResourceMapping | undefined {
  const [name = '', ...rest] = text.toLowerCase().split('.');
  const [version, ...group] = rest;
  const find = (isHere: (one: ResourceMapping) => boolean) => {
    const here = resources.filter(isHere).sort((a, b) => Number(b.isPreferred) - Number(a.isPreferred));
    return (
      here.find(({ resource, singular }) => resource === name || singular === name) ??
      here.find(({ shortNames }) => shortNames.includes(text.split('.')[0]!))
    );
  };
  if (version === undefined) return find(() => true);
  return (
    find((one) => one.version === version && one.group === group.join('.')) ??
    find((one) => one.group === rest.join('.')) ??
    find((one) => one.group.startsWith(rest.join('.')))
  );
}

/** Returns the resource as in Go's messages: `/v1, Resource=pods`, `apps/v1, Resource=deployments`. */
export function longNameOf({ group, version, resource }: ResourceMapping): string {
  return `${group}/${version}, Resource=${resource}`;
}
