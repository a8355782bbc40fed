/** The validation of HorizontalPodAutoscalers. */

import type * as autoscaling from '../../../api-types/autoscaling-v2.ts';
import { type FieldError, forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1123Label } from '../../names.ts';
import { compareQuantities, parseQuantity } from '../../quantity.ts';
import { nameErrors, pathSegmentProblems } from '../../validation/fields.ts';
import { validateContainerResourceName } from '../../validation/resource-validation.ts';
import type { HorizontalPodAutoscaler } from './autoscaling-v1.ts';

type ScalingRules = autoscaling.HPAScalingRules;

type Target = Partial<autoscaling.MetricTarget>;

export function validateAutoscaler({ spec }: HorizontalPodAutoscaler): FieldError[] {
  const { minReplicas, maxReplicas = 0 } = spec;
  const errors: FieldError[] = [];
  if (minReplicas !== undefined && minReplicas < 1) {
    errors.push(invalid('spec.minReplicas', minReplicas, 'must be greater than or equal to 1'));
  }
  if (maxReplicas === 0) errors.push(required('spec.maxReplicas', 'must be set and greater than 0'));
  if (maxReplicas < 0) errors.push(invalid('spec.maxReplicas', maxReplicas, 'must be greater than or equal to 1'));
  if (minReplicas !== undefined && maxReplicas < minReplicas) {
    errors.push(invalid('spec.maxReplicas', maxReplicas, 'must be greater than or equal to `minReplicas`'));
  }
  errors.push(...validateReference(spec.scaleTargetRef, 'spec.scaleTargetRef'));
  errors.push(...(spec.metrics ?? []).flatMap((metric, i) => validateMetric(metric, `spec.metrics[${i}]`)));
  if (minReplicas === 0 && !(spec.metrics ?? []).some(({ type }) => type === 'Object' || type === 'External')) {
    const detail = 'must specify at least one Object or External metric to support scaling to zero replicas';
    errors.push(forbidden('spec.metrics', detail));
  }
  return [
    ...errors,
    ...validateRules(spec.behavior?.scaleUp, 'spec.behavior.scaleUp'),
    ...validateRules(spec.behavior?.scaleDown, 'spec.behavior.scaleDown'),
  ];
}

function validateReference(
  reference: Partial<autoscaling.CrossVersionObjectReference> | undefined,
  path: string,
): FieldError[] {
  return (['kind', 'name'] as const).flatMap((field) => {
    const text = reference?.[field] ?? '';
    return text === '' ? [required(`${path}.${field}`)] : nameErrors(pathSegmentProblems, text, `${path}.${field}`);
  });
}

export function validateVersion(apiVersion: string, path: string): FieldError[] {
  if (apiVersion.split('/').length <= 2) return [];
  return [invalid(path, apiVersion, `unexpected GroupVersion string: ${apiVersion}`)];
}

/** The field and the validation of each metric type, in the order in which Kubernetes checks them. */
const sources = {
  object: ['Object', validateObject],
  external: ['External', validateExternal],
  pods: ['Pods', validatePods],
  resource: ['Resource', validateResource],
  containerResource: ['ContainerResource', validateContainerResource],
} as const;

const sourceTypes = ['ContainerResource', 'External', 'Object', 'Pods', 'Resource'];

function validateMetric(metric: Partial<autoscaling.MetricSpec>, path: string): FieldError[] {
  const { type = '' } = metric;
  const errors = type === '' ? [required(`${path}.type`, 'must specify a metric source type')] : [];
  if (!sourceTypes.includes(type)) errors.push(notSupported(`${path}.type`, type, sourceTypes));
  const fields = (Object.keys(sources) as (keyof typeof sources)[]).filter((field) => metric[field] !== undefined);
  const [first] = fields;
  if (first !== undefined) errors.push(...sources[first][1](metric[first] as never, `${path}.${first}`));
  const expected = Object.entries(sources).find(([, [name]]) => name === type)?.[0];
  if (expected !== undefined && !fields.includes(expected as keyof typeof sources)) {
    errors.push(required(`${path}.${expected}`, 'must populate information for the given metric source'));
  }
  if (expected === undefined) errors.push(notSupported(`${path}.type`, type, sourceTypes));
  if (fields.length === 1) return errors;
  const others = fields.filter((field) => field !== expected);
  return [
    ...errors,
    ...others.map((field) => forbidden(`${path}.${field}`, 'must populate the given metric source only')),
  ];
}

function validateObject(source: Partial<autoscaling.ObjectMetricSource>, path: string): FieldError[] {
  const { target = {} as Target } = source;
  const errors = [
    ...validateReference(source.describedObject, `${path}.describedObject`),
    ...validateVersion(source.describedObject?.apiVersion ?? '', `${path}.describedObject.apiVersion`),
    ...validateIdentifier(source.metric, `${path}.metric`),
    ...validateTarget(target, `${path}.target`),
  ];
  if (target.value !== undefined || target.averageValue !== undefined) return errors;
  return [...errors, required(`${path}.target.averageValue`, 'must set either a target value or averageValue')];
}

function validateExternal(source: Partial<autoscaling.ExternalMetricSource>, path: string): FieldError[] {
  const { target = {} as Target } = source;
  const errors = [...validateIdentifier(source.metric, `${path}.metric`), ...validateTarget(target, `${path}.target`)];
  const hasValue = target.value !== undefined;
  const hasAverage = target.averageValue !== undefined;
  if (!hasValue && !hasAverage) {
    const detail = 'must set either a target value for metric or a per-pod target';
    errors.push(required(`${path}.target.averageValue`, detail));
  }
  if (hasValue && hasAverage) {
    const detail = 'may not set both a target value for metric and a per-pod target';
    errors.push(forbidden(`${path}.target.value`, detail));
  }
  return errors;
}

function validatePods(source: Partial<autoscaling.PodsMetricSource>, path: string): FieldError[] {
  const { target = {} as Target } = source;
  const errors = [...validateIdentifier(source.metric, `${path}.metric`), ...validateTarget(target, `${path}.target`)];
  if (target.averageValue !== undefined) return errors;
  return [...errors, required(`${path}.target.averageValue`, 'must specify a positive target averageValue')];
}

function validateResource(source: Partial<autoscaling.ResourceMetricSource>, path: string): FieldError[] {
  const { name = '', target = {} } = source;
  const errors = name === '' ? [required(`${path}.name`, 'must specify a resource name')] : [];
  return [...errors, ...validateUtilization(target, `${path}.target`)];
}

function validateContainerResource(
  source: Partial<autoscaling.ContainerResourceMetricSource>,
  path: string,
): FieldError[] {
  const { name = '', container = '', target = {} } = source;
  return [
    ...(name === ''
      ? [required(`${path}.name`, 'must specify a resource name')]
      : validateContainerResourceName(name, `${path}.name`)),
    ...(container === ''
      ? [required(`${path}.container`, 'must specify a container')]
      : nameErrors(dns1123Label, container, `${path}.container`)),
    ...validateUtilization(target, `${path}.target`),
  ];
}

function validateUtilization(target: Target, path: string): FieldError[] {
  const errors = validateTarget(target, path);
  const hasShare = target.averageUtilization !== undefined;
  const hasValue = target.averageValue !== undefined;
  if (!hasShare && !hasValue) {
    const detail = 'must set either a target raw value or a target utilization';
    errors.push(required(`${path}.averageUtilization`, detail));
  }
  if (hasShare && hasValue) {
    const detail = 'may not set both a target raw value and a target utilization';
    errors.push(forbidden(`${path}.averageValue`, detail));
  }
  return errors;
}

function validateTarget(target: Target, path: string): FieldError[] {
  const { type = '', averageUtilization } = target;
  const errors = type === '' ? [required(`${path}.type`, 'must specify a metric target type')] : [];
  if (!['Utilization', 'Value', 'AverageValue'].includes(type)) {
    errors.push(invalid(`${path}.type`, type, 'must be either Utilization, Value, or AverageValue'));
  }
  for (const field of ['value', 'averageValue'] as const) {
    const value = target[field];
    if (value === undefined || compareQuantities(parseQuantity(value), parseQuantity('0')) > 0) continue;
    errors.push(invalid(`${path}.${field}`, value, 'must be positive'));
  }
  if (averageUtilization === undefined || averageUtilization >= 1) return errors;
  return [...errors, invalid(`${path}.averageUtilization`, averageUtilization, 'must be greater than 0')];
}

function validateIdentifier(metric: Partial<autoscaling.MetricIdentifier> | undefined, path: string): FieldError[] {
  const name = metric?.name ?? '';
  return name === ''
    ? [required(`${path}.name`, 'must specify a metric name')]
    : nameErrors(pathSegmentProblems, name, `${path}.name`);
}

const maxPeriodSeconds = 1800;

const maxWindowSeconds = 3600;

function validateRules(rules: ScalingRules | undefined, path: string): FieldError[] {
  if (rules === undefined) return [];
  const { stabilizationWindowSeconds = 0, selectPolicy, policies = [], tolerance } = rules;
  const errors: FieldError[] = [];
  const windowPath = `${path}.stabilizationWindowSeconds`;
  if (stabilizationWindowSeconds < 0)
    errors.push(invalid(windowPath, stabilizationWindowSeconds, 'must be greater than or equal to zero'));
  if (stabilizationWindowSeconds > maxWindowSeconds) {
    errors.push(invalid(windowPath, stabilizationWindowSeconds, `must be less than or equal to ${maxWindowSeconds}`));
  }
  if (selectPolicy !== undefined && !['Disabled', 'Max', 'Min'].includes(selectPolicy)) {
    errors.push(notSupported(`${path}.selectPolicy`, selectPolicy, ['Disabled', 'Max', 'Min']));
  }
  if (tolerance !== undefined && compareQuantities(parseQuantity(tolerance), parseQuantity('0')) < 0) {
    errors.push(invalid(`${path}.tolerance`, tolerance, 'must be greater than or equal to 0'));
  }
  if (policies.length === 0) errors.push(required(`${path}.policies`, 'must specify at least one Policy'));
  return [...errors, ...policies.flatMap((policy, i) => validatePolicy(policy, `${path}.policies[${i}]`))];
}

function validatePolicy(policy: Partial<autoscaling.HPAScalingPolicy>, path: string): FieldError[] {
  const { type = '', value = 0, periodSeconds = 0 } = policy;
  const errors: FieldError[] = [];
  if (type !== 'Pods' && type !== 'Percent') errors.push(notSupported(`${path}.type`, type, ['Percent', 'Pods']));
  if (value <= 0) errors.push(invalid(`${path}.value`, value, 'must be greater than zero'));
  const period = `${path}.periodSeconds`;
  if (periodSeconds <= 0) errors.push(invalid(period, periodSeconds, 'must be greater than zero'));
  if (periodSeconds > maxPeriodSeconds) {
    errors.push(invalid(period, periodSeconds, `must be less than or equal to ${maxPeriodSeconds}`));
  }
  return errors;
}
