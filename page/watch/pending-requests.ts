/** The requests that wait for their answers, by their connections and their numbers there. */

import { RecentKeys } from './recent-keys.ts';

/** What a request and its answer have in common. */
export interface RequestId {
  readonly flow: string;
  /** Its number on the connection. The opening of a connection has none. */
  readonly exchange?: number | undefined;
}

/** The requests that are remembered after they were given up. */
const givenUpMax = 10_000;

/** Keeps open requests. Most connections carry one at a time, which is found without building a key. */
export class PendingRequests<Request extends RequestId> {
  /** The last request on each connection, and the earlier ones by their keys. */
  readonly #last = new Map<string, Request>();
  readonly #earlier = new Map<string, Request>();
  #givenUp: RecentKeys<string> | undefined;

  add(request: Request): void {
    const before = this.#last.get(request.flow);
    if (before !== undefined) this.#earlier.set(keyOf(before), before);
    this.#last.set(request.flow, request);
  }

  find(id: RequestId): Request | undefined {
    const last = this.#last.get(id.flow);
    if (last !== undefined && last.exchange === id.exchange) return last;
    return this.#earlier.size === 0 ? undefined : this.#earlier.get(keyOf(id));
  }

  /** Returns the last request that began on a connection, if it is still open. */
  lastOn(flow: string): Request | undefined {
    return this.#last.get(flow);
  }

  all(): Request[] {
    return [...this.#earlier.values(), ...this.#last.values()];
  }

  /** Removes a request, and returns it. */
  take(id: RequestId): Request | undefined {
    const request = this.find(id);
    if (request === undefined) return undefined;
    if (this.#earlier.size === 0 || !this.#earlier.delete(keyOf(id))) this.#last.delete(id.flow);
    return request;
  }

  /** Does the same, and remembers it, even if it has not arrived yet: TCP sends it again for minutes. */
  giveUp(id: RequestId): Request | undefined {
    this.#givenUp ??= new RecentKeys(givenUpMax);
    this.#givenUp.add(keyOf(id));
    return this.take(id);
  }

  isGivenUp(id: RequestId): boolean {
    return this.#givenUp?.has(keyOf(id)) === true;
  }
}

function keyOf({ flow, exchange }: RequestId): string {
  return exchange === undefined ? flow : `${flow}/${exchange}`;
}
