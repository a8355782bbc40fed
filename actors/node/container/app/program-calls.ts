/** The calls that programs make to URLs and to the API, and the results that they get. */

import type { RequestOptions } from '../../../../protocol/actor.ts';
import type { RequestRefused, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { RequestExpired } from '../../../../protocol/messages/system.ts';
import type { Status } from '../../../../protocol/objects.ts';
import { sendApiRequest } from '../../../client-go/rest.ts';
import { clientOf, singleRequest } from '../../../network/http/http-client.ts';
import type { BuiltInProcess, WholeApiRequest, WholeCallResult } from '../../../programs/built-in-program.ts';
import { apiserverOf, userOf } from '../../../programs/pod-access.ts';
import type { ApiReply, HttpCall } from '../../../programs/program.ts';
import { targetOf } from '../../../programs/workload/dependency.ts';
import { socketLookup } from './call-notes.ts';
import { type Kernel, ownerOf, passMessage } from './kernel.ts';
import { startCall } from './outgoing-calls.ts';
import type { Purpose } from './purpose.ts';
import { dialSocket } from './sockets/socket-calls.ts';
import { type ApiNote, type AppContainerSelf, addTask, type CallEnd } from './state.ts';

const goClient = clientOf(undefined, 'go');
const noHeaders = {};

/** Calls a URL as Go's client does, which keeps its connections. The result always comes in a later step. */
export function callUrl(self: AppContainerSelf, call: HttpCall, purpose: Purpose): void {
  const { url, method = 'GET', headers = {}, body = '', timeoutMs = 1000 } = call;
  const [origin = '', host = ''] = /^\w+:\/\/([^/?]*)/.exec(url) ?? [];
  const rest = url.slice(origin.length);
  const path = rest.startsWith('/') ? rest : `/${rest}`;
  const address = targetOf({ target: origin }, {});
  const request = {
    kind: 'request',
    method,
    path,
    host: headers.host ?? host,
    bytes: 128 + body.length,
    headers,
    content: body,
  } as const;
  const end = startCall(
    self,
    { ...address, method: 'GET', path, timeoutMs, request },
    { ...purpose, asked: undefined },
    headers.connection === 'close' ? singleRequest : goClient,
  );
  if (end !== undefined) addTask(self, { at: self.monotonic() + 1, kind: 'call-ended', end });
}

/** Returns the result of a call, as its program gets it. */
export function resultOf({ answer, response, isUnsent = false, accepted }: CallEnd): WholeCallResult {
  const { status = 0, text = '', failure } = answer;
  const headers = (response?.kind === 'response' && response.headers) || noHeaders;
  return {
    status,
    headers,
    body: failure === undefined ? text : '',
    error: failure,
    answer,
    response,
    isUnsent,
    accepted,
  };
}

/** Hands the result of a call to its program. */
export function continueAfterCall(kernel: Kernel, end: CallEnd | undefined): void {
  if (end === undefined) return;
  if (end.purpose.program === socketLookup) {
    dialSocket(kernel.self, end.purpose.note, end.answer);
    return;
  }
  const program = ownerOf(kernel, end.purpose);
  program.onResponse?.(kernel.processOf(program), resultOf(end), end.purpose.note);
}

/** Hands the results of calls to their programs. */
export function continueAfterCalls(kernel: Kernel, ends: readonly CallEnd[]): void {
  for (const end of ends) continueAfterCall(kernel, end);
}

/** Sends a request to the API, by default as the pod's service account. */
export function callApi(
  process: BuiltInProcess & Kernel,
  call: WholeApiRequest,
  purpose: Purpose,
  options?: RequestOptions,
): void {
  const { verb, object, patchType = 'strategic', ...target } = call;
  const content = verb === 'patch' ? { patchType, patch: object } : object && { object };
  const body = { ...content, ...target, ...(target.user === undefined && userOf(process)) };
  const note: ApiNote = { api: purpose };
  sendApiRequest(process.self, apiserverOf(process), `object.${verb}`, body, { ...options, note });
}

const timeout: Status = { status: 'Failure', code: 504, reason: 'Timeout', message: 'the API server does not answer' };

/** Hands the reply of the API server to the program that has called `callApi`, or else to all that take such messages. */
export function handleApiReply(kernel: Kernel, event: RequestSucceeded | RequestRefused | RequestExpired): void {
  const { api } = (event.note ?? {}) as Partial<ApiNote>;
  if (api === undefined) {
    passMessage(kernel, event);
    return;
  }
  const reply: ApiReply =
    event.type === 'request.succeeded'
      ? { object: event.body.object }
      : { error: event.type === 'request.refused' ? event.body.status : timeout };
  const program = ownerOf(kernel, api);
  program.onApiReply?.(kernel.processOf(program), reply, api.note);
}
