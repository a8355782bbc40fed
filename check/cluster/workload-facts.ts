/** What a dump says about a workload: where it keeps data, and whether it can have another pod. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import type { ClusterTwin } from '../../lab/inputs/dump/twin.ts';
import type { TwinWorkload } from '../../lab/inputs/dump/twin-owners.ts';
import { claimKeysOf, type TwinDisk } from '../../lab/inputs/dump/twin-volumes.ts';
import { wasPodReady } from '../../lab/inputs/dump/workloads.ts';
import { isSingleton, storeNamed, wordsOf } from '../../lab/story/application/learn/vocabulary.ts';
import { amountsOf, podRequests } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { controllerOf } from '../../protocol/kubernetes/meta.ts';
import type { ResourceQuota } from '../../protocol/kubernetes/quota/scopes.ts';
import type { Pod } from '../../protocol/objects.ts';

/** Returns the disks of a workload's pods. */
export function disksOf({ disks }: ClusterTwin, { pods }: TwinWorkload): TwinDisk[] {
  return pods.flatMap(claimKeysOf).flatMap((key) => disks.get(key) ?? []);
}

/** Returns the kind of database, cache or queue that a workload runs, by its images. */
export function storeOf({ pods }: TwinWorkload) {
  const names = (pods[0] as Pod).spec.containers.map(
    ({ image = '' }) => image.split('/').at(-1)?.split(/[:@]/)[0] ?? '',
  );
  return names
    .filter((name) => !/operator|exporter|proxy/.test(name))
    .flatMap((name) => storeNamed(wordsOf(name))?.kind ?? [])[0];
}

/** Returns whether nothing speaks against more pods of a workload. */
export function canScale(twin: ClusterTwin, workload: TwinWorkload): boolean {
  const { kind, name, object, pods } = workload;
  const isAlone =
    valueAt(object, 'spec.strategy.type') === 'Recreate' || isSingleton(wordsOf(name)) || storeOf(workload);
  return (
    kind === 'Deployment' &&
    object !== undefined &&
    !controllerOf(object) &&
    !isAlone &&
    pods.every(wasPodReady) &&
    disksOf(twin, workload).every(({ isShared }) => isShared)
  );
}

/** Returns whether the quotas of its namespace allow one more pod like this. */
export function fitsQuotas({ dump }: ClusterTwin, pod: Pod): boolean {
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
