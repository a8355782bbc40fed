/** Requests to the API server: what kubectl sends, and the answers as objects, refusals and watches. */

import type { Status } from '../../../protocol/objects.ts';
import type { HttpRequest, HttpResponse } from '../../../protocol/rest/http.ts';
import type { KubectlContext } from '../kubectl-context.ts';
import { ConnectionError, ServerError } from '../kubectl-errors.ts';

/** A JSON object as the API server sends it. kubectl knows no more of its kind than the fields that it reads. */
// biome-ignore lint/suspicious/noExplicitAny: objects of all kinds, also of ones that are defined while it runs.
export type JsonFields = Record<string, any>;

/** Query parameters. Undefined and empty ones are left out. */
export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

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

const userAgent = 'kubectl/v1.32.4 (linux/amd64) kubernetes/59526cd';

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
      for (const [, text = ''] of value.matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g)) {
        const warning = text.replaceAll(/\\(.)/g, '$1');
        if (this.#warnings.has(warning)) continue;
        this.#warnings.add(warning);
        this.#warn(`Warning: ${warning}`);
      }
    }
  }
}

function formatQuery(query: Query = {}): string {
  const pairs = Object.entries(query).filter(([, value]) => value !== undefined && value !== '');
  if (pairs.length === 0) return '';
  return `?${pairs.map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`).join('&')}`;
}

function statusOf(code: number, text: string): Status {
  try {
    const status = JSON.parse(text) as Status;
    if (status.kind === 'Status') return status;
  } catch {
    // Not an answer of the Kubernetes API: its text is the message.
  }
  if (code === 404) return { code, reason: 'NotFound', message: 'the server could not find the requested resource' };
  return { code, message: text.trim() };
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
export async function* linesOf(response: HttpResponse): AsyncGenerator<string, undefined> {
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
