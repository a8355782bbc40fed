/**
 * Counters for the whole cluster, so that `--count 1` affects one message and not one on each host. One host keeps a
 * counter, and the others ask it for turns. If that host is lost, the fault affects nothing more.
 */

import type { Engine } from '../../engine/engine.ts';
import type { SharedCounter } from '../fault-context.ts';
import type { FaultClient } from './fault-client.ts';

/** The options of a host's counters. */
export interface SharedCountersOptions {
  readonly engine: Engine;
  readonly host: string;
  /** Sends a request to another host. */
  readonly request: FaultClient['request'];
  readonly warn: (line: string) => void;
}

/** How many counters a host keeps; the oldest are forgotten first. */
const countersMax = 10_000;

/** The counters that one host keeps, and its way to those of the others. */
export class SharedCounters {
  readonly #options: SharedCountersOptions;
  readonly #counts = new Map<string, number>();

  constructor(options: SharedCountersOptions) {
    this.#options = options;
  }

  /** Creates a counter on this host. Its name says where it is, and no later process of the host knows it. */
  open(): string {
    const name = `${crypto.randomUUID()}/${this.#options.host}`;
    this.#counts.set(name, 0);
    const [oldest = ''] = this.#counts.keys();
    if (this.#counts.size > countersMax) this.#counts.delete(oldest);
    return name;
  }

  /** Takes turns from a counter of this host. Returns the first; undefined if there is no such counter. */
  take(name: string, count: number): number | undefined {
    const first = this.#counts.get(name);
    if (first !== undefined) this.#counts.set(name, first + count);
    return first;
  }

  /** Returns a counter of any host, for one fault. */
  use(name: string): SharedCounter {
    const { host, request, warn } = this.#options;
    const keeper = name.slice(name.indexOf('/') + 1);
    let isLost = false;
    const ask = async (count: number) => {
      if (keeper === host) return this.take(name, count);
      const answer = await request(keeper, { do: 'count', counter: name, count });
      return answer?.did === 'count' ? answer.first : undefined;
    };
    const take = async (count: number) => {
      const first = isLost ? undefined : await ask(count);
      if (first === undefined && !isLost)
        warn(`a fault affects nothing more here: host ${keeper}, which counts for it, is unreachable or has restarted`);
      isLost ||= first === undefined;
      return first;
    };
    return { take, countMessages: (fault) => this.#countMessages(fault, take) };
  }

  /** Fetches turns for the messages that wait at a fault of the engine, with one request at a time. */
  #countMessages(fault: number, take: SharedCounter['take']): void {
    const { engine } = this.#options;
    const shared = engine.sharedCountOf(fault);
    let isAsking = false;
    const askAll = async () => {
      for (let count = shared.needed; count > 0; count = shared.needed)
        engine.grantTurns(fault, (await take(count)) ?? -1, count);
      isAsking = false;
    };
    shared.onWait = () => {
      if (isAsking) return;
      isAsking = true;
      // A run that has failed reports that itself.
      askAll().catch(() => {});
    };
  }
}
