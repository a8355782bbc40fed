/** The validation of pod scheduling constraints: node affinity, pod affinity and topology spread. */

import type * as core from '../../../../api-types/core-v1.ts';
import { duplicate, type FieldError, invalid, notSupported, required } from '../../../field-errors.ts';
import { dns1123Label, dns1123Subdomain, labelValue, qualifiedName } from '../../../names.ts';
import { nameErrors } from '../../../validation/fields.ts';
import { validateLabelSelector, validateOperator } from '../../../validation/label-selector.ts';
import { validateLabelKeys } from './label-keys.ts';

const requiredTerms = 'requiredDuringSchedulingIgnoredDuringExecution' as const;

const preferredTerms = 'preferredDuringSchedulingIgnoredDuringExecution' as const;

/** Validates the affinity of a pod. */
export function validateAffinity(affinity: core.Affinity | undefined, path: string): FieldError[] {
  const { nodeAffinity, podAffinity, podAntiAffinity } = affinity ?? {};
  return [
    ...validateNodeAffinity(nodeAffinity, `${path}.nodeAffinity`),
    ...validatePodAffinity(podAffinity, `${path}.podAffinity`),
    ...validatePodAffinity(podAntiAffinity, `${path}.podAntiAffinity`),
  ];
}

function validateNodeAffinity(affinity: core.NodeAffinity | undefined, path: string): FieldError[] {
  const needed = affinity?.[requiredTerms];
  const errors = needed === undefined ? [] : validateNodeSelector(needed, `${path}.${requiredTerms}`);
  const preferredErrors = (affinity?.[preferredTerms] ?? []).flatMap(({ weight = 0, preference = {} }, i) => {
    const here = `${path}.${preferredTerms}[${i}]`;
    return [...validateWeight(weight, here), ...validateTerm(preference, `${here}.preference`, false)];
  });
  return [...errors, ...preferredErrors];
}

/** Validates a node selector. */
export function validateNodeSelector(selector: core.NodeSelector, path: string): FieldError[] {
  const terms = selector.nodeSelectorTerms ?? [];
  if (terms.length === 0) return [required(`${path}.nodeSelectorTerms`, 'must have at least one node selector term')];
  return terms.flatMap((term, i) => validateTerm(term, `${path}.nodeSelectorTerms[${i}]`, true));
}

function validateTerm(term: core.NodeSelectorTerm, path: string, checksValues: boolean): FieldError[] {
  const operators = ['In', 'NotIn', 'Exists', 'DoesNotExist', 'Gt', 'Lt'];
  const expressions = (term.matchExpressions ?? []).flatMap(({ key = '', operator = '', values = [] }, i) => {
    const here = `${path}.matchExpressions[${i}]`;
    const wrong = checksValues
      ? values.flatMap((value, j) => nameErrors(labelValue, value, `${here}.values[${j}]`))
      : [];
    return [
      ...validateOperator(operator, values, operators, here),
      ...nameErrors(qualifiedName, key, `${here}.key`),
      ...wrong,
    ];
  });
  return [
    ...expressions,
    ...(term.matchFields ?? []).flatMap((one, i) => validateNodeField(one, `${path}.matchFields[${i}]`)),
  ];
}

function validateNodeField(requirement: core.NodeSelectorRequirement, path: string): FieldError[] {
  const { key = '', operator = '', values = [] } = requirement;
  const errors: FieldError[] = [];
  if (operator !== 'In' && operator !== 'NotIn') {
    errors.push(invalid(`${path}.operator`, operator, 'not a valid selector operator'));
  } else if (values.length !== 1) {
    const detail = "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
    errors.push(required(`${path}.values`, detail));
  }
  if (key !== 'metadata.name') return [...errors, invalid(`${path}.key`, key, 'not a valid field selector key')];
  return [...errors, ...values.flatMap((value, i) => nameErrors(dns1123Subdomain, value, `${path}.values[${i}]`))];
}

function validateWeight(weight: number, path: string): FieldError[] {
  return weight > 0 && weight <= 100 ? [] : [invalid(`${path}.weight`, weight, 'must be in the range 1-100')];
}

function validatePodAffinity(
  affinity: core.PodAffinity | core.PodAntiAffinity | undefined,
  path: string,
): FieldError[] {
  const needed = (affinity?.[requiredTerms] ?? []).flatMap((term, i) =>
    validatePodTerm(term, `${path}.${requiredTerms}[${i}]`),
  );
  const preferredErrors = (affinity?.[preferredTerms] ?? []).flatMap(({ weight = 0, podAffinityTerm }, i) => {
    const here = `${path}.${preferredTerms}[${i}]`;
    const term = podAffinityTerm ?? ({} as core.PodAffinityTerm);
    return [...validateWeight(weight, here), ...validatePodTerm(term, `${here}.podAffinityTerm`)];
  });
  return [...needed, ...preferredErrors];
}

function validatePodTerm(term: core.PodAffinityTerm, path: string): FieldError[] {
  const key = term.topologyKey ?? '';
  return [
    ...validateLabelSelector(term.labelSelector, `${path}.labelSelector`),
    ...validateLabelSelector(term.namespaceSelector, `${path}.namespaceSelector`),
    ...(term.namespaces ?? []).flatMap((name) => nameErrors(dns1123Label, name, `${path}.namespace`)),
    ...validateLabelKeys(term, path),
    ...(key === '' ? [required(`${path}.topologyKey`, 'can not be empty')] : []),
    ...nameErrors(qualifiedName, key, `${path}.topologyKey`),
  ];
}

const nodePolicies = ['Honor', 'Ignore'];

const unsatisfiableActions = ['DoNotSchedule', 'ScheduleAnyway'];

/** Validates the topology spread constraints of a pod. */
export function validateSpread(constraints: readonly core.TopologySpreadConstraint[], path: string): FieldError[] {
  return constraints.flatMap((constraint, i) => {
    const here = `${path}[${i}]`;
    const { maxSkew = 0, topologyKey = '', whenUnsatisfiable = '', minDomains } = constraint;
    const errors: FieldError[] = [];
    if (maxSkew <= 0) errors.push(invalid(`${here}.maxSkew`, maxSkew, 'must be greater than zero'));
    if (topologyKey === '') errors.push(required(`${here}.topologyKey`, 'can not be empty'));
    if (!unsatisfiableActions.includes(whenUnsatisfiable)) {
      errors.push(notSupported(`${here}.whenUnsatisfiable`, whenUnsatisfiable, unsatisfiableActions));
    }
    if (isRepeated(constraint, constraints.slice(i + 1))) {
      errors.push(duplicate(`${here}.{topologyKey, whenUnsatisfiable}`, `{${topologyKey}, ${whenUnsatisfiable}}`));
    }
    if (minDomains !== undefined && minDomains <= 0) {
      errors.push(invalid(`${here}.minDomains`, minDomains, 'must be greater than zero'));
    }
    if (minDomains !== undefined && whenUnsatisfiable !== 'DoNotSchedule') {
      const detail = `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${whenUnsatisfiable}`;
      errors.push(invalid(`${here}.minDomains`, minDomains, detail));
    }
    return [...errors, ...validateSpreadPolicies(constraint, here)];
  });
}

function isRepeated(one: core.TopologySpreadConstraint, others: readonly core.TopologySpreadConstraint[]): boolean {
  return others.some(
    (other) => other.topologyKey === one.topologyKey && other.whenUnsatisfiable === one.whenUnsatisfiable,
  );
}

function validateSpreadPolicies(constraint: core.TopologySpreadConstraint, path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const field of ['nodeAffinityPolicy', 'nodeTaintsPolicy'] as const) {
    const policy = constraint[field];
    if (policy !== undefined && !nodePolicies.includes(policy)) {
      errors.push(notSupported(`${path}.${field}`, policy, nodePolicies));
    }
  }
  errors.push(...validateLabelKeys(constraint, path));
  return [...errors, ...validateLabelSelector(constraint.labelSelector, `${path}.labelSelector`)];
}
