/** XState's scheduler on the timers of an actor. */

import type { AnyEventObject } from 'xstate';
import type { ChartInstance } from '../chart.ts';
import { checkedDelay } from '../delay.ts';
import { type AddressRef, revive, toPlain } from './actor-refs.ts';
import type { PreparedLogic } from './prepared-logic.ts';
import type { Relatives } from './relatives.ts';
import { without } from './ties.ts';

/** The event of a timer that is not only for the actor's own chart. */
interface Delayed {
  readonly type: string;
  readonly 'xstate.delayed': {
    readonly timer: string;
    readonly id: string | undefined;
    readonly to: AddressRef;
    readonly event: AnyEventObject;
  };
}

/** Node.js fires a timer after 1 ms if its delay does not fit into 32 bits. */
function delayOnNode(ms: number): number {
  return ms > 2 ** 31 - 1 ? 1 : Math.max(0, ms);
}

export class DelayedEvents {
  readonly #instance: ChartInstance;
  readonly #prepared: PreparedLogic;
  readonly #relatives: Relatives;

  constructor(instance: ChartInstance, prepared: PreparedLogic, relatives: Relatives) {
    this.#instance = instance;
    this.#prepared = prepared;
    this.#relatives = relatives;
  }

  schedule(from: AddressRef, to: AddressRef, event: AnyEventObject, delay: number, id: string | undefined): void {
    const { kind, declaresNames } = this.#prepared;
    const checkedMs = checkedDelay(delay, kind, id ?? event.type);
    const delayMs = declaresNames ? checkedMs : delayOnNode(checkedMs);
    if (id !== undefined && to === from && (declaresNames || id.startsWith('xstate.after.'))) {
      this.#inOrder(() => this.#instance.schedule(id, delayMs, event));
      return;
    }
    const { ties } = this.#relatives;
    const name = id ?? event.type;
    let timer = name;
    for (let n = 2; ties.timers.includes(timer); n++) timer = `${name} (${n})`;
    const cancels = id === undefined ? ties.cancels : { ...ties.cancels, [id]: timer };
    this.#relatives.ties = { ...ties, timers: [...ties.timers, timer], cancels };
    const delayed: Delayed = { type: event.type, 'xstate.delayed': toPlain({ timer, id, to, event }) };
    this.#inOrder(() => this.#instance.schedule(timer, delayMs, delayed));
  }

  cancel(id: string): void {
    const { cancels, timers } = this.#relatives.ties;
    const timer = cancels[id];
    if (timer !== undefined) this.#forget(timer, id);
    if (timer !== undefined || !timers.includes(id)) this.#inOrder(() => this.#instance.cancel(timer ?? id));
  }

  /** Returns the event of a timer that has fired, with its receiver; undefined if the chart can take it as it is. */
  unwrap(fired: Partial<Delayed>): Pick<Delayed['xstate.delayed'], 'to' | 'event'> | undefined {
    const delayed = fired['xstate.delayed'];
    if (delayed === undefined) return undefined;
    this.#forget(delayed.timer, delayed.id);
    return revive(delayed, this.#relatives);
  }

  #forget(timer: string, id: string | undefined): void {
    const { ties } = this.#relatives;
    const cancels = id === undefined ? ties.cancels : without(ties.cancels, id);
    this.#relatives.ties = { ...ties, timers: ties.timers.filter((one) => one !== timer), cancels };
  }

  /** Of two timers that end together, the one that was set first fires first. So the children's earlier ones go before. */
  #inOrder(task: () => void): void {
    if (this.#relatives.hasEffects) this.#relatives.family.defer(task);
    else task();
  }
}
