/** What both kinds of admission policies have in common. */

import type * as admission from '../../../api-types/admissionregistration-v1.ts';
import type { LabelSelector } from '../../../objects.ts';
import type { CelType } from '../../cel/cel-type.ts';
import { isReservedWord } from '../../cel/declared-type.ts';
import { duplicate, type FieldError, forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1035Label, dns1123Subdomain, qualifiedName } from '../../names.ts';
import { textColumn } from '../../tables/column.ts';
import { fieldsOf, isSet, textOf } from '../../tables/fields.ts';
import { byteLength, nameErrors, pathSegmentProblems, validateEnum } from '../../validation/fields.ts';
import { validateLabelSelector } from '../../validation/label-selector.ts';
import { fillMissing, mapField } from '../fill-fields.ts';
import {
  checkPolicyExpression,
  type PolicyVariables,
  policyVariables,
  validateMatchConditions,
  withOwnVariables,
} from './admission-policy-expressions.ts';
import { defaultRules, validateRule } from './webhook-rules.ts';

type MatchResources = admission.MatchResources;

/** Fills in the defaults of the resources that a policy matches. */
export function defaultMatch(match: MatchResources): MatchResources {
  const filled = fillMissing(match, { matchPolicy: 'Equivalent', namespaceSelector: {}, objectSelector: {} });
  return mapField(mapField(filled, 'resourceRules', defaultRules), 'excludeResourceRules', defaultRules);
}

/** Validates the resources that a policy matches. */
export function validateMatch(match: MatchResources, path: string): FieldError[] {
  return [
    ...validateEnum(match.matchPolicy, ['Equivalent', 'Exact'], `${path}.matchPolicy`),
    ...validateLabelSelector(match.namespaceSelector as LabelSelector, `${path}.namespaceSelector`),
    ...validateLabelSelector(match.objectSelector as LabelSelector, `${path}.objectSelector`),
    ...(['resourceRules', 'excludeResourceRules'] as const).flatMap((field) =>
      (match[field] ?? []).flatMap((rule, i) => validateNamedRule(rule, `${path}.${field}[${i}]`)),
    ),
  ];
}

function validateNamedRule(rule: admission.NamedRuleWithOperations, path: string): FieldError[] {
  const { resourceNames = [] } = rule;
  const errors = resourceNames.flatMap((name, i) => [
    ...nameErrors(pathSegmentProblems, name, `${path}.resourceNames[${i}]`),
    ...(resourceNames.indexOf(name) < i ? [duplicate(`${path}.resourceNames[${i}]`, name)] : []),
  ]);
  return [...errors, ...validateRule(rule, path)];
}

/** Validates the reference to the parameters of a binding. */
export function validateParamRef(paramRef: admission.ParamRef, path: string): FieldError[] {
  const { name = '', selector, parameterNotFoundAction } = paramRef;
  const both = 'name and selector are mutually exclusive';
  const errors: FieldError[] = [];
  if (name !== '') errors.push(...nameErrors(pathSegmentProblems, name, `${path}.name`));
  if (name !== '' && selector !== undefined) errors.push(forbidden(`${path}.name`, both));
  errors.push(...validateLabelSelector(selector as LabelSelector | undefined, `${path}.selector`));
  if (name !== '' && selector !== undefined) errors.push(forbidden(`${path}.selector`, both));
  if (name === '' && selector === undefined) errors.push(required(path, 'one of name or selector must be specified'));
  return [...errors, ...validateEnum(parameterNotFoundAction, ['Deny', 'Allow'], `${path}.parameterNotFoundAction`)];
}

export const paramKindColumn = textColumn('ParamKind', 'The kind of its parameters.', ({ spec }) => {
  const { apiVersion, kind } = fieldsOf(spec.paramKind);
  return isSet(spec.paramKind) ? `${textOf(apiVersion)}/${textOf(kind)}` : '<unset>';
});

const mutableOperations = ['*', 'CONNECT', 'CREATE', 'UPDATE'];

/** Refuses operations that send no object to change. */
export function onlyChanges({ resourceRules = [] }: admission.MatchResources, path: string): FieldError[] {
  return resourceRules
    .flatMap(({ operations = [] }) => operations)
    .filter((operation) => !mutableOperations.includes(operation))
    .map((operation) => notSupported(`${path}.resourceRules.operations`, operation, mutableOperations));
}

type Spec = admission.ValidatingAdmissionPolicySpec;

const maxAnnotations = 20;

const maxValueBytes = 5 * 1024;

const reasons = ['Forbidden', 'Invalid', 'RequestEntityTooLarge'];

/** Validates everything in a policy's spec but its match constraints. `name` is the name of the policy. */
export function validatePolicyRules(name: string | undefined, spec: Spec): FieldError[] {
  const { paramKind, matchConditions = [], variables = [], validations = [], auditAnnotations = [] } = spec;
  const params = paramKind !== undefined;
  const declared = validateVariables(variables, params, 'spec.variables');
  const knownWith = (authorizer: boolean) => {
    const basic = policyVariables({ params, authorizer });
    return variables.length === 0 ? basic : withOwnVariables(basic, declared.types);
  };
  const known = knownWith(true);
  const silent = knownWith(false);
  const nothing = 'validations or auditAnnotations must contain at least one item';
  return [
    ...(paramKind === undefined ? [] : validateParamKind(paramKind, 'spec.paramKind')),
    ...validateMatchConditions(matchConditions, params, 'spec.matchConditions'),
    ...declared.errors,
    ...(validations.length === 0 && auditAnnotations.length === 0
      ? [required('spec.validations', nothing), required('spec.auditAnnotations', nothing)]
      : []),
    ...validations.flatMap((one, i) => validateValidation(one, known, silent, `spec.validations[${i}]`)),
    ...validateAnnotations(name, auditAnnotations, known, 'spec.auditAnnotations'),
  ];
}

/** Validates the kind of a policy's parameters. */
export function validateParamKind({ apiVersion = '', kind = '' }: admission.ParamKind, path: string): FieldError[] {
  const lower = dns1035Label(kind.toLowerCase());
  const detail = `may have mixed case, but should otherwise match: ${lower.join(',')}`;
  return [
    ...validateApiVersion(apiVersion, `${path}.apiVersion`),
    ...(kind === '' ? [required(`${path}.kind`)] : lower.length > 0 ? [invalid(`${path}.kind`, kind, detail)] : []),
  ];
}

function validateApiVersion(apiVersion: string, path: string): FieldError[] {
  if (apiVersion === '') return [required(path)];
  const parts = apiVersion.split('/');
  if (parts.length > 2) return [invalid(path, apiVersion, `unexpected GroupVersion string: ${apiVersion}`)];
  const [version = '', group = ''] = parts.reverse();
  const wrongGroup = group === '' ? [] : dns1123Subdomain(group);
  const errors = wrongGroup.length === 0 ? [] : [invalid(path, group, wrongGroup.join(','))];
  if (version === '') return [...errors, invalid(path, apiVersion, 'version must be specified')];
  const wrongVersion = dns1035Label(version);
  return wrongVersion.length === 0 ? errors : [...errors, invalid(path, version, wrongVersion.join(','))];
}

/** Validates the variables, and returns their types. Each may use those before it. */
export function validateVariables(variables: readonly admission.Variable[], params: boolean, path: string) {
  const types = new Map<string, CelType>();
  const errors: FieldError[] = [];
  variables.forEach(({ name = '', expression = '' }, i) => {
    const here = `${path}[${i}]`;
    const isIdentifier = /^[_a-zA-Z][_a-zA-Z0-9]*$/.test(name) && !isReservedWord(name);
    if (name.trim() === '') errors.push(required(`${here}.name`, 'name is not specified'));
    else if (!isIdentifier) errors.push(invalid(`${here}.name`, name, 'must be a valid CEL identifier'));
    if (expression.trim() === '') {
      errors.push(required(`${here}.expression`, 'expression is not specified'));
      return;
    }
    const known = withOwnVariables(policyVariables({ params, authorizer: true }), types);
    const checked = checkPolicyExpression(expression, known, [], `${here}.expression`);
    errors.push(...checked.errors);
    types.set(name, checked.type);
  });
  return { types, errors };
}

const hasBreak = (text: string) => /[\n\r]/.test(text);

/** Validates a rule. The expression of its message may not ask the authorizer, so it has variables of its own. */
function validateValidation(
  { expression = '', message = '', messageExpression = '', reason }: admission.Validation,
  known: PolicyVariables,
  silent: PolicyVariables,
  path: string,
): FieldError[] {
  const errors =
    expression.trim() === ''
      ? [required(`${path}.expression`, 'expression is not specified')]
      : checkPolicyExpression(expression, known, ['bool'], `${path}.expression`).errors;
  const messagePath = `${path}.messageExpression`;
  if (messageExpression !== '' && messageExpression.trim() === '') {
    errors.push(invalid(messagePath, messageExpression, 'must be non-empty if specified'));
  } else if (messageExpression !== '') {
    errors.push(...checkPolicyExpression(messageExpression, silent, ['string'], messagePath).errors);
  }
  if (message !== '' && message.trim() === '') {
    errors.push(invalid(`${path}.message`, message, 'must be non-empty if specified'));
  } else if (hasBreak(message.trim())) {
    errors.push(invalid(`${path}.message`, message, 'must not contain line breaks'));
  }
  if (reason !== undefined && !reasons.includes(reason)) errors.push(notSupported(`${path}.reason`, reason, reasons));
  return errors;
}

function validateAnnotations(
  policy: string | undefined,
  annotations: readonly admission.AuditAnnotation[],
  known: PolicyVariables,
  path: string,
): FieldError[] {
  const errors: FieldError[] = [];
  if (annotations.length > maxAnnotations) {
    const detail = `must not have more than ${maxAnnotations} auditAnnotations`;
    errors.push(invalid(path, annotations, detail));
  }
  annotations.forEach(({ key = '', valueExpression = '' }, i) => {
    const here = `${path}[${i}]`;
    errors.push(
      ...(policy
        ? nameErrors(qualifiedName, `${policy}/${key}`, `${here}.key`)
        : [invalid(`${here}.key`, key, 'requires metadata.name be non-empty')]),
      ...validateValue(valueExpression.trim(), known, `${here}.valueExpression`),
    );
    if (annotations.findIndex((one) => (one.key ?? '') === key) < i) errors.push(duplicate(`${here}.key`, key));
  });
  return errors;
}

function validateValue(expression: string, known: PolicyVariables, path: string): FieldError[] {
  if (expression === '') return [required(path, 'valueExpression is not specified')];
  if (byteLength(expression) > maxValueBytes) {
    return [required(path, `must not exceed ${maxValueBytes} bytes in length`)];
  }
  return checkPolicyExpression(expression, known, ['string', 'null_type'], path).errors;
}
