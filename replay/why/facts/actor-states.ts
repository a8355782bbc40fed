/** The states that the actors of a running cluster stay in. Most traces have no states, so only a rerun shows them. */

import type { EndedActor, Recorder, SpawnedActor } from '../../../engine/core/recorder.ts';
import type { StateValue } from '../../../engine/statechart/chart.ts';
import { describeState } from '../../../engine/statechart/state-name.ts';

export interface StateStay {
  readonly address: string;
  readonly kind: string;
  /** Of one region of its statechart. */
  readonly state: string;
  readonly fromMs: number;
  readonly toMs: number;
}

interface WatchedActor {
  readonly kind: string;
  value?: StateValue;
  /** When it entered each of its states. */
  readonly enteredMs: Map<string, number>;
}

/** A shorter stay is not kept, in ms. */
const leastStayMs = 10_000;

/** Records the stays. Its fields are plain, so that it goes back to a snapshot with its run. */
export class ActorStates implements Recorder {
  private readonly actors = new Map<string, WatchedActor>();
  private readonly past: StateStay[] = [];
  private readonly epochMs: number;

  constructor(epochMs: number) {
    this.epochMs = epochMs;
  }

  spawned({ address, kind }: SpawnedActor): void {
    // The status of a pod says what its actors wait for, in Kubernetes's words.
    if (!address.includes('.pod.')) this.actors.set(address, { kind, enteredMs: new Map() });
  }

  stepped(address: string, _event: unknown, _isAnswered: boolean, value: StateValue, atMs: number): void {
    const actor = this.actors.get(address);
    if (actor === undefined || actor.value === value) return;
    actor.value = value;
    this.#enter(address, actor, describeState(value).split(' '), atMs - this.epochMs);
  }

  ended({ address }: EndedActor, atMs: number): void {
    const actor = this.actors.get(address);
    if (actor !== undefined) this.#enter(address, actor, [], atMs - this.epochMs);
    this.actors.delete(address);
  }

  /** Returns the stays up to a time, in ms since the beginning. */
  staysUntil(endMs: number): StateStay[] {
    const open = [...this.actors].flatMap(([address, { kind, enteredMs }]) =>
      [...enteredMs].map(([state, fromMs]) => ({ address, kind, state, fromMs, toMs: Infinity })),
    );
    return [...this.past, ...open.filter(({ fromMs }) => endMs - fromMs >= leastStayMs)];
  }

  #enter(address: string, { kind, enteredMs }: WatchedActor, states: readonly string[], toMs: number): void {
    for (const [state, fromMs] of enteredMs) {
      if (states.includes(state)) continue;
      if (toMs - fromMs >= leastStayMs) this.past.push({ address, kind, state, fromMs, toMs });
      enteredMs.delete(state);
    }
    for (const state of states) if (!enteredMs.has(state)) enteredMs.set(state, toMs);
  }
}
