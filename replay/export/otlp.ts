/**
 * The OpenTelemetry export of a trace (OTLP JSON).
 *
 * A request is a client span of its sender, with the server's span below it. Any other message is a span of its
 * receiver that starts when the message is sent. Effects are child spans. A timer or an input from outside starts a new
 * trace.
 */

import { hash } from 'node:crypto';
import { REPLY, REQUEST, STREAM_MESSAGE, STREAM_OPEN, SYSTEM } from '../../engine/core/envelope.ts';
import { PodNames } from '../../lab/runs/tracks/pod-names.ts';
import { causeId, messageId } from '../../protocol/message.ts';
import type {
  MessageDelivered,
  MessageDropped,
  RecordedMessage,
  TimerFired,
  TraceRecord,
} from '../../protocol/trace/records.ts';
import type { ExportContext, ExportFormat } from './format.ts';
import { type Resource, resourceOf } from './otlp/resources.ts';
import { messagingAttributes, rpcAttributes, spanNameOf } from './otlp/span-attributes.ts';
import { type Span, type SpanContext, SpanLines, spanKind } from './otlp/span-lines.ts';
import { errorStatusOf, type SpanStatus, timeoutStatusOf } from './otlp/span-status.ts';
import { RecentMap } from './recent-map.ts';
import { type ShownFault, shownFaults } from './shown-faults.ts';
import { timerNameOf } from './timer-names.ts';

/** The parent span of everything that a message or a timer causes. */
interface SpanParent {
  readonly traceId: string;
  parentSpanId: string;
  /** Set while the timer has caused nothing. A timer gets a span only when it causes something. */
  timer?: TimerFired;
}

/** A request that waits for its reply. */
interface PendingRequest extends SpanContext {
  readonly id: string;
  readonly message: RecordedMessage;
  readonly parentSpanId: string;
  readonly fromUs: number;
  /** The actor that handles the request now. */
  handling?: { readonly spanId: string; readonly receiver: string; readonly fromUs: number } | undefined;
}

/** Writes spans for OpenTelemetry receivers and the tools behind them, such as Jaeger and Tempo. */
export const otlp: ExportFormat = {
  about: 'OpenTelemetry spans (OTLP JSON, one object per line), with causes as parents',
  endings: ['.otlp.json', '.otlp.jsonl'],
  isDrawn: true,
  *write(records, context) {
    const writer = new SpanWriter(context);
    for (const record of records) yield* writer.add(record);
    yield* writer.end();
  },
};

class SpanWriter {
  readonly #context: ExportContext;
  readonly #lines: SpanLines;
  /** Makes the ids of different runs differ. Ids stay the same each time the same run is exported. */
  readonly #salt: string;
  readonly #pods = new PodNames();
  readonly #resources = new Map<string, Resource>();
  readonly #causes = new RecentMap<string, SpanParent>();
  /** When messages were sent, in µs, by the common clock. */
  readonly #sent = new RecentMap<string, number>();
  /** The pending requests, by sender and request number. */
  readonly #pending = new Map<string, PendingRequest>();
  readonly #streams = new RecentMap<string, SpanContext>();
  #nowUs = 0;

  constructor(context: ExportContext) {
    const { seed, epochMs, version = '', cluster } = context.header ?? {};
    this.#context = context;
    this.#salt = `${cluster?.name} ${seed} ${epochMs} `;
    this.#lines = new SpanLines(version);
  }

  *add(record: TraceRecord): Generator<string> {
    if (this.#pods.addFrom(record)) this.#resources.clear();
    this.#nowUs = Math.round(record.clockMs * 1000);
    switch (record.what) {
      case 'message.sent':
        return yield* this.#handleSent(record.message);
      case 'message.delivered':
        return yield* this.#handleDelivered(record);
      case 'message.dropped':
        return yield* this.#handleDropped(record);
      case 'timer.fired': {
        const id = messageId({ from: record.address, seq: record.seq });
        this.#causes.set(id, { traceId: this.#traceId(id), parentSpanId: '', timer: record });
        return;
      }
      case 'actor.ended':
        for (const [key, pending] of this.#pending) {
          if (pending.message.from !== record.address) continue;
          yield* this.#endRequest(key, pending, {
            type: 'asker-ended',
            message: 'the requester has stopped',
            isServerError: false,
          });
        }
    }
  }

  *end(): Generator<string> {
    for (const fault of shownFaults(this.#context)) yield* this.#fault(fault);
    for (const [key, pending] of this.#pending) {
      yield* this.#endRequest(key, pending, {
        type: 'trace-ended',
        message: 'the trace ends before the reply',
        isServerError: false,
      });
    }
    yield* this.#lines.flush();
  }

  *#handleSent(message: RecordedMessage): Generator<string> {
    const { role, to, request } = message;
    const id = messageId(message);
    if (role === REPLY) {
      const pending = this.#pending.get(`${to} ${request}`);
      if (pending === undefined) return;
      yield* this.#endHandling(pending, errorStatusOf(message.type, message.body));
      this.#causes.set(id, parentAfterReply(pending));
      return;
    }
    this.#sent.set(id, this.#nowUs);
    if (role === REQUEST) yield* this.#trackRequest(message, id);
  }

  *#trackRequest(message: RecordedMessage, id: string): Generator<string, PendingRequest> {
    const key = `${message.from} ${message.request}`;
    const existing = this.#pending.get(key);
    if (existing !== undefined) {
      // The request was sent again, or its receiver forwarded it.
      if (existing.id === id) yield* this.#endHandling(existing, undefined);
      return existing;
    }
    const { traceId, parentSpanId } = yield* this.#parentOf(message, id);
    const pending = {
      id,
      message,
      traceId,
      spanId: this.#spanId(id),
      parentSpanId,
      fromUs: this.#sent.get(id) ?? this.#nowUs,
    };
    this.#pending.set(key, pending);
    this.#causes.set(id, parentAfterReply(pending));
    return pending;
  }

  *#handleDelivered({ message, receiver }: MessageDelivered): Generator<string> {
    const { role, type, body, request } = message;
    const id = messageId(message);
    if (role === REPLY || role === SYSTEM) {
      const key = `${receiver} ${request}`;
      const pending = this.#pending.get(key);
      if (pending === undefined || (role === SYSTEM && type !== 'request.expired')) return;
      yield* this.#endRequest(key, pending, role === SYSTEM ? timeoutStatusOf(body) : errorStatusOf(type, body));
      return;
    }
    const isRequest = role === REQUEST;
    if (isRequest) {
      const pending = yield* this.#trackRequest(message, id);
      const spanId = this.#spanId(`${id} ${receiver}`);
      pending.handling = { spanId, receiver, fromUs: this.#nowUs };
      this.#causes.set(id, { traceId: pending.traceId, parentSpanId: spanId });
    } else yield* this.#addReceipt(message, id, receiver);
  }

  /** Adds the span of a message that gets no reply. */
  *#addReceipt(message: RecordedMessage, id: string, receiver: string): Generator<string> {
    const { traceId, parentSpanId } = yield* this.#parentOf(message, id);
    // A published message, or one that a fault duplicates, is delivered several times. Its effects belong to the first
    // delivery.
    const isFirst = this.#causes.get(id) === undefined;
    const spanId = this.#spanId(isFirst ? id : `${id} ${receiver} ${this.#nowUs}`);
    if (isFirst) this.#causes.set(id, { traceId, parentSpanId: spanId });
    if (message.role === STREAM_OPEN) this.#streams.set(`${message.from} ${message.stream}`, { traceId, spanId });
    const opening = message.role === STREAM_MESSAGE ? this.#streams.get(`${message.to} ${message.stream}`) : undefined;
    yield* this.#add(receiver, {
      traceId,
      spanId,
      parentSpanId,
      name: spanNameOf(message),
      kind: this.#kind(message.from, receiver, spanKind.consumer),
      fromUs: this.#sent.get(id) ?? this.#nowUs,
      toUs: this.#nowUs,
      attributes: { ...messagingAttributes(message, id, 'process'), 'troupe.actor': receiver },
      ...(opening !== undefined && { links: [opening] }),
    });
  }

  *#handleDropped({ message, why }: MessageDropped): Generator<string> {
    if (message.role === REPLY) {
      // The reply arrived, but the sender of the request no longer waits for it.
      const key = `${message.to} ${message.request}`;
      const pending = this.#pending.get(key);
      if (pending !== undefined) yield* this.#endRequest(key, pending, undefined);
    }
    // The sender of a lost request is notified by its host, which ends the request's span.
    if (message.role === REQUEST || message.role === REPLY) return;
    const id = messageId(message);
    const { traceId, parentSpanId } = yield* this.#parentOf(message, id);
    yield* this.#add(message.from, {
      traceId,
      spanId: this.#spanId(`${id} lost ${this.#nowUs}`),
      parentSpanId,
      name: spanNameOf(message),
      kind: spanKind.producer,
      fromUs: this.#sent.get(id) ?? this.#nowUs,
      toUs: this.#nowUs,
      attributes: { ...messagingAttributes(message, id, 'send'), 'troupe.actor': message.from, 'error.type': 'lost' },
      failure: why,
    });
  }

  /** Ends the server's span: the server has replied, or has forwarded the request. */
  *#endHandling(pending: PendingRequest, refusal: SpanStatus | undefined): Generator<string> {
    const { handling, message, traceId } = pending;
    const parentSpanId = pending.spanId;
    if (handling === undefined) return;
    pending.handling = undefined;
    const { spanId, receiver, fromUs } = handling;
    yield* this.#add(receiver, {
      traceId,
      spanId,
      parentSpanId,
      name: spanNameOf(message),
      kind: this.#kind(message.from, receiver, spanKind.server),
      fromUs,
      toUs: this.#nowUs,
      attributes: {
        ...rpcAttributes(message, this.#resource(receiver).service),
        'troupe.actor': receiver,
        'error.type': refusal?.type,
      },
      failure: refusal?.isServerError ? refusal.message : undefined,
    });
  }

  *#endRequest(key: string, pending: PendingRequest, refusal: SpanStatus | undefined): Generator<string> {
    this.#pending.delete(key);
    yield* this.#endHandling(pending, refusal);
    const { message, traceId, spanId, parentSpanId, fromUs, id } = pending;
    this.#causes.set(id, parentAfterReply(pending));
    yield* this.#add(message.from, {
      traceId,
      spanId,
      parentSpanId,
      name: spanNameOf(message),
      kind: this.#kind(message.from, message.to, spanKind.client),
      fromUs,
      toUs: this.#nowUs,
      attributes: {
        ...rpcAttributes(message, this.#resource(message.to).service),
        'troupe.actor': message.from,
        'error.type': refusal?.type,
      },
      failure: refusal?.message,
    });
  }

  /** Returns the parent of a message's span. Writes the span of a timer when it is first needed as a parent. */
  *#parentOf(message: RecordedMessage, id: string): Generator<string, SpanParent> {
    const causedBy = causeId(message);
    const cause = this.#causes.get(causedBy);
    if (cause === undefined) return { traceId: this.#traceId(causedBy || id), parentSpanId: '' };
    const { timer, traceId } = cause;
    if (timer === undefined) return cause;
    delete cause.timer;
    cause.parentSpanId = this.#spanId(causedBy);
    const atUs = Math.round(timer.clockMs * 1000);
    const attributes = { 'troupe.actor': timer.address, 'troupe.timer': timer.timer };
    const name = timerNameOf(timer.timer);
    const kind = spanKind.internal;
    // A timer fires long after its cause, and often repeatedly. So it starts a trace of its own, with a link to its
    // cause.
    const armed = this.#causes.get(causeId(timer));
    const links = armed?.parentSpanId ? [{ traceId: armed.traceId, spanId: armed.parentSpanId }] : undefined;
    const span = {
      traceId,
      spanId: cause.parentSpanId,
      parentSpanId: '',
      name,
      kind,
      fromUs: atUs,
      toUs: atUs,
      attributes,
      ...(links !== undefined && { links }),
    };
    yield* this.#add(timer.address, span);
    return cause;
  }

  *#fault({ what, fromMs, toMs }: ShownFault): Generator<string> {
    const id = `fault ${what} ${fromMs}`;
    const fromUs = Math.round(fromMs * 1000);
    const toUs = Math.round(toMs * 1000);
    const ids = { traceId: this.#traceId(id), spanId: this.#spanId(id), parentSpanId: '' };
    yield* this.#lines.add(
      { address: 'faults', service: 'faults', attributes: { 'service.name': 'faults' } },
      { ...ids, name: what, kind: spanKind.internal, fromUs, toUs, attributes: {} },
    );
  }

  #add(address: string, span: Span): Iterable<string> {
    return this.#lines.add(this.#resource(address), span);
  }

  #resource(address: string): Resource {
    return this.#resources.getOrInsertComputed(address, () => resourceOf(address, this.#pods));
  }

  /** Returns the kind of a span. Messages within one process are internal calls. */
  #kind(from: string, to: string, kind: Span['kind']): Span['kind'] {
    return this.#resource(from).address === this.#resource(to).address ? spanKind.internal : kind;
  }

  #traceId(id: string): string {
    return hash('md5', this.#salt + id);
  }

  #spanId(id: string): string {
    return hash('md5', `${this.#salt}span ${id}`).slice(0, 16);
  }
}

/**
 * Returns the parent for what a client does after the reply: the parent of the request's own span, or that span if it
 * has no parent.
 */
function parentAfterReply({ traceId, parentSpanId, spanId }: PendingRequest): SpanParent {
  return { traceId, parentSpanId: parentSpanId || spanId };
}
