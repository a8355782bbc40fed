/** The way of a request about objects: the API server names its user and kind, and then gets it as a message. */

import type { Message } from '../../protocol/message.ts';
import type { ObjectChanged, Requester, RequestRoute, RequestRouted } from '../../protocol/messages/api.ts';
import type { StreamBroken } from '../../protocol/messages/system.ts';
import type { TokenProjected } from '../../protocol/messages/tokens.ts';
import { allFormats } from '../../protocol/rest/all-formats.ts';
import {
  infoOf,
  isConnecting,
  planRequest,
  type RequestedKind,
  successOf,
  successResponse,
  withToken,
} from '../../protocol/rest/api-core.ts';
import { bearerToken } from '../../protocol/rest/authentication/bearer-token.ts';
import { impersonatedBy } from '../../protocol/rest/authentication/impersonation.ts';
import { signSimulated } from '../../protocol/rest/authentication/jwt.ts';
import { connectCallOf } from '../../protocol/rest/connect/route.ts';
import type { ResourceRequest } from '../../protocol/rest/request-attributes.ts';
import { errorStatusOf, StatusError } from '../../protocol/rest/status-error.ts';
import { eventEncoder, watchHead } from '../../protocol/rest/watch-events.ts';
import { retire } from './connection.ts';
import { ask, type ClientStep, type Exchange, end, finish, read, type StageOf } from './exchange.ts';
import { askForIncarnation, fallSilent } from './silent-watches.ts';

/** How long kube-apiserver remembers that a token is valid, in ms. */
const cacheMs = 10_000;

/** Begins a request on an open connection. */
export function beginExchange(step: ClientStep, exchange: Exchange): void {
  const { request, connection } = exchange;
  const info = infoOf(request);
  const nowMs = step.process.monotonic();
  const known = connection.users.get(bearerToken(request) ?? '');
  const served = info.isResource ? connection.kinds.get(resourceKeyOf(info)) : undefined;
  if (known !== undefined && served !== undefined && Math.min(known.untilMs, served.untilMs) > nowMs) {
    const impersonated = impersonatedBy(request);
    sendCall(step, exchange, served.kind, { user: known.user, ...(impersonated && { impersonated }) });
    return;
  }
  exchange.stage = { is: 'routing' };
  const body: RequestRoute['body'] = { method: request.method, path: request.url, headers: request.headers };
  ask(step, exchange, connection.server, { type: 'request.route', body });
}

function resourceKeyOf(info: ResourceRequest): string {
  return `${info.group}/${info.version}/${info.resource}/${isConnecting(info) ? info.subresource : ''}`;
}

/** Continues with what the API server has made of the head of a request. */
export function handleRouted(step: ClientStep, exchange: Exchange, reply: Message): void {
  if (reply.type !== 'request.routed') throw new StatusError(errorStatusOf(reply));
  const { response, kind, ...requester } = (reply as RequestRouted).body as RequestRouted['body'] & {
    kind: RequestedKind;
  };
  if (response !== undefined) {
    finish(step, exchange, { ...response, body: response.content });
    return;
  }
  const { request, connection } = exchange;
  const { user } = requester;
  const nowMs = step.process.monotonic();
  for (const [token, { untilMs }] of connection.users) if (untilMs <= nowMs) connection.users.delete(token);
  if (user !== undefined) connection.users.set(bearerToken(request) ?? '', { user, untilMs: nowMs + cacheMs });
  // Only a custom kind has columns, and only that can change.
  const untilMs = kind.columns === undefined ? Number.POSITIVE_INFINITY : nowMs + cacheMs;
  connection.kinds.set(resourceKeyOf(infoOf(request) as ResourceRequest), { kind, untilMs });
  sendCall(step, exchange, kind, requester);
}

function sendCall(step: ClientStep, exchange: Exchange, kind: RequestedKind, requester: Requester): void {
  const { request } = exchange;
  const { server } = exchange.connection;
  const info = infoOf(request) as ResourceRequest;
  if (isConnecting(info)) {
    exchange.stage = { is: 'connecting' };
    ask(step, exchange, server, { type: 'object.connect', body: connectCallOf(info, requester) });
    return;
  }
  const { call, form, deadlineMs } = planRequest(info, kind, requester, request, allFormats);
  if (info.verb === 'watch') {
    exchange.stage = { is: 'watching', form, call, sent: 'nothing' };
    read(step, exchange, server, call);
  } else {
    exchange.stage = { is: 'calling', form };
    // A client that names a timeout has the same deadline itself, and that comes first.
    ask(step, exchange, server, call, deadlineMs + 1);
  }
}

/** Responds with the reply of the API server. A new token is signed first. */
export function handleReply(step: ClientStep, exchange: Exchange, { form }: StageOf<'calling'>, reply: Message): void {
  const body = successOf(reply, form);
  if (body.claims === undefined) finish(step, exchange, successResponse(body, form, step.process.now(), allFormats));
  else {
    exchange.stage = { is: 'signing', form, body };
    ask(step, exchange, exchange.connection.server, { type: 'token.sign', body: { claims: body.claims } });
  }
}

/** Responds with a new token. */
export function handleSigned(step: ClientStep, exchange: Exchange, stage: StageOf<'signing'>, reply: Message): void {
  if (reply.type !== 'token.projected') throw new StatusError(errorStatusOf(reply));
  const { token, claims = {} } = (reply as TokenProjected).body;
  const body = withToken(stage.body, token ?? signSimulated(claims));
  finish(step, exchange, successResponse(body, stage.form, step.process.now(), allFormats));
}

/** Passes on a message of a watch. */
export function handleWatched(step: ClientStep, exchange: Exchange, stage: StageOf<'watching'>, event: Message): void {
  const { output, process } = step;
  const { form } = stage;
  if (event.type === 'stream.broken') {
    handleBrokenWatch(step, exchange, stage, (event as StreamBroken).body.reason);
    return;
  }
  if (stage.sent === 'nothing') {
    const { status, headers } = watchHead(event, form);
    output.respond(exchange.id, status, headers);
    stage.sent = 'head';
    if (step.state.lacksPings) askForIncarnation(step, exchange);
  }
  if (event.type !== 'object.changed') return;
  const encode = eventEncoder(form.representation, form.format, () => process.now(), stage.sent === 'head');
  stage.sent = 'events';
  output.write(exchange.id, encode((event as ObjectChanged).body));
}

/**
 * Ends a watch whose stream has ended. TCP would have resent a lost message, so that is no error: the client resumes the
 * watch, and one that has not opened yet is opened again. Only the health check gives up a current connection.
 */
function handleBrokenWatch(step: ClientStep, exchange: Exchange, stage: StageOf<'watching'>, reason: string): void {
  const { connection } = exchange;
  const isOpen = stage.sent !== 'nothing';
  if (reason === 'closed' || reason === 'refused') retire(step, connection);
  const isCurrent = step.state.connections.get(connection.key) === connection;
  if (isOpen && reason === 'silent' && step.state.lacksPings) fallSilent(step, exchange, stage);
  else if (isOpen) end(step, exchange, reason === 'silent' && !isCurrent ? 'lost' : undefined);
  else if (isCurrent && (reason === 'silent' || reason === 'gap')) read(step, exchange, connection.server, stage.call);
  else end(step, exchange, 'reset');
}
