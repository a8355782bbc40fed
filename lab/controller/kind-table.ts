/** The kinds that a workload can write: found by the names that users write, with a fix for those that are unknown. */

import { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import {
  apiVersionOf,
  findByAnyName,
  groupResource,
  type ResourceKind,
  resourceKinds,
} from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { closestWord } from '../../protocol/spelling.ts';
import type { ObjectName } from '../story/value-formats.ts';

/** The built-in kinds, and those that some objects define. */
export class KindTable {
  readonly #kinds = new KindLookup();

  /** `objects` may hold definitions of custom kinds. */
  constructor(objects: readonly KubernetesObject[]) {
    for (const object of objects) this.#kinds.learn(object);
  }

  /** Returns the kind of an object; undefined where the cluster would not serve it. */
  kindOf({ apiVersion = '', kind = '' }: Partial<KubernetesObject>): ResourceKind | undefined {
    return this.#kinds.find(apiVersion, kind);
  }

  /** Parses `rc/web`, `shop/rc/web` or `rabbitmqclusters/rabbit`; undefined for an unknown kind. */
  parseReference(text: string): ObjectName | undefined {
    const parts = text.split('/');
    const [word = '', name = ''] = parts.slice(-2);
    const kind = this.#findCustom(word) ?? findByAnyName(word);
    if (kind === undefined || name === '') return undefined;
    return { kind, name, namespace: kind.namespaced ? (parts.length === 3 ? String(parts[0]) : 'default') : '' };
  }

  /** Returns what to do about an object whose kind is not served. */
  fixForObject({ apiVersion = '', kind = '' }: Partial<KubernetesObject>): string {
    if (kind === 'CustomResourceDefinition')
      return `write it as apiextensions.k8s.io/v1: Kubernetes 1.22 removed ${apiVersion}`;
    const served = this.#all.filter((one) => apiVersionOf(one) === apiVersion);
    const versions = this.#all.filter((one) => one.kind === kind).map(apiVersionOf);
    const group = apiVersion.includes('/') ? apiVersion.split('/')[0] : '';
    const version = versions.find((one) => group === '' || one.startsWith(`${group}/`));
    return fixFor(
      version ??
        closestWord(apiVersion, versions) ??
        closestWord(
          kind,
          served.map((one) => one.kind),
        ),
    );
  }

  /** Returns what to do about a reference that `parseReference` does not understand. */
  fixForReference(text: string): string {
    const parts = text.split('/');
    if (parts.length < 2 || parts.at(-1) === '') return 'write a kind and a name, such as pods/web';
    const word = String(parts.at(-2)).toLowerCase();
    const names = this.#all.flatMap((one) => [one.resource, one.singular, groupResource(one)]);
    // Few people mistype the first letter: who writes boxes does not mean nodes.
    const close = closestWord(
      word,
      names.filter((name) => name[0] === word[0]),
    );
    return fixFor(close === undefined ? undefined : parts.with(-2, close).join('/'));
  }

  get #all(): readonly ResourceKind[] {
    return [...this.#kinds.custom, ...resourceKinds];
  }

  #findCustom(word: string): ResourceKind | undefined {
    const name = word.toLowerCase();
    return this.#kinds.custom.find(({ resource, singular, shortNames, group }) =>
      [resource, singular, `${resource}.${group}`, ...shortNames].includes(name),
    );
  }
}

function fixFor(close: string | undefined): string {
  const definition = 'pass its CRD with --crds';
  return close === undefined ? definition : `did you mean "${close}"? Otherwise ${definition}`;
}
