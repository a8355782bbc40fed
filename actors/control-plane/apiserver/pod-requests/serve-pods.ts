/**
 * The API server as pods reach it: the connections to its port, and the tokens of their volumes.
 *
 * A request waits for the key of the tokens (once), for the reply to its message, and for the signature of a new token.
 * What it is about travels in the notes.
 */

import { reportOmission } from '../../../../protocol/assumptions.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { Message } from '../../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { PacketForward, Payload } from '../../../../protocol/messages/network.ts';
import type { TokenProject, TokenProjected, TokenSign, TokenSigned } from '../../../../protocol/messages/tokens.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { type JwtClaims, signSimulated, simulatedKey } from '../../../../protocol/rest/authentication/jwt.ts';
import type { HttpRequest, HttpResponse } from '../../../../protocol/rest/http.ts';
import { errorStatusOf, StatusError } from '../../../../protocol/rest/status-error.ts';
import { clusterOf, egressAddress } from '../../../../protocol/subjects.ts';
import { acceptDirectly, answerDirectly } from '../../../node/network/direct-server.ts';
import type { PodRequestNote } from '../events.ts';
import type { ApiServerSelf } from '../state.ts';
import { callOf, httpRequestOf, NotSimulatedError, refusalOf, responseOf } from './http-requests.ts';
import { isForKubelet, kubeletCheckOf, kubeletRefusalOf, kubeletResponseOf } from './kubelet-requests.ts';
import { projectToken } from './tokens.ts';

const signerDeadlineMs = 30_000;

/** Handles a packet of a client. */
export function servePod(self: ApiServerSelf, question: PacketForward): void {
  if (acceptDirectly(self, question)) return;
  if (self.state.tokenKey === undefined) askSigner(self, { stage: 'key', question });
  else callSelf(self, question);
}

/** Handles a container that needs a token. */
export function serveToken(self: ApiServerSelf, question: TokenProject): void {
  const projected = projectToken(self, question);
  if (projected.claims === undefined) self.reply<TokenProjected>(question, 'token.projected', projected);
  else askSigner(self, { stage: 'projection', question, projected }, projected.claims);
}

/** Asks the gateway, whose private key never enters the run. A cluster without one uses the simulated key. */
function askSigner(self: ApiServerSelf, note: PodRequestNote, claims?: JwtClaims): void {
  const { egress = egressAddress(clusterOf(self.address)), tokenKey } = self.state;
  if (tokenKey?.kid === simulatedKey.kid) continueSigned(self, note, undefined);
  else self.request<TokenSign>(egress, 'token.sign', claims ? { claims } : {}, { note, deadlineMs: signerDeadlineMs });
}

/** Continues a request of a pod with what it has waited for. */
export function resumePodRequest(self: ApiServerSelf, event: Message): void {
  const note = event.note as PodRequestNote;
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
    const { object, claims = {} } = note.reply;
    const status = { ...(object as { status?: object }).status, token: token ?? signSimulated(claims) };
    succeed(self, note.question, { ...note.reply, object: { ...object, status } as KubernetesObject });
  } else callSelf(self, note.question);
}

function callSelf(self: ApiServerSelf, question: PacketForward): void {
  attempt(self, question, (request) => {
    const { type, body } = isForKubelet(question.body)
      ? kubeletCheckOf(self, question, request)
      : callOf(self, request);
    const deadlineMs = self.state.config['request-timeout'];
    self.request<Message>(self.address, type, body, { note: { stage: 'reply', question }, deadlineMs });
  });
}

function handleReply(self: ApiServerSelf, question: PacketForward, event: Message): void {
  const reply = (event as RequestSucceeded).body;
  if (event.type !== 'request.succeeded')
    refuse(self, question, new StatusError(errorStatusOf(event), (event as RequestRefused).body.warnings));
  else if (reply.claims === undefined) succeed(self, question, reply);
  else askSigner(self, { stage: 'signature', question, reply }, reply.claims);
}

function succeed(self: ApiServerSelf, question: PacketForward, reply: RequestSucceeded['body']): void {
  attempt(self, question, (request) => {
    respond(
      self,
      question,
      isForKubelet(question.body) ? kubeletResponseOf(request) : responseOf(self, request, reply),
    );
  });
}

/** Does a step of a request. Whatever it throws becomes the response. */
function attempt(self: ApiServerSelf, question: PacketForward, step: (request: HttpRequest) => void): void {
  try {
    step(httpRequestOf(question.body));
  } catch (error) {
    if (error instanceof NotSimulatedError) {
      const text = `${error.message} is not simulated for clients in pods: the request fails with 501`;
      reportOmission(self, { name: 'commands', subject: error.message, text });
      const status = { ...failure.plain(`Troupe does not simulate ${error.message} for clients in pods`), code: 501 };
      refuse(self, question, new StatusError(status));
    } else
      refuse(
        self,
        question,
        error instanceof StatusError ? error : new StatusError(failure.internalError(String(error))),
      );
  }
}

function refuse(self: ApiServerSelf, question: PacketForward, error: StatusError): void {
  const response = isForKubelet(question.body)
    ? kubeletRefusalOf(error)
    : refusalOf(httpRequestOf(question.body), error);
  respond(self, question, response);
}

function respond(self: ApiServerSelf, question: PacketForward, response: HttpResponse): void {
  const headers = Object.fromEntries(
    Object.entries(response.headers).map(([name, value]) => [name, [value].flat().join(', ')]),
  );
  const content = response.body as string;
  const payload: Payload = { kind: 'response', status: response.status, bytes: 128 + content.length, headers, content };
  answerDirectly(self, question, payload);
}
