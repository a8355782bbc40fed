/** ValidatingAdmissionPolicies. */

import type * as admission from '../../../api-types/admissionregistration-v1.ts';
import { deepEqual } from '../../../deep-equal.ts';
import type { StoredObject } from '../../../objects.ts';
import { type FieldError, invalid, required } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, integerColumn, kindTable, nameColumn } from '../../tables/column.ts';
import { sizeOf } from '../../tables/fields.ts';
import { parseJsonPath } from '../../tables/json-path.ts';
import { validateConditions } from '../../validation/condition-validation.ts';
import { validateEnum } from '../../validation/fields.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, mapField } from '../fill-fields.ts';
import { defaultMatch, paramKindColumn, validateMatch, validatePolicyRules } from './admission-policy-rules.ts';
import { checkedStatus } from './policy-type-check.ts';

type Policy = StoredObject<admission.ValidatingAdmissionPolicy>;

/** ValidatingAdmissionPolicies. */
export const validatingAdmissionPolicyKind = defineKind<Policy>(
  'validatingadmissionpolicies.admissionregistration.k8s.io',
  {
    nameRule: dns1123Subdomain,
    defaults: (policy) =>
      mapField(fillMissing(policy, { spec: {} }), 'spec', (spec) =>
        mapField(fillMissing(spec, { failurePolicy: 'Fail' }), 'matchConstraints', defaultMatch),
      ),
    initialStatus: ({ spec = {} }) => checkedStatus(spec, 1),
    prepareUpdate: (policy, old) =>
      deepEqual(policy.spec, old.spec)
        ? policy
        : {
            ...policy,
            status: { ...policy.status, ...checkedStatus(policy.spec ?? {}, (old.metadata.generation ?? 0) + 1) },
          },
    generationFields: ({ spec }) => spec,
    validate: validatePolicy,
    validateStatus: ({ status }) => validatePolicyStatus(status ?? {}),
    keepsMetadataOnStatusUpdate: true,
    allowsUnconditionalUpdate: false,
    table: kindTable([
      nameColumn,
      integerColumn('Validations', 'How many rules it has.', ({ spec }) => sizeOf(spec.validations)),
      paramKindColumn,
      ageColumn,
    ]),
    readiness: 'exists',
  },
);

function validatePolicy({ metadata, spec = {} }: Policy): FieldError[] {
  const { matchConstraints, failurePolicy } = spec;
  const path = 'spec.matchConstraints';
  return [
    ...validateEnum(failurePolicy, ['Fail', 'Ignore'], 'spec.failurePolicy'),
    ...(matchConstraints === undefined ? [required(path)] : validateMatch(matchConstraints, path)),
    ...(matchConstraints !== undefined && (matchConstraints.resourceRules ?? []).length === 0
      ? [required(`${path}.resourceRules`)]
      : []),
    ...validatePolicyRules(metadata.name, spec),
  ];
}

/** Validates the warnings of the type check, and the conditions. */
function validatePolicyStatus(status: admission.ValidatingAdmissionPolicyStatus): FieldError[] {
  const { typeChecking, conditions = [] } = status;
  return [
    ...(typeChecking?.expressionWarnings ?? []).flatMap((warning, i) =>
      validateWarning(warning, `status.typeChecking.expressionWarnings[${i}]`),
    ),
    ...validateConditions(conditions, 'status.conditions'),
  ];
}

function validateWarning({ warning, fieldRef = '' }: admission.ExpressionWarning, path: string): FieldError[] {
  const errors = warning ? [] : [required(`${path}.warning`)];
  const field = fieldRef.trim();
  if (field === '') return [...errors, required(`${path}.fieldRef`)];
  try {
    parseJsonPath(field);
    return errors;
  } catch (error) {
    return [...errors, invalid(`${path}.fieldRef`, field, `invalid JSONPath: ${(error as Error).message}`)];
  }
}
