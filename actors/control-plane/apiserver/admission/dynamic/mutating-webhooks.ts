/** The plugin MutatingAdmissionWebhook: webhooks that change an object, one after the other. */

import { deepEqual } from '../../../../../protocol/deep-equal.ts';
import { quoted } from '../../../../../protocol/kubernetes/field-errors.ts';
import { applyJsonPatch } from '../../../../../protocol/kubernetes/patch/json-patch.ts';
import { PatchError } from '../../../../../protocol/kubernetes/patch/strategic-merge.ts';
import { groupResource, type ResourceKind } from '../../../../../protocol/kubernetes/resources.ts';
import { failure } from '../../../../../protocol/kubernetes/status.ts';
import type { KubernetesObject, Status } from '../../../../../protocol/objects.ts';
import { answersTo, type InFlightRequest } from '../../request/in-flight-request.ts';
import { isRefusal } from '../../request/refusal.ts';
import type { DecisionContext } from '../../state.ts';
import type { AdmissionAttributes } from './admission-attributes.ts';
import { inVersion } from './attributes.ts';
import { addAuditAnnotation } from './audit-annotations.ts';
import { dryRunRefusal, prepareCall, readAnswer } from './call-webhook.ts';
import { readChanged } from './read-changed.ts';
import type { Reinvocation } from './reinvocation.ts';
import { type AdmissionWebhook, kindForWebhook, webhooksOf } from './webhook-list.ts';

const mutationPrefix = 'mutation.webhook.admission.k8s.io/';

/** Calls all webhooks that apply. Returns the attributes with the changed object, or the refusal. */
export function callMutatingWebhooks(
  context: DecisionContext,
  request: InFlightRequest,
  given: AdmissionAttributes,
  reinvocation: Reinvocation,
): AdmissionAttributes | Status {
  let attributes = given;
  reinvocation.begin(attributes.object);
  for (const [index, webhook] of webhooksOf(context, 'mutating').entries()) {
    const kind = kindForWebhook(context, request, attributes, webhook);
    if (kind === undefined) continue;
    if (typeof kind === 'string') return failure.forbidden(groupResource(attributes.kind), attributes.name, kind);
    if (!reinvocation.includes(webhook.uid)) continue;
    const place = `round_${reinvocation.round}_index_${index}`;
    const changed = callWebhook(request, attributes, webhook, kind, reinvocation.round, place);
    if (changed !== undefined && isRefusal(changed)) return changed;
    if (changed !== undefined) {
      attributes = { ...attributes, object: changed };
      reinvocation.noteChange();
    }
    if (webhook.spec.reinvocationPolicy === 'IfNeeded') reinvocation.add(webhook.uid);
  }
  reinvocation.end(attributes.object);
  return attributes;
}

/** Returns the object that a webhook has changed, the refusal, or undefined if nothing changes. */
function callWebhook(
  request: InFlightRequest,
  attributes: AdmissionAttributes,
  webhook: AdmissionWebhook,
  kind: ResourceKind,
  round: number,
  place: string,
): KubernetesObject | Status | undefined {
  const refusal = dryRunRefusal(webhook, attributes);
  if (refusal !== undefined) return refusal;
  const call = prepareCall(request, attributes, webhook, kind, round);
  const [answer] = answersTo(request, [call]);
  const verdict = answer && readAnswer(request, webhook, call, answer, true);
  const { configuration, name } = webhook;
  if (verdict === undefined) addAuditAnnotation(request, `failed-open.${mutationPrefix}${place}`, name);
  if (verdict !== undefined && isRefusal(verdict)) return verdict;
  const patch = (verdict?.patch ?? []) as readonly unknown[];
  const patched = patch.length === 0 ? undefined : applyPatch(request, attributes, webhook, kind, patch);
  const isChanged = patched !== undefined && !isRefusal(patched) && !deepEqual(patched, attributes.object);
  const facts = { configuration, webhook: name };
  addAuditAnnotation(request, `${mutationPrefix}${place}`, JSON.stringify({ ...facts, mutated: isChanged }));
  if (patched === undefined || isRefusal(patched)) return patched;
  const record = JSON.stringify({ ...facts, patch, patchType: 'JSONPatch' });
  addAuditAnnotation(request, `patch.webhook.admission.k8s.io/${place}`, record);
  return isChanged ? patched : undefined;
}

function applyPatch(
  request: InFlightRequest,
  { object, ownKind }: AdmissionAttributes,
  { name }: AdmissionWebhook,
  kind: ResourceKind,
  patch: readonly unknown[],
): KubernetesObject | Status {
  if (object === undefined) {
    const problem = `admission webhook ${quoted(name)} attempted to modify the object, which is not supported for this operation`;
    return failure.internalError(problem);
  }
  const shown = ownKind === undefined ? inVersion(request, kind, object) : object;
  try {
    return readChanged(request, kind, applyJsonPatch(shown, patch) as KubernetesObject, shown, ownKind !== undefined);
  } catch (error) {
    if (!(error instanceof PatchError)) throw error;
    return failure.internalError(error.message);
  }
}
