/** The kubelet's admission check: the node's own decision about a pod that the scheduler has bound to it. */

import { isMirror } from '../../../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { qosClass, type ResourceAmounts } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { matchesRequired, nodeAffinityOf } from '../../../../protocol/kubernetes/selectors/node-terms.ts';
import { findUntoleratedTaint } from '../../../../protocol/kubernetes/selectors/tolerations.ts';
import type { TerminationStatus } from '../../../../protocol/messages/pod-worker.ts';
import type { Node, Pod, Taint } from '../../../../protocol/objects.ts';
import type { Pressure } from '../eviction/signals.ts';
import { type PodResourceUse, podResourceUseOf } from './pod-resource-use.ts';
import { findForbiddenSysctl } from './sysctls.ts';

/** The facts that an admission decision is based on. */
export interface AdmissionFacts {
  node: Node;
  /** What the node can allocate to pods, and what its pods have requested. */
  allocatable: ResourceAmounts;
  used: ResourceAmounts;
  podCount: number;
  usedPorts: ReadonlyMap<string, number>;
  /** The conditions that tell what the node is short of. */
  pressures: readonly Pressure[];
  allowedSysctls?: readonly string[];
}

/** The decision. `lacking` is how much of each resource must be freed for the pod to fit. */
export type AdmissionResult =
  { admitted: true } | { admitted: false; status: TerminationStatus; lacking?: ResourceAmounts };

/** The lowest priority of a critical pod (`system-cluster-critical`). */
export const criticalPriority = 2_000_000_000;

/** Returns whether a pod comes from the manifest folder. */
export function isStatic(pod: Pod): boolean {
  const source = pod.metadata.annotations?.['kubernetes.io/config.source'];
  return source !== undefined && source !== 'api';
}

/** Returns whether a pod is critical: static, a mirror, or of at least the priority `system-cluster-critical`. */
export function isCritical(pod: Pod): boolean {
  return isStatic(pod) || isMirror(pod) || (pod.spec.priority ?? 0) >= criticalPriority;
}

/** Decides as the kubelet's admission handlers do, and returns the first reason for a refusal. */
export function checkAdmission(pod: Pod, facts: AdmissionFacts, needs = podResourceUseOf(pod)): AdmissionResult {
  if (facts.pressures.length > 0 && !isAdmittedUnderPressure(pod, facts.pressures)) {
    return refuse('Evicted', `The node had condition: [${facts.pressures.join(' ')}]. `);
  }
  const sysctl = findForbiddenSysctl(pod.spec, facts.allowedSysctls);
  if (sysctl !== undefined) return refuse('SysctlForbidden', `forbidden sysctl: ${sysctl}`);
  const misfit = checkOperatingSystem(pod, facts.node);
  if (misfit !== undefined) return misfit;
  const predicate = failedPredicate(pod, facts, needs);
  const lacking = lackingResources(needs.requests, facts);
  const [first] = lacking;
  // Resources can be freed for a critical pod, so any other reason against it comes first.
  if (first !== undefined && !(predicate !== undefined && isCritical(pod))) {
    return {
      admitted: false,
      status: { reason: `OutOf${first.name}`, message: describeInsufficient(first) },
      lacking: Object.fromEntries(
        lacking.map(({ name, requested, used, capacity }) => [name, requested - (capacity - used)]),
      ),
    };
  }
  return predicate === undefined ? { admitted: true } : refuse(predicate, `Predicate ${predicate} failed`);
}

function refuse(reason: string, message: string): AdmissionResult {
  return { admitted: false, status: { reason, message } };
}

/** Refuses a pod that is built for another operating system. */
function checkOperatingSystem({ metadata, spec }: Pod, node: Node): AdmissionResult | undefined {
  const label = metadata.labels?.[osLabel];
  if (label !== undefined && label !== (node.metadata.labels?.[osLabel] ?? nodeOS)) {
    const message = "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label";
    return refuse('PodOSSelectorNodeLabelDoesNotMatch', message);
  }
  if (spec.os === undefined || spec.os.name === nodeOS) return undefined;
  return refuse('PodOSNotSupported', "Failed to admit pod as the OS field doesn't match node OS");
}

const osLabel = 'kubernetes.io/os';
const nodeOS = 'linux';

/**
 * Returns whether a node that is short of something admits a pod. Critical pods always are. If only memory is short, so
 * are pods that request something or tolerate it.
 */
function isAdmittedUnderPressure(pod: Pod, pressures: readonly Pressure[]): boolean {
  if (isCritical(pod)) return true;
  if (pressures.some((one) => one !== 'MemoryPressure')) return false;
  if (qosClass(pod) !== 'BestEffort') return true;
  return (pod.spec.tolerations ?? []).some(
    ({ key, operator, effect }) =>
      (key === 'node.kubernetes.io/memory-pressure' || (!key && operator === 'Exists')) &&
      (!effect || effect === 'NoSchedule'),
  );
}

interface InsufficientResource {
  name: string;
  requested: number;
  used: number;
  capacity: number;
}

function describeInsufficient({ name, requested, used, capacity }: InsufficientResource): string {
  return `Node didn't have enough resource: ${name}, requested: ${requested}, used: ${used}, capacity: ${capacity}`;
}

function lackingResources(
  requests: ResourceAmounts,
  { allocatable, used, podCount }: AdmissionFacts,
): InsufficientResource[] {
  const lacking: InsufficientResource[] = [];
  const check = (name: string, requested: number, taken: number, capacity: number) => {
    if (requested > capacity - taken) lacking.push({ name, requested, used: taken, capacity });
  };
  check('pods', 1, podCount, allocatable.pods ?? 0);
  for (const name in requests) {
    const requested = requests[name] ?? 0;
    // Extended resources that this node does not know are managed by the cluster, not by the kubelet.
    if (requested > 0 && allocatable[name] !== undefined)
      check(name, requested, used[name] ?? 0, allocatable[name] ?? 0);
  }
  return lacking.length < 2 ? lacking : lacking.sort(byResourceOrder);
}

const resourceOrder = ['pods', 'cpu', 'memory', 'ephemeral-storage'];

/** Orders by pods, CPU, memory and storage, then the rest by name, as the scheduler's fit plug-in checks them. */
function byResourceOrder(a: InsufficientResource, b: InsufficientResource): number {
  const [left, right] = [resourceOrder.indexOf(a.name), resourceOrder.indexOf(b.name)].map((at) =>
    at < 0 ? resourceOrder.length : at,
  );
  return (left ?? 0) - (right ?? 0) || (a.name < b.name ? -1 : 1);
}

function failedPredicate(pod: Pod, { node, usedPorts }: AdmissionFacts, { ports }: PodResourceUse): string | undefined {
  // A static pod is refused too, although it cannot run on another node.
  if (!matchesRequired(nodeAffinityOf(pod), node)) return 'NodeAffinity';
  if (pod.spec.nodeName && pod.spec.nodeName !== node.metadata.name) return 'NodeName';
  if (ports.some((port) => isTaken(port, usedPorts))) return 'NodePorts';
  if (!isStatic(pod) && untoleratedTaint(pod, node) !== undefined) return 'TaintToleration';
  return undefined;
}

/** A port that is bound on all addresses conflicts with the same port on any address. */
function isTaken(port: string, usedPorts: ReadonlyMap<string, number>): boolean {
  if (usedPorts.size === 0) return false;
  const [protocol, ip, number] = port.split('/');
  for (const used of usedPorts.keys()) {
    const [usedProtocol, usedIP, usedNumber] = used.split('/');
    if (usedProtocol !== protocol || usedNumber !== number) continue;
    if (ip === usedIP || ip === '0.0.0.0' || usedIP === '0.0.0.0') return true;
  }
  return false;
}

/** Returns a NoExecute taint of the node that the pod does not tolerate. Such a pod may not start there. */
function untoleratedTaint(pod: Pod, node: Node): Taint | undefined {
  const taints = node.spec?.taints?.filter(({ effect }) => effect === 'NoExecute') ?? [];
  return findUntoleratedTaint(taints, pod.spec.tolerations);
}
