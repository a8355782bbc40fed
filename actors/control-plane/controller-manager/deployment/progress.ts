/** The progress of a rollout, as the `Progressing` and `ReplicaFailure` conditions report it (`progress.go`). */

import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import type { Deployment, ReplicaSet } from '../../../../protocol/objects.ts';
import { fromRfc3339 } from '../../../../protocol/time.ts';
import {
  type Condition,
  conditionAt,
  type DeploymentStatus,
  withCondition,
  withoutCondition,
  withRenewedCondition,
} from './conditions.ts';
import { isComplete, type Rollout, setsOf } from './status.ts';

const progressing = 'Progressing';
const replicaFailure = 'ReplicaFailure';
/** The value that disables the deadline, which is Go's `math.MaxInt32`. */
const noDeadline = 2_147_483_647;

/** Returns whether the Deployment has a progress deadline. */
export function hasDeadline({ spec }: Deployment): boolean {
  return spec.progressDeadlineSeconds !== undefined && spec.progressDeadlineSeconds !== noDeadline;
}

/**
 * Records that a rollout was paused or resumed, so that a pause does not count as missing progress
 * (`checkPausedConditions`).
 */
export function checkPausedConditions(
  deployment: Deployment,
  conditions: readonly Condition[],
  nowMs: number,
): readonly Condition[] {
  const reason = conditionOf(conditions, progressing)?.reason;
  // A pause must not hide that the deadline was exceeded.
  if (!hasDeadline(deployment) || reason === 'ProgressDeadlineExceeded') return conditions;
  const wasPaused = reason === 'DeploymentPaused';
  if ((deployment.spec.paused === true) === wasPaused) return conditions;
  return withCondition(
    conditions,
    wasPaused
      ? conditionAt(nowMs, progressing, 'Unknown', 'DeploymentResumed', 'Deployment is resumed')
      : conditionAt(nowMs, progressing, 'Unknown', 'DeploymentPaused', 'Deployment is paused'),
  );
}

/** Adds the condition that the new ReplicaSet was created. */
export function withCreatedCondition(
  { deployment, fresh }: Rollout,
  conditions: readonly Condition[],
  nowMs: number,
): readonly Condition[] {
  if (!hasDeadline(deployment)) return conditions;
  const message = `Created new replica set "${fresh?.metadata.name}"`;
  return withCondition(conditions, conditionAt(nowMs, progressing, 'True', 'NewReplicaSetCreated', message));
}

/** Adds the condition that the new ReplicaSet could not be created. */
export function withCreateErrorCondition(
  deployment: Deployment,
  conditions: readonly Condition[],
  message: string,
  nowMs: number,
): readonly Condition[] {
  if (!hasDeadline(deployment)) return conditions;
  return withCondition(conditions, conditionAt(nowMs, progressing, 'False', 'ReplicaSetCreateError', message));
}

/** Adds the condition that the new ReplicaSet already existed, unless a `Progressing` condition exists. */
export function withFoundCondition(
  { deployment, fresh }: Rollout,
  conditions: readonly Condition[],
  nowMs: number,
): readonly Condition[] {
  if (fresh === undefined || !hasDeadline(deployment) || conditionOf(conditions, progressing) !== undefined) {
    return conditions;
  }
  const message = `Found new replica set "${fresh.metadata.name}"`;
  return withCondition(conditions, conditionAt(nowMs, progressing, 'True', 'FoundNewReplicaSet', message));
}

/** Returns the conditions of a rollout after a new status was counted (`syncRolloutStatus`). */
export function progressConditions(rollout: Rollout, next: DeploymentStatus, nowMs: number): Condition[] {
  const conditions = updateProgressing(rollout, next, nowMs);
  const failed = replicaFailureOf(rollout);
  return [...(failed === undefined ? withoutCondition(conditions, replicaFailure) : withCondition(conditions, failed))];
}

function updateProgressing(rollout: Rollout, next: DeploymentStatus, nowMs: number): readonly Condition[] {
  const { deployment, fresh } = rollout;
  const { conditions = [] } = next;
  if (!hasDeadline(deployment)) return withoutCondition(conditions, progressing);
  const current = conditionOf(conditions, progressing);
  const wasComplete = current?.reason === 'NewReplicaSetAvailable';
  // A complete rollout stays complete, whatever happens to its pods, until there are pods of another template.
  if (wasComplete && next.replicas === next.updatedReplicas) return conditions;
  const subject =
    fresh === undefined ? `Deployment "${deployment.metadata.name}"` : `ReplicaSet "${fresh.metadata.name}"`;
  const progressCondition = (status: 'True' | 'False', reason: string, message: string) =>
    conditionAt(nowMs, progressing, status, reason, `${subject} ${message}`);
  if (isComplete(deployment, next)) {
    return withCondition(
      conditions,
      progressCondition('True', 'NewReplicaSetAvailable', 'has successfully progressed.'),
    );
  }
  // The deadline starts again after each progress.
  if (hasProgressed(deployment.status ?? {}, next)) {
    return withRenewedCondition(conditions, progressCondition('True', 'ReplicaSetUpdated', 'is progressing.'));
  }
  if (current === undefined || wasComplete || nowMs <= deadlineMs(deployment, current)) return conditions;
  return withCondition(
    conditions,
    progressCondition('False', 'ProgressDeadlineExceeded', 'has timed out progressing.'),
  );
}

function hasProgressed(before: DeploymentStatus, now: DeploymentStatus): boolean {
  const more = (field: 'updatedReplicas' | 'readyReplicas' | 'availableReplicas') =>
    (now[field] ?? 0) > (before[field] ?? 0);
  const old = (status: DeploymentStatus) => (status.replicas ?? 0) - (status.updatedReplicas ?? 0);
  return more('updatedReplicas') || more('readyReplicas') || more('availableReplicas') || old(now) < old(before);
}

function deadlineMs({ spec }: Deployment, { lastUpdateTime = '' }: Condition): number {
  return fromRfc3339(lastUpdateTime) + (spec.progressDeadlineSeconds ?? 0) * 1000;
}

/**
 * Returns why pods could not be created or deleted. The condition of the new ReplicaSet comes before those of others.
 */
function replicaFailureOf(rollout: Rollout): Condition | undefined {
  const sets = rollout.fresh === undefined ? rollout.old : [rollout.fresh, ...setsOf(rollout)];
  const found = sets.map(findReplicaFailure).find((condition) => condition !== undefined);
  if (found === undefined) return undefined;
  const { lastTransitionTime } = found;
  return { ...found, ...(lastTransitionTime !== undefined && { lastUpdateTime: lastTransitionTime }) };
}

function findReplicaFailure({ status }: ReplicaSet) {
  return conditionOf(status?.conditions, replicaFailure);
}

/**
 * Returns the ms until the progress must be checked again, or undefined if there is no deadline
 * (`requeueStuckDeployment`).
 */
export function untilDeadlineMs(deployment: Deployment, status: DeploymentStatus, nowMs: number): number | undefined {
  const current = conditionOf(status.conditions, progressing);
  if (current === undefined || !hasDeadline(deployment)) return undefined;
  // The deadline no longer matters for a rollout that is complete or has exceeded it.
  const isDecided = current.reason === 'NewReplicaSetAvailable' || current.reason === 'ProgressDeadlineExceeded';
  if (isDecided || isComplete(deployment, status)) return undefined;
  // One second is added because timestamps are in whole seconds.
  return Math.max(0, deadlineMs(deployment, current) - nowMs) + 1000;
}
