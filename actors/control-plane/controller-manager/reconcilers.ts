/** The list of Kubernetes's own controllers, and the choice of those that run. */

import { attachDetachReconciler } from './attachdetach/controller.ts';
import { clusterRoleAggregationReconciler } from './clusterrole-aggregation/controller.ts';
import type { ControllerConfig } from './controller/config.ts';
import type { Reconciler } from './controller/reconciler.ts';
import { cronJobReconciler } from './cronjob/controller.ts';
import { daemonSetReconciler } from './daemonset/controller.ts';
import { deploymentReconciler } from './deployment/controller.ts';
import { deviceTaintEvictionReconciler } from './device-taint-eviction/controller.ts';
import { disruptionReconciler } from './disruption/controller.ts';
import { staleDisruptionReconciler } from './disruption/stale-condition.ts';
import { endpointsReconciler } from './endpoint/controller.ts';
import { endpointSliceReconciler } from './endpointslice/controller.ts';
import { endpointSliceMirroringReconciler } from './endpointslicemirroring/controller.ts';
import { garbageCollectorReconciler } from './garbage-collector/controller.ts';
import { jobReconciler } from './job/controller.ts';
import { namespaceReconciler } from './namespace/controller.ts';
import { nodeLifecycleReconciler } from './node-lifecycle/controller.ts';
import { nodeIpamReconciler } from './nodeipam/controller.ts';
import { podGcReconciler } from './pod-gc/controller.ts';
import { autoscalerReconciler } from './podautoscaler/controller.ts';
import { replicaSetReconciler, replicationReconciler } from './replication/controller.ts';
import { resourceQuotaReconciler } from './resource-quota/controller.ts';
import { resourceClaimReconciler } from './resourceclaim/controller.ts';
import { rootCaPublisherReconciler } from './root-ca-publisher/controller.ts';
import { serviceAccountReconciler } from './service-account/controller.ts';
import { statefulSetReconciler } from './statefulset/controller.ts';
import { taintEvictionReconciler } from './taint-eviction/controller.ts';
import { ttlReconciler } from './ttl/controller.ts';
import { ttlAfterFinishedReconciler } from './ttl-after-finished/controller.ts';
import { volumeBinderReconciler } from './volume/binder.ts';
import { ephemeralVolumeReconciler } from './volume/ephemeral.ts';
import { localPathReconciler } from './volume/local-path.ts';
import { claimProtectionReconciler, volumeProtectionReconciler } from './volume/protection.ts';

/** All controllers, in the order in which they are started. */
const all = [
  replicationReconciler,
  replicaSetReconciler,
  deploymentReconciler,
  daemonSetReconciler,
  statefulSetReconciler,
  jobReconciler,
  cronJobReconciler,
  ttlAfterFinishedReconciler,
  autoscalerReconciler,
  disruptionReconciler,
  staleDisruptionReconciler,
  endpointsReconciler,
  endpointSliceReconciler,
  endpointSliceMirroringReconciler,
  volumeBinderReconciler,
  localPathReconciler,
  ephemeralVolumeReconciler,
  claimProtectionReconciler,
  volumeProtectionReconciler,
  attachDetachReconciler,
  resourceClaimReconciler,
  deviceTaintEvictionReconciler,
  nodeIpamReconciler,
  nodeLifecycleReconciler,
  taintEvictionReconciler,
  podGcReconciler,
  ttlReconciler,
  resourceQuotaReconciler,
  serviceAccountReconciler,
  rootCaPublisherReconciler,
  namespaceReconciler,
  garbageCollectorReconciler,
  clusterRoleAggregationReconciler,
] as const;

/** The reconcilers of all controllers, in the order in which they are started. */
// biome-ignore lint/suspicious/noExplicitAny: each reconciler has a cache type of its own.
export const reconcilers: readonly Reconciler<any>[] = all;

/** The flags of all controllers. */
export const reconcilerFlags = joinFlags(all);

/** The flags of several controllers together. */
type JoinedFlags<Each> = (
  Each extends { readonly flags?: infer Own }
    ? (own: NonNullable<Own>) => void
    : never
) extends (together: infer Together) => void
  ? Together
  : never;

function joinFlags<Each extends { readonly flags?: object }>(reconcilers: readonly Each[]): JoinedFlags<Each> {
  return Object.assign({}, ...reconcilers.map(({ flags }) => flags));
}

/** Returns the reconcilers to run. `--controllers` selects them, and some have a flag that disables them. */
export function enabledReconcilers(
  config: ControllerConfig & { readonly controllers: readonly string[] },
  known = reconcilers,
): typeof reconcilers {
  return known.filter(
    (reconciler) => isSelected(reconciler, config.controllers) && reconciler.isEnabled?.(config) !== false,
  );
}

/** Reads the list as Kubernetes does: the first entry that names the controller decides, then `*`. */
function isSelected(
  { kind, partOf = kind, olderName }: (typeof reconcilers)[number],
  selection: readonly string[],
): boolean {
  for (const entry of selection) {
    const isExcluded = entry.startsWith('-');
    const name = isExcluded ? entry.slice(1) : entry;
    if (name === partOf || name === olderName) return !isExcluded;
  }
  return selection.includes('*');
}
