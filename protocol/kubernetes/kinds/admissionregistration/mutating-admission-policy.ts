/** MutatingAdmissionPolicies. */

import type * as admission from '../../../api-types/admissionregistration-v1.ts';
import type { StoredObject } from '../../../objects.ts';
import { type FieldError, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, integerColumn, kindTable, nameColumn } from '../../tables/column.ts';
import { sizeOf } from '../../tables/fields.ts';
import { validateEnum } from '../../validation/fields.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, mapField } from '../fill-fields.ts';
import {
  checkPolicyExpression,
  type PolicyVariables,
  policyVariables,
  validateMatchConditions,
  withOwnVariables,
  withPatchTypes,
} from './admission-policy-expressions.ts';
import {
  defaultMatch,
  onlyChanges,
  paramKindColumn,
  validateMatch,
  validateParamKind,
  validateVariables,
} from './admission-policy-rules.ts';

type Policy = StoredObject<admission.MutatingAdmissionPolicy>;

/** MutatingAdmissionPolicies. */
export const mutatingAdmissionPolicyKind = defineKind<Policy>(
  'mutatingadmissionpolicies.admissionregistration.k8s.io',
  {
    nameRule: dns1123Subdomain,
    defaults: (policy) =>
      mapField(fillMissing(policy, { spec: {} }), 'spec', (spec) =>
        mapField(fillMissing(spec, { failurePolicy: 'Fail' }), 'matchConstraints', defaultMatch),
      ),
    generationFields: ({ spec }) => spec,
    validate: validatePolicy,
    allowsUnconditionalUpdate: false,
    table: kindTable([
      nameColumn,
      integerColumn('Mutations', 'How many changes it makes.', ({ spec }) => sizeOf(spec.mutations)),
      paramKindColumn,
      ageColumn,
    ]),
    readiness: 'exists',
  },
);

function validatePolicy({ spec = {} }: Policy): FieldError[] {
  const { matchConstraints, matchConditions = [], variables = [], mutations = [], paramKind } = spec;
  const hasParams = paramKind !== undefined;
  const path = 'spec.matchConstraints';
  const own = validateVariables(variables, hasParams, 'spec.variables');
  const known = withPatchTypes(withOwnVariables(policyVariables({ params: hasParams, authorizer: true }), own.types));
  return [
    ...validateEnum(spec.failurePolicy, ['Fail', 'Ignore'], 'spec.failurePolicy'),
    ...(paramKind === undefined ? [] : validateParamKind(paramKind, 'spec.paramKind')),
    ...(matchConstraints === undefined
      ? [required(path)]
      : [...validateMatch(matchConstraints, path), ...onlyChanges(matchConstraints, path)]),
    ...(matchConstraints !== undefined && (matchConstraints.resourceRules ?? []).length === 0
      ? [required(`${path}.resourceRules`)]
      : []),
    ...validateMatchConditions(matchConditions, hasParams, 'spec.matchConditions'),
    ...own.errors,
    ...(mutations.length === 0 ? [required('spec.mutations', 'mutations must contain at least one item')] : []),
    ...mutations.flatMap((mutation, i) => validateMutation(mutation, known, `spec.mutations[${i}]`)),
    ...validateEnum(spec.reinvocationPolicy, ['IfNeeded', 'Never'], 'spec.reinvocationPolicy'),
  ];
}

const patchFields = { JSONPatch: 'jsonPatch', ApplyConfiguration: 'applyConfiguration' } as const;

/** The type that the expression of a patch must have. */
const patchTypes = { JSONPatch: 'list(JSONPatch)', ApplyConfiguration: 'Object' } as const;

function validateMutation(mutation: Partial<admission.Mutation>, known: PolicyVariables, path: string): FieldError[] {
  const { patchType = '' } = mutation;
  if (patchType === '') return [required(`${path}.patchType`)];
  if (patchType !== 'JSONPatch' && patchType !== 'ApplyConfiguration') {
    return [notSupported(`${path}.patchType`, patchType, ['ApplyConfiguration', 'JSONPatch'])];
  }
  const field = patchFields[patchType];
  const other = field === 'jsonPatch' ? 'applyConfiguration' : 'jsonPatch';
  const errors: FieldError[] = [];
  const patch = mutation[field];
  const expression = patch?.expression?.trim() ?? '';
  if (patch === undefined) {
    errors.push(required(`${path}.${field}`, `must be specified when patchType is ${patchType}`));
  } else if (expression === '') errors.push(required(`${path}.${field}.expression`));
  else {
    const allowed = [patchTypes[patchType]];
    errors.push(...checkPolicyExpression(expression, known, allowed, `${path}.${field}.expression`).errors);
  }
  if (mutation[other] === undefined) return errors;
  return [...errors, invalid(`${path}.${other}`, `{${other}}`, `must not be specified when patchType is ${patchType}`)];
}
