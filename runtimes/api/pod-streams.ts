/** `pods/log`, `pods/exec` and `pods/attach`: the way to the container, and what its stream brings. */

import { encodeBytes } from '../../protocol/byte-text.ts';
import { failure } from '../../protocol/kubernetes/status.ts';
import type { Message } from '../../protocol/message.ts';
import type {
  CommandEnded,
  InputOpen,
  InputTyped,
  OutputWritten,
  StreamPurpose,
} from '../../protocol/messages/streaming.ts';
import type { StreamBroken } from '../../protocol/messages/system.ts';
import { infoOf } from '../../protocol/rest/api-core.ts';
import { execOptions, runCallOf, sessionEndOf } from '../../protocol/rest/connect/exec-options.ts';
import {
  checkStreams,
  endText,
  isSpdy,
  isWebSocket,
  lateFailureOf,
  readInput,
  spdyStreamsOf,
} from '../../protocol/rest/connect/exec-protocols.ts';
import {
  goneLogText,
  linesOf,
  logCallOf,
  logHeaders,
  logOptions,
  noLog,
} from '../../protocol/rest/connect/log-text.ts';
import {
  containerIn,
  findCallOf,
  KubeletError,
  logErrorOf,
  type PodRoute,
  routeIn,
} from '../../protocol/rest/connect/route.ts';
import type { ResourceRequest } from '../../protocol/rest/request-attributes.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import {
  ask,
  type ClientStep,
  type Exchange,
  type ExchangeStage,
  type ExecutingStage,
  end,
  finish,
  read,
} from './exchange.ts';
import { acceptSpdy, endSpdy, readSpdy, writeSpdy } from './spdy-wire.ts';
import { acceptWebSocket, endWebSocket, readWebSocket, writeWebSocket } from './web-socket-wire.ts';

/** Asks the kubelet for the container. The request goes through the API server, which must be able to reach the node. */
export function handleConnected(step: ClientStep, exchange: Exchange, reply: Message): void {
  const { request } = exchange;
  const { subresource, query } = infoOf(request) as ResourceRequest;
  const route = routeIn(reply) as PodRoute;
  const isLog = subresource === 'log';
  if (isLog && route.node === '') {
    finish(step, exchange, noLog);
    return;
  }
  if (!isLog) {
    if (!isSpdy(request) && !isWebSocket(request))
      throw new StatusError(failure.badRequest('Upgrade request required'));
    checkStreams(execOptions(query, subresource === 'exec'));
  }
  exchange.stage = { is: 'finding', route };
  const body = findCallOf(route, subresource as StreamPurpose, isLog && logOptions(query).previous);
  const call = { type: 'container.find', body: { ...body, kubelet: route.kubelet } };
  ask(step, exchange, exchange.connection.server, call);
}

/** Opens the log or the session with the kubelet's reply. */
export function handleFound(step: ClientStep, exchange: Exchange, route: PodRoute, reply: Message): void {
  const info = infoOf(exchange.request) as ResourceRequest;
  if (info.subresource === 'log') openLog(step, exchange, info, route, reply);
  else openSession(step, exchange, info, route, reply);
}

function openLog(step: ClientStep, exchange: Exchange, { query }: ResourceRequest, route: PodRoute, reply: Message) {
  try {
    const { containerId, address } = containerIn(reply, route, 'log');
    const options = logOptions(query);
    const bytesLeft = options.limitBytes ?? Number.POSITIVE_INFINITY;
    exchange.stage = { is: 'logging', containerId, hasTimestamps: options.timestamps, bytesLeft };
    read(step, exchange, address, { type: 'log.read', body: logCallOf(containerId, options, step.process.now()) });
    step.output.respond(exchange.id, 200, logHeaders);
  } catch (error) {
    throw logErrorOf(error, route);
  }
}

/** Passes on the lines of a log. */
export function handleLogged(
  step: ClientStep,
  exchange: Exchange,
  stage: Extract<ExchangeStage, { is: 'logging' }>,
  event: Message,
): void {
  const reason = event.type === 'stream.broken' ? endReasonOf(step, event) : undefined;
  const bytes = encodeBytes(reason === 'gone' ? goneLogText(stage.containerId) : linesOf(event, stage.hasTimestamps));
  if (bytes.length > 0) step.output.write(exchange.id, bytes.subarray(0, stage.bytesLeft));
  stage.bytesLeft -= bytes.length;
  if (reason === 'gap' || reason === 'silent') end(step, exchange, 'reset');
  else if (reason !== undefined || stage.bytesLeft <= 0) end(step, exchange);
}

function openSession(step: ClientStep, exchange: Exchange, info: ResourceRequest, route: PodRoute, reply: Message) {
  const { id, request } = exchange;
  const { wire, headers } = isSpdy(request) ? acceptSpdy(request) : acceptWebSocket(request);
  try {
    const { containerId, address } = containerIn(reply, route, info.subresource as StreamPurpose);
    const options = execOptions(info.query, info.subresource === 'exec');
    const input = { rest: new Uint8Array(), text: '', isClosed: false, reader: undefined };
    exchange.stage = { is: 'executing', options, containerId, address, wire, input, ending: undefined };
    step.output.respond(id, 101, headers);
    startWhenReady(step, exchange, exchange.stage);
  } catch (error) {
    if (wire.is === 'spdy' || !wire.protocol.startsWith('v5.') || !(error instanceof KubeletError)) throw error;
    finish(step, exchange, { status: 101, headers, body: endWebSocket(JSON.stringify(lateFailureOf(error))) });
  }
}

/** Starts the command. A client of SPDY opens its streams first. */
function startWhenReady(step: ClientStep, exchange: Exchange, stage: ExecutingStage): void {
  const { wire, options, address, containerId } = stage;
  const isReady = wire.is !== 'spdy' || spdyStreamsOf(options, wire.protocol).every((type) => wire.streams.has(type));
  if (isReady && exchange.stream === undefined)
    read(step, exchange, address, runCallOf(containerId, exchange.id, options));
}

/** Handles bytes of the client of a session. */
export function handleClientBytes(step: ClientStep, exchange: Exchange, stage: ExecutingStage, bytes: Uint8Array) {
  const { wire, input } = stage;
  const { replies, typed, isInputOver, isClosed } =
    wire.is === 'spdy' ? readSpdy(wire, bytes) : readWebSocket(wire, bytes);
  for (const reply of replies) step.output.write(exchange.id, reply);
  if (isClosed) {
    end(step, exchange);
    return;
  }
  startWhenReady(step, exchange, stage);
  if (input.isClosed) return;
  for (const piece of typed) input.text += readInput(input, piece);
  if (isInputOver) input.text += readInput(input);
  input.isClosed = isInputOver;
  sendInput(step, stage);
}

/** Handles a container that asks for the input of a session. */
export function openInput(step: ClientStep, { from, stream, body }: InputOpen): void {
  const stage = step.state.exchanges.get(body.session)?.stage;
  if (stage?.is !== 'executing') step.process.actor.endStream({ from, stream }, 'closed');
  else {
    stage.input.reader = { from, stream };
    sendInput(step, stage);
  }
}

function sendInput({ process: { actor } }: ClientStep, { input }: ExecutingStage): void {
  const { reader, text } = input;
  if (reader === undefined) return;
  if (text !== '') actor.sendToStream<InputTyped>(reader, 'input.typed', { text });
  input.text = '';
  if (!input.isClosed) return;
  actor.endStream(reader, 'closed');
  input.reader = undefined;
}

/** Passes on the output and the end of a session. */
export function handleExecuted(step: ClientStep, exchange: Exchange, stage: ExecutingStage, event: Message): void {
  const { wire, options } = stage;
  if (event.type === 'command.ended') stage.ending = (event as CommandEnded).body;
  else if (event.type === 'output.written') {
    const { stream, text } = (event as OutputWritten).body;
    if (!options[stream] || text === '') return;
    const bytes = encodeBytes(text);
    step.output.write(exchange.id, wire.is === 'spdy' ? writeSpdy(wire, stream, bytes) : writeWebSocket(stream, bytes));
  } else if (event.type === 'stream.broken') {
    const ending = stage.ending ?? sessionEndOf(options, endReasonOf(step, event));
    const text = endText(ending, options.command, /^v[45]/.test(wire.protocol));
    step.output.write(exchange.id, wire.is === 'spdy' ? endSpdy(wire, text) : endWebSocket(text));
    end(step, exchange);
  }
}

/** Returns why the stream of a container has ended. It comes directly, so a fault may hit it that a real one escapes. */
function endReasonOf({ process }: ClientStep, event: Message): string {
  const { reason } = (event as StreamBroken).body;
  if (reason === 'silent' || reason === 'gap') process.notSimulated('relaying logs and exec through the API server');
  return reason;
}
