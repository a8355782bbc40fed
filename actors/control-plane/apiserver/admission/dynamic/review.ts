/** The AdmissionReview: what a webhook gets, and what it may answer (apiserver's `webhook/request`). */

import { tryParseJson } from '../../../../../protocol/json-object.ts';
import { decodeBase64Text } from '../../../../../protocol/kubernetes/base64.ts';
import { quoted } from '../../../../../protocol/kubernetes/field-errors.ts';
import type { ResourceKind } from '../../../../../protocol/kubernetes/resources.ts';
import { failure } from '../../../../../protocol/kubernetes/status.ts';
import type { KubernetesObject, Status } from '../../../../../protocol/objects.ts';
import type { WebhookAnswer } from '../../webhooks/webhook-call.ts';
import type { AdmissionAttributes } from './admission-attributes.ts';

/** The versions of AdmissionReview that webhooks can ask for. */
export type ReviewVersion = 'v1' | 'v1beta1';

const reviewGroup = 'admission.k8s.io';

/** Returns the `request` of a review without its objects, as CEL expressions see it too. */
export function reviewRequest(attributes: AdmissionAttributes, kind: ResourceKind): Record<string, unknown> {
  const { name, namespace, operation, subresource, user, isDryRun, options } = attributes;
  const { groups, uid, extra } = user;
  return {
    kind: kindOf(attributes, kind),
    resource: resourceOf(kind),
    ...(subresource !== '' && { subResource: subresource }),
    requestKind: kindOf(attributes, attributes.kind),
    requestResource: resourceOf(attributes.kind),
    ...(subresource !== '' && { requestSubResource: subresource }),
    ...(name !== '' && { name }),
    ...(namespace !== '' && { namespace }),
    operation,
    userInfo: {
      username: user.name,
      ...(uid && { uid }),
      ...(groups !== undefined && { groups }),
      ...(extra !== undefined && { extra }),
    },
    dryRun: isDryRun,
    options: options ?? null,
  };
}

function kindOf({ ownKind }: AdmissionAttributes, { group, version, kind }: ResourceKind) {
  if (ownKind === undefined) return { group, version, kind };
  const slash = ownKind.apiVersion.indexOf('/');
  return {
    group: slash < 0 ? '' : ownKind.apiVersion.slice(0, slash),
    version: ownKind.apiVersion.slice(slash + 1),
    kind: ownKind.kind,
  };
}

function resourceOf({ group, version, resource }: ResourceKind) {
  return { group, version, resource };
}

/** Makes the review for a webhook. The objects are in the version that the webhook asked for. */
export function makeReview(
  version: ReviewVersion,
  uid: string,
  attributes: AdmissionAttributes,
  kind: ResourceKind,
  objects: { readonly object: KubernetesObject | undefined; readonly oldObject: KubernetesObject | undefined },
): object {
  const { dryRun, options, ...request } = reviewRequest(attributes, kind);
  const { object = null, oldObject = null } = objects;
  return {
    kind: 'AdmissionReview',
    apiVersion: `${reviewGroup}/${version}`,
    request: { uid, ...request, object, oldObject, dryRun, options },
  };
}

/** The verdict of a webhook. */
export interface WebhookVerdict {
  readonly isAllowed: boolean;
  readonly status: Partial<Status> | undefined;
  /** The operations of a JSON patch; undefined for none. */
  readonly patch: unknown;
  readonly warnings: readonly string[];
  readonly auditAnnotations: Readonly<Record<string, string>>;
}

interface ReviewResponse {
  uid?: string;
  allowed?: boolean;
  status?: Partial<Status>;
  patch?: string;
  patchType?: string;
  warnings?: readonly string[];
  auditAnnotations?: Readonly<Record<string, string>>;
}

/** Returns the verdict in an answer, or why the call has failed. */
export function verdictOf(
  answer: WebhookAnswer,
  version: ReviewVersion,
  uid: string,
  isMutating: boolean,
): WebhookVerdict | string {
  const review = reviewIn(answer);
  if (typeof review === 'string') return `failed to call webhook: ${review}`;
  const problem = responseProblem(review, version, uid, isMutating);
  if (problem !== undefined) return `received invalid webhook response: ${problem}`;
  const { allowed = false, status, patch = '', warnings, auditAnnotations } = review.response ?? {};
  const operations = isMutating && patch !== '' ? tryParseJson(decodeBase64Text(patch)) : undefined;
  if (isMutating && patch !== '' && !Array.isArray(operations))
    return 'received undecodable patch in webhook response: json: cannot unmarshal into Go value of type jsonpatch.Patch';
  return {
    isAllowed: allowed,
    status,
    patch: operations,
    warnings: warnings ?? [],
    auditAnnotations: auditAnnotations ?? {},
  };
}

interface Review {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly response?: ReviewResponse;
}

/** Returns the review object in a response, or the error of client-go's REST client. */
export function reviewIn<Body extends object = Review>(answer: WebhookAnswer): Body | string {
  if ('error' in answer) return answer.error;
  const { status, contentType, content } = answer;
  if (status < 200 || status > 206) return statusError(status, contentType, content);
  if (content === '') return `0-length response with status code: ${status} and content type: ${contentType}`;
  // Every content type is read as JSON: those of controller-runtime say `text/plain`, as Go's HTTP server guesses.
  const review = tryParseJson(content);
  if (typeof review === 'object' && review !== null) return review as Body;
  const problem = `json parse error: invalid character '${content.trim().charAt(0)}' looking for beginning of value`;
  return `couldn't get version/kind; ${problem}`;
}

/** Returns the message for a response that is no success (client-go's `newUnstructuredResponseError`). */
function statusError(status: number, contentType: string, content: string): string {
  const own = tryParseJson(content) as Partial<Status> | undefined;
  if (own?.kind === 'Status' && own.message) return own.message;
  const message = contentType === '' || contentType.startsWith('text/') ? content.trim() : 'unknown';
  if (status === 401) return 'the server has asked for the client to provide credentials';
  if (status === 403) return message;
  if (status === 404) return 'the server could not find the requested resource';
  if (status === 405) return 'the server does not allow this method on the requested resource';
  if (status === 503) return 'the server is currently unable to handle the request';
  if (status === 504)
    return 'the server was unable to return a response in the time allotted, but may still be processing the request';
  if (status >= 500) return `an error on the server (${quoted(message)}) has prevented the request from succeeding`;
  return `the server responded with the status code ${status} but did not return more information`;
}

function responseProblem(
  { apiVersion = '', kind = '', response }: Review,
  version: ReviewVersion,
  uid: string,
  isMutating: boolean,
): string | undefined {
  if (response === undefined || response === null) return 'webhook response was absent';
  if (version === 'v1beta1') return undefined;
  if (response.uid !== uid) return `expected response.uid=${quoted(uid)}, got ${quoted(response.uid ?? '')}`;
  if (apiVersion !== `${reviewGroup}/v1` || kind !== 'AdmissionReview') {
    const found = apiVersion.includes('/') || apiVersion === '' ? apiVersion || '/' : `/${apiVersion}`;
    return `expected webhook response of ${reviewGroup}/v1, Kind=AdmissionReview, got ${found}, Kind=${kind}`;
  }
  return patchProblem(response, isMutating);
}

function patchProblem({ patch = '', patchType }: ReviewResponse, isMutating: boolean): string | undefined {
  if (!isMutating) {
    if (patch !== '') return 'validating webhook may not return response.patch';
    return patchType === undefined ? undefined : 'validating webhook may not return response.patchType';
  }
  if (patch !== '' && patchType === undefined) return 'webhook returned response.patch but not response.patchType';
  if (patch === '' && patchType !== undefined) return 'webhook returned response.patchType but not response.patch';
  return patchType === '' ? 'webhook returned invalid response.patchType of ""' : undefined;
}

/** Returns the refusal of a request that a webhook has not allowed (apiserver's `webhookerrors.ToStatusErr`). */
export function deniedBy(webhook: string, status: Partial<Status> = {}): Status {
  const { message = '', reason = '', code = 0 } = status;
  const denied = `admission webhook ${quoted(webhook)} denied the request`;
  const why = message || reason;
  return {
    ...failure.badRequest(why === '' ? `${denied} without explanation` : `${denied}: ${why}`),
    ...(status.details !== undefined && { details: status.details }),
    reason,
    code: Math.max(code, 400),
  };
}
