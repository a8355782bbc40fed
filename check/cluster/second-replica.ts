/** Whether a workload may have another pod, and whether that would fit. */

import { addPodToNode, makeCache, putNode, type SchedulerCache } from '../../actors/control-plane/scheduler/cache.ts';
import { makeNominations } from '../../actors/control-plane/scheduler/nominations.ts';
import { makeOwners } from '../../actors/control-plane/scheduler/owners.ts';
import { podRequirementsOf } from '../../actors/control-plane/scheduler/pod-requirements.ts';
import { selectNode } from '../../actors/control-plane/scheduler/select-node.ts';
import { makeStorage } from '../../actors/control-plane/scheduler/storage.ts';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import { amountsOf, podRequests } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { objectKey } from '../../protocol/kubernetes/meta.ts';
import type { ResourceQuota } from '../../protocol/kubernetes/quota/scopes.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { databaseFile } from '../../story/application/learn/roles.ts';
import { hasEnded } from '../../story/import/dump.ts';
import { wasReady } from '../../story/import/recorded-nodes.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import { edited } from '../dump/copied-pods.ts';
import type { SimulatedCopy } from '../dump/simulated-copy.ts';
import { wasPodReady } from '../dump/workloads.ts';
import { isManaged, isOfProvider } from './ownership.ts';
import { disksOf, hostPathsOf, productAtPortOf, storeOf } from './workload-facts.ts';

/** The annotation by which the user says whether several pods of a Deployment can run at once. */
export const scalableAnnotation = 'troupe/scalable';

/** Returns whether several pods of a workload can run. `unknown`: nothing speaks against it, and nothing for it. */
export function scalabilityOf(copy: SimulatedCopy, workload: CopiedWorkload): 'yes' | 'no' | 'unknown' {
  const { kind, object, pods } = workload;
  if (kind !== 'Deployment' || object === undefined || isManaged(object) || isOfProvider(workload)) return 'no';
  if (!pods.every(wasPodReady) || disksOf(copy, workload).some(({ isShared }) => !isShared)) return 'no';
  const said = object.metadata.annotations?.[scalableAnnotation];
  if (said !== undefined) return said === 'true' ? 'yes' : 'no';
  if (valueAt(object, 'spec.strategy.type') === 'Recreate' || hasOwnData(workload)) return 'no';
  const isAutoscaled = autoscalersOf(copy, workload).some((one) => Number(valueAt(one, 'spec.maxReplicas')) > 1);
  return pods.length > 1 || isAutoscaled || electsLeader(pods[0] as Pod) ? 'yes' : 'unknown';
}

/** Returns whether there is a sign that two pods would hold different data. */
function hasOwnData(workload: CopiedWorkload): boolean {
  const pod = workload.pods[0] as Pod;
  if (storeOf(workload) !== undefined || hostPathsOf(pod).length > 0) return true;
  const { containers } = pod.spec;
  const hasFile = containers.some(({ env = [] }) => env.some(({ value = '' }) => databaseFile.test(value)));
  return workload.pods.length === 1 && (hasFile || containers.some(productAtPortOf));
}

/** The flag of Kubernetes's components and of kubebuilder. That of one container says nothing about another. */
function electsLeader({ spec }: Pod): boolean {
  const flags = ['--leader-elect', '--leader-elect=true'];
  return spec.containers.every(({ command = [], args = [] }) =>
    [...command, ...args].some((one) => flags.includes(one)),
  );
}

/** Returns the HorizontalPodAutoscalers of a workload. */
export function autoscalersOf({ dump }: SimulatedCopy, { kind, namespace, name }: CopiedWorkload): KubernetesObject[] {
  return dump
    .all('HorizontalPodAutoscaler')
    .filter((one) => one.metadata.namespace === namespace && valueAt(one, 'spec.scaleTargetRef.name') === name)
    .filter((one) => valueAt(one, 'spec.scaleTargetRef.kind') === kind);
}

/** Returns whether the scheduler finds another node for a copy of a pod, in the dump as it is. Volumes are left out. */
export function fitsAnotherNode(copy: SimulatedCopy, real: Pod): boolean {
  const cache = cacheOf(copy, real.spec.nodeName);
  const pod = {
    ...real,
    spec: edited(real.spec, { nodeName: undefined, volumes: undefined, resourceClaims: undefined }),
  };
  const context = {
    pod,
    needs: podRequirementsOf(pod),
    cache,
    services: [],
    owners: makeOwners(),
    storage: makeStorage(),
    hardPodAffinityWeight: 1,
  };
  return selectNode(context, makeNominations(), { percentage: 0, next: 0 }, () => 0).node !== undefined;
}

/** The node `taken` and those that are NotReady have no room. Their pods still count for affinities. */
function cacheOf({ dump, nodes }: SimulatedCopy, taken: string | undefined): SchedulerCache {
  const cache = makeCache();
  for (const [name, node] of nodes) {
    const isFull = name === taken || !wasReady(node);
    const allocatable = { ...node.status?.capacity, ...node.status?.allocatable, ...(isFull && { pods: '0' }) };
    putNode(cache, { ...node, status: { ...node.status, allocatable } });
  }
  for (const pod of dump.all<Pod>('Pod').filter((one) => templateOf(one) && !hasEnded(one))) {
    const { nodeName: node = '' } = pod.spec;
    const key = objectKey(pod);
    if (nodes.has(node))
      addPodToNode(cache, { key, uid: key, pod, needs: podRequirementsOf(pod), node, isAssumed: false });
  }
  return cache;
}

/** Returns whether the quotas of its namespace allow one more pod like this. */
export function fitsQuotas({ dump }: SimulatedCopy, pod: Pod): boolean {
  const needed: Record<string, number> = { ...podRequests(pod), pods: 1 };
  const limitOf = (resource: string) =>
    pod.spec.containers.reduce((sum, { resources }) => sum + (amountsOf(resources?.limits ?? {})[resource] ?? 0), 0);
  return dump
    .all<ResourceQuota>('ResourceQuota')
    .filter(({ metadata }) => metadata.namespace === pod.metadata.namespace)
    .every(({ status }) =>
      Object.entries(status?.hard ?? {}).every(([key, hard]) => {
        const resource = key.replace(/^(requests\.|limits\.|count\/)/, '');
        const amountOf = (amount: string = '0') => amountsOf({ [resource]: amount })[resource] ?? 0;
        const more = key.startsWith('limits.') ? limitOf(resource) : needed[resource];
        return !more || amountOf(status?.used?.[key]) + more <= amountOf(hard);
      }),
    );
}
