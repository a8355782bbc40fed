/** The plugin ValidatingAdmissionPolicy: rules in CEL, without a webhook (apiserver's `plugin/policy/validating`). */

import { ownField } from '../../../../../protocol/copy-object.ts';
import { groupResource } from '../../../../../protocol/kubernetes/resources.ts';
import { failure } from '../../../../../protocol/kubernetes/status.ts';
import type { Status } from '../../../../../protocol/objects.ts';
import { addWarnings, type InFlightRequest } from '../../request/in-flight-request.ts';
import type { DecisionContext } from '../../state.ts';
import type { AdmissionAttributes } from './admission-attributes.ts';
import { addAuditAnnotation } from './audit-annotations.ts';
import { type Decision, evaluatePolicy, type ValidatingPolicy } from './evaluate-policy.ts';
import { matchPolicies, type PolicyBinding } from './policy-bindings.ts';

const codes: Readonly<Record<string, number>> = { Forbidden: 403, Unauthorized: 401, RequestEntityTooLarge: 413 };

/** Applies all policies to a request. Returns the first refusal. */
export function applyValidatingPolicies(
  { state }: DecisionContext,
  request: InFlightRequest,
  attributes: AdmissionAttributes,
): Status | undefined {
  let refusal: Status | undefined;
  const annotations = new Map<string, Set<string>>();
  for (const { policy, kind, binding, params } of matchPolicies<ValidatingPolicy>(state, attributes, 'validating')) {
    const deny = (decision: Pick<Decision, 'message' | 'reason'>) => {
      refusal ??= refusalOf(attributes, policy, binding, decision);
    };
    if (typeof params === 'string') {
      if (policy.spec?.failurePolicy !== 'Ignore') deny({ message: `failed to configure binding: ${params}` });
      continue;
    }
    for (const param of params) {
      const result = evaluatePolicy(policy, { state, request, attributes, kind, params: param });
      for (const [index, decision] of result.decisions.entries())
        if (decision.isDenied) enforce(request, policy, binding, index, decision, () => deny(decision));
      for (const { key, value, error } of result.annotations) {
        if (error !== undefined) deny({ message: error });
        const name = `${policy.metadata.name}/${key}`;
        if (value !== undefined) annotations.set(name, (annotations.get(name) ?? new Set()).add(value));
      }
    }
  }
  for (const [name, values] of annotations) addAuditAnnotation(request, name, [...values].join(', '));
  return refusal;
}

/** Does what the binding demands for a broken rule: refuse, warn, or write it to the audit log. */
function enforce(
  request: InFlightRequest,
  policy: ValidatingPolicy,
  binding: PolicyBinding,
  index: number,
  { message }: Decision,
  deny: () => void,
): void {
  const { validationActions = [] } = binding.spec ?? {};
  const policyName = policy.metadata.name;
  const bindingName = binding.metadata.name;
  if (validationActions.includes('Deny')) deny();
  if (validationActions.includes('Warn')) {
    const warning = `Validation failed for ValidatingAdmissionPolicy '${policyName}' with binding '${bindingName}': ${message}`;
    addWarnings(request, [warning]);
  }
  if (!validationActions.includes('Audit')) return;
  const facts = { message, policy: policyName, binding: bindingName, expressionIndex: index, validationActions };
  addAuditAnnotation(request, 'validation.policy.admission.k8s.io/validation_failure', JSON.stringify([facts]));
}

function refusalOf(
  { kind, name, object }: AdmissionAttributes,
  policy: ValidatingPolicy,
  binding: PolicyBinding,
  { message, reason = 'Invalid' }: Pick<Decision, 'message' | 'reason'>,
): Status {
  const who = `ValidatingAdmissionPolicy '${policy.metadata.name}' with binding '${binding.metadata.name}'`;
  const text = `${who} denied request: ${message}`;
  const named = name || object?.metadata.generateName || 'Unknown';
  const refusal = failure.forbidden(groupResource(kind), named, text);
  return {
    ...refusal,
    reason,
    code: ownField(codes, reason) ?? 422,
    details: { ...refusal.details, causes: [{ message: text }] },
  };
}
