/** Why no node was found for a pod, from the message of the scheduler. */

import { textBefore } from '../cut-text.ts';
import { podRequests } from '../kubernetes/kinds/core/pod/pod-resources.ts';
import { claimNamesOf } from '../kubernetes/kinds/core/volume-binding.ts';
import { cpuMilli, parseQuantity, wholeValue } from '../kubernetes/quantity.ts';
import type { Node, Pod } from '../objects.ts';
import { listWords } from '../text/lists.ts';
import { explainClaims } from './claim-reason.ts';
import { type ClusterFacts, type FreeRoom, formatAmount, type Reason, type ReasonInput, specInputs } from './reason.ts';

/** Matches `0/5 nodes are available: REASONS.`, and what preemption adds. */
const refusalPattern = /^0\/(\d+) nodes are available: (.*?)\.?(?: (?:no new claims to deallocate|preemption: ).*)?$/s;
/** Matches one of the reasons: `3 Insufficient cpu`. */
const countedPattern = /^(\d+) (.*)$/s;

/** What the scheduler says of a node, as the end of `No node …` and of `3 nodes …`, and the fields that its filter reads. */
type RefusalWords = readonly [pattern: RegExp, none: string, some: string, inputs?: (pod: Pod) => ReasonInput[]];

const refusals: readonly RefusalWords[] = [
  [/^Too many pods$/, 'has room for one more pod', 'have reached the pod limit'],
  [
    /^node\(s\) didn't match Pod's node affinity\/selector$/,
    'has the labels that it requires$labels',
    'do not have the labels that it requires$labels',
    (pod) => [...specInputs('nodeSelector', 'affinity.nodeAffinity'), ...labelInputs(pod)],
  ],
  [/^node\(s\) didn't match the requested node name$/, 'has the name that it requires', 'have a different name'],
  [
    /^node\(s\) had untolerated taint/,
    'accepts it: all have a taint that it does not tolerate',
    'have a taint that it does not tolerate',
    () => [...specInputs('tolerations'), { kind: 'Node', field: 'spec.taints' }],
  ],
  [
    /^node\(s\) were unschedulable$/,
    'accepts new pods: all are cordoned',
    'are cordoned',
    () => [{ kind: 'Node', field: 'spec.unschedulable' }],
  ],
  [
    /^node\(s\) didn't match pod anti-affinity rules$/,
    'satisfies its pod anti-affinity',
    'do not satisfy its pod anti-affinity',
    () => specInputs('affinity.podAntiAffinity'),
  ],
  [
    /^node\(s\) didn't satisfy existing pods anti-affinity rules$/,
    'satisfies the anti-affinity of existing pods',
    'run pods whose anti-affinity excludes it',
    () => specInputs('affinity.podAntiAffinity'),
  ],
  [
    /^node\(s\) didn't match pod affinity rules$/,
    'satisfies its pod affinity',
    'do not satisfy its pod affinity',
    () => specInputs('affinity.podAffinity'),
  ],
  [
    /^node\(s\) didn't match pod topology spread constraints/,
    'satisfies its topology spread constraints',
    'do not satisfy its topology spread constraints',
    () => specInputs('topologySpreadConstraints'),
  ],
  [
    /^node\(s\) didn't have free ports for the requested pod ports$/,
    'has its host port free',
    'have its host port in use',
    () => specInputs('containers[].ports'),
  ],
  [/^node\(s\) had volume node affinity conflict$/, 'can reach its volume', 'cannot reach its volume'],
  [
    /^node\(s\) didn't find available persistent volumes to bind$/,
    'has a volume for it',
    'have no volume that fits its claim',
  ],
  [/^node\(s\) exceed max volume count$/, 'can attach another volume', 'have reached the volume limit'],
];

/** Explains the message of the condition `PodScheduled`. */
export function explainScheduling(pod: Pod, message: string, facts: ClusterFacts): Reason {
  const code = 'unschedulable';
  if (message.startsWith('no nodes available')) return { code, text: 'The cluster has no nodes', message };
  const [, nodes = '', list = ''] = refusalPattern.exec(message) ?? [];
  if (list === '') return { code, text: `The scheduler found no node: ${message}` };
  const counted = list.split(/, (?=\d+ )/).map((part) => countedPattern.exec(part) ?? []);
  if (counted.some(([whole]) => whole === undefined)) {
    const claims = explainClaims(pod, message, facts);
    const inputs = [
      ...specInputs('volumes'),
      ...claimNamesOf(pod).map((name) => ({ kind: 'PersistentVolumeClaim', name })),
    ];
    return claims
      ? { code: 'volume', inputs, awaits: 'cloud', ...claims }
      : { code, text: `The scheduler found no node: ${list}`, message };
  }
  const all = Number(nodes);
  const parts = counted.map(([, count, reason = '']) => ({ count: Number(count), reason }));
  const inputs = parts.flatMap(({ reason }) => inputsOf(pod, reason));
  const [only] = parts;
  if (parts.length === 1 && only?.count === all)
    return { code, inputs, text: describeAll(pod, only.reason, all, facts) ?? `No node fits: ${only.reason}`, message };
  const clauses = parts.map(({ count, reason }) => describeSome(pod, count, reason));
  return { code, inputs, text: `No node fits: ${clauses.join(', ')}`, message };
}

function inputsOf(pod: Pod, reason: string): ReasonInput[] {
  const resource = /^Insufficient (.*)$/.exec(reason)?.[1];
  if (resource === undefined) return refusals.find(([pattern]) => pattern.test(reason))?.[3]?.(pod) ?? [];
  // A limit without a request is the request too.
  const own = specInputs(`containers[].resources.requests.${resource}`, `containers[].resources.limits.${resource}`);
  return [...own, { kind: 'Node', field: `status.allocatable.${resource}` }];
}

function labelInputs({ spec: { nodeSelector = {}, affinity } }: Pod): ReasonInput[] {
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const keys = terms.flatMap(({ matchExpressions = [] }) => matchExpressions.map(({ key }) => key));
  return [...Object.keys(nodeSelector), ...keys].map((key) => ({ kind: 'Node', field: `metadata.labels.${key}` }));
}

/** Describes the one reason that all nodes have. */
function describeAll(pod: Pod, reason: string, all: number, facts: ClusterFacts): string | undefined {
  const resource = /^Insufficient (.*)$/.exec(reason)?.[1];
  if (resource !== undefined) return describeRoom(pod, resource, all, facts);
  const words = refusals.find(([pattern]) => pattern.test(reason));
  return words && `No node ${withLabels(words[1], pod)}`;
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

function describeSome(pod: Pod, count: number, reason: string): string {
  const resource = /^Insufficient (.*)$/.exec(reason)?.[1];
  const nodes = count === 1 ? '1 node' : `${count} nodes`;
  if (resource !== undefined) {
    const needed = formatAmount(resource, podRequests(pod)[resource] ?? 0, 'free ');
    return `${nodes} ${count === 1 ? 'has' : 'have'} less than ${needed}`;
  }
  const words = refusals.find(([pattern]) => pattern.test(reason));
  if (words === undefined) return `${count} ${reason}`;
  const text = withLabels(words[2], pod);
  return `${nodes} ${count === 1 ? singular(text) : text}`;
}

const singulars: readonly (readonly [RegExp, string])[] = [
  [/^have /, 'has '],
  [/^are /, 'is '],
  [/^do not /, 'does not '],
  [/^run /, 'runs '],
];

function singular(text: string): string {
  return singulars.reduce((changed, [many, one]) => changed.replace(many, one), text);
}

/** Names the labels that a pod asks for, where they stand in its node selector. */
function withLabels(text: string, { spec: { nodeSelector = {} } }: Pod): string {
  const labels = Object.entries(nodeSelector).map(([key, value]) => `${key}=${value}`);
  return text.replace('$labels', labels.length === 0 ? '' : `: ${listWords(labels, 3)}`);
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
