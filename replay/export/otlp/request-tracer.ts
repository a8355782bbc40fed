/**
 * Traces requests to the API server while the cluster runs: what each of them causes, on all hosts, as spans.
 *
 * A trace begins with a request of a client of the gateway. It has the messages between programs that follow from it:
 * from the API server to etcd, from there to the controllers that watch, to the kubelets, and back. Messages within a
 * program have no spans. Without a traced request of the last minute, a message costs one comparison.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { randomBytes } from 'node:crypto';
import type { TracePropagation } from '../../../deploy/metrics/traced-transport.ts';
import { REPLY, REQUEST, SYSTEM } from '../../../engine/core/envelope.ts';
import type { FiredTimer, Recorder } from '../../../engine/core/recorder.ts';
import type { Engine } from '../../../engine/engine.ts';
import { PodNames } from '../../../lab/runs/tracks/pod-names.ts';
import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import { causeId, type Message, messageId, type WireMessage } from '../../../protocol/message.ts';
import type { HttpRequest, HttpResponse } from '../../../protocol/rest/http.ts';
import { requestInfo } from '../../../protocol/rest/request-attributes.ts';
import { RecentMap } from '../recent-map.ts';
import { type Resource, resourceOf } from './resources.ts';
import { messagingAttributes, rpcAttributes, spanNameOf } from './span-attributes.ts';
import { type Span, SpanLines, spanKind } from './span-lines.ts';
import { errorStatusOf, type SpanStatus, timeoutStatusOf } from './span-status.ts';
import { parseTraceparent, type TraceSampler } from './trace-sampler.ts';

/** The options of a tracer. */
export interface RequestTracerOptions {
  readonly sampler: TraceSampler;
  /** The address from which the gateway sends the requests of its clients. */
  readonly gateway: string;
  readonly version: string;
  /** Attributes for all programs. */
  readonly attributes: Readonly<Record<string, string>>;
  /** Takes an OTLP request with a number of spans. */
  readonly send: (body: string, spans: number) => void;
}

/** One trace, as far as this host knows it. */
interface LiveTrace {
  readonly traceId: string;
  /** What happens after this time is not followed any more: ms since the Unix epoch. */
  readonly endsMs: number;
  spansLeft: number;
}

/** The span from which a message or a timer follows. */
interface MessageCause {
  readonly trace: LiveTrace;
  readonly spanId: string;
  /** The span in which the message was sent, once it has arrived. */
  readonly sentIn?: string;
}

/** A request that waits for its reply, as its sender or its receiver sees it. */
interface OpenRequest {
  readonly trace: LiveTrace;
  readonly spanId: string;
  readonly parentSpanId: string;
  readonly message: WireMessage;
  readonly receiver: string;
  readonly fromMs: number;
}

/** For how long the consequences of a request are followed, in ms. */
const followedMs = 60_000;
/** The spans of a trace on one host. Those beyond are counted. */
const spansPerTraceMax = 1_000;
/** How many messages are remembered. */
const causesMin = 20_000;
/** How many pods are remembered. */
const podsMax = 10_000;

/** Traces requests as a recorder of the engine. */
export class RequestTracer implements Recorder, TracePropagation {
  /** How many spans were dropped, because their trace had too many. */
  droppedSpans = 0;
  readonly #options: RequestTracerOptions;
  readonly #lines: SpanLines;
  /** The request of a client that is being handled. */
  readonly #handledHttp = new AsyncLocalStorage<MessageCause>();
  readonly #traces = new RecentMap<string, LiveTrace>(1_000);
  /** By the ids of messages and timers. */
  readonly #causes = new RecentMap<string, MessageCause>(causesMin);
  /** Requests without a reply, by sender and number: those sent here, and those received here. */
  readonly #sentRequests = new Map<string, OpenRequest>();
  readonly #receivedRequests = new Map<string, OpenRequest>();
  readonly #resources = new Map<string, Resource>();
  #engine: Pick<Engine, 'now'> | undefined;
  #pods = new PodNames();
  #podCount = 0;
  #followedUntilMs = 0;
  #unsentSpans = 0;

  constructor(options: RequestTracerOptions) {
    this.#options = options;
    this.#lines = new SpanLines(options.version);
  }

  /** Follows an engine from now on. Without one, nothing is traced. */
  attach(engine: Pick<Engine, 'now' | 'record'>): void {
    this.#engine = engine;
    engine.record(this);
  }

  /** Handles a request of a client, and traces it if it is sampled. */
  async traceRequest(request: HttpRequest, handle: () => Promise<HttpResponse>): Promise<HttpResponse> {
    const { sampler, gateway } = this.#options;
    const engine = this.#engine;
    const parent = parseTraceparent(request.headers.traceparent);
    if (engine === undefined || !sampler.samples(parent, Date.now())) return handle();
    const fromMs = engine.now();
    const trace = this.#traceOf(parent?.traceId ?? randomId(16), fromMs + followedMs);
    const spanId = randomId(8);
    const response = await this.#handledHttp.run({ trace, spanId }, handle);
    this.#add(gateway, trace, {
      spanId,
      parentSpanId: parent?.spanId ?? '',
      name: nameOfHttp(request),
      kind: spanKind.server,
      ...timesOf(fromMs, engine.now()),
      attributes: {
        'http.request.method': request.method,
        'url.path': request.url.replace(/\?.*/s, ''),
        'http.response.status_code': response.status,
        'user_agent.original': request.headers['user-agent'],
      },
      failure: response.status >= 500 ? `HTTP ${response.status}` : undefined,
    });
    return response;
  }

  /** Sends the spans that have ended since the last time, and forgets what is over. */
  flush(): void {
    for (const line of this.#lines.flush()) this.#send(line);
    const nowMs = this.#nowMs();
    for (const requests of [this.#sentRequests, this.#receivedRequests]) {
      for (const [key, { trace }] of requests) if (trace.endsMs < nowMs) requests.delete(key);
    }
  }

  inject(message: WireMessage): string | undefined {
    if (this.#nowMs() > this.#followedUntilMs) return undefined;
    const cause = this.#causes.get(messageId(message));
    return cause && `${cause.trace.traceId}-${cause.spanId}-${Math.round(cause.trace.endsMs)}`;
  }

  extract(message: WireMessage, context: string): void {
    const [traceId, spanId, endsMs] = context.split('-');
    if (traceId === undefined || spanId === undefined || !(Number(endsMs) > 0)) return;
    // The clock of the other host may be far ahead.
    const trace = this.#traceOf(traceId, Math.min(Number(endsMs), this.#nowMs() + followedMs));
    this.#causes.set(messageId(message), { trace, spanId });
    this.#learnPodName(message, this.#nowMs());
  }

  sent(sent: Message, atMs: number): void {
    if (atMs > this.#followedUntilMs) return;
    const message = sent as WireMessage;
    const { from, to, role, request, type, body } = message;
    const isFromClient = from === this.#options.gateway;
    const cause = this.#causes.get(causeId(message)) ?? (isFromClient ? this.#handledHttp.getStore() : undefined);
    if (cause === undefined || atMs > cause.trace.endsMs) return;
    this.#learnPodName(message, atMs);
    const { trace, spanId } = cause;
    const id = messageId(message);
    if (role === REPLY) this.#endReceived(`${to} ${request}`, atMs, errorStatusOf(type, body));
    if (role !== REQUEST || this.#isWithinProgram(from, to)) {
      this.#causes.set(id, { trace, spanId });
      return;
    }
    const key = `${from} ${request}`;
    // A request that is sent again, or passed on by its receiver, is still the same one.
    const open = this.#sentRequests.get(key) ?? {
      trace,
      spanId: randomId(8),
      parentSpanId: spanId,
      message,
      receiver: to,
      fromMs: atMs,
    };
    this.#sentRequests.set(key, open);
    this.#causes.set(id, { trace, spanId: open.spanId });
  }

  delivered(delivered: Message, receiver: string, atMs: number): void {
    if (atMs > this.#followedUntilMs) return;
    const message = delivered as WireMessage;
    const { from, role, request, type, body, sentAt } = message;
    if (role === REPLY) this.#endSent(message, `${receiver} ${request}`, atMs, errorStatusOf(type, body));
    if (type === 'request.expired') this.#endSent(message, `${receiver} ${request}`, atMs, timeoutStatusOf(body));
    if (role === REPLY || role === SYSTEM) return;
    const id = messageId(message);
    const cause = this.#causes.get(id);
    if (cause === undefined || this.#isWithinProgram(from, receiver)) return;
    // A published message is delivered several times, and what each receiver does follows from a span of its own.
    const { trace, sentIn = cause.spanId } = cause;
    const spanId = randomId(8);
    this.#causes.set(id, { trace, spanId, sentIn });
    if (role === REQUEST) {
      const key = `${from} ${request}`;
      this.#endReceived(key, atMs, undefined);
      this.#receivedRequests.set(key, { trace, spanId, parentSpanId: sentIn, message, receiver, fromMs: atMs });
      return;
    }
    this.#add(receiver, trace, {
      spanId,
      parentSpanId: sentIn,
      name: spanNameOf(message),
      kind: spanKind.consumer,
      ...timesOf(sentAt, atMs),
      attributes: { ...messagingAttributes(message, id, 'process'), 'troupe.actor': receiver },
    });
  }

  dropped(lost: Message, receiver: string, why: string, atMs: number): void {
    if (atMs > this.#followedUntilMs) return;
    const message = lost as WireMessage;
    const { from, to, role, request, sentAt } = message;
    // The sender may not wait for the reply.
    if (role === REPLY) this.#endSent(message, `${to} ${request}`, atMs, undefined);
    const id = messageId(message);
    const cause = this.#causes.get(id);
    // The engine tells the sender of a lost request, which ends the span of the request.
    if (cause === undefined || role === REQUEST || role === REPLY) return;
    this.#add(from, cause.trace, {
      spanId: randomId(8),
      parentSpanId: cause.sentIn ?? cause.spanId,
      name: spanNameOf(message),
      kind: spanKind.producer,
      ...timesOf(sentAt, atMs),
      attributes: { ...messagingAttributes(message, id, 'send'), 'troupe.actor': receiver, 'error.type': 'lost' },
      failure: why,
    });
  }

  timerFired(address: string, timer: FiredTimer, seq: number, atMs: number): void {
    if (atMs > this.#followedUntilMs) return;
    const cause = this.#causes.get(causeId(timer));
    if (cause !== undefined && atMs <= cause.trace.endsMs) this.#causes.set(messageId({ from: address, seq }), cause);
  }

  /** Returns the time of the run, which all spans have. */
  #nowMs(): number {
    return this.#engine?.now() ?? 0;
  }

  #traceOf(traceId: string, endsMs: number): LiveTrace {
    const trace = this.#traces.get(traceId) ?? { traceId, endsMs, spansLeft: spansPerTraceMax };
    this.#traces.set(traceId, trace);
    this.#followedUntilMs = Math.max(this.#followedUntilMs, trace.endsMs);
    return trace;
  }

  /** Ends the span of a request whose reply has arrived, or will not come. */
  #endSent(reply: WireMessage, key: string, atMs: number, problem: SpanStatus | undefined): void {
    const open = this.#sentRequests.get(key);
    if (open === undefined) return;
    this.#sentRequests.delete(key);
    const { trace, parentSpanId, message } = open;
    // What the sender does now follows from what made it ask.
    this.#causes.set(messageId(reply), { trace, spanId: parentSpanId });
    this.#addRequest(message.from, open, spanKind.client, atMs, problem, problem?.message);
  }

  /** Ends the span of a request that its receiver has answered or passed on. */
  #endReceived(key: string, atMs: number, problem: SpanStatus | undefined): void {
    const open = this.#receivedRequests.get(key);
    if (open === undefined) return;
    this.#receivedRequests.delete(key);
    const failure = problem?.isServerError === true ? problem.message : undefined;
    this.#addRequest(open.receiver, open, spanKind.server, atMs, problem, failure);
  }

  #addRequest(
    actor: string,
    { trace, spanId, parentSpanId, message, receiver, fromMs }: OpenRequest,
    kind: Span['kind'],
    atMs: number,
    problem: SpanStatus | undefined,
    failure: string | undefined,
  ): void {
    const attributes = rpcAttributes(message, this.#resource(receiver).service);
    this.#add(actor, trace, {
      spanId,
      parentSpanId,
      kind,
      failure,
      name: spanNameOf(message),
      ...timesOf(fromMs, atMs),
      attributes: { ...attributes, 'troupe.actor': actor, 'error.type': problem?.type },
    });
  }

  #add(address: string, trace: LiveTrace, span: Omit<Span, 'traceId'>): void {
    if (trace.spansLeft === 0) {
      this.droppedSpans++;
      return;
    }
    trace.spansLeft--;
    this.#unsentSpans++;
    for (const line of this.#lines.add(this.#resource(address), { traceId: trace.traceId, ...span })) this.#send(line);
  }

  #send(line: string): void {
    this.#options.send(line, this.#unsentSpans);
    this.#unsentSpans = 0;
  }

  #isWithinProgram(from: string, to: string): boolean {
    return this.#resource(from).address === this.#resource(to).address;
  }

  #resource(address: string): Resource {
    const existing = this.#resources.get(address);
    if (existing !== undefined) return existing;
    const { gateway, attributes } = this.#options;
    const found = resourceOf(address, this.#pods);
    const service = address === gateway ? 'gateway' : found.service;
    const resource = { ...found, service, attributes: { ...attributes, ...found.attributes, 'service.name': service } };
    this.#resources.set(address, resource);
    return resource;
  }

  /** Learns the name of a pod, by which the spans of its containers are named. */
  #learnPodName(message: WireMessage, atMs: number): void {
    if (!this.#pods.addFrom({ what: 'message.sent', message, atMs, clockMs: atMs, host: '' })) return;
    this.#resources.clear();
    if (++this.#podCount <= podsMax) return;
    this.#pods = new PodNames();
    this.#podCount = 0;
  }
}

function randomId(bytes: number): string {
  return randomBytes(bytes).toString('hex');
}

function timesOf(fromMs: number, toMs: number): Pick<Span, 'fromUs' | 'toUs'> {
  return { fromUs: Math.round(fromMs * 1000), toUs: Math.round(toMs * 1000) };
}

/** Names a request by its verb and resource, of which there are few: `create deployments.apps`. */
function nameOfHttp({ method, url }: HttpRequest): string {
  const info = requestInfo(method, url);
  if (info?.isResource !== true) return method;
  const { verb, subresource } = info;
  return `${verb} ${groupResource(info)}${subresource === '' ? '' : `/${subresource}`}`;
}
