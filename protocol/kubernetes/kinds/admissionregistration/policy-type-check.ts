/**
 * The type check of ValidatingAdmissionPolicies: warnings about expressions that do not fit the kinds that a policy is
 * for (apiserver's `TypeChecker`). Custom resources are not checked.
 */

import type * as admission from '../../../api-types/admissionregistration-v1.ts';
import { type CelType, dyn } from '../../cel/cel-type.ts';
import { checkExpression } from '../../cel/checker.ts';
import { escapeName } from '../../cel/declared-type.ts';
import { formatIssues } from '../../cel/syntax.ts';
import { SchemaTypes } from '../../cel/type-from-schema.ts';
import { apiVersionOf, type ResourceKind, resourceKinds } from '../../resources.ts';
import { schemaOf } from '../../schema/schema.ts';
import { type PolicyVariables, policyVariables, withOwnVariables } from './admission-policy-expressions.ts';

type Spec = admission.ValidatingAdmissionPolicySpec;

const maxKinds = 10;

/** Returns the status of a policy of this generation. In Kubernetes a controller writes it. */
export function checkedStatus(spec: Spec, generation: number): admission.ValidatingAdmissionPolicyStatus {
  const expressionWarnings = findWarnings(spec);
  return {
    observedGeneration: generation,
    typeChecking: expressionWarnings.length === 0 ? {} : { expressionWarnings },
  };
}

function findWarnings(spec: Spec): admission.ExpressionWarning[] {
  const kinds = kindsOf(spec).map((kind) => ({ kind, variables: variablesFor(spec, kind) }));
  const check = (expression = '', fieldRef = ''): admission.ExpressionWarning[] => {
    const warnings = kinds.flatMap(({ kind, variables }) => {
      const checked = checkExpression(expression, variables);
      if ('root' in checked) return [];
      const name = `${kind.group}/${kind.version}, Kind=${kind.kind}`;
      return [`${name}: compilation failed: ${formatIssues(expression, checked)}\n`];
    });
    return warnings.length === 0 ? [] : [{ fieldRef, warning: warnings.join('\n') }];
  };
  return (spec.validations ?? []).flatMap(({ expression, messageExpression = '' }, i) => [
    ...check(expression, `spec.validations[${i}].expression`),
    ...(messageExpression === '' ? [] : check(messageExpression, `spec.validations[${i}].messageExpression`)),
  ]);
}

/** Returns the kinds that the rules name without wildcards, in order. */
function kindsOf({ matchConstraints }: Spec): ResourceKind[] {
  const isNamed = (kind: ResourceKind) =>
    (matchConstraints?.resourceRules ?? []).some(
      ({ apiGroups = [], apiVersions = [], resources = [] }) =>
        !apiGroups.includes('*') &&
        !apiVersions.includes('*') &&
        apiGroups.includes(kind.group) &&
        apiVersions.includes(kind.version) &&
        resources.includes(kind.resource),
    );
  const orderOf = ({ group, version, kind }: ResourceKind) => `${group} ${version} ${kind}`;
  const named = resourceKinds.filter(isNamed);
  return named.sort((a, b) => (orderOf(a) < orderOf(b) ? -1 : 1)).slice(0, maxKinds);
}

function variablesFor({ paramKind, variables = [] }: Spec, kind: ResourceKind): PolicyVariables {
  const object = typeOfKind(apiVersionOf(kind), kind.kind);
  const params = typeOfKind(paramKind?.apiVersion ?? '', paramKind?.kind ?? '');
  const known = new Map(policyVariables({ params: paramKind !== undefined, authorizer: true }));
  known.set('object', object).set('oldObject', object);
  if (paramKind !== undefined) known.set('params', params);
  const own = new Map<string, CelType>();
  for (const { name, expression = '' } of variables) {
    const checked = checkExpression(expression, withOwnVariables(known, own));
    own.set(name, 'root' in checked ? checked.type : dyn);
  }
  return withOwnVariables(known, own);
}

/** Expressions read a field by its escaped name alone. */
const types = new SchemaTypes({ bytes: 'bytes', namesOf: (name) => [escapeName(name) ?? []].flat() });

/** Returns the type of a built-in kind; any other may have all fields. */
function typeOfKind(apiVersion: string, kind: string): CelType {
  const schema = schemaOf(apiVersion, kind);
  return schema === undefined ? dyn : types.typeOf(schema);
}
