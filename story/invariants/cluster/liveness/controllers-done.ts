/** Checks that controllers have observed the latest spec and have carried it out. */

import { controllerOf } from '../../../../protocol/kubernetes/meta.ts';
import type {
  DaemonSet,
  Deployment,
  Job,
  KubernetesObject,
  Pod,
  ReplicaSet,
  StatefulSet,
} from '../../../../protocol/objects.ts';
import type { StoredObjects } from '../stored-objects.ts';
import type { LivenessProperty } from './liveness-property.ts';

export const controllersDone: LivenessProperty = {
  name: "in the end every controller's status equals its spec",
  checks:
    'ReplicationControllers, ReplicaSets and Jobs have their pods and report them; Deployments, StatefulSets and DaemonSets have rolled out their latest generation',
  missing: (objects, isHindered = () => false) => {
    const pods = countPods(objects);
    const rejected = ownersOfRejected(objects);
    const free = <T extends KubernetesObject>(resource: string) =>
      [...objects.of<T>(resource)].filter(
        ([, { metadata }]) => !isHindered(metadata.uid) && !rejected.has(metadata.uid),
      );
    for (const resource of ['replicationcontrollers', 'replicasets.apps'] as const) {
      for (const [key, one] of free<ReplicaSet>(resource)) {
        const fault = staleGeneration(one) ?? faultOf(one, pods.get(one.metadata.uid ?? '') ?? 0);
        if (fault !== undefined) return `${one.kind} ${key} ${fault}`;
      }
    }
    for (const [key, one] of free<StatefulSet>('statefulsets.apps')) {
      const fault = staleGeneration(one) ?? stuckReplicas(one);
      if (fault !== undefined) return `StatefulSet ${key} ${fault}`;
    }
    for (const [key, one] of free<DaemonSet>('daemonsets.apps')) {
      const { currentNumberScheduled = 0, desiredNumberScheduled = 0 } = one.status ?? {};
      const fault =
        staleGeneration(one) ??
        (currentNumberScheduled < desiredNumberScheduled ? 'is missing a pod on some node' : undefined);
      if (fault !== undefined) return `DaemonSet ${key} ${fault}`;
    }
    const sets = sumSets(objects);
    for (const [key, one] of free<Deployment>('deployments.apps')) {
      const fault = staleGeneration(one) ?? wrongCount(one.status?.replicas, sets.get(one.metadata.uid ?? ''));
      if (fault !== undefined) return `Deployment ${key} ${fault}`;
    }
    for (const [key, one] of free<Job>('jobs.batch')) {
      const fault = wrongCount(one.status?.active, pods.get(one.metadata.uid ?? ''));
      if (fault !== undefined) return `Job ${key} ${fault}`;
    }
    return undefined;
  },
};

/** The reasons for which a kubelet rejects a pod, and will reject its replacement too. */
const rejections = /^(NodeAffinity|NodePorts|OutOf.*|SysctlForbidden|PodOSNotSupported)$/;

/**
 * Returns the uids of the controllers whose newest pods a kubelet has rejected. They make new ones for ever, also in a
 * real cluster (kubernetes#43846).
 */
function ownersOfRejected(objects: StoredObjects): ReadonlySet<string | undefined> {
  const pods = [...objects.of<Pod>('pods').values()];
  // A pod that still starts says nothing yet.
  const decided = pods.filter(({ status }) => status?.phase !== 'Pending');
  const newest = new Map(decided.map((pod) => [controllerOf(pod)?.uid, pod]));
  const owners = new Set(
    [...newest].flatMap(([uid, { status }]) => (rejections.test(status?.reason ?? '') ? [uid] : [])),
  );
  for (const set of objects.of<ReplicaSet>('replicasets.apps').values())
    if (owners.has(set.metadata.uid)) owners.add(controllerOf(set)?.uid);
  return owners;
}

/** Returns the number of active pods of each controller, by its uid. */
function countPods(objects: StoredObjects): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const pod of objects.of<Pod>('pods').values()) {
    const owner = controllerOf(pod)?.uid;
    const { phase } = pod.status ?? {};
    if (owner === undefined || pod.metadata.deletionTimestamp !== undefined) continue;
    if (phase !== 'Succeeded' && phase !== 'Failed') counts.set(owner, (counts.get(owner) ?? 0) + 1);
  }
  return counts;
}

/** Returns the replicas of each Deployment according to its ReplicaSets, by its uid. */
function sumSets(objects: StoredObjects): ReadonlyMap<string, number> {
  const sums = new Map<string, number>();
  for (const set of objects.of<ReplicaSet>('replicasets.apps').values()) {
    const owner = controllerOf(set)?.uid;
    if (owner !== undefined) sums.set(owner, (sums.get(owner) ?? 0) + (set.status?.replicas ?? 0));
  }
  return sums;
}

/**
 * Reports a wrong number only where all pods are available. An unhealthy pod blocks the others, and is reported by
 * itself.
 */
function stuckReplicas({ spec, status }: StatefulSet): string | undefined {
  const { replicas = 1 } = spec;
  const { availableReplicas = 0 } = status ?? {};
  const pods = status?.replicas ?? 0;
  return pods !== replicas && availableReplicas === pods ? `has ${pods} pods, not ${replicas}` : undefined;
}

function wrongCount(reported = 0, actual = 0): string | undefined {
  return reported === actual ? undefined : `reports ${reported} pods, not ${actual}`;
}

function staleGeneration({ metadata, status }: KubernetesObject & { status?: { observedGeneration?: number } }) {
  const { generation = 0 } = metadata;
  const { observedGeneration = 0 } = status ?? {};
  return observedGeneration < generation
    ? `has observedGeneration ${observedGeneration}, not ${generation}`
    : undefined;
}

function faultOf({ spec, status }: ReplicaSet, pods: number): string | undefined {
  const { replicas = 1 } = spec;
  // Something else prevents it, such as a quota, and the condition says so.
  if (status?.conditions?.some(({ type, status }) => type === 'ReplicaFailure' && status === 'True')) return undefined;
  if (pods !== replicas) return `has ${pods} pods, not ${replicas}`;
  return wrongCount(status?.replicas, replicas);
}
