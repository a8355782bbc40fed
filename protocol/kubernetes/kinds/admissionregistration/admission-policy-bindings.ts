/** ValidatingAdmissionPolicyBindings and MutatingAdmissionPolicyBindings, which put policies to work. */

import type * as admission from '../../../api-types/admissionregistration-v1.ts';
import type { JsonObject } from '../../../json-object.ts';
import type { LabelSelector, StoredObject } from '../../../objects.ts';
import { duplicate, type FieldError, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { goSelector } from '../../selectors/go-selector.ts';
import { ageColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { fieldsOf, isSet, textOf } from '../../tables/fields.ts';
import { nameErrors } from '../../validation/fields.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, mapField } from '../fill-fields.ts';
import { defaultMatch, onlyChanges, validateMatch, validateParamRef } from './admission-policy-rules.ts';

/** Until it is validated, it may lack its required fields. */
type Binding = StoredObject<{ spec?: Partial<admission.ValidatingAdmissionPolicyBindingSpec> }>;

const actions = ['Audit', 'Deny', 'Warn'];

/** The table of ValidatingAdmissionPolicyBindings and MutatingAdmissionPolicyBindings. */
const admissionPolicyBindingTable = kindTable([
  nameColumn,
  textColumn('PolicyName', 'The policy that is put to work.', ({ spec }) => textOf(spec.policyName)),
  textColumn('ParamRef', 'The object that has its parameters.', ({ spec }) => paramText(fieldsOf(spec.paramRef))),
  ageColumn,
]);

/** ValidatingAdmissionPolicyBindings, each of which says what a policy applies to, and how. */
export const validatingAdmissionPolicyBindingKind = defineKind<Binding>(
  'validatingadmissionpolicybindings.admissionregistration.k8s.io',
  {
    nameRule: dns1123Subdomain,
    defaults: (binding) =>
      mapField(fillMissing(binding, { spec: {} }), 'spec', (spec) => mapField(spec, 'matchResources', defaultMatch)),
    generationFields: ({ spec }) => spec,
    validate: validateBinding,
    allowsUnconditionalUpdate: false,
    table: admissionPolicyBindingTable,
    readiness: 'exists',
  },
);

function validateBinding({ spec = {} }: Binding): FieldError[] {
  const { policyName = '', paramRef, matchResources, validationActions = [] } = spec;
  return [
    ...(policyName === ''
      ? [required('spec.policyName')]
      : nameErrors(dns1123Subdomain, policyName, 'spec.policyName')),
    ...(paramRef === undefined ? [] : validateParamRef(paramRef, 'spec.paramRef')),
    ...(matchResources === undefined ? [] : validateMatch(matchResources, 'spec.matchResources')),
    ...validateActions(validationActions, 'spec.validationActions'),
  ];
}

function validateActions(chosen: readonly string[], path: string): FieldError[] {
  if (chosen.length === 0) return [required(path, 'at least one validation action is required')];
  const errors = chosen.flatMap((action, i) => [
    ...(actions.includes(action) ? [] : [notSupported(`${path}[${i}]`, action, actions)]),
    ...(chosen.indexOf(action) < i ? [duplicate(`${path}[${i}]`, action)] : []),
  ]);
  if (!chosen.includes('Deny') || !chosen.includes('Warn')) return errors;
  const detail =
    'must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)';
  return [...errors, invalid(path, chosen, detail)];
}

/** Formats the parameters. Whether they are namespaced is not known here; without a namespace they may be in any. */
function paramText({ name, namespace, selector }: JsonObject): string {
  if (textOf(name) !== '') return `${textOf(namespace) || '*'}/${textOf(name)}`;
  return isSet(selector) ? goSelector(fieldsOf(selector) as unknown as LabelSelector) : '<unset>';
}

type MutatingBinding = StoredObject<admission.MutatingAdmissionPolicyBinding>;

/** MutatingAdmissionPolicyBindings, each of which says what a policy applies to. */
export const mutatingAdmissionPolicyBindingKind = defineKind<MutatingBinding>(
  'mutatingadmissionpolicybindings.admissionregistration.k8s.io',
  {
    nameRule: dns1123Subdomain,
    defaults: (binding) =>
      mapField(fillMissing(binding, { spec: {} }), 'spec', (spec) => mapField(spec, 'matchResources', defaultMatch)),
    generationFields: ({ spec }) => spec,
    validate: validateMutatingBinding,
    allowsUnconditionalUpdate: false,
    table: admissionPolicyBindingTable,
    readiness: 'exists',
  },
);

function validateMutatingBinding({ spec = {} }: MutatingBinding): FieldError[] {
  const { policyName = '', paramRef, matchResources } = spec;
  const path = 'spec.matchResources';
  return [
    ...(policyName === ''
      ? [required('spec.policyName')]
      : nameErrors(dns1123Subdomain, policyName, 'spec.policyName')),
    ...(paramRef === undefined ? [] : validateParamRef(paramRef, 'spec.paramRef')),
    ...(matchResources === undefined
      ? []
      : [...validateMatch(matchResources, path), ...onlyChanges(matchResources, path)]),
  ];
}
