/** The states that actors were in, by the position of the record that led to each. */

import { countBefore } from '../../protocol/binary-search.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { nameOfState } from '../../protocol/words/actor-words.ts';
import type { DiagramSource, StateFinder } from './diagram-source.ts';
import { inSlices, type SlicedWork } from './sliced-work.ts';

interface EnteredState {
  readonly position: number;
  /** Undefined after the actor's end, and where its state is not known. */
  readonly state: unknown;
}

/** Actors that are replayed together, and the position that they have reached. */
interface ReplayedGroup {
  readonly actors: ReadonlySet<string>;
  readonly findStates: StateFinder;
  next: number;
}

/** The most states that are kept of one actor. A live cluster can be watched for days. */
const statesMax = 200_000;

/** Takes the states from the records, or replays the actors that are asked for. */
export class StateHistory {
  readonly #source: DiagramSource;
  readonly #states = new Map<string, EnteredState[]>();
  /** The position and the time of the last record that each actor has handled. */
  readonly #handled = new Map<string, { readonly position: number; readonly clockMs: number }>();
  readonly #groups = new Map<string, ReplayedGroup>();

  constructor(source: DiagramSource) {
    this.#source = source;
  }

  /** Reads the next record of the run. */
  handleRecord(record: TraceRecord, position: number): void {
    if (this.#source.replay === undefined) this.#add(record, position);
  }

  /** Returns whether the states of an actor are at hand without a replay from the beginning. */
  has(address: string): boolean {
    return this.#source.replay === undefined || this.#groups.has(address);
  }

  /** Makes sure that the states of some actors are known for the records before a position. */
  *load(addresses: readonly string[], end: number): SlicedWork {
    const { replay } = this.#source;
    if (replay === undefined) return;
    const actors = new Set(addresses.filter((address) => !this.has(address)));
    if (actors.size > 0) {
      const group = { actors, findStates: replay(actors), next: 0 };
      for (const address of actors) this.#groups.set(address, group);
    }
    for (const group of new Set(addresses.map((address) => this.#groups.get(address)!)))
      yield* this.#replay(group, end);
  }

  /** Returns the state of an actor after the record at a position. */
  stateAt(address: string, position: number): unknown {
    const states = this.#states.get(address) ?? [];
    return states[countBefore(states.length, (i) => states[i]!.position <= position) - 1]?.state;
  }

  /** Returns whether the record at a position has taken an actor to a state with another name. */
  changesAt(address: string, position: number): boolean {
    const before = this.stateAt(address, position - 1);
    const after = this.stateAt(address, position);
    return before !== undefined && before !== after && nameOfState(address, before) !== nameOfState(address, after);
  }

  /** Sets the state of an actor that is older than the records. */
  begin(address: string, state: unknown): void {
    this.#enter(address, -1, state);
  }

  *#replay(group: ReplayedGroup, end: number): SlicedWork {
    const { records } = this.#source;
    if (group.next >= end) return;
    yield* inSlices(
      records.from(group.next, group.actors),
      ({ position }) => position >= end,
      ({ record, position }) => {
        for (const found of group.findStates(record))
          if (found.what === 'actor.stepped') this.#enter(found.address, position, found.state ?? undefined);
        if (record.what === 'actor.ended' && group.actors.has(record.address)) this.#add(record, position);
      },
    );
    group.next = end;
  }

  #add(record: TraceRecord, position: number): void {
    const { clockMs } = record;
    switch (record.what) {
      case 'message.delivered':
        this.#handled.set(record.receiver, { position, clockMs });
        break;
      case 'timer.fired':
      case 'actor.spawned':
        this.#handled.set(record.address, { position, clockMs });
        break;
      case 'actor.stepped': {
        // An export with a filter has all steps, but only some of the messages that led to them.
        const handled = this.#handled.get(record.address);
        this.#enter(
          record.address,
          handled?.clockMs === clockMs ? handled.position : position,
          record.state ?? undefined,
        );
        break;
      }
      case 'actor.ended':
        this.#handled.delete(record.address);
        this.#enter(record.address, position, undefined);
    }
  }

  #enter(address: string, position: number, state: unknown): void {
    const states = this.#states.getOrInsert(address, []);
    if (deepEqual(states.at(-1)?.state, state)) return;
    if (states.push({ position, state }) > statesMax) states.splice(0, statesMax / 2);
  }
}
