/** The first stage of a request: checks whether its user may make it. */

import {
  type Attributes,
  attributesOf,
  isResourceRequest,
} from '../../../../protocol/kubernetes/authorization/attributes.ts';
import { forbiddenStatus } from '../../../../protocol/kubernetes/authorization/forbidden.ts';
import { impersonatedUser, impersonations } from '../../../../protocol/kubernetes/authorization/impersonation.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { Message } from '../../../../protocol/message.ts';
import type {
  Authorization,
  PathCheck,
  Requester,
  RequestTarget,
  UserInfo,
} from '../../../../protocol/messages/api.ts';
import type { Status } from '../../../../protocol/objects.ts';
import { authorize } from '../authorization/authorize.ts';
import { findNeededPermission } from '../authorization/component-rights.ts';
import type { ApiServerState } from '../state.ts';
import type { AuthorizedUser } from './in-flight-request.ts';

/** The refusal of a request that is not allowed. */
interface ForbiddenRequest {
  readonly status: Status;
  readonly authorization: Authorization;
}

type CacheState = Pick<ApiServerState, 'caches' | 'restrictedUsers'>;

/** Returns whether the request was refused. */
export function isForbidden(result: AuthorizedUser | ForbiddenRequest | undefined): result is ForbiddenRequest {
  return result !== undefined && 'status' in result;
}

/**
 * Authorizes a request for objects, a connection to one, or a check of a path.
 *
 * Returns undefined for a component of the cluster, unless it needs a default permission that it has lost.
 */
export function authorizeRequest(
  state: CacheState,
  request: Pick<Message, 'from' | 'type' | 'body'>,
): AuthorizedUser | ForbiddenRequest | undefined {
  const { user, impersonated } = request.body as Requester;
  if (user === undefined) return forbiddenToComponent(state, request);
  if (impersonated !== undefined) {
    for (const attributes of impersonations(user, impersonated)) {
      const authorization = authorize(state, attributes);
      if (authorization.decision === 'forbid') return forbiddenRequest(attributes, authorization);
    }
  }
  const acting = impersonated === undefined ? user : impersonatedUser(impersonated);
  const attributes = attributesOfRequest(acting, request);
  const authorization = authorize(state, attributes);
  if (authorization.decision === 'forbid') return forbiddenRequest(attributes, authorization);
  return forbiddenUpgrade(state, attributes) ?? { user: acting, authorization };
}

function forbiddenToComponent(
  state: CacheState,
  request: Pick<Message, 'from' | 'type' | 'body'>,
): ForbiddenRequest | undefined {
  const attributes = state.restrictedUsers && findNeededPermission(state.restrictedUsers, request);
  if (attributes === undefined) return undefined;
  const authorization = authorize(state, attributes);
  return authorization.decision === 'forbid' ? forbiddenRequest(attributes, authorization) : undefined;
}

/** The subresources of pods that let a client act in a container, although a WebSocket is opened by a GET. */
const upgradedSubresources: ReadonlySet<string> = new Set(['exec', 'attach', 'portforward']);

/** Refuses a connection into a container to users who may only read (`ensureAuthorizedForVerb`). */
function forbiddenUpgrade(state: CacheState, attributes: Attributes): ForbiddenRequest | undefined {
  if (!isResourceRequest(attributes) || attributes.verb === 'create') return undefined;
  const { group, resource, subresource, name } = attributes;
  if (group !== '' || resource !== 'pods' || !upgradedSubresources.has(subresource)) return undefined;
  const authorization = authorize(state, { ...attributes, verb: 'create' });
  if (authorization.decision === 'allow') return undefined;
  return { status: failure.forbidden(resource, name, authorization.reason), authorization };
}

function attributesOfRequest(user: UserInfo, { type, body }: Pick<Message, 'type' | 'body'>): Attributes {
  if (type !== 'path.check') return attributesOf(user, type, body as RequestTarget & { verb?: string });
  const { verb, path } = body as PathCheck['body'];
  return { user, verb, path };
}

function forbiddenRequest(attributes: Attributes, authorization: Authorization): ForbiddenRequest {
  return { status: forbiddenStatus(attributes, authorization.reason), authorization };
}
