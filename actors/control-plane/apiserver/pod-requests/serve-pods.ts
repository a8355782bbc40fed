/**
 * The API server as pods reach it: the connections to its port, and the tokens of their volumes.
 *
 * A request waits for the key of the tokens (once), for the reply to its message, and for the signature of a new token.
 * What it is about travels in the notes.
 */

import { reportOmission } from '../../../../protocol/assumptions.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { Message } from '../../../../protocol/message.ts';
import type { RequestRouted, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { ContainerFind } from '../../../../protocol/messages/streaming.ts';
import type { TokenProject, TokenProjected, TokenSign, TokenSigned } from '../../../../protocol/messages/tokens.ts';
import { errorResponse, statusErrorOf, successOf, withToken } from '../../../../protocol/rest/api-core.ts';
import { type JwtClaims, signSimulated, simulatedKey } from '../../../../protocol/rest/authentication/jwt.ts';
import { kubeletTimeoutMs } from '../../../../protocol/rest/connect/route.ts';
import type { ServedResource } from '../../../../protocol/rest/discovery/served-resource.ts';
import type { HttpRequest, HttpResponse } from '../../../../protocol/rest/http.ts';
import { errorStatusOf, StatusError } from '../../../../protocol/rest/status-error.ts';
import { clusterOf, egressAddress } from '../../../../protocol/subjects.ts';
import { acceptDirectly, answerDirectly } from '../../../node/network/direct-server.ts';
import type { KubeletNote, PodRequest, PodRequestNote } from '../events.ts';
import type { ApiServerSelf } from '../state.ts';
import {
  authenticate,
  callOf,
  formats,
  httpRequestOf,
  NotSimulatedError,
  responseOf,
  servedKindOf,
} from './http-requests.ts';
import { isForKubelet, kubeletCheckOf, kubeletRefusalOf, kubeletResponseOf } from './kubelet-requests.ts';
import { projectToken } from './tokens.ts';

const signerDeadlineMs = 30_000;

/** Handles a packet of a client, or the head of a request. */
export function servePod(self: ApiServerSelf, question: PodRequest): void {
  if (question.type === 'packet.forward' && acceptDirectly(self, question)) return;
  if (self.state.tokenKey === undefined) askSigner(self, { stage: 'key', question });
  else callSelf(self, question);
}

/** Handles a container that needs a token, for its volume or for the reply to a TokenRequest. */
export function serveToken(self: ApiServerSelf, question: TokenProject | TokenSign): void {
  const projected = question.type === 'token.sign' ? question.body : projectToken(self, question);
  if (projected.claims === undefined) self.reply<TokenProjected>(question, 'token.projected', projected);
  else askSigner(self, { stage: 'projection', question, projected }, projected.claims);
}

/** Passes a request on to a kubelet. Its client gets the reply, or learns that there is none. */
export function askKubelet(self: ApiServerSelf, question: ContainerFind): void {
  const { kubelet = '', ...body } = question.body;
  const note = { stage: 'kubelet', question } as const;
  self.request<ContainerFind>(kubelet, 'container.find', body, { note, deadlineMs: kubeletTimeoutMs });
}

/** Asks the gateway, whose private key never enters the run. A cluster without one uses the simulated key. */
function askSigner(self: ApiServerSelf, note: PodRequestNote, claims?: JwtClaims): void {
  const { egress = egressAddress(clusterOf(self.address)), tokenKey } = self.state;
  if (tokenKey?.kid === simulatedKey.kid) continueSigned(self, note, undefined);
  else self.request<TokenSign>(egress, 'token.sign', claims ? { claims } : {}, { note, deadlineMs: signerDeadlineMs });
}

/** Continues a request of a pod with what it has waited for. */
export function resumePodRequest(self: ApiServerSelf, event: Message): void {
  const note = event.note as PodRequestNote | KubeletNote;
  if (note.stage === 'kubelet') {
    self.reply<Message>(note.question, event.type, event.body);
    return;
  }
  if (note.stage === 'reply') {
    handleReply(self, note.question, event);
    return;
  }
  const { key = simulatedKey, token, reason = 'refused' } = event.body as TokenSigned['body'] & { reason?: string };
  if (reason === 'refused') {
    self.state.tokenKey = key;
    continueSigned(self, note, token);
  } else if (note.stage !== 'projection') refuse(self, note.question, new StatusError(errorStatusOf(event)));
}

function continueSigned(self: ApiServerSelf, note: PodRequestNote, token: string | undefined): void {
  if (note.stage === 'projection') {
    const { claims, ...rest } = note.projected;
    self.reply<TokenProjected>(note.question, 'token.projected', token ? { ...rest, token } : note.projected);
  } else if (note.stage === 'signature') {
    succeed(self, note.question, withToken(note.reply, token ?? signSimulated(note.reply.claims ?? {})));
  } else callSelf(self, note.question);
}

function callSelf(self: ApiServerSelf, question: PodRequest): void {
  attempt(self, question, (request) => {
    const kind = question.type === 'request.route' && servedKindOf(self, request, true);
    if (kind) {
      // The schema of a custom kind is large, and the client has no use for it.
      const { custom, ...rest } = kind as ServedResource;
      self.reply<RequestRouted>(question, 'request.routed', { ...authenticate(self, request), kind: rest });
      return;
    }
    const { type, body } = isForKubelet(question) ? kubeletCheckOf(self, question, request) : callOf(self, request);
    const deadlineMs = self.state.config['request-timeout'];
    const isNamed = self.state.clientFaults !== undefined && question.type === 'packet.forward';
    const named = isNamed ? { ...(body as object), origin: question.body.origin } : body;
    self.request<Message>(self.address, type, named, { note: { stage: 'reply', question }, deadlineMs });
  });
}

function handleReply(self: ApiServerSelf, question: PodRequest, event: Message): void {
  attempt(self, question, () => {
    const reply = successOf(event);
    if (reply.claims === undefined) succeed(self, question, reply);
    else askSigner(self, { stage: 'signature', question, reply }, reply.claims);
  });
}

function succeed(self: ApiServerSelf, question: PodRequest, reply: RequestSucceeded['body']): void {
  attempt(self, question, (request) => {
    respond(
      self,
      question,
      isForKubelet(question)
        ? kubeletResponseOf(request)
        : responseOf(self, request, reply, question.type === 'request.route'),
    );
  });
}

/** Does a step of a request. Whatever it throws becomes the response. */
function attempt(self: ApiServerSelf, question: PodRequest, step: (request: HttpRequest) => void): void {
  try {
    step(httpRequestOf(question));
  } catch (error) {
    if (error instanceof NotSimulatedError) {
      const text = `${error.message} is not simulated for clients in pods: the request fails with 501`;
      reportOmission(self, { name: 'commands', subject: error.message, text });
      const status = { ...failure.plain(`Troupe does not simulate ${error.message} for clients in pods`), code: 501 };
      refuse(self, question, new StatusError(status));
    } else refuse(self, question, statusErrorOf(error));
  }
}

function refuse(self: ApiServerSelf, question: PodRequest, error: StatusError): void {
  const response = isForKubelet(question)
    ? kubeletRefusalOf(error)
    : errorResponse(error, httpRequestOf(question), formats);
  respond(self, question, response);
}

function respond(self: ApiServerSelf, question: PodRequest, response: HttpResponse): void {
  const headers = Object.fromEntries(
    Object.entries(response.headers).map(([name, value]) => [name, [value].flat().join(', ')]),
  );
  const { status } = response;
  const content = response.body as string;
  if (question.type === 'request.route')
    self.reply<RequestRouted>(question, 'request.routed', { response: { status, headers, content } });
  else answerDirectly(self, question, { kind: 'response', status, bytes: 128 + content.length, headers, content });
}
