/** Checks that controllers never create too many pods. They know their own pods at once, and others after a delay. */

import { nodeOf } from '../../../actors/control-plane/controller-manager/daemonset/daemon-pod.ts';
import { maySurge } from '../../../actors/control-plane/controller-manager/daemonset/pods-on-node.ts';
import { controllerOf } from '../../../protocol/kubernetes/meta.ts';
import type {
  DaemonSet,
  Job,
  KubernetesObject,
  Pod,
  ReplicationController,
  StatefulSet,
} from '../../../protocol/objects.ts';
import type { Invariant } from './invariant.ts';
import { controllerManagerLease } from './leader-leases.ts';
import { RecentValues, watchDelayMaxMs } from './recent-values.ts';

/** The creator of a pod, and when it was created. */
interface CreatedPod {
  readonly by: string;
  readonly atMs: number;
}

/** Returns how many pods an object should have at once, by resource. */
const desiredCounts: Readonly<Record<string, (object: KubernetesObject) => number>> = {
  replicationcontrollers: (object) => (object as ReplicationController).spec.replicas ?? 1,
  'replicasets.apps': (object) => (object as ReplicationController).spec.replicas ?? 1,
  'statefulsets.apps': (object) => (object as StatefulSet).spec.replicas ?? 1,
  // On each node.
  'daemonsets.apps': (object) => (maySurge(object as DaemonSet) ? 2 : 1),
  'jobs.batch': (object) => (object as Job).spec.parallelism ?? 1,
};

/** Returns the group in which a pod is counted: its controller, or for a DaemonSet one node. */
function groupOf(pod: Pod): string {
  const owner = controllerOf(pod);
  return owner?.kind === 'DaemonSet' ? `${owner.uid} ${nodeOf(pod)}` : (owner?.uid ?? '');
}

export const replicas: Invariant = {
  name: 'no controller makes more pods than it is to have',
  checks: 'each new pod of a ReplicationController, ReplicaSet or Job, unless there was a fault within the last minute',
  watch: ({ leaderLeases, faultFreePeriods, now, keep }, { checked, violated }) => {
    const desired = keep(new RecentValues());
    /** The active pods of each group, by uid. */
    const pods = keep(new Map<string, Map<string, CreatedPod>>());

    function removeInactive(pod: Pod, isActive: boolean): void {
      if (!isActive) pods.get(groupOf(pod))?.delete(pod.metadata.uid ?? '');
    }

    function add(key: string, pod: Pod): void {
      const owner = controllerOf(pod);
      if (owner === undefined) return;
      const by = leaderLeases.holderOf(controllerManagerLease);
      const podsOfGroup = pods.get(groupOf(pod)) ?? new Map<string, CreatedPod>();
      pods.set(groupOf(pod), podsOfGroup.set(pod.metadata.uid ?? '', { by, atMs: now() }));
      const desiredMax = desired.largest(owner.uid, now());
      // After a lost reply a creation is repeated. The controller corrects that later.
      if (desiredMax === undefined || !faultFreePeriods.isFaultFree(now())) return;
      checked();
      const known = [...podsOfGroup.values()].filter(
        (one) => one.by === by || now() - one.atMs > watchDelayMaxMs,
      ).length;
      if (known <= desiredMax) return;
      violated(`pod ${key} is number ${known} of ${owner.kind} ${owner.name}, which should have ${desiredMax}`);
    }

    return {
      wrote: (write) => {
        const { resource, key, before } = write;
        const object = write.now;
        const desiredCount = desiredCounts[resource];
        const uid = (object ?? before)?.metadata.uid ?? '';
        if (desiredCount !== undefined && object !== undefined) desired.set(uid, desiredCount(object), now());
        if (desiredCount !== undefined && object === undefined) desired.delete(uid);
        if (resource !== 'pods') return;
        const isNew = object !== undefined && object.metadata.uid !== before?.metadata.uid;
        if (before !== undefined && (object === undefined || isNew)) removeInactive(before as Pod, false);
        if (isNew) add(key, object as Pod);
        else if (object !== undefined) removeInactive(object as Pod, isActive(object as Pod));
      },
    };
  },
};

function isActive({ metadata, status }: Pod): boolean {
  return metadata.deletionTimestamp === undefined && status?.phase !== 'Succeeded' && status?.phase !== 'Failed';
}
