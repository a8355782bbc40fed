/** Finds the single pods of StatefulSets that a Service selects, by the labels that the controller gives each pod. */

import { identityLabels } from '../../../actors/control-plane/controller-manager/statefulset/identity.ts';
import { ordinalRangeOf } from '../../../actors/control-plane/controller-manager/statefulset/ordinal-pods.ts';
import { matchesLabels, selectorFromLabels } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { KubernetesObject, Service, StatefulSet } from '../../../protocol/objects.ts';

/** Returns the name of the one pod of a workload that a Service selects; undefined if it selects none, or all. */
export function findSinglePod({ metadata, spec }: Service, workload: KubernetesObject): string | undefined {
  if (workload.kind !== 'StatefulSet' || workload.metadata.namespace !== metadata.namespace) return undefined;
  const { selector = {} } = spec;
  const named = selector['statefulset.kubernetes.io/pod-name']?.split('-').at(-1);
  const ordinal = Number(selector['apps.kubernetes.io/pod-index'] ?? named);
  const set = workload as StatefulSet;
  const [start, end] = ordinalRangeOf(set);
  const name = `${set.metadata.name}-${ordinal}`;
  const labels = { ...set.spec.template.metadata?.labels, ...identityLabels(name, ordinal) };
  const exists = ordinal >= start && ordinal < end;
  return exists && matchesLabels(selectorFromLabels(selector), labels) ? name : undefined;
}
