/** The limits on an autoscaler's speed: its recent proposals, its recent changes, and its policies (`behavior`). */

import type * as autoscaling from '../../../../protocol/api-types/autoscaling-v2.ts';

/** A number with its time, in ms on the monotonic clock. */
export interface TimestampedValue {
  readonly count: number;
  readonly atMs: number;
}

/** The recent proposals and changes of an autoscaler. */
export interface AutoscalerHistory {
  /** The proposed numbers of replicas. */
  proposals: readonly TimestampedValue[];
  /** The numbers of replicas that were added, and removed. */
  growth: readonly TimestampedValue[];
  shrinkage: readonly TimestampedValue[];
}

/** The decided number of replicas, and the reasons for the conditions. */
export interface ScaleDecision {
  readonly replicas: number;
  readonly able: ConditionReason;
  readonly limited: ConditionReason & { readonly isLimited: boolean };
}

/** The reason and message of a condition. */
export interface ConditionReason {
  readonly reason: string;
  readonly message: string;
}

type Rules = autoscaling.HPAScalingRules;

/** The limits of an autoscaler: the range of replicas, and the rules for scaling up and down. */
export interface ScalingLimits {
  readonly min: number;
  readonly max: number;
  /** Undefined without a `behavior`. Then the number can at most double, or grow to four. */
  readonly up: Rules | undefined;
  readonly down: Rules;
}

/** Returns the limits from a spec. `downMs` is `--horizontal-pod-autoscaler-downscale-stabilization`. */
export function limitsOf(spec: autoscaling.HorizontalPodAutoscalerSpec, downMs: number): ScalingLimits {
  const { scaleUp, scaleDown } = spec.behavior ?? {};
  const stabilizationWindowSeconds = scaleDown?.stabilizationWindowSeconds ?? downMs / 1000;
  const atOnce = { policies: [{ type: 'Percent', value: 100, periodSeconds: 15 }] };
  return {
    min: spec.minReplicas ?? 1,
    max: spec.maxReplicas,
    up: scaleUp,
    down: { ...atOnce, ...scaleDown, stabilizationWindowSeconds },
  };
}

/** Decides the number of replicas from the current and the proposed number, and records the proposal. */
export function decideReplicas(
  past: AutoscalerHistory,
  limits: ScalingLimits,
  current: number,
  proposed: number,
  nowMs: number,
): ScaleDecision {
  const stable = stabilize(past, limits, current, proposed, nowMs);
  const { replicas, reason, message } = limitReplicas(past, limits, current, stable.replicas, nowMs);
  return {
    replicas,
    able: { reason: stable.reason, message: stable.message },
    limited: { reason, message, isLimited: replicas !== stable.replicas },
  };
}

/**
 * Applies the recent proposals: the number grows to at least the lowest one in the window for scaling up, and then
 * shrinks to at most the highest one in the window for scaling down. Without a `behavior`, the highest one counts in
 * both directions.
 */
function stabilize(
  past: AutoscalerHistory,
  { up, down }: ScalingLimits,
  current: number,
  proposed: number,
  nowMs: number,
) {
  const upSinceMs = nowMs - (up?.stabilizationWindowSeconds ?? 0) * 1000;
  const downSinceMs = nowMs - (down.stabilizationWindowSeconds ?? 0) * 1000;
  const since = (sinceMs: number) => past.proposals.filter(({ atMs }) => atMs > sinceMs).map(({ count }) => count);
  const highest = Math.max(proposed, ...since(downSinceMs));
  const lowest = up === undefined ? highest : Math.min(proposed, ...since(upSinceMs));
  const replicas = Math.min(Math.max(current, lowest), highest);
  const isOld = ({ atMs }: TimestampedValue) => atMs < Math.min(upSinceMs, downSinceMs);
  past.proposals = replaceOld(past.proposals, { count: proposed, atMs: nowMs }, isOld);
  if (replicas === proposed) {
    return { replicas, reason: 'ReadyForNewScale', message: 'recommended size matches current size' };
  }
  const [reason, words] =
    up !== undefined && proposed >= current
      ? ['ScaleUpStabilized', 'lower than current one, applying the lowest recent recommendation']
      : ['ScaleDownStabilized', 'higher than current one, applying the highest recent recommendation'];
  return { replicas, reason, message: `recent recommendations were ${words}` };
}

/** Puts a value in the place of the last old one. The others remain, and count again if a window becomes longer. */
function replaceOld(
  values: readonly TimestampedValue[],
  next: TimestampedValue,
  isOld: (value: TimestampedValue) => boolean,
): readonly TimestampedValue[] {
  const place = values.findLastIndex(isOld);
  return place === -1 ? [...values, next] : values.with(place, next);
}

function limitReplicas(
  past: AutoscalerHistory,
  limits: ScalingLimits,
  current: number,
  desired: number,
  nowMs: number,
) {
  const count = 'the desired replica count is';
  if (desired > current) {
    const fastest = Math.max(current, fastestUp(past, limits.up, current, nowMs));
    const most = Math.min(limits.max, fastest);
    if (desired > most) {
      return limits.max > fastest
        ? { replicas: most, reason: 'ScaleUpLimit', message: `${count} increasing faster than the maximum scale rate` }
        : { replicas: most, reason: 'TooManyReplicas', message: `${count} more than the maximum replica count` };
    }
  } else if (desired < current) {
    const fastest = Math.min(current, fastestDown(past, limits.down, current, nowMs));
    const least = Math.max(limits.min, fastest);
    if (desired < least) {
      return limits.min < fastest
        ? {
            replicas: least,
            reason: 'ScaleDownLimit',
            message: `${count} decreasing faster than the maximum scale rate`,
          }
        : { replicas: least, reason: 'TooFewReplicas', message: `${count} less than the minimum replica count` };
    }
  }
  const message = 'the desired count is within the acceptable range';
  return { replicas: desired, reason: 'DesiredWithinRange', message };
}

/** Returns how many replicas there were at the start of a period, without the autoscaler's changes since then. */
function replicasBefore({ growth, shrinkage }: AutoscalerHistory, current: number, sinceMs: number): number {
  const sum = (changes: readonly TimestampedValue[]) =>
    changes.reduce((total, { count, atMs }) => (atMs > sinceMs ? total + count : total), 0);
  return current - sum(growth) + sum(shrinkage);
}

/** Returns the most replicas that the policies allow now. */
function fastestUp(past: AutoscalerHistory, rules: Rules | undefined, current: number, nowMs: number): number {
  if (rules === undefined) return Math.max(2 * current, 4);
  const { policies = [], selectPolicy } = rules;
  if (selectPolicy === 'Disabled') return current;
  const allowed = policies.map(({ type, value, periodSeconds }) => {
    const before = replicasBefore(past, current, nowMs - periodSeconds * 1000);
    // The result is rounded up, because otherwise a single replica could never become two.
    return type === 'Pods' ? before + value : Math.ceil(before * (1 + value / 100));
  });
  return selectPolicy === 'Min' ? Math.min(...allowed) : Math.max(...allowed);
}

/** Returns the fewest replicas that the policies allow now. */
function fastestDown(past: AutoscalerHistory, rules: Rules, current: number, nowMs: number): number {
  const { policies = [], selectPolicy } = rules;
  if (selectPolicy === 'Disabled') return current;
  const allowed = policies.map(({ type, value, periodSeconds }) => {
    const before = replicasBefore(past, current, nowMs - periodSeconds * 1000);
    return type === 'Pods' ? before - value : Math.trunc(before * (1 - value / 100));
  });
  return selectPolicy === 'Min' ? Math.max(...allowed) : Math.min(...allowed);
}

/** Records a change of the number of replicas for the policies of a `behavior`. */
export function recordReplicaChange(
  past: AutoscalerHistory,
  { up, down }: ScalingLimits,
  by: number,
  nowMs: number,
): void {
  if (up === undefined) return;
  const { policies = [] } = by > 0 ? up : down;
  const longestMs = Math.max(...policies.map((one) => one.periodSeconds)) * 1000;
  const change = { count: Math.abs(by), atMs: nowMs };
  const isOld = ({ atMs }: TimestampedValue) => atMs < nowMs - longestMs;
  if (by > 0) past.growth = replaceOld(past.growth, change, isOld);
  else past.shrinkage = replaceOld(past.shrinkage, change, isOld);
}
