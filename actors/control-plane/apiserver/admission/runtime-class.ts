/** The defaults of a pod's RuntimeClass: the overhead of its runtime, and the nodes that support it (RuntimeClass). */

import type * as node from '../../../../protocol/api-types/node-v1.ts';
import { ownField } from '../../../../protocol/copy-object.ts';
import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { KubernetesObject, Pod, Status, Toleration } from '../../../../protocol/objects.ts';
import type { ApiServerState } from '../state.ts';
import { cacheOf, findEntry } from '../watch/watch-cache.ts';
import { nameForRefusal } from './naming.ts';
import { withSpec } from './pod-defaults.ts';

type RuntimeClass = Omit<node.RuntimeClass, 'apiVersion' | 'kind' | 'metadata'> & KubernetesObject;

/** Applies the RuntimeClass of a pod, or refuses the pod. A pod without one may not set an overhead. */
export function applyRuntimeClass(state: Pick<ApiServerState, 'caches'>, pod: Pod): Pod | Status {
  const { runtimeClassName, overhead = {} } = pod.spec;
  const refuse = (detail: string) => failure.forbidden('pods', nameForRefusal(pod), detail);
  const found =
    runtimeClassName === undefined
      ? undefined
      : findEntry(cacheOf(state, 'runtimeclasses.node.k8s.io'), '', runtimeClassName);
  if (runtimeClassName !== undefined && found === undefined)
    return refuse(`pod rejected: RuntimeClass "${runtimeClassName}" not found`);
  const runtimeClass = (found?.object ?? {}) as Partial<RuntimeClass>;
  const { scheduling } = runtimeClass;
  const podFixed = runtimeClass.overhead?.podFixed;
  const hasOverhead = Object.keys(overhead).length > 0;
  if (podFixed === undefined) {
    if (hasOverhead)
      return refuse('pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead');
  } else if (hasOverhead && !deepEqual(podFixed, overhead)) {
    return refuse("pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
  }
  const withOverhead = podFixed === undefined ? pod : withSpec(pod, { overhead: podFixed });
  const completed = scheduling === undefined ? withOverhead : applyScheduling(withOverhead, scheduling);
  return typeof completed === 'string' ? refuse(completed) : completed;
}

function applyScheduling(pod: Pod, { nodeSelector = {}, tolerations = [] }: node.Scheduling): Pod | string {
  const podSelector = pod.spec.nodeSelector ?? {};
  for (const [key, value] of Object.entries(nodeSelector)) {
    if (ownField(podSelector, key) === undefined || ownField(podSelector, key) === value) continue;
    return `conflict: runtimeClass.scheduling.nodeSelector[${key}] = ${value}; pod.spec.nodeSelector[${key}] = ${ownField(podSelector, key)}`;
  }
  const own = pod.spec.tolerations ?? [];
  const added = tolerations.filter((one: Toleration) => !own.some((other) => deepEqual(one, other)));
  return withSpec(pod, {
    ...(Object.keys(nodeSelector).length > 0 && { nodeSelector: { ...podSelector, ...nodeSelector } }),
    ...(added.length > 0 && { tolerations: [...own, ...added] }),
  });
}
