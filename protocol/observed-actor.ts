/** A running actor of a user's statechart, as invariants and measures see it. */

import type { StateValue } from 'xstate';

// biome-ignore lint/suspicious/noExplicitAny: the user's module declares the type of the context.
export interface ObservedActor<Context = any> {
  /** That of an add-on's actor is its subject. One inside a program has its pod and its ID: `shop-0/order`. */
  readonly address: string;
  /** Its state value, such as `{ leading: 'renewing' }`. */
  readonly value: StateValue;
  /** Do not change it. */
  readonly context: Context;
  /** Returns whether it is in a state, such as `leading` or `leading.renewing`. */
  matches(state: StateValue): boolean;
}

/** Returns the running actors of a statechart, by the `kind` of an add-on's actor or the `id` of a program's machine. */
// biome-ignore lint/suspicious/noExplicitAny: as above.
export type ReadActors = <Context = any>(machine: string) => readonly ObservedActor<Context>[];

/** An event that an actor has handled. Times are ms since the Unix epoch. */
export interface ObservedStep {
  readonly atMs: number;
  readonly type: string;
  readonly body: unknown;
  /** Set if another actor has sent it. */
  readonly message?: { readonly from: string; readonly seq: number; readonly sentAtMs: number } | undefined;
  /** The paths of the innermost states that it has entered, and that the actor has not left since. */
  readonly entered: readonly string[];
}

/** How an actor has come to its state. */
export interface ActorCourse extends Omit<ObservedActor<unknown>, 'matches'> {
  /** Its address in the trace. For one inside a program, that of the container. */
  readonly actor: string;
  /** The steps that have entered its present states, and the last of all. */
  readonly changes: readonly ObservedStep[];
  readonly last?: ObservedStep | undefined;
}
