/** Nodes, with what their pods request of them, in the words of `kubectl describe`. */

import type * as core from '../../../protocol/api-types/core-v1.ts';
import { sumPodResources } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { isReason } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import {
  addQuantities,
  formatQuantity,
  milliValue,
  parseQuantity,
  type Quantity,
  wholeValue,
} from '../../../protocol/kubernetes/quantity.ts';
import { ageSince } from '../../../protocol/kubernetes/tables/age.ts';
import type { Lease, Node, Pod, Taint } from '../../../protocol/objects.ts';
import type { ClusterReader } from './cluster-reader.ts';
import {
  indentOf,
  keysOf,
  line,
  lineIf,
  lineOrNone,
  linesOf,
  markLines,
  sortBy,
  type TextMap,
  tableLines,
  timeText,
} from './lines.ts';

/** Describes a node, its Lease and its pods. */
export async function describeNode(node: Node, cluster: ClusterReader): Promise<string> {
  const { metadata, spec = {}, status = {} } = node;
  const { podCIDRs = [] } = spec;
  return [
    line('Name', metadata.name),
    lineOrNone('Roles', rolesOf(metadata.labels).join(',')),
    markLines(metadata),
    line('CreationTimestamp', timeText(metadata.creationTimestamp)),
    linesOf('Taints', taintTexts(spec.taints)),
    line('Unschedulable', spec.unschedulable ?? false),
    await leaseLines(metadata.name, cluster),
    conditionLines(status.conditions),
    'Addresses:\n',
    ...(status.addresses ?? []).map(({ type, address }) => line(type, address, 1)),
    amountLines('Capacity', status.capacity),
    amountLines('Allocatable', status.allocatable),
    systemLines(status.nodeInfo),
    lineIf('PodCIDR', spec.podCIDR),
    lineIf('PodCIDRs', podCIDRs.join(',')),
    lineIf('ProviderID', spec.providerID),
    await podLines(node, cluster),
  ].join('');
}

const rolePrefix = 'node-role.kubernetes.io/';

function rolesOf(labels: TextMap = {}): string[] {
  const roles = keysOf(labels).map((key) =>
    key.startsWith(rolePrefix) ? key.slice(rolePrefix.length) : key === 'kubernetes.io/role' ? labels[key]! : '',
  );
  return [...new Set(roles)].filter((role) => role !== '').sort();
}

function taintTexts(taints: readonly Taint[] = []): string[] {
  const sorted = sortBy(taints, ({ effect, key }) => `${effect},${key}`);
  return sorted.map(({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`);
}

async function leaseLines(name: string, cluster: ClusterReader): Promise<string> {
  try {
    const { spec = {} } = await cluster.get<Lease>(
      `/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${name}`,
    );
    const timeOf = (time: string | undefined) => (time === undefined ? '<unset>' : timeText(time));
    return [
      'Lease:\n',
      line('HolderIdentity', spec.holderIdentity ?? '<unset>', 1),
      line('AcquireTime', timeOf(spec.acquireTime), 1),
      line('RenewTime', timeOf(spec.renewTime), 1),
    ].join('');
  } catch (error) {
    return line('Lease', `Failed to get lease: ${(error as Error).message}`);
  }
}

function conditionLines(conditions: readonly core.NodeCondition[] = []): string {
  if (conditions.length === 0) return '';
  const titles = ['Type', 'Status', 'LastHeartbeatTime', 'LastTransitionTime', 'Reason', 'Message'];
  const rows = conditions.map(({ type, status, lastHeartbeatTime, lastTransitionTime, reason = '', message }) => [
    `${type} `,
    `${status} `,
    `${timeText(lastHeartbeatTime)} `,
    `${timeText(lastTransitionTime)} `,
    `${reason} `,
    message,
  ]);
  return `Conditions:\n${tableLines(titles, rows)}`;
}

function amountLines(title: string, amounts: TextMap = {}): string {
  const names = keysOf(amounts);
  return names.length === 0 ? '' : `${title}:\n${names.map((name) => line(name, amounts[name], 1)).join('')}`;
}

function systemLines(info: Partial<core.NodeSystemInfo> = {}): string {
  const lines: [string, string | undefined][] = [
    ['Machine ID', info.machineID],
    ['System UUID', info.systemUUID],
    ['Boot ID', info.bootID],
    ['Kernel Version', info.kernelVersion],
    ['OS Image', info.osImage],
    ['Operating System', info.operatingSystem],
    ['Architecture', info.architecture],
    ['Container Runtime Version', info.containerRuntimeVersion],
    ['Kubelet Version', info.kubeletVersion],
    ['Kube-Proxy Version', info.kubeProxyVersion],
  ];
  return `System Info:\n${lines.map(([title, value]) => line(title, value, 1)).join('')}`;
}

async function podLines(node: Node, cluster: ClusterReader): Promise<string> {
  const { name } = node.metadata;
  const fieldSelector = `spec.nodeName=${name},status.phase!=Succeeded,status.phase!=Failed`;
  try {
    const pods = await cluster.list<Pod>('/api/v1/pods', { fieldSelector });
    return allocationLines(node, pods, cluster.now());
  } catch (error) {
    if (isReason(error, 'Forbidden')) return line('Pods', 'not authorized');
    throw error;
  }
}

/** Quantities by resource. */
type Amounts = Readonly<Record<string, Quantity>>;

function allocationLines({ status = {} }: Node, pods: readonly Pod[], nowMs: number): string {
  const allocatable = status.allocatable ?? status.capacity ?? {};
  const needs = pods.map(({ spec }) => [sumPodResources(spec, 'requests'), sumPodResources(spec, 'limits')] as const);
  const requests = sumOf(needs.map(([first]) => first));
  const limits = sumOf(needs.map(([, second]) => second));
  const shareOf = (amounts: Amounts, name: string) => shareText(name, amounts[name], allocatable[name]);
  const podRows = pods.map(({ metadata }, i) => [
    metadata.namespace,
    metadata.name,
    '',
    ...['cpu', 'memory'].flatMap((name) => needs[i]!.map((amounts) => shareOf(amounts, name))),
    ageSince(metadata.creationTimestamp, nowMs),
  ]);
  const resourceRows = resourcesOf(allocatable).map((name) =>
    isExtended(name)
      ? [name, amountText(requests[name]), amountText(limits[name])]
      : [name, shareOf(requests, name), shareOf(limits, name)],
  );
  return [
    line('Non-terminated Pods', `(${pods.length} in total)`),
    tableLines(podTitles, podRows),
    `Allocated resources:\n${indentOf(1)}(Total limits may be over 100 percent, i.e., overcommitted.)\n`,
    tableLines(['Resource', 'Requests', 'Limits'], resourceRows),
  ].join('');
}

const podTitles = ['Namespace', 'Name', '', 'CPU Requests', 'CPU Limits', 'Memory Requests', 'Memory Limits', 'Age'];

const standardResources = ['cpu', 'memory', 'ephemeral-storage'];

/** Returns the resources that are shown: the standard ones, then huge pages, then extended ones. */
function resourcesOf(allocatable: TextMap): string[] {
  const others = keysOf(allocatable).filter((name) => !standardResources.includes(name) && name !== 'pods');
  return [...standardResources, ...others.filter((name) => !isExtended(name)), ...others.filter(isExtended)];
}

function isExtended(name: string): boolean {
  return !standardResources.includes(name) && !name.startsWith('hugepages-');
}

function sumOf(all: readonly Amounts[]): Amounts {
  const sum: Record<string, Quantity> = {};
  for (const amounts of all) {
    for (const name in amounts) sum[name] = addQuantities(sum[name] ?? zero, amounts[name]!);
  }
  return sum;
}

const zero = parseQuantity('0');

function amountText(amount = zero): string {
  return formatQuantity(amount);
}

/** Formats an amount and its share of the node: `250m (6%)`. */
function shareText(name: string, amount = zero, allocatable = '0'): string {
  const toNumber = name === 'cpu' ? milliValue : wholeValue;
  const whole = toNumber(parseQuantity(allocatable));
  const share = whole === 0 ? 0 : Math.trunc((toNumber(amount) / whole) * 100);
  return `${amountText(amount)} (${share}%)`;
}
