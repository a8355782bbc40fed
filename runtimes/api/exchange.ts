/**
 * An exchange: one request to the API server with its response, and the stages at which it waits.
 *
 *   dialing ─► routing ─┬─► calling ─► (signing)
 *                       ├─► watching ─► (silent)
 *                       └─► connecting ─► finding ─┬─► logging
 *                                                  └─► executing
 */

import type { BuiltInProcess } from '../../actors/programs/built-in-program.ts';
import type { Socket, SocketError, Timer } from '../../actors/programs/program.ts';
import type { StreamOptions } from '../../kernel/sockets/stream-state.ts';
import type { StreamKey } from '../../protocol/actor.ts';
import type { Message } from '../../protocol/message.ts';
import type { RequestSucceeded, UserInfo } from '../../protocol/messages/api.ts';
import type { ApiCall } from '../../protocol/rest/api-calls.ts';
import { maxRequestMs, type RequestedKind, type ResponseForm } from '../../protocol/rest/api-core.ts';
import type { SessionEnd, SessionOptions } from '../../protocol/rest/connect/exec-options.ts';
import type { PodRoute } from '../../protocol/rest/connect/route.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import type { SpdyWire } from './spdy-wire.ts';
import type { WebSocketWire } from './web-socket-wire.ts';

/** Takes the responses. It may be called at once or from a later event, so it must only queue them. */
export interface ApiOutput {
  respond(id: number, status: number, headers: HttpResponse['headers']): void;
  write(id: number, bytes: Uint8Array | string): void;
  /** Without an error the body is complete. `lost` is "http2: client connection lost". */
  end(id: number, error?: SocketError | 'lost'): void;
}

/** The connections and requests of a process. It is plain data, kept in the program's state. */
export interface ApiClientState {
  /** Set if the program speaks HTTP/1.1, so that no ping tells it of a dead connection. */
  readonly lacksPings?: true;
  /** Those that new requests use, by `host:port`. */
  readonly connections: Map<string, ApiConnection>;
  readonly exchanges: Map<number, Exchange>;
}

/** A connection to one API server. Its times are on the monotonic clock. */
export interface ApiConnection {
  readonly key: string;
  readonly socket: Socket;
  /** The address of the server; empty until it has accepted the connection. */
  server: string;
  lastReadMs: number;
  timer: Timer | undefined;
  /** What the server has said about tokens, and about the resources in paths. */
  readonly users: Map<string, { readonly user: UserInfo; readonly untilMs: number }>;
  readonly kinds: Map<string, { readonly kind: RequestedKind; readonly untilMs: number }>;
}

export interface Exchange {
  readonly id: number;
  readonly request: HttpRequest;
  readonly connection: ApiConnection;
  stage: ExchangeStage;
  /** Those of the program's socket. */
  readonly options: StreamOptions;
  /** The numbers of the request whose reply it waits for, and of the stream that it reads. */
  awaited: number | undefined;
  stream: number | undefined;
}

export type ExchangeStage =
  | { readonly is: 'dialing' }
  | { readonly is: 'routing' }
  | { readonly is: 'calling'; readonly form: ResponseForm }
  | { readonly is: 'signing'; readonly form: ResponseForm; readonly body: RequestSucceeded['body'] }
  | {
      readonly is: 'watching';
      readonly form: ResponseForm;
      readonly call: ApiCall;
      sent: 'nothing' | 'head' | 'events';
      /** That of the server, if the client lacks pings. */
      incarnation?: number | undefined;
    }
  | { readonly is: 'silent'; readonly incarnation: number | undefined; readonly heardMs: number; isForgotten: boolean }
  | { readonly is: 'connecting' }
  | { readonly is: 'finding'; readonly route: PodRoute }
  | { readonly is: 'logging'; readonly containerId: string; readonly hasTimestamps: boolean; bytesLeft: number }
  | ExecutingStage;

export type StageOf<Name> = Extract<ExchangeStage, { is: Name }>;

/** A command in a container, or an attached client. */
export interface ExecutingStage {
  readonly is: 'executing';
  readonly options: SessionOptions;
  readonly containerId: string;
  readonly address: string;
  readonly wire: SpdyWire | WebSocketWire;
  /** The input waits in `text` until the container opens its stream for it. */
  readonly input: { rest: Uint8Array; text: string; isClosed: boolean; reader: StreamKey | undefined };
  ending: SessionEnd | undefined;
}

/** What the client works with during one step. */
export interface ClientStep {
  readonly process: BuiltInProcess;
  readonly state: ApiClientState;
  readonly output: ApiOutput;
}

/** The ms after which a request is sent again, as TCP would resend it. The API server recognizes a repeated write. */
export const resendMs = 400;
/** A slow server would do a read twice, so those wait longer. */
const readResendMs: Readonly<Record<string, number>> = { 'object.get': 1000, 'object.list': 5000 };

/** Sends a request for an exchange. Its reply continues the exchange. */
export function ask(
  { process }: ClientStep,
  exchange: Exchange,
  to: string,
  { type, body }: ApiCall,
  deadlineMs = maxRequestMs,
): void {
  const retryMs = readResendMs[type] ?? resendMs;
  const options = { note: { exchange: exchange.id }, deadlineMs, retries: Math.ceil(deadlineMs / retryMs), retryMs };
  exchange.awaited = process.actor.request<Message>(to, type, body, options);
}

/** Opens a stream for an exchange. */
export function read({ process }: ClientStep, exchange: Exchange, to: string, { type, body }: ApiCall): void {
  exchange.stream = process.actor.openStream<Message>(to, type, body, { exchange: exchange.id });
}

/** Ends an exchange with a whole response. */
export function finish(step: ClientStep, exchange: Exchange, { status, headers, body }: HttpResponse): void {
  step.output.respond(exchange.id, status, headers);
  if (body !== '' && exchange.request.method !== 'HEAD') step.output.write(exchange.id, body as string | Uint8Array);
  end(step, exchange);
}

/** Ends an exchange, and tells its client. */
export function end(step: ClientStep, exchange: Exchange, error?: SocketError | 'lost'): void {
  abandon(step, exchange);
  step.output.end(exchange.id, error);
}

/** Ends an exchange with all that it waits for. */
export function abandon({ process: { actor }, state }: ClientStep, { id, awaited, stream, stage }: Exchange): void {
  state.exchanges.delete(id);
  if (awaited !== undefined) actor.forget(awaited);
  if (stream !== undefined) actor.closeStream(stream);
  if (stage.is === 'executing' && stage.input.reader) actor.endStream(stage.input.reader, 'closed');
}
