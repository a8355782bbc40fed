/** A small client of the Kubernetes API over HTTPS, for tests. */

import { Agent, request } from 'node:https';
import type { Status } from '../../protocol/objects.ts';

/** The address of an API server, and certificates for it in PEM. */
export interface RestAccess {
  readonly url: string;
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

/** Thrown where an API server refuses a request. */
export class RestError extends Error {
  override readonly name = 'RestError';
  readonly status: Status;

  constructor(method: string, path: string, status: Status) {
    super(`${method} ${path}: ${status.message ?? status.reason}`);
    this.status = status;
  }
}

/** Sends requests with JSON. The caller knows the type of each answer. */
export class RestClient {
  readonly #url: string;
  readonly #agent: Agent;

  constructor({ url, ca, cert, key }: RestAccess) {
    this.#url = url;
    this.#agent = new Agent({ keepAlive: true, ca, cert, key });
  }

  /** Reads an object or a list: `get('/api/v1/pods')`. @throws RestError */
  get<Answer = unknown>(path: string): Promise<Answer> {
    return this.#send('GET', path);
  }

  /** Creates an object in a collection. @throws RestError */
  create<Answer = unknown>(path: string, object: object): Promise<Answer> {
    return this.#send('POST', path, object);
  }

  /** Changes some fields of an object, by a merge patch. @throws RestError */
  patch<Answer = unknown>(path: string, change: object): Promise<Answer> {
    return this.#send('PATCH', path, change);
  }

  /** Deletes an object. @throws RestError */
  delete<Answer = unknown>(path: string): Promise<Answer> {
    return this.#send('DELETE', path);
  }

  close(): void {
    this.#agent.destroy();
  }

  #send<Answer>(method: string, path: string, body?: object): Promise<Answer> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const options = { method, agent: this.#agent, headers: { 'content-type': type, accept: 'application/json' } };
    return new Promise((resolve, reject) => {
      const call = request(`${this.#url}${path}`, options, (answer) => {
        let text = '';
        answer.setEncoding('utf8').on('data', (part: string) => {
          text += part;
        });
        answer.on('error', reject);
        answer.on('end', () => {
          const value = parseAnswer(text);
          if ((answer.statusCode ?? 500) < 400) resolve(value as Answer);
          else reject(new RestError(method, path, value as Status));
        });
      });
      call.on('error', reject);
      call.end(body === undefined ? undefined : JSON.stringify(body));
    });
  }
}

/** Parses an answer. A path that is not served has a text, not a Status. */
function parseAnswer(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return { message: text.trim() };
  }
}
