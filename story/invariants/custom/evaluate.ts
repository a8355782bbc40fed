/** Evaluates expressions at one moment of a run. */

import { CostExceededError, CostTracker, EvaluationError } from '../../../protocol/kubernetes/cel/evaluation-error.ts';
import { evaluate } from '../../../protocol/kubernetes/cel/evaluator.ts';
import { Duration, Uint, type Value } from '../../../protocol/kubernetes/cel/value.ts';
import type { ConditionResult } from '../condition-result.ts';
import { type Activation, variablesOf } from './activation.ts';
import { type CheckCode, evaluateCode, measureCode } from './check-code.ts';
import { explainResult } from './explain.ts';
import type { Expression } from './expression.ts';
import type { Measurement } from './measurement.ts';

/** Maximum cost of one evaluation, in cel-go's units: about a second. */
export const costMax = 10_000_000;

/** Evaluates an expression as a condition. It does not hold if the evaluation fails. */
export function evaluateBoolean(expression: Expression | CheckCode, activation: Activation): ConditionResult {
  if ('judging' in expression) return evaluateCode(expression, activation);
  const { program } = expression;
  const variables = variablesOf(expression, activation);
  const result = tryEvaluate(() => evaluate(program, variables, new CostTracker(costMax), expression.remembered));
  if (typeof result === 'string') return { holds: false, seen: result };
  const holds = result.value === true;
  return {
    holds,
    // Computed only when it is needed, since it takes longer than the evaluation.
    get seen() {
      const words = tryEvaluate(() => explainResult(program, variables, holds, new CostTracker(costMax)));
      return typeof words === 'string' ? words : words.value;
    },
  };
}

/**
 * Evaluates an expression as a number; returns undefined where that fails, for example because a pod does not exist
 * yet.
 */
export function evaluateNumber(expression: Expression | CheckCode, activation: Activation): Measurement | undefined {
  if ('judging' in expression) return measureCode(expression, activation);
  const variables = variablesOf(expression, activation);
  const result = tryEvaluate(() =>
    evaluate(expression.program, variables, new CostTracker(costMax), expression.remembered),
  );
  return typeof result === 'string' ? undefined : numberOf(result.value);
}

function numberOf(value: Value): Measurement | undefined {
  if (value instanceof Duration) return { value: Number(value.nanos) / 1e6, unit: 'duration' };
  const number = value instanceof Uint ? value.value : value;
  if (typeof number !== 'bigint' && typeof number !== 'number') return undefined;
  return Number.isFinite(Number(number)) ? { value: Number(number), unit: 'number' } : undefined;
}

/** Returns a result, or the reason why it cannot be computed. */
export function tryEvaluate<Result>(compute: () => Result): { readonly value: Result } | string {
  try {
    return { value: compute() };
  } catch (error) {
    if (error instanceof CostExceededError) return 'it takes too long to evaluate: it reads too much for each object';
    if (error instanceof EvaluationError) return `it cannot be evaluated: ${error.message}`;
    throw error;
  }
}
