/** The evaluation of a ValidatingAdmissionPolicy with one set of parameters (apiserver's `validating/validator.go`). */

import type * as admission from '../../../../../protocol/api-types/admissionregistration-v1.ts';
import { EvaluationError } from '../../../../../protocol/kubernetes/cel/evaluation-error.ts';
import type { Value } from '../../../../../protocol/kubernetes/cel/value.ts';
import {
  policyVariables,
  withOwnVariables,
} from '../../../../../protocol/kubernetes/kinds/admissionregistration/admission-policy-expressions.ts';
import { byteLength } from '../../../../../protocol/kubernetes/validation/fields.ts';
import type { KubernetesObject } from '../../../../../protocol/objects.ts';
import {
  BudgetSpent,
  type CompiledExpression,
  type CostBudget,
  compileExpression,
  compileVariables,
  type ExpressionInput,
  evaluateExpression,
  type OwnVariable,
  policyBudget,
  variableValues,
  withVariables,
} from './expressions.ts';
import { compileConditions, type MatchCondition, meetsConditions } from './match-conditions.ts';

/** A ValidatingAdmissionPolicy. */
export type ValidatingPolicy = KubernetesObject & { readonly spec?: admission.ValidatingAdmissionPolicySpec };

/** The result of one rule. */
export interface Decision {
  readonly isDenied: boolean;
  readonly message: string;
  readonly reason?: string;
}

/** An audit annotation with its value, an error that refuses the request, or neither. */
interface PolicyAnnotation {
  readonly key: string;
  readonly value?: string;
  readonly error?: string;
}

interface PolicyResult {
  readonly decisions: readonly Decision[];
  readonly annotations: readonly PolicyAnnotation[];
}

interface CompiledPolicy {
  readonly conditions: readonly MatchCondition[];
  readonly variables: readonly OwnVariable[];
  readonly rules: readonly {
    readonly spec: admission.Validation;
    readonly expression: CompiledExpression;
    readonly message: CompiledExpression | undefined;
  }[];
  readonly annotations: readonly {
    readonly key: string;
    readonly text: string;
    readonly expression: CompiledExpression;
  }[];
}

const compiledPolicies = new WeakMap<KubernetesObject, CompiledPolicy>();
/** The longest message that an expression may return, in bytes. */
const maxMessageBytes = 5 * 1024;
/** The longest value of an audit annotation, in characters. */
const maxAnnotationLength = 10 * 1024;

function compilePolicy(policy: ValidatingPolicy): CompiledPolicy {
  const known = compiledPolicies.get(policy);
  if (known !== undefined) return known;
  const {
    paramKind,
    matchConditions = [],
    variables = [],
    validations = [],
    auditAnnotations = [],
  } = policy.spec ?? {};
  const params = paramKind !== undefined;
  const { own, types } = compileVariables(variables, params);
  const ownTypes = types.get('variables');
  const silent = new Map(withOwnVariables(policyVariables({ params, authorizer: false }), new Map()));
  if (ownTypes !== undefined) silent.set('variables', ownTypes);
  const compiled: CompiledPolicy = {
    // The conditions are evaluated before the policy's own variables.
    conditions: compileConditions(matchConditions, policyVariables({ params, authorizer: true })),
    variables: own,
    rules: validations.map((spec) => ({
      spec,
      expression: compileExpression(spec.expression, types),
      message: spec.messageExpression ? compileExpression(spec.messageExpression, silent) : undefined,
    })),
    annotations: auditAnnotations.map(({ key, valueExpression }) => ({
      key,
      text: valueExpression,
      expression: compileExpression(valueExpression, types),
    })),
  };
  compiledPolicies.set(policy, compiled);
  return compiled;
}

/** Evaluates all rules of a policy. A policy whose conditions are not met has no decisions. */
export function evaluatePolicy(policy: ValidatingPolicy, input: ExpressionInput): PolicyResult {
  const { conditions, variables, rules, annotations } = compilePolicy(policy);
  const isDenied = policy.spec?.failurePolicy !== 'Ignore';
  const basic = variableValues(input);
  const isMet = meetsConditions(conditions, basic);
  if (isMet === false) return { decisions: [], annotations: [] };
  if (typeof isMet === 'string') return { decisions: [{ isDenied, message: isMet }], annotations: [] };
  const budget: CostBudget = { left: policyBudget };
  const values = withVariables(basic, variables, budget);
  try {
    const decisions = rules.map((rule) => decide(rule, values, budget, isDenied));
    const annotationCosts = { left: policyBudget };
    const annotationValues = withVariables(basic, variables, annotationCosts);
    return {
      decisions,
      annotations: annotations.map((one) => annotate(one, annotationValues, annotationCosts, isDenied)),
    };
  } catch (error) {
    if (!(error instanceof BudgetSpent)) throw error;
    return { decisions: [{ isDenied, message: error.message }], annotations: [] };
  }
}

function decide(
  { spec, expression, message }: CompiledPolicy['rules'][number],
  values: Readonly<Record<string, Value>>,
  budget: CostBudget,
  isDeniedByError: boolean,
): Decision {
  if (typeof expression === 'string') return { isDenied: isDeniedByError, message: `compilation error: ${expression}` };
  const value = evaluateExpression(expression, spec.expression, values, budget);
  if (value instanceof EvaluationError) return { isDenied: isDeniedByError, message: value.message };
  if (value === true) return { isDenied: false, message: '' };
  const own = message === undefined || typeof message === 'string' ? '' : messageIn(message, spec, values, budget);
  const text = own || spec.message?.trim() || `failed expression: ${spec.expression.trim()}`;
  return { isDenied: true, message: text, ...(spec.reason && { reason: spec.reason }) };
}

/** Returns the message of an expression; empty if it has none that can be shown. */
function messageIn(
  expression: Exclude<CompiledExpression, string>,
  { messageExpression = '' }: admission.Validation,
  values: Readonly<Record<string, Value>>,
  budget: CostBudget,
): string {
  const value = evaluateExpression(expression, messageExpression, values, budget);
  const text = typeof value === 'string' ? value.trim() : '';
  return byteLength(text) > maxMessageBytes || text.includes('\n') ? '' : text;
}

function annotate(
  { key, text, expression }: CompiledPolicy['annotations'][number],
  values: Readonly<Record<string, Value>>,
  budget: CostBudget,
  isDeniedByError: boolean,
): PolicyAnnotation {
  const value =
    typeof expression === 'string'
      ? new EvaluationError(`compilation error: ${expression}`)
      : evaluateExpression(expression, text, values, budget);
  if (value instanceof EvaluationError) return isDeniedByError ? { key, error: value.message } : { key };
  const shown = typeof value === 'string' ? value.trim().slice(0, maxAnnotationLength) : '';
  return shown === '' ? { key } : { key, value: shown };
}
