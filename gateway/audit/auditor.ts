/** The auditor: it follows each request until its response and writes audit events as the policy says. */

import { randomUUID } from 'node:crypto';
import type { Duplex } from 'node:stream';
import type { Authorization, Requester } from '../../protocol/messages/api.ts';
import type { Status } from '../../protocol/objects.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import type { RequestInfo } from '../../protocol/rest/request-attributes.ts';
import { jsonPieces } from '../json/json-pieces.ts';
import { nextTurn } from '../json/next-turn.ts';
import { type AuditRecord, eventOf } from './event.ts';
import { type AuditPolicy, type AuditStage, decideAudit, includesStage } from './policy.ts';

/** Receives audit lines, without line ends. A promise asks requests to wait: the log cannot keep up. */
export type AuditSink = (line: Uint8Array) => Promise<void> | undefined;

/** Options of an `Auditor`. */
export interface AuditorOptions {
  readonly policy: AuditPolicy;
  readonly sink: AuditSink;
  /** The cluster's clock, in ms. */
  readonly now: () => number;
  /** Makes the audit ID of a request that has none. The default is a random UUID. */
  readonly makeId?: () => string;
}

/** How deep the items of a list are in an event: `responseObject.items[0]`. */
const itemDepth = 3;

/** Subresources with long-running requests (`BasicLongRunningRequestCheck`). */
const longRunningSubresources: ReadonlySet<string> = new Set(['attach', 'exec', 'proxy', 'log', 'portforward']);

/** Writes the audit log of a gateway. */
export class Auditor {
  readonly #options: AuditorOptions;

  constructor(options: AuditorOptions) {
    this.#options = options;
  }

  /** Starts the audit of an authenticated request. */
  begin(request: HttpRequest, info: RequestInfo, requester: Requester): AuditedExchange {
    const exchange = this.#createExchange(request, info, requester);
    void exchange.writeStage('RequestReceived');
    return exchange;
  }

  /** Records a request that failed authentication (`WithFailedAuthenticationAudit`). */
  recordUnauthenticated(request: HttpRequest, info: RequestInfo, status: Status): void {
    const exchange = this.#createExchange(request, info, undefined);
    exchange.record.code = status.code ?? 401;
    exchange.record.status = { message: failureMessage(request) };
    void exchange.writeStage('ResponseStarted');
  }

  #createExchange(request: HttpRequest, info: RequestInfo, requester: Requester | undefined): AuditedExchange {
    const { policy, now } = this.#options;
    const audited = {
      user: requester?.user,
      verb: info.verb,
      path: info.path,
      ...(info.isResource && { resource: auditedResourceOf(info) }),
    };
    const record: AuditRecord = {
      auditId: request.headers['audit-id'] || (this.#options.makeId ?? randomUUID)(),
      requestUri: request.url,
      request: audited,
      requester: requester,
      sourceIps: sourceIpsOf(request),
      userAgent: request.headers['user-agent'] ?? '',
      receivedMs: now(),
      decision: decideAudit(policy, audited),
      authorization: undefined,
      requestObject: undefined,
      responseObject: undefined,
      code: 0,
      status: undefined,
    };
    return new AuditedExchange(record, this.#options, isLongRunning(info));
  }
}

/** The audit of one request and its response. */
export class AuditedExchange {
  readonly record: AuditRecord;
  readonly #options: AuditorOptions;
  readonly #isLongRunning: boolean;

  constructor(record: AuditRecord, parts: AuditorOptions, isLastingRequest: boolean) {
    this.record = record;
    this.#options = parts;
    this.#isLongRunning = isLastingRequest;
  }

  /** Records the object that the client sent. */
  recordRequestObject(object: unknown): void {
    this.record.requestObject = object;
  }

  /** Records the authorization decision. */
  recordAuthorization(authorization: Authorization | undefined): void {
    this.record.authorization = authorization ?? this.record.authorization;
  }

  /** Records the object of the response: an object, a list or a Status. */
  recordResponseObject(object: unknown): void {
    this.record.responseObject = object;
    if ((object as Partial<Status> | undefined)?.kind !== 'Status') return;
    const { status, message, reason, details } = object as Status;
    this.record.status = {
      ...(status && { status }),
      ...(message && { message }),
      ...(reason && { reason }),
      ...(details && { details }),
    };
  }

  /** Adds the audit ID to a response, and records when the response starts and ends. */
  async observeResponse(response: HttpResponse): Promise<HttpResponse> {
    this.record.code = response.status;
    const headers = { ...response.headers, 'audit-id': this.record.auditId };
    const { body } = response;
    if (typeof body === 'string' || body instanceof Uint8Array) {
      await this.writeStage('ResponseComplete');
      return { ...response, headers };
    }
    if (this.#isLongRunning) await this.writeStage('ResponseStarted');
    return { ...response, headers, body: this.#observeBody(body) };
  }

  /** Records the beginning and the end of an upgraded connection. */
  observeUpgrade(connection: Duplex): void {
    this.record.code = 101;
    void this.writeStage('ResponseStarted');
    connection.once('close', () => void this.writeStage('ResponseComplete'));
  }

  async *#observeBody(body: AsyncIterable<string | Uint8Array>): AsyncGenerator<string | Uint8Array> {
    try {
      yield* body;
    } finally {
      await this.writeStage('ResponseComplete');
    }
  }

  /** Writes the event of a stage if the policy includes it. Other requests are served while a large one is written. */
  async writeStage(stage: AuditStage): Promise<void> {
    if (!includesStage(this.record.decision, stage)) return;
    const event = eventOf(this.record, stage, this.#options.now());
    const pieces: Uint8Array[] = [];
    for (const piece of jsonPieces(event, itemDepth)) {
      if (pieces.length > 0) await nextTurn();
      pieces.push(piece);
    }
    await this.#options.sink(Buffer.concat(pieces));
  }
}

function auditedResourceOf({
  group,
  version,
  resource,
  subresource,
  namespace,
  name,
}: RequestInfo & { isResource: true }) {
  return { group, version, resource, subresource, namespace: resource === 'namespaces' ? name : namespace, name };
}

function isLongRunning(info: RequestInfo): boolean {
  return info.isResource && (info.verb === 'watch' || longRunningSubresources.has(info.subresource));
}

/** Returns the addresses of proxies and of the client, each once (apimachinery's `SourceIPs`). */
function sourceIpsOf({ headers, remoteAddress }: HttpRequest): string[] {
  const forwarded = (headers['x-forwarded-for'] ?? '').split(',').map((ip) => ip.trim());
  const all = [...forwarded, (headers['x-real-ip'] ?? '').trim(), withoutIPv4Mapping(remoteAddress ?? '')];
  return all.filter((ip, i) => ip !== '' && all.indexOf(ip) === i);
}

/** Returns the IPv4 address inside an IPv4-mapped IPv6 address. Other addresses stay as they are. */
function withoutIPv4Mapping(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/, '');
}

function failureMessage({ headers, certificate }: HttpRequest): string {
  const scheme = (headers.authorization ?? '').split(' ')[0]?.toLowerCase() ?? '';
  const tried = [...(certificate === undefined ? [] : ['x509']), ...(scheme === '' ? [] : [scheme])];
  return tried.length === 0
    ? 'Authentication failed, no credentials provided'
    : `Authentication failed, attempted: ${tried.join(', ')}`;
}
