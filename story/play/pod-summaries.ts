/** The pods of a run as plain data: whose they are, where they run, and what is wrong with them. */

import { isReady } from '../../protocol/kubernetes/conditions.ts';
import { summarizePod } from '../../protocol/kubernetes/kinds/core/pod/pod-status.ts';
import { keyOf } from '../../protocol/kubernetes/meta.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { explainPod } from '../../protocol/reasons/pod-reason.ts';
import type { ClusterFacts } from '../../protocol/reasons/reason.ts';
import { findLargestRoom } from '../../protocol/reasons/scheduling-reason.ts';
import { fromRfc3339 } from '../../protocol/time.ts';
import type { PodSummary } from '../outcome.ts';
import type { ClusterView } from './cluster-view.ts';
import type { RunContext } from './run-context.ts';

/** Returns all pods. */
export function summarizePods({
  view,
  startMs,
  engine,
  etcd,
}: Pick<RunContext, 'view' | 'startMs' | 'engine' | 'etcd'>): PodSummary[] {
  const facts: ClusterFacts = {
    now: engine.now(),
    node: (name) => ({ name, status: 'Ready', power: 'on' }),
    find: (resource, namespace, name) => etcd.objects.of(resource).get(keyOf(namespace, name)),
    eventsOf: () => [],
    largestRoom: (resource) => findLargestRoom(resource, view.nodes, view.pods),
    hasLeader: () => undefined,
    listensFrom: () => undefined,
  };
  return view.pods.map((pod) => {
    const { status, restarts } = summarizePod(pod);
    const { conditions = [], containerStatuses = [] } = pod.status ?? {};
    const message =
      conditions.find(({ type, status }) => type === 'PodScheduled' && status === 'False')?.message ??
      containerStatuses.find(({ state }) => state?.waiting?.message)?.state?.waiting?.message;
    const createdMs = fromRfc3339(pod.metadata.creationTimestamp ?? '') - startMs;
    return {
      name: pod.metadata.name,
      owner: ownerOf(view, pod),
      createdMs,
      node: pod.spec.nodeName,
      isReady: isReady(pod),
      status,
      restarts,
      message: message && explainPod(pod, facts).text,
    };
  });
}

function ownerOf(view: Pick<ClusterView, 'find'>, pod: Pod): string {
  const controllerOf = (object?: KubernetesObject) => object?.metadata.ownerReferences?.find((one) => one.controller);
  const { namespace = 'default', name } = pod.metadata;
  const direct = controllerOf(pod) ?? { kind: 'Pod', name };
  const set = direct.kind === 'ReplicaSet' ? view.find('replicasets.apps', namespace, direct.name) : undefined;
  const owner = controllerOf(set) ?? direct;
  return `${namespace}/${owner.kind.toLowerCase()}/${owner.name}`;
}
