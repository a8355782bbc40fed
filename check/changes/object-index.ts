/** Looks up the objects of a commit by their names, and by what they need and refer to. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import { isJsonObject } from '../../protocol/json-object.ts';
import { fieldsOf } from '../../protocol/kubernetes/tables/fields.ts';
import { memoizeByObject } from '../../protocol/memoize.ts';
import { appendTo } from '../../protocol/multimap.ts';
import type { Pod } from '../../protocol/objects.ts';
import { hasRightTypes } from '../../story/import/recording.ts';
import { type GeneratedObject, generatedBy } from '../update/generated-objects.ts';
import { dataKeysOf, needsOf } from '../update/release.ts';
import type { RenderedObject } from './object-diff.ts';

/** Names an object. Without a namespace, it may be in any. */
export interface ObjectReference {
  readonly kind: string;
  readonly name: string;
  readonly namespace: string | undefined;
}

/** An object whose pods do not start without another one. */
export interface DependentObject {
  readonly user: RenderedObject;
  /** The keys that they read of it. */
  readonly keys: readonly string[];
}

/** Returns the namespace that the files give an object. */
export function writtenNamespaceOf({ object, isNamespaceGuessed }: RenderedObject): string | undefined {
  return isNamespaceGuessed ? undefined : object.metadata.namespace;
}

/** Returns a reference to an object. */
export function referenceTo(one: RenderedObject): ObjectReference {
  return { kind: one.object.kind, name: one.object.metadata.name, namespace: writtenNamespaceOf(one) };
}

/** Returns whether two namespaces can be the same. */
export function mayBeSame(one: string | undefined, other: string | undefined): boolean {
  return one === undefined || other === undefined || one === other;
}

/** Returns the pod that an object makes; undefined if it makes none, or is malformed. */
export const podOf = memoizeByObject(({ object: written }: RenderedObject): Pod | undefined => {
  const object = written.kind === 'Rollout' ? { ...written, apiVersion: 'apps/v1', kind: 'Deployment' } : written;
  const template = templateOf(object);
  if (template === undefined || !hasRightTypes(object)) return undefined;
  const metadata = { ...object.metadata, labels: template.metadata?.labels ?? {} };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: template.spec };
});

/** Returns the keys of a ConfigMap or Secret. */
export function dataKeysIn({ object }: RenderedObject): string[] {
  return ['data', 'stringData', 'binaryData'].flatMap((field) => Object.keys(valueAt(object, field) ?? {}));
}

const selectorOf = ({ object }: RenderedObject) => Object.entries(fieldsOf(valueAt(object, 'spec.selector')));

const keyOf = ({ kind, name }: Pick<ObjectReference, 'kind' | 'name'>) => `${kind}/${name}`;

/** Some objects. Each lookup table is made when it is first used. */
export class ObjectIndex {
  readonly objects: readonly RenderedObject[];
  #named: Map<string, RenderedObject[]> | undefined;
  #dependents: Map<string, DependentObject[]> | undefined;
  #generators: Map<string, { generator: RenderedObject; made: GeneratedObject }[]> | undefined;
  #referrers: Map<string, RenderedObject[]> | undefined;
  #services: Map<string, RenderedObject[]> | undefined;

  constructor(objects: readonly RenderedObject[]) {
    this.objects = objects;
  }

  find(reference: ObjectReference): RenderedObject | undefined {
    this.#named ??= Map.groupBy(this.objects, (one) => keyOf(referenceTo(one)));
    return this.#named.get(keyOf(reference))?.find((one) => mayBeSame(writtenNamespaceOf(one), reference.namespace));
  }

  /** Returns the custom resource for which a controller creates an object. */
  generatorOf(reference: ObjectReference): RenderedObject | undefined {
    this.#generators ??= Map.groupBy(
      this.objects.flatMap((generator) => generatedBy(generator.object).map((made) => ({ generator, made }))),
      ({ made }) => keyOf(made),
    );
    return this.#generators
      .get(keyOf(reference))
      ?.find(({ generator, made }) => generator.isNamespaceGuessed || mayBeSame(made.namespace, reference.namespace))
      ?.generator;
  }

  /** Returns all whose pods need an object: also CronJobs, hooks, and workloads that are scaled to zero. */
  dependentsOf(reference: ObjectReference): DependentObject[] {
    this.#dependents ??= indexDependents(this.objects);
    const all = this.#dependents.get(keyOf(reference)) ?? [];
    return all.filter(({ user }) => mayBeSame(writtenNamespaceOf(user), reference.namespace));
  }

  /** Returns the Services that select the pods of an object. */
  servicesOf(owner: RenderedObject): RenderedObject[] {
    this.#services ??= Map.groupBy(
      this.objects.filter(({ object }) => object.kind === 'Service'),
      (one) => String(selectorOf(one)[0]),
    );
    const labels = podOf(owner)?.metadata.labels ?? {};
    return Object.entries(labels)
      .flatMap((label) => this.#services?.get(String(label)) ?? [])
      .filter((one) => mayBeSame(writtenNamespaceOf(one), writtenNamespaceOf(owner)))
      .filter((one) => selectorOf(one).every(([key, value]) => labels[key] === value));
  }

  /** Returns the objects that name one in a field for such references, like the `secretName` of an Ingress. */
  referrersOf(reference: ObjectReference): RenderedObject[] {
    this.#referrers ??= indexReferrers(this.objects);
    const all = this.#referrers.get(keyOf(reference)) ?? [];
    return all.filter((one) => mayBeSame(writtenNamespaceOf(one), reference.namespace));
  }
}

function indexDependents(objects: readonly RenderedObject[]): Map<string, DependentObject[]> {
  const dependents = new Map<string, DependentObject[]>();
  for (const user of objects) {
    const object = podOf(user);
    if (object === undefined) continue;
    for (const need of needsOf({ object })) {
      const { kind, metadata } = need.object;
      appendTo(dependents, keyOf({ kind, name: metadata.name }), { user, keys: dataKeysOf(need) });
    }
  }
  return dependents;
}

/** The names of the fields by which APIs refer to these kinds. */
const referringFields: Readonly<Record<string, RegExp>> = {
  Secret: /secret|credential|certificateRef/i,
  ConfigMap: /configmap/i,
  ServiceAccount: /serviceaccount/i,
};

function indexReferrers(objects: readonly RenderedObject[]): Map<string, RenderedObject[]> {
  const referrers = new Map<string, RenderedObject[]>();
  for (const one of objects) {
    const { kind, metadata, ...content } = one.object;
    if (/^(ConfigMap|Secret|CustomResourceDefinition)$/.test(kind)) continue;
    const annotated = Object.entries(metadata.annotations ?? {}).flatMap(referencesInAnnotation);
    for (const key of new Set([...referencesIn(content, ''), ...annotated])) appendTo(referrers, key, one);
  }
  return referrers;
}

/** Reads one like `nginx.ingress.kubernetes.io/auth-secret: shop/users`. */
function referencesInAnnotation([key, value]: [string, unknown]): string[] {
  const lastPartOf = (text: string) => text.slice(text.lastIndexOf('/') + 1);
  return referencesIn(lastPartOf(String(value)), lastPartOf(key));
}

/** `field` is the name of the field that has the value. */
function referencesIn(value: unknown, field: string): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => referencesIn(item, field));
  if (typeof value === 'string')
    return Object.entries(referringFields).flatMap(([kind, fields]) =>
      fields.test(field) ? keyOf({ kind, name: value }) : [],
    );
  if (!isJsonObject(value) || value.optional === true) return [];
  const { kind, name } = value;
  if (typeof kind === 'string' && typeof name === 'string') return [keyOf({ kind, name })];
  return Object.entries(value).flatMap(([key, inner]) => referencesIn(inner, key === 'name' ? field : key));
}
