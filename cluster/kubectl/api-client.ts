/** A client outside the cluster that sends requests to the API server. Virtual time passes until the answer comes. */

import { isUnnamedCreation, maxRetries } from '../../actors/client-go/rest.ts';
import type { ExternalActor } from '../../engine/external-actor.ts';
import type { Message } from '../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../protocol/messages/api.ts';
import { retryAfterMs } from '../../protocol/messages/retry-after.ts';
import type { RequestExpired } from '../../protocol/messages/system.ts';
import { UnansweredError } from './kubectl-error.ts';
import type { PassTime } from './pass-time.ts';

/**
 * ms after which an unanswered request is sent again, to another server where there is one. A load balancer avoids an
 * unreachable server in the same way.
 */
const resendMs = 10_000;

/** The API server's answer to a request. */
export type ApiReply = RequestSucceeded | RequestRefused;

/** A client of the API server. Every request is a recorded input from outside the run. */
export class ApiClient {
  private readonly externalActor: ExternalActor;
  readonly #apiserver: string;
  readonly #timeoutMs: number;
  readonly #rest: PassTime;
  private readonly answers = new Map<number, Message>();

  constructor(externalActor: ExternalActor, apiserver: string, timeoutMs: number, rest: PassTime) {
    this.externalActor = externalActor;
    this.#apiserver = apiserver;
    this.#timeoutMs = timeoutMs;
    this.#rest = rest;
    externalActor.keepsReceived = false;
    externalActor.handler = (message) => this.answers.set(message.request, message);
  }

  /**
   * Sends a request, and repeats it where the server says when to (client-go's handling of `Retry-After`).
   *
   * @throws KubectlError when no server answers
   */
  request(type: string, body: object): ApiReply {
    for (let retries = 0; ; retries++) {
      const answer = this.#askOnce(type, body);
      const waitMs = retryAfterMs(answer);
      if (waitMs === undefined || retries === maxRetries) return answer;
      this.#rest(waitMs);
    }
  }

  #askOnce(type: string, body: object): ApiReply {
    const externalActor = this.externalActor;
    const answers = this.answers;
    const timeoutMs = this.#timeoutMs;
    const requestOptions = {
      deadlineMs: timeoutMs,
      retries: Math.floor(timeoutMs / resendMs),
      retryMs: resendMs,
      ...(isUnnamedCreation(type, body) && { staysWithReceiver: true }),
    };
    const request = externalActor.request<Message>(this.#apiserver, type, body, requestOptions);
    this.#rest(timeoutMs + 1, () => answers.has(request));
    const answer = answers.get(request) as ApiReply | RequestExpired | undefined;
    answers.delete(request);
    if (answer?.type === 'request.succeeded' || answer?.type === 'request.refused') return answer;
    throw new UnansweredError(
      answer?.body.reason === 'refused'
        ? `The connection to the server ${this.#apiserver} was refused - did you specify the right host or port?`
        : 'Unable to connect to the server: net/http: request canceled (Client.Timeout exceeded while awaiting headers)',
    );
  }
}
