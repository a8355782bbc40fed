/** The conditions of a Deployment, and how a new one replaces an old one (`SetDeploymentCondition`). */

import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import type { Deployment } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';

/** The status of a Deployment. */
export type DeploymentStatus = NonNullable<Deployment['status']>;
/** A condition of a Deployment. */
export type Condition = NonNullable<DeploymentStatus['conditions']>[number];

/** Makes a condition with the current time. */
export function conditionAt(
  nowMs: number,
  type: string,
  status: 'True' | 'False' | 'Unknown',
  reason: string,
  message: string,
): Condition {
  const now = toRfc3339(nowMs);
  return { type, status, lastUpdateTime: now, lastTransitionTime: now, reason, message };
}

/** Adds a condition at the end. An existing one with the same status and reason is kept unchanged. */
export function withCondition(conditions: readonly Condition[], next: Condition): readonly Condition[] {
  const before = conditionOf(conditions, next.type);
  return before?.status === next.status && before.reason === next.reason
    ? conditions
    : withRenewedCondition(conditions, next);
}

/**
 * Adds a condition at the end, even if only its update time changes. The transition time is kept if the status is the
 * same.
 */
export function withRenewedCondition(conditions: readonly Condition[], next: Condition): readonly Condition[] {
  const { status, lastTransitionTime } = conditionOf(conditions, next.type) ?? {};
  const isSame = status === next.status && lastTransitionTime !== undefined;
  return [...withoutCondition(conditions, next.type), isSame ? { ...next, lastTransitionTime } : next];
}

/** Removes the condition of a type. */
export function withoutCondition(conditions: readonly Condition[], type: string): readonly Condition[] {
  return conditionOf(conditions, type) === undefined ? conditions : conditions.filter((one) => one.type !== type);
}
