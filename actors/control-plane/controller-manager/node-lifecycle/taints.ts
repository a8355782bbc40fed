/** The taints that follow from a node's conditions, and how they are changed. */

import { ownField } from '../../../../protocol/copy-object.ts';
import { isSameTaint } from '../../../../protocol/kubernetes/kubectl/taints.ts';
import type { Node, NodeCondition, Taint } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { patchCall } from '../controller/patches.ts';
import type { CallFor } from '../controller/stages.ts';

/** The taint that evicts the pods of a node that reports that it is not ready. */
export const notReadyTaint: Taint = { key: 'node.kubernetes.io/not-ready', effect: 'NoExecute' };
/** The taint that evicts the pods of a node that does not report. */
export const unreachableTaint: Taint = { key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' };

const unschedulableKey = 'node.kubernetes.io/unschedulable';
const keysByCondition: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Ready: { False: notReadyTaint.key, Unknown: unreachableTaint.key },
  MemoryPressure: { True: 'node.kubernetes.io/memory-pressure' },
  DiskPressure: { True: 'node.kubernetes.io/disk-pressure' },
  NetworkUnavailable: { True: 'node.kubernetes.io/network-unavailable' },
  PIDPressure: { True: 'node.kubernetes.io/pid-pressure' },
};
const managedKeys = new Set([
  unschedulableKey,
  ...Object.values(keysByCondition).flatMap((keys) => Object.values(keys)),
]);

/** The taints to add to a node and to remove from it. */
export interface TaintChange {
  readonly node: Node;
  readonly add: readonly Taint[];
  readonly remove: readonly Taint[];
}

/** Returns the change of the taints that keep new pods off a node, one for each condition that requires it. */
export function noScheduleChange(node: Node): TaintChange {
  const keys = (node.status?.conditions ?? []).flatMap(
    ({ type, status }) => ownField(ownField(keysByCondition, type), status) ?? [],
  );
  if (node.spec?.unschedulable === true) keys.push(unschedulableKey);
  const present = (node.spec?.taints ?? []).filter(
    ({ key, effect }) => effect === 'NoSchedule' && managedKeys.has(key),
  );
  return {
    node,
    add: keys
      .filter((key) => !present.some((taint) => taint.key === key))
      .map((key) => ({ key, effect: 'NoSchedule' })),
    remove: present.filter(({ key }) => !keys.includes(key)),
  };
}

/** Returns the change of the two taints that evict pods. A node has at most one of them, by its Ready condition. */
export function noExecuteChange(node: Node, ready: NodeCondition): TaintChange | undefined {
  if (ready.status === 'False') return { node, add: [notReadyTaint], remove: [unreachableTaint] };
  if (ready.status === 'Unknown') return { node, add: [unreachableTaint], remove: [notReadyTaint] };
  return undefined;
}

/** Returns the change that removes both taints. */
export function reachableChange(node: Node): TaintChange {
  return { node, add: [], remove: [unreachableTaint, notReadyTaint] };
}

/** Returns whether a node has a taint with this key and effect. */
export function hasTaint({ spec }: Node, { key, effect }: Taint): boolean {
  return spec?.taints?.some((taint) => taint.key === key && taint.effect === effect) === true;
}

/** Returns whether a change has any effect. */
export function isNeeded({ node, add, remove }: TaintChange): boolean {
  return add.some((taint) => !hasTaint(node, taint)) || remove.some((taint) => hasTaint(node, taint));
}

/** Returns the call that changes the taints of a node. It is refused if somebody has changed the node since. */
export function taintCall({ node, add, remove }: TaintChange, nowMs: number): CallFor<Node> {
  const timeAdded = toRfc3339(nowMs);
  const kept = (node.spec?.taints ?? []).filter((taint) => !remove.some((one) => isSameTaint(one, taint)));
  const added = add
    .filter((taint) => !kept.some((one) => isSameTaint(one, taint)))
    .map((taint) => ({ ...taint, timeAdded }));
  const taints = [...kept, ...added];
  const { resourceVersion } = node.metadata;
  return patchCall('nodes', node, {
    metadata: { resourceVersion },
    spec: { taints: taints.length > 0 ? taints : null },
  });
}
