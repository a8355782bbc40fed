/** The table of all describers. */

import { alignColumns } from '../../../protocol/kubernetes/kubectl/printing/tab-writer.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { describeAccount, describeBinding, describeConfigMap, describeRole, describeSecret } from './access.ts';
import { describeAnyObject } from './any-object.ts';
import { describeAutoscaler } from './autoscaler.ts';
import type { ClusterReader } from './cluster-reader.ts';
import { eventLines, findEvents } from './events.ts';
import { describeCronJob, describeJob } from './jobs.ts';
import { describeNetworkPolicy } from './network-policy.ts';
import { describeNode } from './node.ts';
import { describePod } from './pod.ts';
import {
  describeBudget,
  describeLimitRange,
  describeNamespace,
  describePriorityClass,
  describeQuota,
} from './quotas.ts';
import { describeAddress, describeServiceRange } from './service-addresses.ts';
import {
  describeEndpointSlice,
  describeEndpoints,
  describeIngress,
  describeIngressClass,
  describeService,
} from './services.ts';
import { describeSigningRequest } from './signing-requests.ts';
import { describeAttributesClass, describeCsiNode, describeStorageClass, describeVolume } from './storage.ts';
import { describeClaim } from './volume-claims.ts';
import {
  describeDaemonSet,
  describeDeployment,
  describeReplicaSet,
  describeReplicationController,
  describeStatefulSet,
} from './workloads.ts';

/** Describes objects of one kind. */
// biome-ignore lint/suspicious/noExplicitAny: each describer knows the type of its own kind.
type Describer = (object: any, cluster: ClusterReader) => string | Promise<string>;

/** The describers by kind and API group. */
const describers: Readonly<Record<string, Describer>> = {
  'Pod.': describePod,
  'ReplicationController.': describeReplicationController,
  'Secret.': describeSecret,
  'Service.': describeService,
  'ServiceAccount.': describeAccount,
  'Node.': describeNode,
  'LimitRange.': describeLimitRange,
  'ResourceQuota.': describeQuota,
  'PersistentVolume.': describeVolume,
  'PersistentVolumeClaim.': describeClaim,
  'Namespace.': describeNamespace,
  'Endpoints.': describeEndpoints,
  'ConfigMap.': describeConfigMap,
  'EndpointSlice.discovery.k8s.io': describeEndpointSlice,
  'HorizontalPodAutoscaler.autoscaling': describeAutoscaler,
  'Ingress.networking.k8s.io': describeIngress,
  'IngressClass.networking.k8s.io': describeIngressClass,
  'NetworkPolicy.networking.k8s.io': describeNetworkPolicy,
  'ServiceCIDR.networking.k8s.io': describeServiceRange,
  'IPAddress.networking.k8s.io': describeAddress,
  'Job.batch': describeJob,
  'CronJob.batch': describeCronJob,
  'StatefulSet.apps': describeStatefulSet,
  'Deployment.apps': describeDeployment,
  'DaemonSet.apps': describeDaemonSet,
  'ReplicaSet.apps': describeReplicaSet,
  'CertificateSigningRequest.certificates.k8s.io': describeSigningRequest,
  'StorageClass.storage.k8s.io': describeStorageClass,
  'CSINode.storage.k8s.io': describeCsiNode,
  'VolumeAttributesClass.storage.k8s.io': describeAttributesClass,
  'PodDisruptionBudget.policy': describeBudget,
  'Role.rbac.authorization.k8s.io': describeRole,
  'ClusterRole.rbac.authorization.k8s.io': describeRole,
  'RoleBinding.rbac.authorization.k8s.io': describeBinding,
  'ClusterRoleBinding.rbac.authorization.k8s.io': describeBinding,
  'PriorityClass.scheduling.k8s.io': describePriorityClass,
};

/** Kinds whose descriptions end without events. */
const withoutEvents = new Set([
  describeSecret,
  describeLimitRange,
  describeQuota,
  describeNamespace,
  describeNetworkPolicy,
  describeRole,
  describeBinding,
] as Describer[]);

/** The columns of descriptions are as narrow as possible. */
const columns = { minWidth: 0, padding: 2, remembers: false };

/** Describes an object of any kind, with its events. Its columns are aligned. */
export async function describeObject(
  object: KubernetesObject,
  cluster: ClusterReader,
  showEvents = true,
): Promise<string> {
  const [, group = ''] = /^(.*)\//.exec(object.apiVersion) ?? [];
  const describer = describers[`${object.kind}.${group}`] ?? describeAnyObject;
  const lines = await describer(object, cluster);
  const hasEvents = showEvents && !withoutEvents.has(describer);
  const events = hasEvents ? await findEvents(object, cluster).catch(() => undefined) : undefined;
  const eventText = events === undefined ? '' : eventLines(events, cluster.now());
  // The table of events has its own columns.
  const parts = events?.length ? [lines, eventText] : [lines + eventText];
  return parts.map((part) => alignColumns(safe(part), columns)).join('');
}

/** Replaces characters that a terminal would obey. */
function safe(text: string): string {
  return text.replaceAll('\u001b', '^[').replaceAll('\r', '\\r');
}
