/** The plugin MutatingAdmissionPolicy: changes in CEL, without a webhook (apiserver's `plugin/policy/mutating`). */

import type * as admission from '../../../../../protocol/api-types/admissionregistration-v1.ts';
import { deepEqual } from '../../../../../protocol/deep-equal.ts';
import { isJsonObject } from '../../../../../protocol/json-object.ts';
import { mergeApplied } from '../../../../../protocol/kubernetes/apply/merge.ts';
import { innerNode, itemNode, ownershipOf } from '../../../../../protocol/kubernetes/apply/ownership.ts';
import { EvaluationError } from '../../../../../protocol/kubernetes/cel/evaluation-error.ts';
import { fromCelValue } from '../../../../../protocol/kubernetes/cel/from-cel-value.ts';
import type { Value } from '../../../../../protocol/kubernetes/cel/value.ts';
import { quoted } from '../../../../../protocol/kubernetes/field-errors.ts';
import {
  policyVariables,
  withPatchTypes,
} from '../../../../../protocol/kubernetes/kinds/admissionregistration/admission-policy-expressions.ts';
import { applyJsonPatch } from '../../../../../protocol/kubernetes/patch/json-patch.ts';
import { PatchError } from '../../../../../protocol/kubernetes/patch/strategic-merge.ts';
import { groupResource } from '../../../../../protocol/kubernetes/resources.ts';
import type { SchemaNode } from '../../../../../protocol/kubernetes/schema/schema.ts';
import { failure } from '../../../../../protocol/kubernetes/status.ts';
import type { KubernetesObject, Status } from '../../../../../protocol/objects.ts';
import { scopeFor } from '../../apply/track-managers.ts';
import type { InFlightRequest } from '../../request/in-flight-request.ts';
import { isRefusal } from '../../request/refusal.ts';
import type { DecisionContext } from '../../state.ts';
import type { AdmissionAttributes } from './admission-attributes.ts';
import { inVersion } from './attributes.ts';
import {
  BudgetSpent,
  type CompiledExpression,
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
import { matchPolicies, type PolicyMatch } from './policy-bindings.ts';
import { readChanged } from './read-changed.ts';
import type { Reinvocation } from './reinvocation.ts';

type MutatingPolicy = KubernetesObject & { readonly spec?: admission.MutatingAdmissionPolicySpec };

interface CompiledMutation {
  readonly text: string;
  readonly expression: CompiledExpression;
}

interface CompiledPolicy {
  readonly conditions: readonly MatchCondition[];
  readonly variables: readonly OwnVariable[];
  readonly mutations: readonly CompiledMutation[];
}

const compiledPolicies = new WeakMap<KubernetesObject, CompiledPolicy>();

function compilePolicy(policy: MutatingPolicy): CompiledPolicy {
  const known = compiledPolicies.get(policy);
  if (known !== undefined) return known;
  const { paramKind, matchConditions = [], variables = [], mutations = [] } = policy.spec ?? {};
  const params = paramKind !== undefined;
  const { own, types } = compileVariables(variables, params);
  const patchTypes = withPatchTypes(types);
  const compiled = {
    conditions: compileConditions(matchConditions, policyVariables({ params, authorizer: true })),
    variables: own,
    mutations: mutations.map(({ jsonPatch, applyConfiguration }) => {
      const text = (jsonPatch ?? applyConfiguration)?.expression ?? '';
      return { text, expression: compileExpression(text, patchTypes) };
    }),
  };
  compiledPolicies.set(policy, compiled);
  return compiled;
}

/** Applies all policies to a request. Returns the attributes with the changed object, or the refusal. */
export function applyMutatingPolicies(
  { state }: DecisionContext,
  request: InFlightRequest,
  given: AdmissionAttributes,
  reinvocation: Reinvocation,
): AdmissionAttributes | Status {
  const errors: string[] = [];
  let attributes = given;
  reinvocation.begin(attributes.object);
  for (const match of matchPolicies<MutatingPolicy>(state, attributes, 'mutating')) {
    const { policy, binding, params, kind } = match;
    const fail = (message: string) => {
      const who = `policy '${policy.metadata.name}' with binding '${binding.metadata.name}'`;
      if (policy.spec?.failurePolicy !== 'Ignore') errors.push(`${who} denied request: ${message}`);
    };
    if (typeof params === 'string') {
      fail(`failed to configure binding: ${params}`);
      continue;
    }
    for (const param of params) {
      const uid = `${policy.metadata.name}/${binding.metadata.name}/${param?.metadata.namespace}/${param?.metadata.name}`;
      const input = { state, request, attributes, kind, params: param };
      const isMet = meetsConditions(compilePolicy(policy).conditions, variableValues(input));
      if (typeof isMet === 'string') fail(isMet);
      if (isMet !== true || !reinvocation.includes(uid)) continue;
      const changed = applyPolicy(match, input, fail);
      if (changed !== undefined && isRefusal(changed)) return changed;
      if (changed !== undefined && !deepEqual(changed, attributes.object)) {
        attributes = { ...attributes, object: changed };
        reinvocation.noteChange();
      }
      if (policy.spec?.reinvocationPolicy === 'IfNeeded') reinvocation.add(uid);
    }
  }
  reinvocation.end(attributes.object);
  return errors.length === 0 ? attributes : refusalOf(attributes, errors);
}

/** Applies the mutations of a policy in order. One that fails changes nothing, and `fail` gets the reason. */
function applyPolicy(
  { policy, kind }: PolicyMatch<MutatingPolicy>,
  input: ExpressionInput,
  fail: (message: string) => void,
): KubernetesObject | Status | undefined {
  const { request } = input;
  let { attributes } = input;
  const isOther = attributes.ownKind !== undefined;
  const { variables, mutations } = compilePolicy(policy);
  for (const [i, mutation] of mutations.entries()) {
    const { object } = attributes;
    if (object === undefined) return undefined;
    const shown = isOther ? object : inVersion(request, kind, object);
    const patchType = policy.spec?.mutations?.[i]?.patchType;
    const patched = evaluateMutation(mutation, variables, { ...input, attributes }, shown, patchType === 'JSONPatch');
    if (typeof patched === 'string') {
      fail(patched);
      continue;
    }
    const read = readChanged(request, kind, patched, shown, isOther);
    if (isRefusal(read)) return read;
    attributes = { ...attributes, object: read };
  }
  return attributes.object;
}

function evaluateMutation(
  { text, expression }: CompiledMutation,
  variables: readonly OwnVariable[],
  input: ExpressionInput,
  shown: KubernetesObject,
  isJsonPatch: boolean,
): KubernetesObject | string {
  if (typeof expression === 'string') return expression;
  const budget = { left: policyBudget };
  try {
    const value = evaluateExpression(expression, text, withVariables(variableValues(input), variables, budget), budget);
    return value instanceof EvaluationError ? value.message : changedBy(value, shown, input.request, isJsonPatch);
  } catch (error) {
    if (error instanceof BudgetSpent || error instanceof EvaluationError) return error.message;
    if (error instanceof PatchError) return `JSON Patch: ${error.message}`;
    throw error;
  }
}

function refusalOf({ kind, name, object }: AdmissionAttributes, errors: readonly string[]): Status {
  const named = name || object?.metadata.generateName || 'Unknown';
  const refusal = failure.forbidden(groupResource(kind), named, 'admission request denied by policy');
  const causes = errors.map((message) => ({ message }));
  const [message = quoted(named)] = errors;
  return { ...refusal, message, reason: 'Invalid', details: { ...refusal.details, causes } };
}

/** Returns the changed object, or why the value of the expression cannot be applied. @throws PatchError */
function changedBy(
  value: Value,
  object: KubernetesObject,
  request: InFlightRequest,
  isJsonPatch: boolean,
): KubernetesObject | string {
  const json = fromCelValue(value);
  if (isJsonPatch) return patched(object, json);
  if (!isJsonObject(json)) return `unsupported return type from ApplyConfiguration expression: ${typeof json}`;
  const { schema } = scopeFor(request);
  const atomic = atomicPaths(json, schema, '');
  if (atomic.length > 0) {
    const problem = `may not mutate atomic arrays, maps or structs: ${atomic.join(', ')}`;
    return `error applying patch: invalid ApplyConfiguration: ${problem}`;
  }
  return mergeApplied(object, json, schema) as KubernetesObject;
}

/** Applies a JSON patch. If one of its tests fails, the object stays as it is. */
function patched(object: KubernetesObject, operations: unknown): KubernetesObject {
  try {
    return applyJsonPatch(object, operations) as KubernetesObject;
  } catch (error) {
    if (error instanceof PatchError && /test operation/i.test(error.message)) return object;
    throw error;
  }
}

/** Returns the paths of lists and maps that can only be replaced as a whole. */
function atomicPaths(value: unknown, node: SchemaNode | undefined, path: string): string[] {
  if (!isJsonObject(value) && !Array.isArray(value)) return [];
  const own = node !== undefined && ownershipOf(value, node) === 'leaf' ? [path] : [];
  const inner = Array.isArray(value)
    ? value.flatMap((item, i) => atomicPaths(item, itemNode(node), `${path}[${i}]`))
    : Object.entries(value).flatMap(([name, one]) => atomicPaths(one, innerNode(node, name), `${path}.${name}`));
  return own.length > 0 ? own : inner;
}
