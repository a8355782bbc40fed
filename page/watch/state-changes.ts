/** The transitions of all actors of a live cluster, so that any of them can be shown at an earlier moment. */

import type { Recorder } from '../../engine/core/recorder.ts';
import { addToSet } from '../../protocol/multimap.ts';
import { type ActorEvent, endEvent } from '../snapshot/page-messages.ts';
import { groupOf } from '../snapshot/selected-address.ts';

/** The transitions that are kept at least. After as many again, the older ones go. */
const keptMin = 250_000;

/** Keeps the latest transitions, and for each actor the state before them. */
export class StateChanges implements Recorder {
  readonly #epochMs: number;
  readonly #byActor = new Map<string, ActorEvent[]>();
  /** When each actor has ended that does not run again. Times are ms since the start. */
  readonly #endsMs = new Map<string, number>();
  readonly #groups = new Map<string, Set<string>>();
  /** The transitions since a time. */
  #count = 0;
  #countedFromMs = 0;

  constructor(epochMs: number) {
    this.#epochMs = epochMs;
  }

  readonly stepped = (address: string, { type }: { type: string }, _: boolean, state: unknown, atMs: number): void => {
    const transitions = this.#byActor.get(address) ?? this.#add(address);
    if (transitions.at(-1)?.state === state) return;
    transitions.push({ atMs: atMs - this.#epochMs, is: 'transition', event: type, state });
    if (++this.#count < keptMin) return;
    this.#forgetBefore(this.#countedFromMs);
    this.#count = 0;
    this.#countedFromMs = atMs - this.#epochMs;
  };

  readonly spawned: NonNullable<Recorder['spawned']> = ({ address }) => void this.#endsMs.delete(address);

  readonly ended: NonNullable<Recorder['ended']> = ({ address }, atMs) => {
    this.#endsMs.set(address, atMs - this.#epochMs);
    this.#byActor.get(address)?.push({ atMs: atMs - this.#epochMs, is: 'transition', event: endEvent, state: null });
  };

  /** Returns the transitions of an actor up to a time in ms since the start. */
  transitionsOf(address: string, atMs: number): ActorEvent[] {
    return (this.#byActor.get(address) ?? []).filter((transition) => transition.atMs <= atMs);
  }

  /** Returns the actors that the same node, pod or replica has had up to a time. */
  membersOf(address: string, atMs: number): string[] {
    const members = [...(this.#groups.get(groupOf(address)) ?? [])];
    return members.filter((one) => this.#byActor.get(one)![0]!.atMs <= atMs).sort();
  }

  #add(address: string): ActorEvent[] {
    const transitions: ActorEvent[] = [];
    this.#byActor.set(address, transitions);
    addToSet(this.#groups, groupOf(address), address);
    return transitions;
  }

  #forgetBefore(atMs: number): void {
    for (const transitions of this.#byActor.values()) {
      const last = transitions.findLastIndex((one) => one.atMs < atMs);
      transitions.splice(0, last);
    }
    for (const [address, endMs] of this.#endsMs) {
      if (endMs >= atMs) continue;
      const group = this.#groups.get(groupOf(address));
      for (const known of [this.#byActor, this.#endsMs, group]) known?.delete(address);
      if (group?.size === 0) this.#groups.delete(groupOf(address));
    }
  }
}
