/**
 * Checks that during a rollout the ReplicaSets of a Deployment never have more pods in total than `maxSurge` allows.
 */

import { controllerOf } from '../../../protocol/kubernetes/meta.ts';
import type { Deployment, KubernetesObject, ReplicaSet } from '../../../protocol/objects.ts';
import type { Invariant } from './invariant.ts';
import { RecentValues } from './recent-values.ts';

export const surge: Invariant = {
  name: 'no Deployment surges more than it may',
  checks: 'the total replicas of its ReplicaSets, whenever one of them grows',
  watch: ({ objects, now, faultFreePeriods, keep }, { checked, violated }) => {
    const allowedTotals = keep(new RecentValues());
    const sizes = keep(new RecentValues());

    function check(key: string, set: ReplicaSet): void {
      const owner = controllerOf(set);
      const allowed = owner === undefined ? undefined : allowedTotals.largest(owner.uid, now());
      if (owner === undefined || allowed === undefined) return;
      checked();
      let sum = replicasOf(set);
      for (const one of objects.of<ReplicaSet>('replicasets.apps').values()) {
        const { uid = '' } = one.metadata;
        if (controllerOf(one)?.uid !== owner.uid || uid === set.metadata.uid) continue;
        // The controller reads from its caches. After a fault they may be outdated, even for its own writes.
        sum += faultFreePeriods.isFaultFree(now()) ? replicasOf(one) : (sizes.smallest(uid, now()) ?? 0);
      }
      if (sum <= allowed) return;
      violated(
        `ReplicaSet ${key} is scaled to ${replicasOf(set)}, which gives Deployment ${owner.name} ${sum} replicas with only ${allowed} allowed`,
      );
    }

    return {
      wrote: (write) => {
        const { resource, key, before } = write;
        const object = write.now;
        if (resource === 'deployments.apps' && object !== undefined) {
          allowedTotals.set(object.metadata.uid ?? '', allowedTotalOf(object as Deployment), now());
        }
        if (resource !== 'replicasets.apps' || object === undefined) return;
        sizes.set(object.metadata.uid ?? '', replicasOf(object), now());
        // Scaling down is always allowed.
        if (replicasOf(object) > replicasOf(before)) check(key, object as ReplicaSet);
      },
    };
  },
};

function replicasOf(set: KubernetesObject | undefined): number {
  return set === undefined ? 0 : ((set as ReplicaSet).spec.replicas ?? 1);
}

/**
 * Returns `replicas` plus `maxSurge`: a number, or a percentage that is rounded up. The default is 25%, and 0 for
 * `Recreate`.
 */
function allowedTotalOf({ spec: { replicas = 1, strategy } }: Deployment): number {
  if (strategy?.type === 'Recreate') return replicas;
  const more = String(strategy?.rollingUpdate?.maxSurge ?? '25%');
  return replicas + (more.endsWith('%') ? Math.ceil((replicas * Number.parseInt(more, 10)) / 100) : Number(more));
}
