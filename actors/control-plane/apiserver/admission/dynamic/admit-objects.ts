/**
 * The admission of a request by what users have configured: policies and webhooks, in the order of kube-apiserver.
 *
 *   built-in plugins ─► mutating policies ─► mutating webhooks ─┐ once more if one has changed the object
 *          ▲────────────────────────────────────────────────────┘
 *   validation of the kind ─► built-in plugins ─► validating policies ─► validating webhooks
 */

import { forwardLabel } from '../../../../../protocol/container-program.ts';
import type { KubernetesObject, Status } from '../../../../../protocol/objects.ts';
import type { InFlightRequest } from '../../request/in-flight-request.ts';
import { isRefusal } from '../../request/refusal.ts';
import type { DecisionContext } from '../../state.ts';
import { hasAdmissionRules } from '../../webhooks/run-with-webhooks.ts';
import { type AdmittedObjects, attributesOf } from './attributes.ts';
import { isExempt } from './match-request.ts';
import { applyMutatingPolicies } from './mutating-policies.ts';
import { callMutatingWebhooks } from './mutating-webhooks.ts';
import { Reinvocation } from './reinvocation.ts';
import { applyValidatingPolicies } from './validating-policies.ts';
import { callValidatingWebhooks } from './validating-webhooks.ts';

/** Returns whether users have configured nothing that can concern a request. */
function isUntouched({ state }: DecisionContext, { kind }: InFlightRequest, objects: AdmittedObjects): boolean {
  const { labels } = (objects.object ?? objects.oldObject)?.metadata ?? {};
  return !hasAdmissionRules(state) || isExempt({ kind }) || labels?.[forwardLabel] !== undefined;
}

type BuiltInPlugins = (object: KubernetesObject) => KubernetesObject | Status;
type NewObjects = AdmittedObjects & { readonly object: KubernetesObject };

const noPlugins: BuiltInPlugins = (object) => object;

/**
 * Returns the object as plugins, policies and webhooks change it, or the refusal.
 *
 * @throws AnswersNeeded if a webhook must be called first
 */
export function changeByAdmission(
  context: DecisionContext,
  request: InFlightRequest,
  objects: NewObjects,
  builtIn = noPlugins,
): KubernetesObject | Status {
  const first = builtIn(objects.object);
  if (isRefusal(first) || isUntouched(context, request, objects)) return first;
  const policies = new Reinvocation();
  const webhooks = new Reinvocation();
  const runPlugins = (object: KubernetesObject): KubernetesObject | Status => {
    const attributes = attributesOf(request, { ...objects, object });
    const changed = applyMutatingPolicies(context, request, attributes, policies);
    const admitted = isRefusal(changed) ? changed : callMutatingWebhooks(context, request, changed, webhooks);
    return isRefusal(admitted) ? admitted : (admitted.object ?? object);
  };
  const changed = runPlugins(first);
  if (isRefusal(changed) || (!policies.isNeeded && !webhooks.isNeeded)) return changed;
  policies.round = 1;
  webhooks.round = 1;
  const again = builtIn(changed);
  return isRefusal(again) ? again : runPlugins(again);
}

/** Returns the refusal of a request by policies and webhooks. @throws AnswersNeeded as above */
export function dynamicRefusal(
  context: DecisionContext,
  request: InFlightRequest,
  objects: AdmittedObjects,
): Status | undefined {
  if (isUntouched(context, request, objects)) return undefined;
  const attributes = attributesOf(request, objects);
  return applyValidatingPolicies(context, request, attributes) ?? callValidatingWebhooks(context, request, attributes);
}

/** Admits a request without an object that can change, such as a deletion or a connection. */
export function admitOperation(
  context: DecisionContext,
  request: InFlightRequest,
  objects: AdmittedObjects,
): Status | undefined {
  if (isUntouched(context, request, objects)) return undefined;
  const admitted = callMutatingWebhooks(context, request, attributesOf(request, objects), new Reinvocation());
  return isRefusal(admitted) ? admitted : dynamicRefusal(context, request, objects);
}

/** Admits the object of a subresource. Returns it as webhooks change it, or the refusal. */
export function admitOther(
  context: DecisionContext,
  request: InFlightRequest,
  objects: NewObjects,
): KubernetesObject | Status {
  const { apiVersion, kind } = objects.object;
  const own = { ...objects, ownKind: { apiVersion, kind } };
  const changed = changeByAdmission(context, request, own);
  return isRefusal(changed) ? changed : (dynamicRefusal(context, request, { ...own, object: changed }) ?? changed);
}
