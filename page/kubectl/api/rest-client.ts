/** Requests to the API server: what kubectl sends, and the answers as objects, refusals and watches. */

import { ConnectionError, ServerError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import {
  formatQuery,
  type JsonFields,
  type Query,
  statusOf,
  userAgent,
  warningsIn,
} from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { HttpRequest, HttpResponse } from '../../../protocol/rest/http.ts';
import type { KubectlContext } from '../kubectl-context.ts';

/** What a request has beside its method and path. */
export interface RequestOptions {
  readonly query?: Query;
  readonly accept?: string;
  readonly body?: unknown;
  readonly contentType?: string;
  /** Ends the request earlier than Ctrl-C does. */
  readonly signal?: AbortSignal;
}

/** An event of a watch. */
export interface WatchEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';
  readonly object: JsonFields;
}

/** Sends requests for one command, and prints the warnings in the answers. */
export class RestClient {
  readonly #send: KubectlContext['request'];
  readonly #signal: AbortSignal;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #warn: (line: string) => void;
  readonly #warnings = new Set<string>();

  constructor(
    send: KubectlContext['request'],
    signal: AbortSignal,
    warn: (line: string) => void,
    headers: Readonly<Record<string, string>> = {},
  ) {
    this.#send = send;
    this.#signal = signal;
    this.#warn = warn;
    this.#headers = headers;
  }

  /** How many different warnings the API server has sent. */
  get warningCount(): number {
    return this.#warnings.size;
  }

  /** Reads an object or a document in JSON. @throws ServerError */
  get(path: string, options: RequestOptions = {}): Promise<JsonFields> {
    return this.request('GET', path, options);
  }

  /** Sends a request and returns the object in the answer. @throws ServerError */
  async request(method: string, path: string, options: RequestOptions = {}): Promise<JsonFields> {
    return JSON.parse(await this.text(method, path, options)) as JsonFields;
  }

  /** Sends a request and returns the text of the answer. @throws ServerError */
  async text(method: string, path: string, options: RequestOptions = {}): Promise<string> {
    return textOf(await this.respond(method, path, options));
  }

  /** Sends a request and returns its answer, whose body may be a stream. @throws ServerError */
  async respond(method: string, path: string, options: RequestOptions = {}): Promise<HttpResponse> {
    const { query, accept = 'application/json', body, contentType = 'application/json' } = options;
    const request: HttpRequest = {
      method,
      url: path + formatQuery(query),
      headers: {
        accept,
        'user-agent': userAgent,
        ...(body !== undefined && { 'content-type': contentType }),
        ...this.#headers,
      },
      body: new TextEncoder().encode(body === undefined ? '' : typeof body === 'string' ? body : JSON.stringify(body)),
      signal: options.signal ?? this.#signal,
    };
    const response = await this.#send(request).catch((error) => {
      throw request.signal?.aborted ? error : new ConnectionError(error);
    });
    this.#printWarnings(response);
    if (response.status >= 400) throw new ServerError(statusOf(response.status, await textOf(response)));
    return response;
  }

  /** Watches a collection until the server or the user ends it. @throws ServerError */
  async *watch(path: string, options: RequestOptions = {}): AsyncGenerator<WatchEvent, undefined> {
    const response = await this.respond('GET', path, { ...options, query: { ...options.query, watch: true } });
    for await (const line of linesOf(response)) {
      if ((options.signal ?? this.#signal).aborted) return;
      if (line !== '') yield JSON.parse(line) as WatchEvent;
    }
  }

  #printWarnings({ headers }: HttpResponse): void {
    for (const value of [headers.warning ?? []].flat()) {
      for (const warning of warningsIn(value)) {
        if (this.#warnings.has(warning)) continue;
        this.#warnings.add(warning);
        this.#warn(`Warning: ${warning}`);
      }
    }
  }
}

/** Returns the whole body of a response. */
export async function textOf({ body }: HttpResponse): Promise<string> {
  if (typeof body === 'string') return body;
  if (body instanceof Uint8Array) return new TextDecoder().decode(body);
  let text = '';
  for await (const part of textsOf(body)) text += part;
  return text;
}

/** Returns the lines of a streamed response as they arrive. */
async function* linesOf(response: HttpResponse): AsyncGenerator<string, undefined> {
  const { body } = response;
  if (typeof body === 'string' || body instanceof Uint8Array) {
    yield* (await textOf(response)).split('\n');
    return;
  }
  let rest = '';
  for await (const part of textsOf(body)) {
    const lines = (rest + part).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
  if (rest !== '') yield rest;
}

/** Returns the parts of a stream as texts; a character may be split between two of them. */
export async function* textsOf(body: AsyncIterable<string | Uint8Array>): AsyncGenerator<string, undefined> {
  const decoder = new TextDecoder();
  for await (const part of body) yield typeof part === 'string' ? part : decoder.decode(part, { stream: true });
}
