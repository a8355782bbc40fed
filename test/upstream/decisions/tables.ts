/** What `kubectl get` shows of an object. */

import * as fc from 'fast-check';
import { randomObjectsOf } from '../../../gateway/testing/random-objects.ts';
import { conversionOf } from '../../../protocol/kubernetes/conversion.ts';
import { decodeObject } from '../../../protocol/kubernetes/decoding/decode.ts';
import { strategyOf } from '../../../protocol/kubernetes/kinds/registry.ts';
import {
  findKind,
  groupResource,
  type ResourceKind,
  resourceKinds,
  storedForm,
} from '../../../protocol/kubernetes/resources.ts';
import { tableOfKind } from '../../../protocol/kubernetes/tables/tables.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { decision } from '../decision.ts';

/** Kinds whose tables are made by other servers, or by their own storage. */
const others = new Set(['APIService', 'CustomResourceDefinition', 'NodeMetrics', 'PodMetrics', 'ComponentStatus']);
const shownKinds = resourceKinds.filter(({ kind, verbs }) => verbs === undefined && !others.has(kind));

/**
 * Makes of an object what etcd could hold: no empty lists, and a phase. It has no times, since Kubernetes's functions show
 * ages by the real clock.
 */
function asStored(object: KubernetesObject): KubernetesObject {
  const isLeftOut = (value: unknown) =>
    (typeof value === 'string' && /^\d{4}-\d\d-\d\dT/.test(value)) || (Array.isArray(value) && value.length === 0);
  const kept = JSON.parse(JSON.stringify(object, (_, value) => (isLeftOut(value) ? undefined : value)));
  const hasPhase = ['Namespace', 'PersistentVolume', 'PersistentVolumeClaim'].includes(object.kind);
  return { ...kept, metadata: kept.metadata ?? {}, ...(hasPhase && { status: { phase: 'Bound', ...kept.status } }) };
}

/** No server stores an autoscaler with a metric that lacks the field of its type. */
function hasWholeMetrics(object: KubernetesObject): boolean {
  const { metrics = [] } = (object as { spec?: { metrics?: Record<string, unknown>[] } }).spec ?? {};
  return metrics.every(({ type, ...fields }) => {
    const name = String(type ?? '');
    return fields[name.slice(0, 1).toLowerCase() + name.slice(1)] !== undefined;
  });
}

export const decisions = [
  decision({
    name: 'kubectl get',
    upstream: 'printers/internalversion',
    input: fc.constantFrom(...shownKinds).chain((kind) => randomObjectsOf(kind).map(asStored).filter(hasWholeMetrics)),
    decide: (sent) => {
      const { object, typeError } = decodeObject(sent);
      if (typeError !== undefined) return 'unreadable';
      const kind = findKind(sent.apiVersion, sent.kind) as ResourceKind;
      const { columns, cells } = tableOfKind(kind);
      const conversion = kind.storedAs === undefined ? undefined : conversionOf(kind);
      const stored = strategyOf(groupResource(storedForm(kind))).applyDefaults(conversion?.toStorage(object) ?? object);
      const shown = cells(conversion?.toServed(stored) ?? stored, 0);
      return columns.map(({ name, type, priority }, i) => ({ name, type, priority, cell: shown[i] }));
    },
    kept: 300,
  }),
];
