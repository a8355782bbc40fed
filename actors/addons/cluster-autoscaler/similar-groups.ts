/** Groups that are alike but for their zone, and the spreading of new nodes over them. */

import { milliValue, parseQuantity } from '../../../protocol/kubernetes/quantity.ts';
import type { CloudNodeGroupStatus as NodeGroup } from '../../../protocol/messages/cloud.ts';
import { groupLabel } from '../../../protocol/node-config.ts';
import type { NodeTemplate } from './state.ts';

/** Labels that may differ. */
const ignoredLabels = new Set([
  groupLabel,
  'kubernetes.io/hostname',
  'failure-domain.beta.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region',
  'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region',
  'beta.kubernetes.io/fluentd-ds-ready',
  'kops.k8s.io/instancegroup',
]);

type Amounts = Readonly<Record<string, string | number>>;

function isWithin(a: Amounts, b: Amounts, shareOf: (name: string) => number): boolean {
  const names = new Set([...Object.keys(a), ...Object.keys(b)]);
  return [...names].every((name) => {
    const one = a[name];
    const other = b[name];
    if (one === undefined || other === undefined) return false;
    const x = milliValue(parseQuantity(one));
    const y = milliValue(parseQuantity(other));
    return Math.abs(x - y) <= Math.max(x, y) * shareOf(name);
  });
}

/** Returns the free amounts of a new node. */
function freeOf({ node, pods }: NodeTemplate): Amounts {
  const { cpu = 0, memory = 0 } = node.status?.allocatable ?? {};
  const used = (of: 'milliCpu' | 'memory') => pods.reduce((sum, { needs }) => sum + needs.requests[of], 0);
  return {
    cpu: `${milliValue(parseQuantity(cpu)) - used('milliCpu')}m`,
    memory: milliValue(parseQuantity(memory)) / 1000 - used('memory'),
  };
}

/** A group that gets another size. */
export interface SizeChange {
  readonly group: NodeGroup;
  readonly size: number;
}

/** Returns whether the nodes of two groups are alike. */
export function isSimilar(a: NodeTemplate, b: NodeTemplate): boolean {
  const labelsOf = ({ node }: NodeTemplate) =>
    Object.entries(node.metadata.labels ?? {})
      .filter(([key]) => !ignoredLabels.has(key))
      .map(([key, value]) => `${key}=${value}`)
      .sort()
      .join();
  const [own, others] = [a, b].map(({ node }) => node.status?.capacity ?? {}) as [Amounts, Amounts];
  return (
    isWithin(others, own, (name) => (name === 'memory' ? 0.015 : 0)) &&
    isWithin(a.node.status?.allocatable ?? {}, b.node.status?.allocatable ?? {}, () => 0.05) &&
    isWithin(freeOf(a), freeOf(b), () => 0.05) &&
    labelsOf(a) === labelsOf(b)
  );
}

/** Gives new nodes to the smallest groups, one by one, as far as they may grow. */
export function balance(groups: readonly NodeGroup[], count: number): SizeChange[] {
  const sizes = groups.map((group) => ({ group, size: group.size }));
  for (let left = count; left > 0; left--) {
    const open = sizes.filter(({ group, size }) => size < group.maxSize);
    const smallest = open.reduce((least, one) => (one.size < least.size ? one : least), open[0] ?? { size: 0 });
    if (!('group' in smallest)) break;
    smallest.size += 1;
  }
  return sizes.filter(({ group, size }) => size !== group.size);
}
