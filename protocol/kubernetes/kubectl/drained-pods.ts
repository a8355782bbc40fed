/** Which pods a drain takes from a node, and which stand in its way. */

import { appendTo } from '../../multimap.ts';
import type { Pod } from '../../objects.ts';
import { fromRfc3339 } from '../../time.ts';
import { isMirror } from '../kinds/core/pod/pod-facts.ts';
import { controllerOf, objectKey } from '../meta.ts';

/** The flags of `drain` that decide about pods. */
export interface DrainRules {
  readonly force: boolean;
  readonly ignoresDaemonSets: boolean;
  readonly deletesLocalData: boolean;
  /** Leaves pods alone that are being deleted for longer; 0 for none. */
  readonly skipAfterMs: number;
}

/** What happens to a pod. An `error` stops the drain of the node. */
export interface PodVerdict {
  readonly isTaken: boolean;
  readonly warning?: string;
  readonly error?: string;
}

const taken: PodVerdict = { isTaken: true };
const left: PodVerdict = { isTaken: false };

/**
 * Decides about a pod. `missingDaemonSet` has the message of the API server if the DaemonSet that owns the pod is gone.
 */
export function judgePod(pod: Pod, rules: DrainRules, nowMs: number, missingDaemonSet?: string): PodVerdict {
  if (isSkipped(pod, rules, nowMs)) return left;
  const hasEnded = pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed';
  const owner = controllerOf(pod);
  if (owner?.kind === 'DaemonSet' && !hasEnded) {
    if (missingDaemonSet === undefined)
      return rules.ignoresDaemonSets
        ? { isTaken: false, warning: 'ignoring DaemonSet-managed Pods' }
        : { isTaken: false, error: 'DaemonSet-managed Pods (use --ignore-daemonsets to ignore)' };
    if (!rules.force) return { isTaken: false, error: missingDaemonSet };
  }
  if (isMirror(pod)) return left;
  if (hasEnded) return taken;
  if (!rules.deletesLocalData && pod.spec.volumes?.some(({ emptyDir }) => emptyDir !== undefined))
    return { isTaken: false, error: 'Pods with local storage (use --delete-emptydir-data to override)' };
  if (owner !== undefined) return taken;
  return rules.force
    ? { isTaken: true, warning: 'deleting Pods that declare no controller' }
    : { isTaken: false, error: 'cannot delete Pods that declare no controller (use --force to override)' };
}

/** Returns whether a pod is being deleted for so long that nobody waits for it. */
export function isSkipped({ metadata }: Pod, { skipAfterMs }: DrainRules, nowMs: number): boolean {
  const { deletionTimestamp } = metadata;
  return skipAfterMs > 0 && deletionTimestamp !== undefined && nowMs - fromRfc3339(deletionTimestamp) > skipAfterMs;
}

/** A pod with the decision about it. */
export type JudgedPod = PodVerdict & { readonly pod: Pod };

/** Returns the errors that stop the drain of a node. */
export function drainRefusals(pods: readonly JudgedPod[]): string[] {
  return groupByMessage(pods, 'error').map((text) => `cannot delete ${text}`);
}

/** Joins the pods with the same warning or error: `MESSAGE: shop/a, shop/b`. */
export function groupByMessage(pods: readonly JudgedPod[], kind: 'warning' | 'error'): string[] {
  const groups = new Map<string, string[]>();
  for (const one of pods) {
    const message = one[kind];
    if (message !== undefined) appendTo(groups, message, objectKey(one.pod));
  }
  return [...groups].map(([message, names]) => `${message}: ${names.join(', ')}`);
}
