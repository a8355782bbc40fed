/** PodDisruptionBudgets. */

import type { Pod, PodDisruptionBudget } from '../../../objects.ts';
import { toRfc3339 } from '../../../time.ts';
import { conditionOf } from '../../conditions.ts';
import { type FieldError, invalid, notSupported } from '../../field-errors.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../selectors/label-selectors.ts';
import { ageColumn, integerColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { countOf, isSet, textOf } from '../../tables/fields.ts';
import { validateConditions } from '../../validation/condition-validation.ts';
import { pathSegmentProblems, validateNonNegative } from '../../validation/fields.ts';
import { validateLabelSelector } from '../../validation/label-selector.ts';
import { validateAtMost100Percent, validateIntOrPercent } from '../../workloads/replicas.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing } from '../fill-fields.ts';

const evictionPolicies = ['AlwaysAllow', 'IfHealthyBudget'];

const emptyBudgetStatus = { currentHealthy: 0, desiredHealthy: 0, disruptionsAllowed: 0, expectedPods: 0 };

/** PodDisruptionBudgets, which limit how many pods may be evicted at once. */
export const podDisruptionBudgetKind = defineKind<PodDisruptionBudget>('poddisruptionbudgets.policy', {
  nameRule: pathSegmentProblems,
  defaults: (budget) => fillMissing(budget, { spec: {} }),
  initialStatus: () => emptyBudgetStatus,
  prepareStatusUpdate: (budget) => {
    const status = fillMissing(budget.status ?? emptyBudgetStatus, emptyBudgetStatus);
    return status === budget.status ? budget : { ...budget, status };
  },
  generationFields: ({ spec }) => spec,
  validate: validateBudget,
  validatesSpecFirst: true,
  validateStatus: ({ status }) => [
    ...validateConditions(status?.conditions ?? [], 'status.conditions'),
    ...(['disruptionsAllowed', 'currentHealthy', 'desiredHealthy', 'expectedPods'] as const).flatMap((field) =>
      validateNonNegative(status?.[field] ?? 0, `status.${field}`),
    ),
  ],
  allowsUnconditionalUpdate: false,
  table: kindTable([
    nameColumn,
    textColumn('Min Available', 'How many pods must stay.', ({ spec }) => boundText(spec.minAvailable)),
    textColumn('Max Unavailable', 'How many pods may be gone.', ({ spec }) => boundText(spec.maxUnavailable)),
    integerColumn('Allowed Disruptions', 'How many pods may be taken away now.', ({ status }) =>
      countOf(status.disruptionsAllowed),
    ),
    ageColumn,
  ]),
  readiness: 'exists',
});

function validateBudget({ spec = {} }: PodDisruptionBudget): FieldError[] {
  const { minAvailable, maxUnavailable, selector, unhealthyPodEvictionPolicy } = spec;
  const errors: FieldError[] = [];
  if (minAvailable !== undefined && maxUnavailable !== undefined) {
    errors.push(invalid('spec', spec, 'minAvailable and maxUnavailable cannot be both set'));
  }
  for (const [field, value] of [
    ['minAvailable', minAvailable],
    ['maxUnavailable', maxUnavailable],
  ] as const) {
    errors.push(...validateIntOrPercent(value, `spec.${field}`), ...validateAtMost100Percent(value, `spec.${field}`));
  }
  errors.push(...validateLabelSelector(selector, 'spec.selector'));
  if (unhealthyPodEvictionPolicy === undefined || evictionPolicies.includes(unhealthyPodEvictionPolicy)) return errors;
  return [...errors, notSupported('spec.unhealthyPodEvictionPolicy', unhealthyPodEvictionPolicy, evictionPolicies)];
}

/** The status of a budget. */
export type BudgetStatus = NonNullable<PodDisruptionBudget['status']> &
  Record<'currentHealthy' | 'desiredHealthy' | 'expectedPods' | 'disruptionsAllowed', number>;

/** Returns the status of a budget. A new budget has none, so it allows no disruption. */
export function budgetStatus({ status = {} }: PodDisruptionBudget): BudgetStatus {
  const { currentHealthy = 0, desiredHealthy = 0, expectedPods = 0, disruptionsAllowed = 0 } = status;
  return { ...status, currentHealthy, desiredHealthy, expectedPods, disruptionsAllowed };
}

/** Returns whether a budget covers a pod. An empty selector covers all pods of the namespace, an absent one none. */
export function isCounted({ metadata, spec }: PodDisruptionBudget, pod: Pod): boolean {
  if (metadata.namespace !== pod.metadata.namespace || spec?.selector === undefined) return false;
  return matchesLabels(selectorFromLabelSelector(spec.selector), pod.metadata.labels);
}

/** Sets the status of a budget and its condition, which says whether and why disruptions are allowed. */
export function withStatus(
  budget: PodDisruptionBudget,
  status: BudgetStatus,
  nowMs: number,
  failure?: string,
): PodDisruptionBudget {
  const type = 'DisruptionAllowed';
  const { conditions = [] } = budget.status ?? {};
  const before = conditionOf(conditions, type);
  const value = status.disruptionsAllowed > 0 ? 'True' : 'False';
  const condition = {
    type,
    status: value,
    observedGeneration: status.observedGeneration ?? 0,
    lastTransitionTime: before?.status === value ? before.lastTransitionTime : toRfc3339(nowMs),
    reason: failure !== undefined ? 'SyncFailed' : value === 'True' ? 'SufficientPods' : 'InsufficientPods',
    message: failure ?? '',
  };
  const others = conditions.filter((one) => one !== before);
  return { ...budget, status: { ...status, conditions: [...others, condition] } };
}

/** Formats a number or a percentage. */
function boundText(bound: unknown): string {
  return isSet(bound) ? textOf(bound) || `${countOf(bound)}` : 'N/A';
}
