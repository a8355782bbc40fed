/**
 * Sends requests to an OTLP receiver in the background, one after the other. It never keeps anybody waiting: what the
 * receiver does not take in time is dropped and counted.
 */

import { type IncomingMessage, request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { type PartialSuccess, parsePartialSuccess, parseRetryAfter } from './response.ts';
import type { OtlpEndpoint } from './settings.ts';

/** The options of a sender. */
export interface OtlpSenderOptions {
  readonly endpoint: OtlpEndpoint;
  /** What is sent, for people: `metrics` or `traces`. */
  readonly signal: string;
  readonly version: string;
  /** Called when the receiver begins to fail or to reject data, and when it works again. */
  readonly warn: (line: string) => void;
  /** ms until the first repetition; 1,000 by default. */
  readonly retryMs?: number;
}

/** A request that waits. */
interface WaitingRequest {
  readonly body: string;
  /** The number of spans or series in it. */
  readonly items: number;
}

/** The characters of all waiting requests together. */
const waitingMax = 16_000_000;
/** How often a request is sent, at most, and the longest wait between two times, in ms. */
const attemptsMax = 5;
const retryMsMax = 30_000;
/** The longest wait that a receiver can ask for, in ms. */
const retryAfterMsMax = 3_600_000;
/** The most that is read of a response, as the specification recommends, and the most of its message that is shown. */
const responseBytesMax = 4 * 1024 * 1024;
const messageLengthMax = 500;
/** How long the last requests may take at the end, in ms. */
const closeMs = 2_000;
/** The answers after which the same request may succeed later, by the specification of OTLP. */
const retryableCodes: ReadonlySet<number> = new Set([429, 502, 503, 504]);

const compress = promisify(gzip);

/** The result of one attempt. */
interface SendResult {
  /** Why the receiver has not taken it; undefined if it has. */
  readonly problem?: string;
  readonly isRetryable?: boolean;
  readonly retryAfterMs?: number | undefined;
  readonly partialSuccess?: PartialSuccess;
}

/** Sends the requests of one signal until `close`. */
export class OtlpSender {
  /** How many spans or series were dropped. */
  dropped = 0;
  readonly #options: OtlpSenderOptions;
  readonly #waiting: WaitingRequest[] = [];
  readonly #closing = new AbortController();
  #waitingSize = 0;
  #sending: Promise<void> | undefined;
  #isFailing = false;
  /** What the receiver has said about requests that it took in part. Each is reported once. */
  readonly #reportedRemarks = new Set<'rejection' | 'warning'>();

  constructor(options: OtlpSenderOptions) {
    this.#options = options;
  }

  /** Whether something waits or is being sent. */
  get isBusy(): boolean {
    return this.#sending !== undefined;
  }

  /** Sends a request soon. Where too much waits already, it is dropped. */
  send(body: string, items: number): void {
    if (this.#waitingSize + body.length > waitingMax || this.#closing.signal.aborted) {
      this.dropped += items;
      return;
    }
    this.#waiting.push({ body, items });
    this.#waitingSize += body.length;
    this.#sending ??= this.#sendAll();
  }

  /** Waits a short time for what is under way, and ends. */
  async close(): Promise<void> {
    // A receiver that does not answer now is not waited for.
    const timer = setTimeout(() => this.#closing.abort(), this.#isFailing ? 0 : closeMs);
    await this.#sending;
    clearTimeout(timer);
    this.#closing.abort();
  }

  async #sendAll(): Promise<void> {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      const { problem, partialSuccess, retryAfterMs } = await this.#sendWithRetries(next.body);
      this.#waiting.shift();
      this.#waitingSize -= next.body.length;
      if (problem !== undefined) this.dropped += next.items;
      if (partialSuccess !== undefined) this.#notePartialSuccess(partialSuccess, next.items);
      // The wait also holds for the next request.
      if (retryAfterMs !== undefined) await this.#sleep(Math.min(retryAfterMs, retryAfterMsMax));
    }
    this.#sending = undefined;
  }

  /** Returns the result of the last attempt. */
  async #sendWithRetries(body: string): Promise<SendResult> {
    const { retryMs = 1_000 } = this.#options;
    for (let attempt = 1; ; attempt++) {
      const result = await this.#attempt(body);
      const { problem, isRetryable = false, retryAfterMs } = result;
      this.#reportHealth(problem);
      if (problem === undefined || !isRetryable || attempt === attemptsMax || this.#closing.signal.aborted)
        return result;
      // Many hosts lose their receiver at the same time, and must not all come back at the same time.
      const backoffMs = Math.min(retryMs * 2 ** (attempt - 1), retryMsMax) * (0.5 + Math.random() / 2);
      await this.#sleep(retryAfterMs === undefined ? backoffMs : Math.min(retryAfterMs, retryAfterMsMax));
    }
  }

  async #attempt(text: string): Promise<SendResult> {
    const { endpoint, version } = this.#options;
    const { url, headers, timeoutMs, isCompressed, tls } = endpoint;
    const body = isCompressed ? await compress(text) : Buffer.from(text);
    const allHeaders = {
      'user-agent': `OTel-OTLP-Exporter-Troupe/${version}`,
      ...headers,
      'content-type': 'application/json',
      'content-length': body.length,
      ...(isCompressed && { 'content-encoding': 'gzip' }),
    };
    const timeout = AbortSignal.timeout(Math.ceil(timeoutMs));
    const signal = AbortSignal.any([this.#closing.signal, timeout]);
    const options = { method: 'POST', headers: allHeaders, signal, ...tls };
    return new Promise((resolve) => {
      let isAnswered = false;
      const request = (url.protocol === 'https:' ? requestHttps : requestHttp)(url, options, (response) => {
        isAnswered = true;
        resolve(readResponse(response));
      });
      request.on('error', (error: NodeJS.ErrnoException) => {
        if (isAnswered) return;
        if (timeout.aborted) resolve({ problem: `no response within ${timeoutMs / 1000} s`, isRetryable: true });
        // Some errors of connections have only a code.
        else resolve({ problem: error.message || String(error.code), isRetryable: true });
      });
      request.end(body);
    });
  }

  /** Counts what the receiver has rejected. The specification forbids sending it again. */
  #notePartialSuccess({ rejected, message }: PartialSuccess, items: number): void {
    this.dropped += Math.min(rejected, items);
    const remark = rejected > 0 ? 'rejection' : 'warning';
    if ((rejected === 0 && message === '') || this.#reportedRemarks.has(remark)) return;
    this.#reportedRemarks.add(remark);
    const { endpoint, signal, warn } = this.#options;
    const receiver = `${endpoint.url.origin}${endpoint.url.pathname}`;
    const reason = message === '' ? '' : `: ${JSON.stringify(message.slice(0, messageLengthMax))}`;
    if (rejected === 0) warn(`${receiver} accepted ${signal} with a warning${reason}`);
    else {
      const what = `${rejected} of ${items} ${signal === 'traces' ? 'spans' : 'data points'}`;
      warn(`${receiver} rejected ${what}${reason}. troupe_otlp_dropped_total counts these and any further ones`);
    }
  }

  /** Reports once when the receiver begins to fail, and once when it works again. */
  #reportHealth(problem: string | undefined): void {
    const isFailing = problem !== undefined;
    if (isFailing === this.#isFailing || this.#closing.signal.aborted) return;
    this.#isFailing = isFailing;
    const { endpoint, signal, warn } = this.#options;
    const { origin, pathname } = endpoint.url;
    if (isFailing) warn(`${origin}${pathname} is not accepting ${signal}: ${problem}. Dropping them for now`);
    else warn(`${origin}${pathname} is accepting ${signal} again; ${this.dropped} were dropped so far`);
  }

  #sleep(ms: number): Promise<void> {
    const { signal } = this.#closing;
    if (signal.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const end = () => {
        clearTimeout(timer);
        signal.removeEventListener('abort', end);
        resolve();
      };
      const timer = setTimeout(end, ms);
      // The process may end meanwhile.
      timer.unref();
      signal.addEventListener('abort', end);
    });
  }
}

/** Reads the response to one attempt. Its status decides, also where its body is cut short. */
async function readResponse(response: IncomingMessage): Promise<SendResult> {
  const { statusCode = 0, headers } = response;
  if (statusCode < 200 || statusCode >= 300) {
    response.resume();
    const isRetryable = retryableCodes.has(statusCode);
    const retryAfterMs = isRetryable ? parseRetryAfter(headers, Date.now()) : undefined;
    return { problem: `it returned ${statusCode}`, isRetryable, retryAfterMs };
  }
  const parts: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const part of response as AsyncIterable<Buffer>) {
      bytes += part.length;
      if (bytes > responseBytesMax) return { problem: 'its response is larger than 4 MiB' };
      parts.push(part);
    }
  } catch {
    return {};
  }
  return { partialSuccess: parsePartialSuccess(Buffer.concat(parts), headers['content-type']) };
}
