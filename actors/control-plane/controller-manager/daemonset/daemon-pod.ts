/** The pods of a DaemonSet. Each is created for one node, and the scheduler can place it on no other. */

import { templateGeneration } from '../../../../protocol/kubernetes/kinds/apps/daemon-set.ts';
import type { DaemonSet, Pod, Toleration } from '../../../../protocol/objects.ts';
import { revisionLabel } from '../history/revisions.ts';
import { podOf } from '../pods/template.ts';

const generationLabel = 'pod-template-generation';

/** Makes the pod for a node. `hash` is that of the revision it is created from. */
export function newPod(set: DaemonSet, node: string, hash: string): Pod {
  const { metadata, spec } = podOf(set, set.spec.template);
  const generation = set.metadata.annotations?.[templateGeneration];
  const labels = {
    ...metadata.labels,
    ...(generation !== undefined && { [generationLabel]: generation }),
    [revisionLabel]: hash,
  };
  const required = { nodeSelectorTerms: [{ matchFields: [{ key: nameField, operator: 'In', values: [node] }] }] };
  const nodeAffinity = { ...spec.affinity?.nodeAffinity, requiredDuringSchedulingIgnoredDuringExecution: required };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...metadata, labels },
    spec: { ...spec, affinity: { ...spec.affinity, nodeAffinity }, tolerations: tolerationsOf(spec) },
  };
}

/** Returns whether a pod was made from the present template, by the hash of its revision or by the generation. */
export function isUpdated(set: DaemonSet, { metadata }: Pod, hash: string): boolean {
  const generation = set.metadata.annotations?.[templateGeneration];
  const isSameGeneration = generation !== undefined && metadata.labels?.[generationLabel] === generation;
  return isSameGeneration || (hash !== '' && metadata.labels?.[revisionLabel] === hash);
}

const nameField = 'metadata.name';

/** Returns the name of the node that a pod runs on or is created for (`GetTargetNodeName`). */
export function nodeOf({ spec }: Pod): string | undefined {
  if (spec.nodeName) return spec.nodeName;
  const required = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const fields = required?.nodeSelectorTerms.flatMap(({ matchFields = [] }) => matchFields);
  const names = fields?.find(({ key, operator }) => key === nameField && operator === 'In')?.values;
  return names?.length === 1 ? names[0] : undefined;
}

/**
 * The tolerations of all daemon pods: they stay where other pods are evicted, and start where others are not scheduled
 * yet.
 */
const addedTolerations: readonly Toleration[] = [
  { key: 'node.kubernetes.io/not-ready', operator: 'Exists', effect: 'NoExecute' },
  { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute' },
  { key: 'node.kubernetes.io/disk-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/memory-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/pid-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/unschedulable', operator: 'Exists', effect: 'NoSchedule' },
];
const hostNetworkToleration: Toleration = {
  key: 'node.kubernetes.io/network-unavailable',
  operator: 'Exists',
  effect: 'NoSchedule',
};

/**
 * Returns the tolerations of a DaemonSet's pods: those of its template, and those that all daemon pods have.
 *
 * https://kubernetes.io/docs/concepts/workloads/controllers/daemonset/#taints-and-tolerations
 */
export function tolerationsOf({ tolerations = [], hostNetwork }: Pod['spec']): Toleration[] {
  const added = hostNetwork === true ? [...addedTolerations, hostNetworkToleration] : addedTolerations;
  const isOwn = (one: Toleration) => tolerations.some((own) => isSame(own, one));
  return [
    ...tolerations.map((own) => added.find((one) => isSame(own, one)) ?? own),
    ...added.filter((one) => !isOwn(one)),
  ];
}

/**
 * Returns whether two tolerations match. The added one then replaces the other, and has no time limit
 * (`MatchToleration`).
 */
function isSame(a: Toleration, b: Toleration): boolean {
  return a.key === b.key && a.operator === b.operator && a.effect === b.effect && (a.value ?? '') === (b.value ?? '');
}
