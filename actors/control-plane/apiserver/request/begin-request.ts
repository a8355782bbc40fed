/**
 * Begins a request. Its stages are files of this folder, in this order:
 *
 *   authorize.ts    may the user do this?
 *   route.ts        which verb, and which resource?
 *   ../flow-control/  may it begin now, or does it wait for a seat?
 *   run-request.ts  takes it from stage to stage of its verb (`verbs/`). A write passes:
 *     decode.ts       the object that the client sent
 *     admit.ts        admission plugins
 *     validate.ts     the rules of the kind
 *     write.ts        one transaction in etcd
 *   answer.ts       the reply
 */

import { failure, success } from '../../../../protocol/kubernetes/status.ts';
import type { Message } from '../../../../protocol/message.ts';
import type { Authorization, PathCheck } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject, Status } from '../../../../protocol/objects.ts';
import { logRefusal } from '../../../../protocol/rest/logged-refusal.ts';
import { requestAsShown } from '../client-faults/frozen-views.ts';
import { takeSeat } from '../flow-control/seats.ts';
import type { ApiServerSelf } from '../state.ts';
import { refusalReply, sendReply } from './answer.ts';
import { authorizeRequest, isForbidden } from './authorize.ts';
import { exceptionStatus } from './caught-exception.ts';
import { type AuthorizedUser, makeRequest } from './in-flight-request.ts';
import { hasExpiredToken } from './kept-token.ts';
import { findRecentWrite, rememberWrite } from './recent-writes.ts';
import { isRefusal } from './refusal.ts';
import { isMutating, type Route, routeRequest } from './route.ts';
import { runRequest } from './run-request.ts';

/** Handles a request: runs it, or replies at once if it is refused or a duplicate. */
export function beginRequest(self: ApiServerSelf, sent: Message): void {
  const { state } = self;
  const request = state.clientFaults === undefined ? sent : requestAsShown(state.clientFaults, sent);
  if (request === undefined) return;
  const entry = enterRequest(self, request);
  if ('refusal' in entry) {
    logRefusal(self, request, entry.refusal);
    sendReply(self, request, refusalReply(entry.refusal), entry.user);
    return;
  }
  const { user, route } = entry;
  const mutating = isMutating(route.verb);
  const earlier = mutating ? findRecentWrite(state.recent, request) : undefined;
  if (earlier !== undefined) {
    // The request arrived twice. If the first one is still in flight, its reply will do. Otherwise the reply is sent
    // again.
    if (earlier.answer !== undefined) sendReply(self, request, earlier.answer);
    return;
  }
  const id = ++state.lastPending;
  const seat = takeSeat(self, { id, question: request, asker: user }, mutating);
  if (seat === 'full') {
    sendReply(self, request, refusalReply(failure.tooManyRequests(1)), user);
    return;
  }
  state.inFlight[mutating ? 'mutating' : 'reading']++;
  const begun = mutating ? rememberWrite(state.recent, request, self.monotonic()) : undefined;
  const inFlight = makeRequest(id, route, request, user, 0, begun);
  if (seat === 'free') runRequest(self, inFlight);
  else state.pending.set(id, inFlight);
}

/** What is known of a request before it runs: who asks for what, or why it is refused. */
type RequestEntry =
  | { readonly user: AuthorizedUser | undefined; readonly route: Route }
  | { readonly user: { readonly authorization: Authorization } | undefined; readonly refusal: Status };

function enterRequest(self: ApiServerSelf, request: Message): RequestEntry {
  try {
    if (hasExpiredToken(self.state, request, self.now())) return { user: undefined, refusal: failure.unauthorized() };
    const user = authorizeRequest(self.state, request);
    if (isForbidden(user)) return { user, refusal: user.status };
    const route = routeRequest(request, self.state.kinds);
    return isRefusal(route) ? { user, refusal: route } : { user, route };
  } catch (error) {
    return { user: undefined, refusal: exceptionStatus(self, `begin ${request.type}`, error) };
  }
}

/** Replies whether a user may access a path, or objects that another server serves. */
export function checkAccess(self: ApiServerSelf, request: Message): void {
  const user = authorizeRequest(self.state, request);
  if (isForbidden(user)) logRefusal(self, request, user.status);
  const incarnation = (request as PathCheck).body.wantsIncarnation && { incarnation: self.incarnation };
  const reply = isForbidden(user)
    ? refusalReply(user.status)
    : ({ type: 'request.succeeded', body: { code: 200, object: accessStatus, ...incarnation } } as const);
  sendReply(self, request, reply, user);
}

/** The object in the reply to a check of access. */
export const accessStatus = success() as unknown as KubernetesObject;
