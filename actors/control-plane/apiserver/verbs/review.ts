/** The review verb: answers questions about access and identity in the status of an object that is never stored. */

import { copyWith } from '../../../../protocol/copy-object.ts';
import type { Attributes } from '../../../../protocol/kubernetes/authorization/attributes.ts';
import type { PolicyRule } from '../../../../protocol/kubernetes/authorization/roles.ts';
import { userFields } from '../../../../protocol/kubernetes/authorization/subjects.ts';
import { authenticated, systemMasters } from '../../../../protocol/kubernetes/authorization/users.ts';
import type { AccessReview } from '../../../../protocol/kubernetes/kinds/authorization/reviews.ts';
import { groupKind } from '../../../../protocol/kubernetes/resources.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { ObjectCreate, UserInfo } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject, Status } from '../../../../protocol/objects.ts';
import { reviewStatusOf } from '../../../../protocol/rest/authentication/token-result.ts';
import { authorize, rulesFor } from '../authorization/authorize.ts';
import { verifyToken } from '../pod-requests/tokens.ts';
import { decodeRequestObject } from '../request/decode.ts';
import { bodyOf, type InFlightRequest, type RequestEnd, refuseWith, replyWith } from '../request/in-flight-request.ts';
import { isRefusal } from '../request/refusal.ts';
import { type StageTable, stagesOf } from '../request/stages.ts';
import { strategyFor } from '../request/validate.ts';
import type { DecisionContext } from '../state.ts';

interface ReviewStages {
  begun: undefined;
}

/** The only stage of `object.create` on a review kind. */
export const reviewStages: StageTable<ReviewStages> = {
  begun: stagesOf<ReviewStages>()({ for: 'seat', next: [], after: answerReview }),
};

function answerReview(context: DecisionContext, request: InFlightRequest): RequestEnd {
  const { object, fieldValidation = 'Strict' } = bodyOf<ObjectCreate>(request);
  const review = decodeRequestObject(request, object, fieldValidation);
  if (isRefusal(review)) return refuseWith(review);
  const errors = strategyFor(request).validateCreate(review);
  if (errors.length > 0) {
    return refuseWith(failure.invalid(groupKind(request.kind), review.metadata.name ?? '', errors));
  }
  const status = statusHandlers[request.kind.kind]?.(context, request, review as AccessReview) ?? {};
  return isRefusal(status) ? refuseWith(status) : replyWith(request, 201, copyWith(review, { status }));
}

type ReviewHandler = (context: DecisionContext, request: InFlightRequest, review: AccessReview) => object | Status;

/** The status of each kind of review. The gateway reviews the tokens of its own clients again, since it also knows static ones. */
const statusHandlers: Readonly<Record<string, ReviewHandler>> = {
  SelfSubjectAccessReview: (context, request, { spec = {} }) => accessStatus(context, requesterOf(request), spec),
  SubjectAccessReview: (context, _request, { spec = {} }) => accessStatus(context, subjectOf(spec), spec),
  LocalSubjectAccessReview: (context, _request, { spec = {} }) => accessStatus(context, subjectOf(spec), spec),
  SelfSubjectRulesReview: (context, request, review) => rulesStatus(context, requesterOf(request), review),
  SelfSubjectReview: (_context, request) => ({ userInfo: userFields(requesterOf(request)) }),
  TokenReview: (context, _request, review) => tokenStatus(context, review),
};

function subjectOf({ user = '', groups = [] }: NonNullable<AccessReview['spec']>): UserInfo {
  return { name: user, groups };
}

function accessStatus({ state }: DecisionContext, user: UserInfo, spec: NonNullable<AccessReview['spec']>): object {
  const { decision, reason } = authorize(state, attributesOf(user, spec));
  return { allowed: decision === 'allow', ...(reason !== '' && { reason }) };
}

function attributesOf(user: UserInfo, spec: NonNullable<AccessReview['spec']>): Attributes {
  const { resourceAttributes, nonResourceAttributes } = spec;
  if (resourceAttributes === undefined)
    return { user, verb: nonResourceAttributes?.verb ?? '', path: nonResourceAttributes?.path ?? '' };
  const { verb = '', group = '', resource = '', subresource = '', namespace = '', name = '' } = resourceAttributes;
  return { user, verb, group, resource, subresource, namespace, name };
}

function rulesStatus({ state }: DecisionContext, user: UserInfo, review: AccessReview): object | Status {
  const { namespace = '' } = (review.spec ?? {}) as { namespace?: string };
  if (namespace === '') return failure.badRequest('no namespace on request');
  const { rules, error } = rulesFor(state, user, namespace);
  return {
    resourceRules: rules.filter(({ resources = [] }) => resources.length > 0).map(resourceRule),
    nonResourceRules: rules
      .filter(({ nonResourceURLs = [] }) => nonResourceURLs.length > 0)
      .map(({ verbs, nonResourceURLs }) => ({ verbs, nonResourceURLs })),
    incomplete: false,
    ...(error !== '' && { evaluationError: error }),
  };
}

function resourceRule({ verbs, apiGroups, resources, resourceNames }: PolicyRule) {
  return { verbs, apiGroups, resources, ...(resourceNames !== undefined && { resourceNames }) };
}

function tokenStatus(context: DecisionContext, review: KubernetesObject): object | Status {
  const { token = '', audiences = [] } = (review as { spec?: { token?: string; audiences?: string[] } }).spec ?? {};
  if (token === '') return failure.badRequest('token is required for TokenReview in authentication');
  return reviewStatusOf(verifyToken(context, token, audiences));
}

/** Returns the requesting user. A component of the cluster is identified by its address, and may do everything. */
function requesterOf({ asker, question }: InFlightRequest): UserInfo {
  return asker?.user ?? { name: question.from, groups: [systemMasters, authenticated] };
}
