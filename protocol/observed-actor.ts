/** A running actor of a user's statechart, as invariants and measures see it. */

import type { StateValue } from 'xstate';

// biome-ignore lint/suspicious/noExplicitAny: the user's module declares the type of the context.
export interface ObservedActor<Context = any> {
  /** That of an add-on's actor is its subject. One inside a program has its pod and its ID: `shop-0/order`. */
  readonly address: string;
  /** Its state value, such as `{ leading: 'renewing' }`. */
  readonly value: StateValue;
  readonly context: Context;
  /** Returns whether it is in a state, such as `leading` or `leading.renewing`. */
  matches(state: StateValue): boolean;
}

/** Returns the running actors of a statechart, by the `kind` of an add-on's actor or the `id` of a program's machine. */
// biome-ignore lint/suspicious/noExplicitAny: as above.
export type ReadActors = <Context = any>(machine: string) => readonly ObservedActor<Context>[];
