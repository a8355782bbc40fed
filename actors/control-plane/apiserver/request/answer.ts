/** The last stage of a request: makes the reply and sends it. */

import { convertReply } from '../../../../protocol/kubernetes/conversion.ts';
import type { Message } from '../../../../protocol/message.ts';
import type { Authorization, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { Status } from '../../../../protocol/objects.ts';
import { clusterOf, nodeAddress } from '../../../../protocol/subjects.ts';
import { replyAsShown } from '../client-faults/faulty-writes.ts';
import { toRequestedVersion } from '../custom-resources/versions.ts';
import type { ApiServerSelf } from '../state.ts';
import type { ConnectTarget, InFlightRequest, RequestEnd, SuccessEnd } from './in-flight-request.ts';
import type { SentReply } from './recent-writes.ts';
import { isMutating } from './route.ts';

/** Makes the reply to a request that has ended. */
export function replyTo(self: ApiServerSelf, request: InFlightRequest, end: RequestEnd): SentReply {
  switch (end.do) {
    case 'succeed':
      return successReply(request, end);
    case 'connect':
      return connectionReply(self, end.to);
    case 'refuse':
      return refusalReply(end.status, request.warnings);
  }
}

/** Makes the reply with the object in the requested version. */
function successReply(request: InFlightRequest, end: SuccessEnd): SentReply {
  const { code, warnings, claims } = end;
  const converted = toRequestedVersion(request, end.object);
  const object = request.form === undefined ? converted : convertReply(request.form, converted);
  const body = warnings === undefined ? { code, object } : { code, object, warnings };
  return { type: 'request.succeeded', body: claims === undefined ? body : { ...body, claims } };
}

/** Makes the reply to a refused request. */
export function refusalReply(status: Status, warnings: readonly string[] = []): SentReply {
  return { type: 'request.refused', body: warnings.length === 0 ? { status } : { status, warnings } };
}

/** Makes the reply to a connection, with the address of the kubelet that serves it. */
function connectionReply({ address }: ApiServerSelf, to: ConnectTarget): SentReply {
  const body = to.to === 'address' ? to : { ...to, kubelet: nodeAddress(clusterOf(address), to.node, 'kubelet') };
  return { type: 'object.connected', body };
}

/** Answers a request in flight, and remembers the reply to a write. */
export function answerRequest(self: ApiServerSelf, request: InFlightRequest, reply: SentReply): void {
  self.state.inFlight[isMutating(request.verb) ? 'mutating' : 'reading']--;
  const { asker, auditAnnotations } = request;
  const isAnnotated = asker !== undefined && auditAnnotations !== undefined;
  const user = isAnnotated ? { authorization: { ...asker.authorization, annotations: auditAnnotations } } : asker;
  const fullReply = withAuthorization(reply, user);
  const shown = self.state.clientFaults === undefined ? fullReply : replyAsShown(self, request, fullReply);
  if (shown === undefined) return;
  if (request.begun !== undefined) request.begun.answer = shown;
  sendReply(self, request.question, shown);
}

/** Sends the reply to a request. A reply to an external user has the authorizer's decision. */
export function sendReply(
  self: ApiServerSelf,
  request: Message,
  reply: SentReply,
  user?: { readonly authorization: Authorization },
): void {
  const { type, body } = withAuthorization(reply, user);
  self.reply(request, type, body as never);
}

function withAuthorization(reply: SentReply, user: { readonly authorization: Authorization } | undefined): SentReply {
  if (user === undefined) return reply;
  const { authorization } = user;
  if (reply.type === 'object.connected') return { type: reply.type, body: { ...reply.body, authorization } };
  if (reply.type === 'request.refused') return { type: reply.type, body: { ...reply.body, authorization } };
  const { code, object, warnings, claims } = reply.body;
  const body: RequestSucceeded['body'] = { code, object, authorization };
  if (warnings !== undefined) body.warnings = warnings;
  if (claims !== undefined) body.claims = claims;
  return { type: reply.type, body };
}
