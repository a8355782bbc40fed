/** The kinds that a workload can write: found by the names that users write, with a fix for those that are unknown. */

import type { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { apiVersionOf, findByAnyName, type ResourceKind, resourceKinds } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { closestKindName, kindsOf } from '../../story/story-kinds.ts';
import { findObjectName, type ObjectName } from '../../story/value-formats.ts';

/** The built-in kinds, and those that some objects define. */
export class KindTable {
  readonly #kinds: KindLookup;

  /** `objects` may hold definitions of custom kinds. */
  constructor(objects: readonly KubernetesObject[]) {
    this.#kinds = kindsOf(objects);
  }

  /** Returns the kind of an object; undefined where the cluster would not serve it. */
  kindOf({ apiVersion = '', kind = '' }: Partial<KubernetesObject>): ResourceKind | undefined {
    return this.#kinds.find(apiVersion, kind);
  }

  /** Parses `rc/web`, `shop/rc/web` or `rabbitmqclusters/rabbit`; undefined for an unknown kind. */
  parseReference(text: string): ObjectName | undefined {
    // A controller's own kinds come first.
    const findByName = (word: string) => this.#kinds.findCustom(word) ?? findByAnyName(word);
    const reference = findObjectName({ findByName }, text);
    return reference?.name === '' ? undefined : reference;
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
    const close = closestKindName(String(parts.at(-2)), this.#kinds);
    return fixFor(close === undefined ? undefined : parts.with(-2, close).join('/'));
  }

  get #all(): readonly ResourceKind[] {
    return [...this.#kinds.custom, ...resourceKinds];
  }
}

function fixFor(close: string | undefined): string {
  const definition = 'pass its CRD with --crds';
  return close === undefined ? definition : `did you mean "${close}"? Otherwise ${definition}`;
}
