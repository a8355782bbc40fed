/** The validation of objects by the CEL rules of their schema (apiextensions' `cel.Validator`). */

import { deepEqual } from '../../../deep-equal.ts';
import { isJsonObject } from '../../../json-object.ts';
import type { CheckedExpression } from '../../cel/checker.ts';
import { CostExceededError, CostTracker, EvaluationError } from '../../cel/evaluation-error.ts';
import { evaluate } from '../../cel/evaluator.ts';
import { toCelValue } from '../../cel/to-cel-value.ts';
import { Optional, type Value } from '../../cel/value.ts';
import { duplicate, type FieldError, forbidden, formatFieldError, invalid, required } from '../../field-errors.ts';
import { correlateItems } from '../schema/correlation.ts';
import type { StructuralSchema, ValidationRule } from '../structural-schema.ts';
import { type CompiledRule, type RuleNode, rulesOf } from './compiled-rules.ts';

/** The maximum cost of one evaluation, roughly 0.1 seconds in Kubernetes (apiserver's `PerCallLimit`). */
const maxCostPerCall = 1_000_000;
/** The maximum cost of all rules of one object, roughly 1 second in Kubernetes (apiserver's `RuntimeCELCostBudget`). */
const maxCostPerObject = 10_000_000;
/** The longest message, in bytes (apiserver's `MaxEvaluatedMessageExpressionSizeBytes`). */
const maxMessageBytes = 5 * 1024;

/** The result of checking rules. A rule that an update may leave broken only causes a warning. */
export interface RuleResult {
  readonly errors: readonly FieldError[];
  readonly warnings: readonly string[];
}

const emptyResult: RuleResult = { errors: [], warnings: [] };

/**
 * Checks an object by the rules of its schema. `old` is the object before the update. With `ratchets`, values that an
 * update leaves unchanged may break rules that are newer than they are (`CRDValidationRatcheting`).
 */
export function checkRules(
  value: unknown,
  schema: StructuralSchema | undefined,
  old?: unknown,
  ratchets = false,
): RuleResult {
  const node = schema === undefined ? undefined : rulesOf(schema);
  return node === undefined ? emptyResult : checkCompiledRules(node, value, old, ratchets);
}

/** Checks a value by compiled rules. */
export function checkCompiledRules(node: RuleNode, value: unknown, old?: unknown, ratchets = false): RuleResult {
  const validation = new RuleValidator();
  const isUpdate = ratchets && old !== undefined;
  validation.visit(node, '', value, old, isUpdate ? { own: { value, old }, parent: undefined } : uncorrelated);
  return validation;
}

/** A value and its old value. */
interface ValueChange {
  readonly value: unknown;
  readonly old: unknown;
}

/** The change of a value, or the change of the nearest parent whose old value is known. */
interface CorrelatedChange {
  readonly own: ValueChange | undefined;
  readonly parent: ValueChange | undefined;
}

const uncorrelated: CorrelatedChange = { own: undefined, parent: undefined };

function innerChange({ own, parent }: CorrelatedChange, inner: ValueChange | undefined): CorrelatedChange {
  return own === undefined ? { own, parent } : { own: inner, parent: own };
}

function isUnchanged({ own, parent }: CorrelatedChange): boolean {
  const pair = own ?? parent;
  return pair !== undefined && deepEqual(pair.value, pair.old);
}

/** Ends the validation. */
class ValidationStopped extends Error {
  override readonly name = 'Stopped';
}

class RuleValidator implements RuleResult {
  readonly errors: FieldError[] = [];
  readonly warnings: string[] = [];
  #budget = maxCostPerObject;
  #isStopped = false;

  visit(node: RuleNode, path: string, value: unknown, old: unknown, relation: CorrelatedChange): void {
    if (value === null || value === undefined || this.#isStopped) return;
    this.#checkRules(node, path, value, old ?? undefined, relation);
    if (Array.isArray(value)) this.#items(node, path, value, old, relation);
    else if (isJsonObject(value)) this.#fields(node, path, value, old, relation);
  }

  #items(node: RuleNode, path: string, items: readonly unknown[], old: unknown, relation: CorrelatedChange): void {
    if (node.items === undefined) return;
    const previous = Array.isArray(old) ? correlateItems(node.schema, old) : undefined;
    for (let i = 0; i < items.length && !this.#isStopped; i++) {
      const oldItem = previous?.(items[i]);
      const pair = oldItem === undefined ? undefined : { value: items[i], old: oldItem };
      this.visit(node.items, `${path}[${i}]`, items[i], oldItem, innerChange(relation, pair));
    }
  }

  #fields(
    node: RuleNode,
    path: string,
    fields: Readonly<Record<string, unknown>>,
    old: unknown,
    relation: CorrelatedChange,
  ): void {
    for (const name of Object.keys(fields)) {
      const property = node.properties.get(name);
      const inner = property ?? node.additional;
      if (inner === undefined || this.#isStopped) continue;
      const oldField = isJsonObject(old) && Object.hasOwn(old, name) ? old[name] : undefined;
      const fieldPath = property === undefined ? `${path}[${name}]` : path === '' ? name : `${path}.${name}`;
      const pair = oldField === undefined ? undefined : { value: fields[name], old: oldField };
      this.visit(inner, fieldPath, fields[name], oldField, innerChange(relation, pair));
    }
  }

  #checkRules(node: RuleNode, path: string, value: unknown, old: unknown, relation: CorrelatedChange): void {
    if (node.rules.length === 0) return;
    const type = node.schema.type ?? '';
    if (this.#budget <= 0) {
      this.#stop(invalid(path, type, outOfBudget));
      return;
    }
    try {
      const self = toCelValue(value, node.type);
      const previous = old === undefined ? undefined : toCelValue(old, node.type);
      for (const rule of node.rules) this.#checkRule(rule, path, type, self, previous, relation);
    } catch (error) {
      if (error instanceof EvaluationError) this.errors.push(invalid(path, type, error.message));
      else if (!(error instanceof ValidationStopped)) throw error;
    }
  }

  #stop(error: FieldError): void {
    this.errors.push(error);
    this.#isStopped = true;
  }

  /** @throws Stopped */
  #abort(error: FieldError): never {
    this.#stop(error);
    throw new ValidationStopped();
  }

  #checkRule(
    compiled: CompiledRule,
    path: string,
    type: string,
    self: Value,
    old: Value | undefined,
    relation: CorrelatedChange,
  ): void {
    const { rule, program, error, usesOldSelf } = compiled;
    if (error !== undefined) this.errors.push(invalid(path, type, `rule compile error: ${error}`));
    const isOptional = rule.optionalOldSelf === true;
    if (program === undefined || (usesOldSelf && old === undefined && !isOptional)) return;
    const variables = {
      self,
      ...(isOptional ? { oldSelf: new Optional(old) } : old !== undefined && { oldSelf: old }),
    };
    const result = this.#evaluateRule(program, variables, compiled, path, type);
    if (result instanceof EvaluationError) this.errors.push(invalid(path, type, failureMessage(result, rule)));
    else if (result !== true) this.#reportBrokenRule(compiled, path, type, variables, relation);
  }

  #evaluateRule(
    program: CheckedExpression,
    variables: Readonly<Record<string, Value>>,
    { rule }: CompiledRule,
    path: string,
    type: string,
  ): Value | EvaluationError {
    const meter = new CostTracker(maxCostPerCall);
    const result = tryEvaluate(() => evaluate(program, variables, meter));
    if (meter.spent > this.#budget) this.#abort(invalid(path, type, outOfBudget));
    this.#budget -= Math.ceil(meter.spent);
    if (!(result instanceof CostExceededError)) return result;
    const detail = `'${result.message}': no further validation rules will be run due to call cost exceeds limit for rule`;
    return this.#abort(invalid(path, type, `${detail}: ${ruleText(rule)}`));
  }

  #reportBrokenRule(
    compiled: CompiledRule,
    path: string,
    type: string,
    variables: Readonly<Record<string, Value>>,
    relation: CorrelatedChange,
  ): void {
    const { rule, fieldPath, usesOldSelf } = compiled;
    const field = fieldPath === '' || path === '' ? `${path}${fieldPath}` : `${path}.${fieldPath}`;
    const add = (error: FieldError) => {
      if (!usesOldSelf && isUnchanged(relation)) this.warnings.push(formatFieldError(error));
      else this.errors.push(error);
    };
    const detail = this.#evaluateMessage(compiled, variables, (problem) => {
      add(invalid(field, type, problem));
      this.#isStopped = true;
      throw new ValidationStopped();
    });
    add(ruleError(rule, field, type, detail ?? defaultMessage(rule)));
  }

  /** Evaluates the message expression of a rule. Returns undefined if the result cannot be used as a message. */
  #evaluateMessage(
    { message, rule }: CompiledRule,
    variables: Readonly<Record<string, Value>>,
    stop: (problem: string) => never,
  ): string | undefined {
    if (message === undefined) return undefined;
    const meter = new CostTracker(maxCostPerCall);
    const text = tryEvaluate(() => evaluate(message, variables, meter));
    if (meter.spent > this.#budget) return stop(`messageExpression evaluation failed due to ${noBudget}`);
    this.#budget -= Math.ceil(meter.spent);
    if (text instanceof CostExceededError) {
      const detail = 'no further validation rules will be run due to call cost exceeds limit for messageExpression';
      return stop(`${detail}: ${JSON.stringify(rule.messageExpression)}`);
    }
    const trimmed = typeof text === 'string' ? text.trim() : '';
    return trimmed === '' || trimmed.includes('\n') || trimmed.length > maxMessageBytes ? undefined : trimmed;
  }
}

/** Returns the value of an evaluation, or the error that ended it. */
function tryEvaluate(work: () => Value): Value | EvaluationError | CostExceededError {
  try {
    return work();
  } catch (error) {
    if (error instanceof EvaluationError || error instanceof CostExceededError) return error;
    throw error;
  }
}

const noBudget = 'running out of cost budget, no further validation rules will be run';
const outOfBudget = `validation failed due to ${noBudget}`;

function ruleText({ rule, message = '' }: ValidationRule): string {
  return (message === '' ? rule : message).trim();
}

function defaultMessage(rule: ValidationRule): string {
  return (rule.message ?? '') === '' ? `failed rule: ${ruleText(rule)}` : ruleText(rule);
}

function failureMessage({ message }: EvaluationError, rule: ValidationRule): string {
  if (!message.startsWith('no such overload')) return `${message} evaluating rule: ${ruleText(rule)}`;
  const detail = 'call arguments did not match a supported operator, function or macro signature for rule';
  return `'${message}': ${detail}: ${ruleText(rule)}`;
}

function ruleError({ reason }: ValidationRule, field: string, type: string, detail: string): FieldError {
  if (reason === 'FieldValueForbidden') return forbidden(field, detail);
  if (reason === 'FieldValueRequired') return required(field, detail);
  return reason === 'FieldValueDuplicate' ? duplicate(field, type) : invalid(field, type, detail);
}
