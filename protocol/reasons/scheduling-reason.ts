/** Why a pod has no node, in the words of the scheduler. */

import { textBefore } from '../cut-text.ts';
import { podRequests } from '../kubernetes/kinds/core/pod/pod-resources.ts';
import { claimNamesOf } from '../kubernetes/kinds/core/volume-binding.ts';
import { cpuMilli, parseQuantity, wholeValue } from '../kubernetes/quantity.ts';
import type { Node, Pod } from '../objects.ts';
import { plural } from '../text/counts.ts';
import { claimsOf, explainUnboundClaim } from './claim-reason.ts';
import { type ClusterFacts, type FreeRoom, formatAmount, type Reason, type ReasonInput, specInputs } from './reason.ts';

/** Matches `0/5 nodes are available: REASONS.` */
const refusalPattern = /^0\/(\d+) nodes are available: (.*?)\.?$/s;

/** Returns a message of the scheduler without what it has tried after the filters: freeing claims, and preemption. */
export function withoutPreemption(message: string): string {
  return message.split(/ (?:no new claims to deallocate|preemption: )/)[0] as string;
}

/** The fields that each filter reads, by what it says of a node. */
const filters: readonly (readonly [pattern: RegExp, inputs: (pod: Pod, facts: ClusterFacts) => ReasonInput[]])[] = [
  [/node affinity\/selector/, (pod) => [...specInputs('nodeSelector', 'affinity.nodeAffinity'), ...labelInputs(pod)]],
  [/untolerated taint/, () => [...specInputs('tolerations'), { kind: 'Node', field: 'spec.taints' }]],
  [/were unschedulable/, () => [{ kind: 'Node', field: 'spec.unschedulable' }]],
  [/anti-affinity rules/, () => specInputs('affinity.podAntiAffinity')],
  [/pod affinity rules/, () => specInputs('affinity.podAffinity')],
  [/topology spread constraints/, () => specInputs('topologySpreadConstraints')],
  [/free ports/, () => specInputs('containers[].ports')],
  [/persistent ?volume|volume node affinity/i, volumeInputs],
];

/** Explains the message of the condition `PodScheduled`. */
export function explainScheduling(pod: Pod, message: string, facts: ClusterFacts): Reason {
  const code = 'unschedulable';
  const [, nodes, list] = refusalPattern.exec(withoutPreemption(message)) ?? [];
  if (list === undefined) return { code, text: `The scheduler reports: ${message}` };
  const claim = list.includes('unbound immediate') ? explainUnboundClaim(pod, facts) : undefined;
  if (claim !== undefined) return { ...claim, message };
  const lacking = [...list.matchAll(/Insufficient ([^,]+)/g)].map(([, resource = '']) => resource);
  const inputs = [
    ...filters.flatMap(([pattern, inputsOf]) => (pattern.test(list) ? inputsOf(pod, facts) : [])),
    ...lacking.flatMap((resource) => [
      // A limit without a request is the request too.
      ...specInputs(`containers[].resources.requests.${resource}`, `containers[].resources.limits.${resource}`),
      { kind: 'Node', field: `status.allocatable.${resource}` },
    ]),
  ];
  const [resource = ''] = lacking;
  const isOnlyRoom = list === `${nodes} Insufficient ${resource}`;
  if (isOnlyRoom) return { code, inputs, text: describeRoom(pod, resource, Number(nodes), facts), message };
  const lack = (_: string, count: string, name: string) =>
    `${plural(Number(count), 'node has', 'nodes have')} less than ${formatAmount(name, podRequests(pod)[name] ?? 0, 'free ')}`;
  const reasons = list.replace('. not found', '').replace(/\b(\d+) Insufficient ([^,]+)/g, lack);
  const text = `No node fits: ${reasons.replace('node affinity/selector', (words) => withSelector(words, pod))}`;
  if (!/Insufficient|Too many pods/.test(list) || !message.includes('No preemption victims'))
    return { code, inputs, text, message };
  return {
    code,
    inputs: [...specInputs('priority'), ...inputs],
    text: `${text}; preemption finds no victims`,
    message,
  };
}

/** Adds the labels that a pod asks for. With a node affinity beside them, they may not be what is missing. */
function withSelector(words: string, { spec: { nodeSelector = {}, affinity } }: Pod): string {
  const labels = Object.entries(nodeSelector).map(([key, value]) => `${key}=${value}`);
  const hasAffinity = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution !== undefined;
  return labels.length === 0 || hasAffinity ? words : `${words} (${labels.join(', ')})`;
}

function volumeInputs(pod: Pod, facts: ClusterFacts): ReasonInput[] {
  const volumes = claimsOf(pod, facts).flatMap(({ spec }) => spec?.volumeName ?? []);
  return [
    ...specInputs('volumes'),
    ...claimNamesOf(pod).map((name) => ({ kind: 'PersistentVolumeClaim', name })),
    ...volumes.map((name) => ({ kind: 'PersistentVolume', name, field: 'spec.nodeAffinity' })),
  ];
}

function labelInputs({ spec: { nodeSelector = {}, affinity } }: Pod): ReasonInput[] {
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const keys = terms.flatMap(({ matchExpressions = [] }) => matchExpressions.map(({ key }) => key));
  return [...Object.keys(nodeSelector), ...keys].map((key) => ({ kind: 'Node', field: `metadata.labels.${key}` }));
}

/** Says how much room is needed, and how much there is. */
function describeRoom(pod: Pod, resource: string, all: number, facts: ClusterFacts): string {
  const needed = podRequests(pod)[resource] ?? 0;
  const text = `No node has ${formatAmount(resource, needed, 'free ')}`;
  const largest = facts.largestRoom(resource);
  // The room may have changed since the scheduler looked: it will look again.
  if (largest === undefined || largest.amount >= needed) return text;
  const amount = textBefore(formatAmount(resource, largest.amount), ' ');
  if (largest.amount <= 0) return `${text}: ${all === 1 ? 'its only node' : 'every node'} has none left`;
  return `${text}: the most available is ${amount} on ${largest.node}`;
}

/** Returns the node with the most free room for a resource. */
export function findLargestRoom(resource: string, nodes: readonly Node[], pods: readonly Pod[]): FreeRoom | undefined {
  const used = new Map<string, number>();
  for (const pod of pods) {
    const { nodeName = '' } = pod.spec;
    if (nodeName === '' || /^(Succeeded|Failed)$/.test(pod.status?.phase ?? '')) continue;
    const amount = resource === 'pods' ? 1 : (podRequests(pod)[resource] ?? 0);
    used.set(nodeName, (used.get(nodeName) ?? 0) + amount);
  }
  let largest: FreeRoom | undefined;
  for (const { metadata, status } of nodes) {
    const node = metadata.name ?? '';
    const allocatable = amountOf(resource, status?.allocatable?.[resource]);
    const amount = allocatable - (used.get(node) ?? 0);
    if (largest === undefined || amount > largest.amount) largest = { node, amount };
  }
  return largest;
}

/** Returns a quantity in the unit of `podRequests`. */
function amountOf(resource: string, text: string | undefined): number {
  if (text === undefined) return 0;
  return resource === 'cpu' ? cpuMilli(text) : wholeValue(parseQuantity(text));
}
