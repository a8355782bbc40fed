/** Picks the objects beside a HelmRelease that belong to its workloads, such as a budget or an Ingress. */

import { fieldAt } from '../../cluster/manifests/field-values.ts';
import type { LocatedValue } from '../../cluster/manifests/yaml-text.ts';
import { fieldsOf, objectsOf, textOf, textsOf } from '../../protocol/kubernetes/tables/fields.ts';
import { referenceTest } from '../../story/application/play/references.ts';

/** The objects that are applied together with a pointer. */
export interface Neighbours {
  readonly documents: readonly LocatedValue[];
  /** Whether other workloads are deployed from there too. */
  readonly areShared: boolean;
}

const at = ({ value }: LocatedValue, path: string) => fieldAt(value, path.split('.'));

/** Returns the neighbours that concern some objects. */
export function relatedNeighbours({ documents, areShared }: Neighbours, own: readonly LocatedValue[]): LocatedValue[] {
  const namespaces = new Set<unknown>([undefined, ...own.map((one) => at(one, 'metadata.namespace') ?? 'default')]);
  const near = documents.filter((one) => namespaces.has(at(one, 'metadata.namespace')));
  const pods = own.map((one) => at(one, 'spec.template.metadata.labels')).filter(Boolean);
  const isReferredTo = referenceTest(own.map(({ value }) => value));
  const selects = (selector: unknown) => pods.some((labels) => isSelected(selector, labels));
  const isOwnService = (one: LocatedValue) =>
    at(one, 'spec.selector') !== undefined && selects({ matchLabels: at(one, 'spec.selector') });
  const services = [...own, ...near.filter(isOwnService)].flatMap((one) =>
    at(one, 'kind') === 'Service' ? at(one, 'metadata.name') : [],
  );
  return near.filter((one) => {
    const kind = textOf(at(one, 'kind'));
    if (/^(ConfigMap|Secret|PersistentVolumeClaim|ServiceAccount|PriorityClass)$/.test(kind))
      return isReferredTo(kind, at(one, 'metadata.name'));
    if (!areShared || /^(LimitRange|ResourceQuota|Gateway|ReferenceGrant)$/.test(kind)) return true;
    if (kind === 'Service') return isOwnService(one);
    if (kind === 'PodDisruptionBudget') return selects(at(one, 'spec.selector'));
    if (kind === 'NetworkPolicy') return selects(at(one, 'spec.podSelector'));
    const backends = backendsOf(at(one, 'spec'));
    if (backends.length > 0) return backends.every((name) => services.includes(name));
    const scaled = at(one, 'spec.scaleTargetRef.name');
    return own.some((workload) => at(workload, 'spec.template') && at(workload, 'metadata.name') === scaled);
  });
}

/** The objects are not validated yet, so this takes a selector of any shape. */
function isSelected(selector: unknown, labels: unknown): boolean {
  const { matchLabels, matchExpressions } = fieldsOf(selector);
  const labelOf = (key: unknown) => fieldsOf(labels)[textOf(key)];
  return (
    Object.entries(fieldsOf(matchLabels)).every(([key, value]) => labelOf(key) === value) &&
    objectsOf(matchExpressions).every(({ key, operator, values }) => {
      const has = /Exist/.test(textOf(operator))
        ? labelOf(key) !== undefined
        : textsOf(values).includes(textOf(labelOf(key)));
      return has !== /Not/.test(textOf(operator));
    })
  );
}

/** Returns the names of the Services in a route. */
export function backendsOf(value: unknown): unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    /^(services?|backendRefs)$/.test(key) ? objectsOf([inner].flat()).map(({ name }) => name) : backendsOf(inner),
  );
}
