/** The CEL expressions of admission policies and webhooks (apiserver's `admission/plugin/cel`), and their check. */

import type * as admission from '../../../api-types/admissionregistration-v1.ts';
import { type CelField, type CelType, declaredNames, dyn, formatType, parseType } from '../../cel/cel-type.ts';
import { checkExpression } from '../../cel/checker.ts';
import { patchTypes } from '../../cel/patch-objects.ts';
import { formatIssues } from '../../cel/syntax.ts';
import { duplicate, type FieldError, invalid, required, tooMany } from '../../field-errors.ts';
import { qualifiedName } from '../../names.ts';
import { nameErrors } from '../../validation/fields.ts';

/** The variables of an expression, by name. */
export type PolicyVariables = ReadonlyMap<string, CelType>;

const maxConditions = 64;

function objectType(name: string, fields: Readonly<Record<string, string | CelType>>): CelType {
  const typed = Object.entries(fields).map(([field, type]): [string, CelField] => [
    field,
    { name: field, type: typeof type === 'string' ? parseType(type) : type },
  ]);
  return { kind: 'object', name, fields: new Map(typed) };
}

const groupKind = objectType('kubernetes.GroupVersionKind', { group: 'string', version: 'string', kind: 'string' });
const groupResource = objectType('kubernetes.GroupVersionResource', {
  group: 'string',
  version: 'string',
  resource: 'string',
});
const requestType = objectType('kubernetes.AdmissionRequest', {
  kind: groupKind,
  resource: groupResource,
  subResource: 'string',
  requestKind: groupKind,
  requestResource: groupResource,
  requestSubResource: 'string',
  name: 'string',
  namespace: 'string',
  operation: 'string',
  userInfo: objectType('kubernetes.UserInfo', {
    username: 'string',
    uid: 'string',
    groups: 'list(string)',
    extra: 'map(string, list(string))',
  }),
  dryRun: 'bool',
  options: 'dyn',
});
const namespaceCondition = objectType('kubernetes.NamespaceCondition', {
  status: 'string',
  type: 'string',
  lastTransitionTime: 'timestamp',
  message: 'string',
  reason: 'string',
});
const namespaceType = objectType('kubernetes.Namespace', {
  metadata: objectType('kubernetes.NamespaceMetadata', {
    name: 'string',
    generateName: 'string',
    namespace: 'string',
    labels: 'map(string, string)',
    annotations: 'map(string, string)',
    UID: 'string',
    creationTimestamp: 'timestamp',
    deletionGracePeriodSeconds: 'int',
    deletionTimestamp: 'timestamp',
    generation: 'int',
    resourceVersion: 'string',
    finalizers: 'list(string)',
  }),
  spec: objectType('kubernetes.NamespaceSpec', { finalizers: 'list(string)' }),
  status: objectType('kubernetes.NamespaceStatus', {
    conditions: { kind: 'list', item: namespaceCondition },
    phase: 'string',
  }),
});

/** Returns the variables of an expression. Only some expressions have parameters, or an authorizer to ask. */
export function policyVariables(has: { readonly params: boolean; readonly authorizer: boolean }): PolicyVariables {
  return new Map([
    ['object', dyn],
    ['oldObject', dyn],
    ['request', requestType],
    ['namespaceObject', namespaceType],
    ...(has.params ? [['params', dyn] as const] : []),
    ...(has.authorizer
      ? ([
          ['authorizer', parseType('authorizer')],
          ['authorizer.requestResource', parseType('resourceCheck')],
        ] as const)
      : []),
  ]);
}

/** Adds the variables that a policy defines itself, as fields of `variables`. */
export function withOwnVariables(variables: PolicyVariables, own: ReadonlyMap<string, CelType>): PolicyVariables {
  return new Map(variables).set('variables', objectType('kubernetes.variables', Object.fromEntries(own)));
}

/** Adds the types of which the mutations of a policy can make objects. */
export function withPatchTypes(variables: PolicyVariables): PolicyVariables {
  return new Map([...variables, ...patchTypes]);
}

/** A checked expression: its type, or the error. */
export interface CheckedPolicyExpression {
  readonly type: CelType;
  readonly errors: FieldError[];
}

/** Checks an expression. It must return one of these types, if any are given. */
export function checkPolicyExpression(
  text: string,
  variables: PolicyVariables,
  allowed: readonly string[],
  path: string,
): CheckedPolicyExpression {
  const checked = checkExpression(text, variables);
  if (!('root' in checked)) {
    return { type: dyn, errors: [invalid(path, text, `compilation failed: ${formatIssues(text, checked)}`)] };
  }
  const { type } = checked;
  const name = formatType(type, declaredNames);
  if (allowed.length === 0 || allowed.includes(name)) return { type, errors: [] };
  const which = allowed.length === 1 ? allowed[0] : `one of [${allowed.join(' ')}]`;
  return { type, errors: [invalid(path, text, `must evaluate to ${which} but got ${name}`)] };
}

/** Validates the conditions that a request must meet before a webhook or policy is asked. */
export function validateMatchConditions(
  conditions: readonly admission.MatchCondition[],
  hasParams: boolean,
  path: string,
): FieldError[] {
  const variables = policyVariables({ params: hasParams, authorizer: true });
  const errors = conditions.length > maxConditions ? [tooMany(path, conditions.length, maxConditions)] : [];
  conditions.forEach(({ name = '', expression = '' }, i) => {
    const here = `${path}[${i}]`;
    const text = expression.trim();
    errors.push(
      ...(text === ''
        ? [required(`${here}.expression`)]
        : checkPolicyExpression(text, variables, ['bool'], `${here}.expression`).errors),
      ...(name === '' ? [required(`${here}.name`)] : nameErrors(qualifiedName, name, `${here}.name`)),
    );
    const isTaken = name !== '' && conditions.findIndex((one) => one.name === name) < i;
    if (isTaken) errors.push(duplicate(`${here}.name`, name));
  });
  return errors;
}
