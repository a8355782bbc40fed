/** The plugin ValidatingAdmissionWebhook: webhooks that only allow or refuse a request, all called at the same time. */

import { groupResource } from '../../../../../protocol/kubernetes/resources.ts';
import { failure } from '../../../../../protocol/kubernetes/status.ts';
import type { Status } from '../../../../../protocol/objects.ts';
import { answersTo, type InFlightRequest } from '../../request/in-flight-request.ts';
import { isRefusal } from '../../request/refusal.ts';
import type { DecisionContext } from '../../state.ts';
import type { AdmissionAttributes } from './admission-attributes.ts';
import { addAuditAnnotation } from './audit-annotations.ts';
import { dryRunRefusal, type PreparedCall, prepareCall, readAnswer } from './call-webhook.ts';
import { type AdmissionWebhook, kindForWebhook, webhooksOf } from './webhook-list.ts';

const failedOpenPrefix = 'failed-open.validating.webhook.admission.k8s.io/';

/** Calls all webhooks that apply. Returns the first refusal in their order, or undefined if all allow the request. */
export function callValidatingWebhooks(
  context: DecisionContext,
  request: InFlightRequest,
  attributes: AdmissionAttributes,
): Status | undefined {
  const calls: { webhook: AdmissionWebhook; call: PreparedCall }[] = [];
  const refusals: Status[] = [];
  for (const webhook of webhooksOf(context, 'validating')) {
    const kind = kindForWebhook(context, request, attributes, webhook);
    if (kind === undefined) continue;
    if (typeof kind === 'string') return failure.forbidden(groupResource(attributes.kind), attributes.name, kind);
    const refusal = dryRunRefusal(webhook, attributes);
    if (refusal !== undefined) refusals.push(refusal);
    else calls.push({ webhook, call: prepareCall(request, attributes, webhook, kind, 0) });
  }
  const answers = answersTo(
    request,
    calls.map(({ call }) => call),
  );
  for (const [index, { webhook, call }] of calls.entries()) {
    const answer = answers[index];
    const verdict = answer && readAnswer(request, webhook, call, answer, false);
    if (verdict === undefined) addAuditAnnotation(request, `${failedOpenPrefix}round_0_index_${index}`, webhook.name);
    else if (isRefusal(verdict)) refusals.push(verdict);
  }
  return refusals[0];
}
