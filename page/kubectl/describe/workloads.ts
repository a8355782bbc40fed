/** Controllers of pods that run on, in the words of `kubectl describe`. */

import type * as apps from '../../../protocol/api-types/apps-v1.ts';
import type * as core from '../../../protocol/api-types/core-v1.ts';
import { deepEqual } from '../../../protocol/deep-equal.ts';
import { formatLabels, selectorCell, selectorText } from '../../../protocol/kubernetes/tables/labels.ts';
import type {
  DaemonSet,
  Deployment,
  KubernetesObject,
  Pod,
  PodTemplateSpec,
  ReplicaSet,
  ReplicationController,
  StatefulSet,
} from '../../../protocol/objects.ts';
import type { ClusterReader } from './cluster-reader.ts';
import { line, lineIf, lineOrNone, markLines, sortBy, tableLines, timeText } from './lines.ts';
import { controllerLine, templateLines } from './pod.ts';
import { claimTemplateLines } from './volume-claims.ts';

/** Describes a Deployment and its ReplicaSets. */
export async function describeDeployment(deployment: Deployment, cluster: ClusterReader): Promise<string> {
  const { metadata, spec, status = {} } = deployment;
  const { updatedReplicas = 0, replicas = 0, availableReplicas = 0, unavailableReplicas = 0 } = status;
  const { type, rollingUpdate } = spec.strategy ?? {};
  const { maxUnavailable = 0, maxSurge = 0 } = rollingUpdate ?? {};
  const limits = rollingUpdate && `${maxUnavailable} max unavailable, ${maxSurge} max surge`;
  const counts = [
    `${spec.replicas} desired`,
    `${updatedReplicas} updated`,
    `${replicas} total`,
    `${availableReplicas} available`,
    `${unavailableReplicas} unavailable`,
  ];
  return [
    line('Name', metadata.name),
    line('Namespace', metadata.namespace),
    line('CreationTimestamp', timeText(metadata.creationTimestamp)),
    markLines(metadata),
    line('Selector', selectorText(spec.selector, '')),
    line('Replicas', counts.join(' | ')),
    line('StrategyType', type),
    line('MinReadySeconds', spec.minReadySeconds ?? 0),
    lineIf('RollingUpdateStrategy', limits),
    templateLines(spec.template),
    reasonLines(status.conditions),
    replicaSetLines(deployment, await replicaSetsOf(deployment, cluster)),
  ].join('');
}

/** Returns the ReplicaSets of a Deployment, the oldest first. */
async function replicaSetsOf({ metadata, spec }: Deployment, cluster: ClusterReader): Promise<ReplicaSet[]> {
  const all = await ownedBy<ReplicaSet>(
    metadata.uid,
    cluster.list(`/apis/apps/v1/namespaces/${metadata.namespace}/replicasets`, {
      labelSelector: selectorText(spec.selector, ''),
    }),
  );
  return sortBy(all, ({ metadata }) => `${metadata.creationTimestamp} ${metadata.name}`);
}

async function ownedBy<T extends KubernetesObject>(uid: string | undefined, objects: Promise<T[]>): Promise<T[]> {
  const isOwned = ({ metadata }: T) => metadata.ownerReferences?.some((owner) => owner.controller && owner.uid === uid);
  return (await objects).filter(isOwned);
}

function replicaSetLines({ spec }: Deployment, sets: readonly ReplicaSet[]): string {
  if (sets.length === 0) return '';
  const newest = sets.find((one) => deepEqual(withoutHash(one.spec.template), withoutHash(spec.template)));
  const old = sets.filter((one) => one !== newest);
  return (
    lineOrNone('OldReplicaSets', old.map(replicaSetText).join(', ')) +
    lineOrNone('NewReplicaSet', newest && replicaSetText(newest))
  );
}

/** Returns a template without the label that tells the ReplicaSets of a Deployment apart. */
function withoutHash({ metadata = {}, spec }: PodTemplateSpec = {}): PodTemplateSpec {
  const labels = Object.entries(metadata.labels ?? {}).filter(([key]) => key !== 'pod-template-hash');
  return { metadata: { ...metadata, labels: Object.fromEntries(labels) }, spec: spec! };
}

function replicaSetText({ metadata, spec, status }: ReplicaSet): string {
  return `${metadata.name} (${status?.replicas ?? 0}/${spec.replicas} replicas created)`;
}

/** Describes a ReplicaSet. */
export async function describeReplicaSet(set: ReplicaSet, cluster: ClusterReader): Promise<string> {
  const { metadata, spec, status } = set;
  return [
    line('Name', metadata.name),
    line('Namespace', metadata.namespace),
    line('Selector', selectorCell(spec.selector)),
    markLines(metadata),
    controllerLine(metadata),
    line('Replicas', `${status?.replicas ?? 0} current / ${spec.replicas} desired`),
    await podLine(set, selectorText(spec.selector, ''), cluster),
    templateLines(spec.template ?? {}),
    reasonLines(status?.conditions),
  ].join('');
}

/** Describes a ReplicationController. */
export async function describeReplicationController(
  controller: ReplicationController,
  cluster: ClusterReader,
): Promise<string> {
  const { metadata, spec, status } = controller;
  const labelSelector = formatLabels(spec.selector);
  return [
    line('Name', metadata.name),
    line('Namespace', metadata.namespace),
    line('Selector', labelSelector),
    markLines(metadata),
    line('Replicas', `${status?.replicas ?? 0} current / ${spec.replicas} desired`),
    await podLine(controller, labelSelector, cluster),
    templateLines(spec.template ?? {}),
    reasonLines(status?.conditions),
  ].join('');
}

/** Describes a StatefulSet. */
export async function describeStatefulSet(set: StatefulSet, cluster: ClusterReader): Promise<string> {
  const { metadata, spec, status } = set;
  const { type, rollingUpdate } = spec.updateStrategy ?? {};
  const selector = selectorText(spec.selector, '');
  return [
    line('Name', metadata.name),
    line('Namespace', metadata.namespace),
    line('CreationTimestamp', timeText(metadata.creationTimestamp)),
    line('Selector', selector),
    markLines(metadata),
    line('Replicas', `${spec.replicas} desired | ${status?.replicas ?? 0} total`),
    line('Update Strategy', type),
    partitionLines(rollingUpdate),
    await podLine(set, selector, cluster),
    templateLines(spec.template),
    claimTemplateLines(spec.volumeClaimTemplates),
  ].join('');
}

function partitionLines({ partition, maxUnavailable }: apps.RollingUpdateStatefulSetStrategy & Unavailable = {}) {
  return partition === undefined ? '' : line('Partition', partition, 1) + lineIf('MaxUnavailable', maxUnavailable, 1);
}

/** A field that is newer than the types. */
type Unavailable = { maxUnavailable?: number | string };

/** Describes a DaemonSet. Its counts stand beside their titles, not in a column. */
export async function describeDaemonSet(set: DaemonSet, cluster: ClusterReader): Promise<string> {
  const { metadata, spec, status } = set;
  const selector = selectorText(spec.selector, '');
  const counts: [string, number | undefined][] = [
    ['Desired Number of Nodes Scheduled', status?.desiredNumberScheduled],
    ['Current Number of Nodes Scheduled', status?.currentNumberScheduled],
    ['Number of Nodes Scheduled with Up-to-date Pods', status?.updatedNumberScheduled],
    ['Number of Nodes Scheduled with Available Pods', status?.numberAvailable],
    ['Number of Nodes Misscheduled', status?.numberMisscheduled],
  ];
  return [
    line('Name', metadata.name),
    line('Selector', selector),
    line('Node-Selector', formatLabels(spec.template.spec?.nodeSelector)),
    markLines(metadata),
    ...counts.map(([title, count = 0]) => `${title}: ${count}\n`),
    await podLine(set, selector, cluster),
    templateLines(spec.template),
  ].join('');
}

/** The phases of pods, with the words in which controllers count them. */
const phases = { Running: 'Running', Pending: 'Waiting', Succeeded: 'Succeeded', Failed: 'Failed' };

/** Counts the pods of a controller by their phase. */
async function podLine({ metadata }: KubernetesObject, labelSelector: string, cluster: ClusterReader): Promise<string> {
  const pods = cluster.list<Pod>(`/api/v1/namespaces/${metadata.namespace}/pods`, { labelSelector });
  const owned = await ownedBy(metadata.uid, pods);
  const counts = Object.entries(phases).map(
    ([phase, word]) => `${owned.filter(({ status }) => status?.phase === phase).length} ${word}`,
  );
  return line('Pods Status', counts.join(' / '));
}

function reasonLines(
  conditions: readonly Pick<core.ReplicationControllerCondition, 'type' | 'status' | 'reason'>[] = [],
) {
  if (conditions.length === 0) return '';
  const rows = conditions.map(({ type, status, reason }) => [`${type} `, status, reason]);
  return `Conditions:\n${tableLines(['Type', 'Status', 'Reason'], rows)}`;
}
