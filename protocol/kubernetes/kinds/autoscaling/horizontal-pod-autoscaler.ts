/** HorizontalPodAutoscalers. */

import type * as autoscaling from '../../../api-types/autoscaling-v2.ts';
import type { JsonObject } from '../../../json-object.ts';
import { type FieldError, invalid } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, type ObjectParts, textColumn } from '../../tables/column.ts';
import { countOf, fieldsOf, isSet, objectsOf, textOf } from '../../tables/fields.ts';
import { optionalQuantity, requiredQuantity } from '../../tables/quantities.ts';
import { validateNonNegative } from '../../validation/fields.ts';
import { defineKind } from '../define-kind.ts';
import { fillAbsent, fillMissing, mapField } from '../fill-fields.ts';
import { validateAutoscaler, validateVersion } from './autoscaler-validation.ts';
import {
  autoscalingV1,
  defaultMetrics,
  type HorizontalPodAutoscaler,
  withoutRoundTripAnnotations,
} from './autoscaling-v1.ts';

type Behavior = autoscaling.HorizontalPodAutoscalerBehavior;

type ScalingRules = autoscaling.HPAScalingRules;

/** The status of which nothing is known. Kubernetes writes the missing list as null. */
const emptyStatus = {
  currentMetrics: null,
  desiredReplicas: 0,
} as unknown as autoscaling.HorizontalPodAutoscalerStatus;

/** HorizontalPodAutoscalers, which scale a workload by what its pods use. */
export const horizontalPodAutoscalerKind = defineKind<HorizontalPodAutoscaler>('horizontalpodautoscalers.autoscaling', {
  nameRule: dns1123Subdomain,
  defaults: defaultAutoscaler,
  initialStatus: () => emptyStatus,
  prepareStatusUpdate: (autoscaler) => {
    const status = fillMissing(autoscaler.status ?? emptyStatus, emptyStatus);
    return status === autoscaler.status ? autoscaler : { ...autoscaler, status };
  },
  validate: validateAutoscaler,
  validateCreate: ({ spec }) => validateTargetVersion(spec.scaleTargetRef),
  validateUpdate: ({ spec }, old) => {
    const target = spec.scaleTargetRef;
    const oldTarget = old.spec.scaleTargetRef;
    return target?.apiVersion === oldTarget?.apiVersion && target?.kind === oldTarget?.kind
      ? []
      : validateTargetVersion(target);
  },
  validateStatus: ({ status }) =>
    (['currentReplicas', 'desiredReplicas'] as const).flatMap((field) =>
      validateNonNegative(status?.[field] ?? 0, `status.${field}`),
    ),
  versions: { 'autoscaling/v1': autoscalingV1 },
  table: kindTable([
    nameColumn,
    textColumn('Reference', 'What is scaled.', ({ spec }) => {
      const { kind, name } = fieldsOf(spec.scaleTargetRef);
      return `${textOf(kind)}/${textOf(name)}`;
    }),
    textColumn('Targets', 'What is measured, and what it is to come to.', targetsCell),
    textColumn('MinPods', 'How many pods there are at least.', ({ spec }) =>
      isSet(spec.minReplicas) ? `${countOf(spec.minReplicas)}` : '<unset>',
    ),
    textColumn('MaxPods', 'How many pods there are at most.', ({ spec }) => countOf(spec.maxReplicas)),
    textColumn('Replicas', 'How many pods there were when it last looked.', ({ status }) =>
      countOf(status.currentReplicas),
    ),
    ageColumn,
  ]),
  readiness: 'exists',
});

/** How many metrics are shown. */
const maxMetrics = 2;

function targetsCell({ spec, status }: ObjectParts): string {
  const metrics = metricsOf(spec);
  if (metrics.length === 0) return '<none>';
  const found = measuredOf(status);
  const all = metrics.map((metric, i) => metricText(metric, found[i] ?? {}));
  const shown = all.slice(0, maxMetrics).join(', ');
  return all.length > maxMetrics ? `${shown} + ${all.length - maxMetrics} more...` : shown;
}

/** Returns the metrics. The only metric of autoscaling/v1 has fields of its own. */
function metricsOf({ metrics, targetCPUUtilizationPercentage }: JsonObject): JsonObject[] {
  if (!isSet(targetCPUUtilizationPercentage)) return objectsOf(metrics);
  return [
    { type: 'Resource', resource: { name: 'cpu', target: { averageUtilization: targetCPUUtilizationPercentage } } },
  ];
}

function measuredOf({ currentMetrics, currentCPUUtilizationPercentage }: JsonObject): JsonObject[] {
  if (!isSet(currentCPUUtilizationPercentage)) return objectsOf(currentMetrics);
  return [
    { type: 'Resource', resource: { name: 'cpu', current: { averageUtilization: currentCPUUtilizationPercentage } } },
  ];
}

/** The field of each type of metric. */
const fieldOfType = new Map([
  ['External', 'external'],
  ['Pods', 'pods'],
  ['Object', 'object'],
  ['Resource', 'resource'],
  ['ContainerResource', 'containerResource'],
]);

/** Formats a metric with its current value and its target: `cpu: 63%/80%`, `1500m/2 (avg)`. */
function metricText(metric: JsonObject, measured: JsonObject): string {
  const field = fieldOfType.get(textOf(metric.type)) ?? '';
  const targetFields = fieldsOf(metric[field]);
  const target = fieldsOf(targetFields.target);
  const found = isSet(measured[field]) ? fieldsOf(fieldsOf(measured[field]).current) : undefined;
  switch (field) {
    case 'resource':
    case 'containerResource':
      return `${textOf(targetFields.name)}: ${resourceText(target, found)}`;
    case 'pods':
      return `${found === undefined ? unknown : optionalQuantity(found.averageValue)}/${optionalQuantity(target.averageValue)}`;
    case 'object':
    case 'external':
      return valueText(target, found);
    default:
      return '<unknown type>';
  }
}

const unknown = '<unknown>';

function resourceText(target: JsonObject, found: JsonObject | undefined): string {
  if (isSet(target.averageValue)) {
    return `${found === undefined ? unknown : optionalQuantity(found.averageValue)}/${requiredQuantity(target.averageValue)}`;
  }
  const share = (value: unknown, otherwise: string) => (isSet(value) ? `${countOf(value)}%` : otherwise);
  return `${share(found?.averageUtilization, unknown)}/${share(target.averageUtilization, '<auto>')}`;
}

function valueText(target: JsonObject, found: JsonObject | undefined): string {
  if (isSet(target.averageValue)) {
    const average = isSet(found?.averageValue) ? requiredQuantity(found?.averageValue) : unknown;
    return `${average}/${requiredQuantity(target.averageValue)} (avg)`;
  }
  return `${found === undefined ? unknown : optionalQuantity(found.value)}/${optionalQuantity(target.value)}`;
}

function defaultAutoscaler(autoscaler: HorizontalPodAutoscaler): HorizontalPodAutoscaler {
  let spec = fillMissing(autoscaler.spec ?? ({} as HorizontalPodAutoscaler['spec']), { minReplicas: 1 });
  if ((spec.metrics ?? []).length === 0) spec = { ...spec, metrics: defaultMetrics };
  spec = mapField(spec, 'behavior', defaultBehavior);
  const plain = withoutRoundTripAnnotations(autoscaler);
  return spec === plain.spec ? plain : { ...plain, spec };
}

/** The default scale-up rules, which match the behavior of autoscalers before it could be configured. */
const scaleUp: ScalingRules = {
  stabilizationWindowSeconds: 0,
  selectPolicy: 'Max',
  policies: [
    { type: 'Pods', value: 4, periodSeconds: 15 },
    { type: 'Percent', value: 100, periodSeconds: 15 },
  ],
};

/** The default scale-down rules. They have no stabilization window, since a flag of the controller sets it. */
const scaleDown: ScalingRules = {
  selectPolicy: 'Max',
  policies: [{ type: 'Percent', value: 100, periodSeconds: 15 }],
};

function defaultBehavior(behavior: Behavior): Behavior {
  const up = fillAbsent(behavior.scaleUp ?? {}, scaleUp);
  const down = fillAbsent(behavior.scaleDown ?? {}, scaleDown);
  return up === behavior.scaleUp && down === behavior.scaleDown ? behavior : { scaleUp: up, scaleDown: down };
}

/** Validates the version of the scaled object. Only ReplicationControllers have no API group. */
function validateTargetVersion(target: Partial<autoscaling.CrossVersionObjectReference> | undefined): FieldError[] {
  const { apiVersion = '', kind } = target ?? {};
  const path = 'spec.scaleTargetRef.apiVersion';
  const errors = validateVersion(apiVersion, path);
  if (errors.length > 0 || kind === 'ReplicationController' || apiVersion.indexOf('/') > 0) return errors;
  return [invalid(path, apiVersion, 'apiVersion must specify API group')];
}
