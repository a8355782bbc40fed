/** DaemonSets. */

import type * as apps from '../../../api-types/apps-v1.ts';
import { deepEqual } from '../../../deep-equal.ts';
import type { DaemonSet } from '../../../objects.ts';
import { type FieldError, invalid, notSupported, required } from '../../field-errors.ts';
import { withMeta } from '../../meta.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, integerColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { countOf, fieldsOf } from '../../tables/fields.ts';
import { formatLabels } from '../../tables/labels.ts';
import { validateNonNegative } from '../../validation/fields.ts';
import { containersColumn, selectorColumn } from '../../workloads/columns.ts';
import {
  fillCounts,
  isZeroOrZeroPercent,
  parseLabelSelector,
  validateAtMost100Percent,
  validateCollisions,
  validateCounts,
  validateImmutableSelector,
  validateIntOrPercent,
  validateLastingTemplate,
  validateOwnSelector,
} from '../../workloads/replicas.ts';
import { defaultTemplate } from '../core/pod/pod-defaults.ts';
import { warnOfTemplate } from '../core/pod/pod-warnings.ts';
import { defineKind, type Readiness } from '../define-kind.ts';
import { fillMissing, mapField } from '../fill-fields.ts';

const daemonCounts = [
  'currentNumberScheduled',
  'numberMisscheduled',
  'desiredNumberScheduled',
  'numberReady',
  'observedGeneration',
  'updatedNumberScheduled',
  'numberAvailable',
  'numberUnavailable',
  'collisionCount',
];

const firstDaemonCounts = {
  currentNumberScheduled: 0,
  desiredNumberScheduled: 0,
  numberMisscheduled: 0,
  numberReady: 0,
};

/** DaemonSets, which run one pod on every node. */
export const daemonSetKind = defineKind<DaemonSet>('daemonsets.apps', {
  nameRule: dns1123Subdomain,
  defaults: defaultDaemonSet,
  initialStatus: () => ({ ...firstDaemonCounts }),
  generationFields: ({ spec }) => spec,
  prepareCreate: (set) => withTemplateGeneration(set, 1),
  prepareUpdate: (set, old) => {
    const generation = templateGenerationOf(old);
    return withTemplateGeneration(set, deepEqual(set.spec.template, old.spec.template) ? generation : generation + 1);
  },
  prepareStatusUpdate: (set, old) =>
    withTemplateGeneration(fillCounts(set, firstDaemonCounts), templateGenerationOf(old)),
  validate: validateDaemonSet,
  warnings: warnOfTemplate('spec.template', ({ spec }) => spec.template),
  validateUpdate: ({ spec }, old) => validateImmutableSelector(spec.selector, old.spec.selector),
  validateStatus: ({ status }, old) => [
    ...validateCounts({ ...status }, daemonCounts, []),
    ...validateCollisions(status?.collisionCount, old.status?.collisionCount),
  ],
  table: kindTable([
    nameColumn,
    integerColumn('Desired', 'How many nodes are to run the pod.', ({ status }) =>
      countOf(status.desiredNumberScheduled),
    ),
    integerColumn('Current', 'How many of these nodes run it.', ({ status }) => countOf(status.currentNumberScheduled)),
    integerColumn('Ready', 'On how many of these nodes it is ready.', ({ status }) => countOf(status.numberReady)),
    integerColumn('Up-to-date', 'How many nodes run it by the latest template.', ({ status }) =>
      countOf(status.updatedNumberScheduled),
    ),
    integerColumn('Available', 'On how many nodes it has been ready for long enough.', ({ status }) =>
      countOf(status.numberAvailable),
    ),
    textColumn('Node Selector', 'Which nodes are meant, by their labels.', ({ spec }) =>
      formatLabels(fieldsOf(fieldsOf(spec.template).spec).nodeSelector),
    ),
    ageColumn,
    ...containersColumn,
    selectorColumn,
  ]),
  readiness: checkDaemons,
});

/** The annotation that counts the changes of the template. It was a field in v1beta1. */
export const templateGeneration = 'deprecated.daemonset.template.generation';

function templateGenerationOf({ metadata }: DaemonSet): number {
  return Number(metadata.annotations?.[templateGeneration] ?? 1);
}

function withTemplateGeneration(set: DaemonSet, generation: number): DaemonSet {
  const { annotations } = set.metadata;
  if (annotations?.[templateGeneration] === String(generation)) return set;
  return withMeta(set, { annotations: { ...annotations, [templateGeneration]: String(generation) } });
}

function defaultDaemonSet(set: DaemonSet): DaemonSet {
  let spec = fillMissing(set.spec ?? {}, { template: {}, updateStrategy: {}, revisionHistoryLimit: 10 });
  spec = mapField(spec, 'updateStrategy', (strategy) => {
    const typed = fillMissing(strategy, { type: 'RollingUpdate' });
    if (typed.type !== 'RollingUpdate') {
      return mapField(typed, 'rollingUpdate', (rolling) => fillMissing(rolling, { maxUnavailable: 0, maxSurge: 0 }));
    }
    const rolling = fillMissing(typed.rollingUpdate ?? {}, { maxUnavailable: 1, maxSurge: 0 });
    return rolling === typed.rollingUpdate ? typed : { ...typed, rollingUpdate: rolling };
  });
  spec = mapField(spec, 'template', defaultTemplate);
  return spec === set.spec ? set : { ...set, spec };
}

function validateDaemonSet({ spec }: DaemonSet): FieldError[] {
  const { selector } = spec;
  const errors = selector === undefined ? [] : validateOwnSelector(selector, 'empty selector is invalid for daemonset');
  errors.push(...validateLastingTemplate(spec.template, parseLabelSelector(selector), 'DaemonSet'));
  errors.push(...validateNonNegative(spec.minReadySeconds ?? 0, 'spec.minReadySeconds'));
  const { type = '', rollingUpdate } = spec.updateStrategy ?? {};
  if (type === 'RollingUpdate') {
    if (rollingUpdate === undefined) errors.push(required('spec.updateStrategy.rollingUpdate'));
    else errors.push(...validateDaemonRolling(rollingUpdate));
  } else if (type !== 'OnDelete') {
    errors.push(notSupported('spec.updateStrategy', { type, rollingUpdate }, ['RollingUpdate', 'OnDelete']));
  }
  return [...errors, ...validateNonNegative(spec.revisionHistoryLimit ?? 0, 'spec.revisionHistoryLimit')];
}

function validateDaemonRolling({ maxUnavailable, maxSurge }: apps.RollingUpdateDaemonSet): FieldError[] {
  const path = 'spec.updateStrategy.rollingUpdate';
  const errors: FieldError[] = [];
  for (const [field, value] of [
    ['maxUnavailable', maxUnavailable],
    ['maxSurge', maxSurge],
  ] as const) {
    errors.push(
      ...validateIntOrPercent(value, `${path}.${field}`),
      ...validateAtMost100Percent(value, `${path}.${field}`),
    );
  }
  if (!isZeroOrZeroPercent(maxUnavailable) && !isZeroOrZeroPercent(maxSurge)) {
    errors.push(invalid(`${path}.maxSurge`, maxSurge ?? 0, 'may not be set when maxUnavailable is non-zero'));
  }
  if (!isZeroOrZeroPercent(maxUnavailable) || !isZeroOrZeroPercent(maxSurge)) return errors;
  return [...errors, required(`${path}.maxUnavailable`, 'cannot be 0 when maxSurge is 0')];
}

/** A DaemonSet is ready when every node that should run a pod has an available one with the newest template. */
function checkDaemons({ spec, status, metadata }: DaemonSet): Readiness {
  const { desiredNumberScheduled = 0, numberAvailable = 0, updatedNumberScheduled = 0 } = status ?? {};
  const isSeen = (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);
  const isNew = spec.updateStrategy?.type === 'OnDelete' || updatedNumberScheduled === desiredNumberScheduled;
  const holds = isSeen && isNew && numberAvailable === desiredNumberScheduled;
  return { holds, seen: `is available on ${numberAvailable} of ${desiredNumberScheduled} nodes` };
}
