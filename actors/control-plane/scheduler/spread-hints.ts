/** The queueing hints of PodTopologySpread: the events that may help a pod which its spread constraints keep away. */

import { ownField } from '../../../protocol/copy-object.ts';
import { matchesLabels } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import { areLabelsChanged, type ClusterEvent, dataDiffers } from './cluster-events.ts';
import type { PodRequirements } from './pod-requirements.ts';
import type { SpreadConstraint } from './spread.ts';

/** Returns whether an event may let a pod meet its constraints. */
export function isSpreadChanged(pod: Pod, { spread }: PodRequirements, event: ClusterEvent): boolean {
  const hard = spread.filter(({ isHard }) => isHard);
  switch (event.about) {
    case 'node':
      return isNodeRelevant(hard, event.old, event.now);
    case 'assigned pod':
      return isPodRelevant(pod, hard, event.old, event.now);
    case 'target pod':
      return event.old === undefined || isTargetRelevant(hard, event.old, pod);
    default:
      return false;
  }
}

/** Returns whether a node joins or leaves the counted ones, or moves between them. */
function isNodeRelevant(hard: readonly SpreadConstraint[], old: Node | undefined, now: Node | undefined): boolean {
  const isCounted = (node: Node | undefined) =>
    node !== undefined && hard.every(({ topologyKey }) => ownField(node.metadata.labels, topologyKey) !== undefined);
  if (old === undefined || now === undefined) return isCounted(old ?? now);
  if (isCounted(old) !== isCounted(now)) return true;
  const isMoved = hard.some(
    ({ topologyKey }) => old.metadata.labels?.[topologyKey] !== now.metadata.labels?.[topologyKey],
  );
  return isCounted(now) && (isMoved || dataDiffers(old.spec?.taints, now.spec?.taints));
}

/** Returns whether the number of matching pods changes. */
function isPodRelevant(
  { metadata }: Pod,
  hard: readonly SpreadConstraint[],
  old: Pod | undefined,
  now: Pod | undefined,
): boolean {
  if ((now ?? old)?.metadata.namespace !== metadata.namespace) return false;
  const counts = (constraint: SpreadConstraint, other: Pod | undefined) =>
    other !== undefined && matchesLabels(constraint.match.selector, other.metadata.labels);
  return hard.some((constraint) => counts(constraint, old) !== counts(constraint, now));
}

function isTargetRelevant(hard: readonly SpreadConstraint[], old: Pod, pod: Pod): boolean {
  const isTolerant = dataDiffers(old.spec.tolerations, pod.spec.tolerations);
  return areLabelsChanged(old, pod) || (isTolerant && hard.some(({ honorsTaints }) => honorsTaints));
}
