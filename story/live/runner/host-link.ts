/** The runner's connection to the hosts. A story is played by blocking calls, so each request waits for its answers. */

import { deserialize, serialize } from 'node:v8';
import { version } from '../../../engine/process/version.ts';
import type { HostRefusal, RequestBody, StoryAnswer, StoryRequest } from '../story-protocol.ts';

/** Carries bytes to the agents of the hosts. */
export interface BlockingTransport {
  readonly hosts: readonly string[];
  /** The size of the largest answer that gets through, in bytes. */
  readonly partBytes: number;
  /**
   * Sends all requests at once. Returns the answers in the same order; undefined where none has come in time.
   * For a probe, that time is short.
   */
  send(
    requests: readonly (readonly [host: string, bytes: Uint8Array])[],
    isProbe?: boolean,
  ): (Uint8Array | undefined)[];
  /** Waits for some ms of real time. @throws where the story is interrupted */
  rest(ms: number): void;
}

/** A host did not answer, or refused a request. */
export class HostError extends Error {
  override readonly name = 'HostError';
  readonly code: HostRefusal['code'];

  constructor(host: string, { refusal, code }: HostRefusal) {
    super(`${host} ${refusal}`);
    this.code = code;
  }
}

const silence: HostRefusal = { refusal: 'does not answer', code: 'lost' };

/** Sends the requests of one story. */
export class HostLink {
  readonly transport: BlockingTransport;
  readonly #session = crypto.randomUUID();
  #count = 0;

  constructor(transport: BlockingTransport) {
    this.transport = transport;
  }

  /** Sends each host a request, and returns the answers in the order of the hosts. @throws HostError */
  ask<Value>(bodyOf: (host: string) => RequestBody): Value[] {
    const { hosts } = this.transport;
    return this.tryAll<Value>(hosts, bodyOf).map((answer, i) => {
      if ('value' in answer) return answer.value;
      throw this.errorOf(hosts[i] as string, answer);
    });
  }

  errorOf(host: string, refusal: HostRefusal): HostError {
    return new HostError(this.transport.hosts.length > 1 ? `host ${host}` : 'the cluster', refusal);
  }

  /** Ends the story on some hosts that may be gone, without waiting long. Returns those that have answered. */
  probe(hosts: readonly string[]): string[] {
    const answers = this.tryAll(hosts, () => ({ do: 'end' }), true);
    return hosts.filter((_, i) => answers[i] !== silence);
  }

  /** Like `ask`, for some hosts, and returns their refusals too. */
  tryAll<Value>(
    hosts: readonly string[],
    bodyOf: (host: string) => RequestBody,
    isProbe = false,
  ): StoryAnswer<Value>[] {
    const head = {
      session: this.#session,
      number: ++this.#count,
      version: version(),
      partBytes: this.transport.partBytes,
    };
    const parts = new Map(hosts.map((host) => [host, [] as Uint8Array[]]));
    for (let open = hosts, part = 0; open.length > 0; part++) {
      const encode = (host: string) =>
        serialize({ ...head, part, body: part === 0 ? bodyOf(host) : { do: 'describe' } } satisfies StoryRequest);
      const answers = this.transport.send(
        open.map((host) => [host, encode(host)]),
        isProbe,
      );
      open = open.filter((host, i) => {
        const bytes = answers[i];
        if (bytes === undefined) parts.delete(host);
        else parts.get(host)?.push(bytes.subarray(1));
        return bytes?.[0] === 1;
      });
    }
    return hosts.map((host) => {
      const all = parts.get(host);
      return all === undefined ? silence : deserialize(Buffer.concat(all));
    });
  }
}
