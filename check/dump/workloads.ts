/** Groups the pods of a dump by their workloads, and finds out how long they took to become ready. */

import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import { isReady } from '../../protocol/kubernetes/conditions.ts';
import { isMirror } from '../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { controllerOf } from '../../protocol/kubernetes/meta.ts';
import type { KubernetesObject, Node, Pod } from '../../protocol/objects.ts';
import type { ManifestName } from '../../story/application/application.ts';
import { hasEnded } from '../../story/import/dump.ts';
import { wasReady } from '../../story/import/recorded-nodes.ts';
import { findRecordedKind, sourceKeyOf } from '../../story/import/recording.ts';
import { type ClusterDump, nameOfObject } from './cluster-dump.ts';

/** The pods of one owner. A bare pod is its own. */
export interface DumpWorkload extends ManifestName {
  /** Absent for a custom resource, and where the dump lacks it. */
  readonly object: KubernetesObject | undefined;
  readonly pods: readonly Pod[];
  /** The time from the scheduling of a pod until it is ready, if a pod shows that. */
  readonly readyMs: number | undefined;
}

/** Returns the workloads that have pods. Static pods, and those that have ended or are about to, do not count. */
export function workloadsIn(dump: ClusterDump, nodes: ReadonlyMap<string, Node>): DumpWorkload[] {
  const pods = dump.all<Pod>('Pod').flatMap((pod): Pod[] => {
    if (templateOf(pod) === undefined || hasEnded(pod) || isMirror(pod)) return [];
    const node = nodes.get(pod.spec.nodeName ?? '');
    const isOnDeadNode = node !== undefined && !wasReady(node);
    // A StatefulSet does not replace a pod that is stuck on a dead node.
    if (pod.metadata.deletionTimestamp && !(isOnDeadNode && controllerOf(pod)?.kind === 'StatefulSet')) return [];
    return [
      isOnDeadNode ? { ...pod, status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'False' }] } } : pod,
    ];
  });
  return [...Map.groupBy(pods, (pod) => sourceKeyOf(ownerOf(dump, pod))).values()].map((own) => {
    const { isCustom, ...name } = ownerOf(dump, own[0] as Pod);
    const times = own.flatMap((pod) => readyMsOf(pod) ?? []).sort((a, b) => a - b);
    const object = isCustom ? undefined : dump.find(name.kind, name.namespace, name.name);
    return { ...name, object: object && templateOf(object) && object, pods: own, readyMs: times[times.length >> 1] };
  });
}

/** Returns whether a pod was ready. One that was written by hand may have only a phase. */
export function wasPodReady(pod: Pod): boolean {
  return pod.status?.conditions === undefined ? pod.status?.phase === 'Running' : isReady(pod);
}

function ownerOf(dump: ClusterDump, pod: Pod): ManifestName & { isCustom?: boolean } {
  const { namespace = '', labels = {} } = pod.metadata;
  const direct = controllerOf(pod);
  if (direct === undefined) return nameOfObject(pod);
  const set = direct.kind === 'ReplicaSet' ? dump.find(direct.kind, namespace, direct.name) : undefined;
  const hash = `-${labels['pod-template-hash']}`;
  if (direct.kind === 'ReplicaSet' && set === undefined && direct.name.endsWith(hash))
    return { kind: 'Deployment', namespace, name: direct.name.slice(0, -hash.length) };
  const { apiVersion = '', kind, name } = (set && controllerOf(set)) ?? direct;
  return { kind, namespace, name, isCustom: findRecordedKind(apiVersion, kind) === undefined };
}

/** A pod that became ready this much later than its probes allow has probably been ready before, in ms. */
const startMsMax = 600_000;

function readyMsOf(pod: Pod): number | undefined {
  const { conditions = [], containerStatuses = [] } = pod.status ?? {};
  const timeOf = (type: string) => Date.parse(String(conditions.find((one) => one.type === type)?.lastTransitionTime));
  const starts = containerStatuses.map(({ state }) => Date.parse(String(state?.running?.startedAt)));
  const hasRestarted = containerStatuses.some(({ restartCount }) => restartCount > 0);
  const ms = timeOf('Ready') - (hasRestarted ? Math.max(...starts) : timeOf('PodScheduled'));
  return isReady(pod) && ms >= 0 && ms <= probeDelayMsOf(pod) + startMsMax ? Math.max(ms, 1000) : undefined;
}

/** Returns how long a pod's probes wait before they first ask. */
export function probeDelayMsOf({ spec }: Pick<Pod, 'spec'>): number {
  const probes = spec.containers.flatMap(({ readinessProbe, startupProbe }) => [readinessProbe, startupProbe]);
  return 1000 * Math.max(0, ...probes.map((probe) => probe?.initialDelaySeconds ?? 0));
}
