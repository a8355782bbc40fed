/** Deployments. */

import type * as apps from '../../../api-types/apps-v1.ts';
import type { Deployment } from '../../../objects.ts';
import { type FieldError, forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { withMeta } from '../../meta.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, textColumn, wideColumn } from '../../tables/column.ts';
import { countOf } from '../../tables/fields.ts';
import { selectorText } from '../../tables/labels.ts';
import { validateNonNegative } from '../../validation/fields.ts';
import { containersColumn, readyOfDesired, selectedPods } from '../../workloads/columns.ts';
import {
  checkRollout,
  type IntOrPercent,
  isZeroOrZeroPercent,
  replicaCounts,
  validateAtMost100Percent,
  validateCollisions,
  validateCounts,
  validateImmutableSelector,
  validateIntOrPercent,
  validateReplicatedTemplate,
} from '../../workloads/replicas.ts';
import { defaultTemplate } from '../core/pod/pod-defaults.ts';
import { warnOfNameAndTemplate } from '../core/pod/pod-warnings.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, mapField } from '../fill-fields.ts';

/**
 * Deployments. A change of annotations increments the generation too, since they are copied to the
 * ReplicaSets.
 */
export const deploymentKind = defineKind<Deployment>('deployments.apps', {
  nameRule: dns1123Subdomain,
  defaults: defaultDeployment,
  initialStatus: () => ({}),
  generationFields: ({ spec, metadata }) => ({ spec, annotations: metadata.annotations }),
  validate: validateDeployment,
  warnings: warnOfNameAndTemplate('spec.template', ({ spec }) => spec.template),
  validateUpdate: ({ spec }, old) => validateImmutableSelector(spec.selector, old.spec.selector),
  // The labels stay too, unlike those of other kinds.
  prepareStatusUpdate: (deployment, { metadata: { labels } }) =>
    deployment.metadata.labels === labels ? deployment : withMeta(deployment, { labels }),
  validateStatus: ({ status }, old) => [
    ...validateCounts(
      { ...status },
      [...replicaCounts, 'updatedReplicas', 'unavailableReplicas', 'terminatingReplicas', 'collisionCount'],
      ['updatedReplicas', 'readyReplicas', 'availableReplicas'],
    ),
    ...validateCollisions(status?.collisionCount, old.status?.collisionCount),
  ],
  table: kindTable([
    nameColumn,
    readyOfDesired,
    textColumn('Up-to-date', 'How many pods are of the latest template.', ({ status }) =>
      countOf(status.updatedReplicas),
    ),
    textColumn('Available', 'How many pods have been ready for long enough.', ({ status }) =>
      countOf(status.availableReplicas),
    ),
    ageColumn,
    ...containersColumn,
    wideColumn(textColumn('Selector', selectedPods, ({ spec }) => selectorText(spec.selector, '<invalid>'))),
  ]),
  readiness: (deployment) => checkRollout(deployment, deployment.spec.replicas ?? 1),
});

function defaultDeployment(deployment: Deployment): Deployment {
  let spec = fillMissing(deployment.spec ?? {}, {
    replicas: 1,
    template: {},
    strategy: {},
    revisionHistoryLimit: 10,
    progressDeadlineSeconds: 600,
  });
  spec = mapField(spec, 'strategy', (strategy) => {
    const typed = fillMissing(strategy, { type: 'RollingUpdate' });
    if (typed.type !== 'RollingUpdate') return typed;
    const rolling = fillMissing(typed.rollingUpdate ?? {}, { maxUnavailable: '25%', maxSurge: '25%' });
    return rolling === typed.rollingUpdate ? typed : { ...typed, rollingUpdate: rolling };
  });
  spec = mapField(spec, 'template', defaultTemplate);
  return spec === deployment.spec ? deployment : { ...deployment, spec };
}

function validateDeployment({ spec }: Deployment): FieldError[] {
  const errors = validateNonNegative(spec.replicas ?? 0, 'spec.replicas');
  errors.push(...validateReplicatedTemplate(spec));
  errors.push(...validateDeploymentStrategy(spec.strategy ?? {}));
  const ready = spec.minReadySeconds ?? 0;
  errors.push(...validateNonNegative(ready, 'spec.minReadySeconds'));
  errors.push(...validateNonNegative(spec.revisionHistoryLimit ?? 0, 'spec.revisionHistoryLimit'));
  const deadline = spec.progressDeadlineSeconds;
  if (deadline === undefined) return errors;
  errors.push(...validateNonNegative(deadline, 'spec.progressDeadlineSeconds'));
  if (deadline > ready) return errors;
  return [...errors, invalid('spec.progressDeadlineSeconds', deadline, 'must be greater than minReadySeconds')];
}

function validateDeploymentStrategy({ type = '', rollingUpdate }: apps.DeploymentStrategy): FieldError[] {
  if (type === 'Recreate') {
    const detail = "may not be specified when strategy `type` is 'Recreate'";
    return rollingUpdate === undefined ? [] : [forbidden('spec.strategy.rollingUpdate', detail)];
  }
  if (type !== 'RollingUpdate') {
    return [notSupported('spec.strategy', { type, rollingUpdate }, ['Recreate', 'RollingUpdate'])];
  }
  if (rollingUpdate === undefined) {
    return [required('spec.strategy.rollingUpdate', 'this should be defaulted and never be nil')];
  }
  return validateRolling(rollingUpdate, 'spec.strategy.rollingUpdate', 'may not be 0 when `maxSurge` is 0');
}

function validateRolling(
  rolling: { maxUnavailable?: IntOrPercent; maxSurge?: IntOrPercent },
  path: string,
  none: string,
): FieldError[] {
  const { maxUnavailable, maxSurge } = rolling;
  const errors = [
    ...validateIntOrPercent(maxUnavailable, `${path}.maxUnavailable`),
    ...validateIntOrPercent(maxSurge, `${path}.maxSurge`),
  ];
  if (isZeroOrZeroPercent(maxUnavailable) && isZeroOrZeroPercent(maxSurge)) {
    errors.push(invalid(`${path}.maxUnavailable`, maxUnavailable ?? 0, none));
  }
  return [...errors, ...validateAtMost100Percent(maxUnavailable, `${path}.maxUnavailable`)];
}
