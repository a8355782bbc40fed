/** The requests of a program to the API server: whole HTTP requests in, messages of its container out, and back. */

import type { BuiltInProcess, BuiltInProgram } from '../../actors/programs/built-in-program.ts';
import { defaultStreamOptions, type StreamOptions } from '../../kernel/sockets/stream-state.ts';
import type { Message } from '../../protocol/message.ts';
import type { InputOpen } from '../../protocol/messages/streaming.ts';
import type { RequestExpired } from '../../protocol/messages/system.ts';
import { allFormats } from '../../protocol/rest/all-formats.ts';
import { errorResponse } from '../../protocol/rest/api-core.ts';
import { KubeletError, kubeletErrorResponse } from '../../protocol/rest/connect/route.ts';
import type { HttpRequest } from '../../protocol/rest/http.ts';
import { type ConnectionNote, checkHealth, connectionTo, establish, lose, retire } from './connection.ts';
import {
  type ApiClientState,
  type ApiConnection,
  type ApiOutput,
  abandon,
  type ClientStep,
  type Exchange,
  end,
  finish,
} from './exchange.ts';
import { beginExchange, handleReply, handleRouted, handleSigned, handleWatched } from './object-requests.ts';
import {
  handleClientBytes,
  handleConnected,
  handleExecuted,
  handleFound,
  handleLogged,
  openInput,
} from './pod-streams.ts';
import { checkSilence, handleIncarnation, type WatchNote } from './silent-watches.ts';

export type { ApiClientState, ApiOutput };

export function initialApiClient(): ApiClientState {
  return { connections: new Map(), exchanges: new Map() };
}

/** The client during one step. */
export class PodApiClient implements ClientStep {
  readonly process: BuiltInProcess;
  readonly state: ApiClientState;
  readonly output: ApiOutput;

  constructor(process: BuiltInProcess, state: ApiClientState, output: ApiOutput) {
    this.process = process;
    this.state = state;
    this.output = output;
  }

  /** Starts a request. The names of its headers are in lower case. */
  request(id: number, host: string, port: number, request: HttpRequest): void {
    const connection = connectionTo(this, host, port);
    const stage = { is: 'dialing' } as const;
    const options = { ...defaultStreamOptions };
    const exchange = { id, request, connection, stage, options, awaited: undefined, stream: undefined };
    this.state.exchanges.set(id, exchange);
    if (connection.server !== '') attempt(this, exchange, beginExchange);
  }

  /** Sends the client's bytes after a 101 response. */
  send(id: number, bytes: Uint8Array): void {
    const exchange = this.state.exchanges.get(id);
    const stage = exchange?.stage;
    if (exchange && stage?.is === 'executing')
      attempt(this, exchange, () => handleClientBytes(this, exchange, stage, bytes));
  }

  /** Sets an option of the socket that a request is on. */
  setOption(id: number, name: string, value: number): void {
    const exchange = this.state.exchanges.get(id);
    if (exchange !== undefined) exchange.options[name as keyof StreamOptions] = value;
  }

  /** Abandons a request. The output hears no more of it. */
  cancel(id: number): void {
    const exchange = this.state.exchanges.get(id);
    if (exchange !== undefined) abandon(this, exchange);
  }

  /** Abandons all requests, when the process ends. */
  close(): void {
    for (const exchange of this.state.exchanges.values()) abandon(this, exchange);
    for (const connection of this.state.connections.values()) retire(this, connection);
  }
}

/** Does a step of an exchange. Whatever it throws becomes the response, or breaks a response that has begun. */
function attempt(step: ClientStep, exchange: Exchange, work: (step: ClientStep, exchange: Exchange) => void): void {
  try {
    work(step, exchange);
  } catch (error) {
    const { stage, request } = exchange;
    if (stage.is === 'logging' || stage.is === 'executing' || (stage.is === 'watching' && stage.sent !== 'nothing'))
      end(step, exchange, 'reset');
    else if (error instanceof KubeletError) finish(step, exchange, kubeletErrorResponse(error));
    else finish(step, exchange, errorResponse(error, request, allFormats));
  }
}

/** Continues an exchange with a reply, or with a message of its stream. */
function resume(step: ClientStep, exchange: Exchange, event: Message): void {
  const { stage, connection } = exchange;
  const expired = event.type === 'request.expired' ? (event as RequestExpired).body : undefined;
  if (expired === undefined && event.type !== 'stream.broken' && event.from === connection.server)
    connection.lastReadMs = step.process.monotonic();
  // A server that shuts down or starts again has ended the connection.
  if ((event.body as { status?: { code?: number } } | undefined)?.status?.code === 503) retire(step, connection);
  if (expired?.reason === 'refused' && expired.to === connection.server) lose(step, connection, 'reset');
  else if (stage.is === 'routing') handleRouted(step, exchange, event);
  else if (stage.is === 'calling') handleReply(step, exchange, stage, event);
  else if (stage.is === 'signing') handleSigned(step, exchange, stage, event);
  else if (stage.is === 'watching') handleWatched(step, exchange, stage, event);
  else if (stage.is === 'connecting') handleConnected(step, exchange, event);
  else if (stage.is === 'finding') handleFound(step, exchange, stage.route, event);
  else if (stage.is === 'logging') handleLogged(step, exchange, stage, event);
  else if (stage.is === 'executing') handleExecuted(step, exchange, stage, event);
}

/** Handles the reply to a ping, or its absence. */
function handlePong(step: ClientStep, socketId: string, { type, body }: Message): void {
  const connection = [...step.state.connections.values()].find(({ socket }) => socket.id === socketId);
  if (connection === undefined) return;
  if (type === 'request.expired')
    lose(step, connection, (body as RequestExpired['body']).reason === 'refused' ? 'reset' : 'lost');
  else {
    connection.lastReadMs = step.process.monotonic();
    checkHealth(step, connection);
  }
}

const messageTypes = [
  ...['request.routed', 'request.succeeded', 'request.refused', 'request.expired', 'token.projected'],
  ...['watch.opened', 'object.changed', 'stream.broken'],
  ...['object.connected', 'container.found', 'container.unfound', 'log.written', 'output.written', 'command.ended'],
];

/** Returns whether a socket or timer of the program belongs to its API client. */
export function isApiNote(note: unknown): boolean {
  return typeof note === 'object' && note !== null && ('api' in note || 'watch' in note);
}

/**
 * Returns the program's handlers for what its API client waits for. Those with a note are for `isApiNote` only.
 *
 * The handlers in `on` are called in every container, so `run` must do nothing where the program does not run.
 */
export function apiHandlers(
  run: (process: BuiltInProcess, work: (client: PodApiClient) => void) => void,
): Pick<BuiltInProgram, 'onConnection' | 'onClose' | 'onTimer' | 'on'> {
  const onExchange = (process: BuiltInProcess, id: number, work: (step: ClientStep, exchange: Exchange) => void) =>
    run(process, (client) => {
      const waiting = client.state.exchanges.get(id);
      if (waiting !== undefined) attempt(client, waiting, work);
    });
  const onMessage = (process: BuiltInProcess, event: Message) => {
    const { exchange, ping, watch } = (event.note ?? {}) as { exchange?: number; ping?: string; watch?: number };
    if (ping !== undefined) run(process, (client) => handlePong(client, ping, event));
    if (watch !== undefined) onExchange(process, watch, (step, one) => handleIncarnation(step, one, event));
    if (exchange !== undefined) onExchange(process, exchange, (step, one) => resume(step, one, event));
  };
  const onConnection = (
    process: BuiltInProcess,
    note: unknown,
    work: (client: PodApiClient, one: ApiConnection) => void,
  ) =>
    run(process, (client) => {
      const connection = client.state.connections.get((note as ConnectionNote).api);
      if (connection !== undefined) work(client, connection);
    });
  return {
    onConnection: (process, _socket, note) =>
      onConnection(process, note, (client, connection) => {
        for (const exchange of establish(client, connection)) attempt(client, exchange, beginExchange);
      }),
    onClose: (process, _socket, error, note) =>
      onConnection(process, note, (client, connection) => lose(client, connection, error ?? 'reset')),
    onTimer(process, note) {
      const { watch } = note as Partial<WatchNote>;
      if (watch === undefined) onConnection(process, note, checkHealth);
      else onExchange(process, watch, checkSilence);
    },
    on: {
      ...Object.fromEntries(messageTypes.map((type) => [type, onMessage])),
      'input.open': (process, event: InputOpen) => run(process, (client) => openInput(client, event)),
    },
  };
}
