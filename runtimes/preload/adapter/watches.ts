/** A watch is one call of the adapter's `watch`. It outlasts the calls of its client, which each fetch some of its events. */

import type { AdapterCall } from '../../../protocol/client-history.ts';
import type { Adapter } from './connections.ts';

interface Watch {
  readonly name: string;
  readonly controller: AbortController;
  readonly events: string[];
  /** Set once the adapter's call has ended. */
  ending?: () => string[];
  onChange?: () => void;
}

/** The most events in one answer. */
const eventsMax = 100;

export class Watches {
  readonly #adapter: Adapter;
  readonly #byClient = new Map<number, Watch>();

  constructor(adapter: Adapter) {
    this.#adapter = adapter;
  }

  /** Waits for events, and returns none if its time runs out. It tells of the watch's end after the last event. */
  async next(client: unknown, call: AdapterCall, signal: AbortSignal): Promise<string[]> {
    const last = this.#byClient.get(call.client);
    if (last?.name !== call.key) last?.controller.abort();
    const watch = last?.name === call.key ? last : this.#begin(client, call);
    if (watch.events.length === 0 && watch.ending === undefined)
      await new Promise<void>((resolve) => {
        watch.onChange = resolve;
        signal.addEventListener('abort', () => resolve());
      });
    return watch.events.length > 0 ? watch.events.splice(0, eventsMax) : (watch.ending?.() ?? []);
  }

  #begin(client: unknown, call: AdapterCall): Watch {
    const watch: Watch = { name: call.key, controller: new AbortController(), events: [] };
    const onEvent = (revision: number, key: string, value?: string | null) => {
      watch.events.push(`${revision} ${key} ${value ?? ''}`);
      watch.onChange?.();
    };
    const end = (ending: () => string[]) => {
      watch.ending = ending;
      watch.onChange?.();
    };
    const fail = (error: unknown) =>
      end(() => {
        throw error;
      });
    const running = (async () => this.#adapter.watch?.(client, Number(call.value), onEvent, watch.controller.signal))();
    running.then(
      (oldest) => (Number(oldest) > 0 ? end(() => [`oldest ${oldest}`]) : fail(new Error('the watch has ended'))),
      fail,
    );
    this.#byClient.set(call.client, watch);
    return watch;
  }
}
