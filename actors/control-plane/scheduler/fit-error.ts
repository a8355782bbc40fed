/** The message that explains why no node fits a pod, in the words of kube-scheduler. */

import { compareTexts } from '../../../protocol/texts.ts';
import type { FilterRefusal } from './plugin.ts';

/** The message that `kubectl describe` shows if there is no node at all. */
export const noNodesAvailable = 'no nodes available to schedule pods';

/** The reason for nodes that were not checked, because the pod names the only nodes that it accepts. */
const uncheckedReason = "node(s) didn't satisfy plugin(s) [NodeAffinity]";

/**
 * Formats the reasons with the number of nodes for each, in the order of their texts, and then the result of
 * preemption.
 */
export function fitErrorMessage(
  nodeCount: number,
  refusals: ReadonlyMap<string, Pick<FilterRefusal, 'reasons' | 'isOfPod'>>,
  postFilter = '',
): string {
  const counts = new Map<string, number>();
  const common = [...refusals.values()].find(({ isOfPod }) => isOfPod);
  if (common !== undefined) return formatMessage(nodeCount, common.reasons, postFilter);
  for (const { reasons } of refusals.values()) {
    for (const reason of reasons) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  }
  if (nodeCount > refusals.size) counts.set(uncheckedReason, nodeCount - refusals.size);
  const texts = [...counts].map(([reason, count]) => `${count} ${reason}`).sort(compareTexts);
  return formatMessage(nodeCount, texts, postFilter);
}

function formatMessage(nodeCount: number, reasons: readonly string[], postFilter: string): string {
  const reasonText = reasons.length === 0 ? '' : ` ${reasons.join(', ')}.`;
  return `0/${nodeCount} nodes are available:${reasonText}${postFilter === '' ? '' : ` ${postFilter}`}`;
}

/** The most characters of an Event's message. */
const longestMessage = 1024;

/** Shortens a message to the length that an Event allows. */
export function truncateMessage(message: string): string {
  const suffix = ' ...';
  return message.length <= longestMessage ? message : message.slice(0, longestMessage - suffix.length) + suffix;
}
