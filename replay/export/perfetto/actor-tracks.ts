/** The tracks of one actor: one for its lifetime and its work, and one for each region of its chart that changes. */

import { regionsOf } from '../../../lab/runs/tracks/state-regions.ts';
import type { SliceArguments, Track } from './track.ts';

/**
 * The width of a piece of work in ns. Work takes no virtual time, but arrows need room. It is shorter if the actor's
 * next work begins earlier.
 */
const workNs = 20_000;

/** The states of one region of the chart. */
interface RegionTrack {
  states: readonly string[];
  sinceNs: number;
  /** Undefined until the region changes: a region that stays in one state gets no track. */
  track: Track | undefined;
}

/** Draws the lifetime, the states and the work of an actor. */
export class ActorTracks {
  readonly address: string;
  readonly main: Track;
  /** When the actor's current piece of work began; -1 if it has none. */
  workedAtNs = -1;
  /** The time of the run at which this work happens, in µs. */
  workedAtUs = -1;
  readonly #rows = new Map<string, RegionTrack>();
  readonly #makeTrack: () => Track;
  #isAlive = false;
  #state: unknown;
  /** The state after the current piece of work. */
  #nextState: unknown;

  constructor(address: string, makeTrack: () => Track) {
    this.address = address;
    this.main = makeTrack();
    this.#makeTrack = makeTrack;
  }

  /** The tracks of the regions, by region name. */
  get regions(): [name: string, track: Track][] {
    return [...this.#rows].flatMap(([name, { track }]) => (track === undefined || name === '' ? [] : [[name, track]]));
  }

  *start(atNs: number, kind: string, args: SliceArguments): Generator<string> {
    if (this.#isAlive) yield* this.end(atNs, {});
    yield* this.endWork(atNs);
    this.#isAlive = true;
    yield this.main.begin(atNs, 'life', kind, args);
  }

  *end(atNs: number, args: SliceArguments): Generator<string> {
    yield* this.endWork(atNs);
    const state = this.#state;
    yield* this.#enter(undefined, atNs);
    if (!this.#isAlive) return;
    this.#isAlive = false;
    yield this.main.end(atNs, { ...args, state });
  }

  /** Begins a piece of work: the handling of a message or a timer. */
  *beginWork(atNs: number, atUs: number, category: string, name: string, args: SliceArguments): Generator<string> {
    yield* this.endWork(atNs);
    this.workedAtNs = atNs;
    this.workedAtUs = atUs;
    yield this.main.begin(atNs, category, name, args);
  }

  /** Marks a moment. The mark is inside the current piece of work if that is not over. */
  *mark(atNs: number, category: string, name: string, args: SliceArguments): Generator<string> {
    if (atNs >= this.workedAtNs + workNs) yield* this.endWork(atNs);
    yield this.main.mark(atNs, category, name, args);
  }

  /** Sets the state that begins when the current piece of work ends. */
  setNextState(state: unknown): void {
    this.#nextState = state;
  }

  /** Ends the current piece of work, at the given time or earlier. */
  *endWork(byNs: number): Generator<string> {
    let atNs = byNs;
    if (this.workedAtNs >= 0) {
      atNs = Math.min(byNs, this.workedAtNs + workNs);
      yield this.main.end(atNs);
      this.workedAtNs = -1;
    }
    if (this.#nextState !== this.#state) yield* this.#enter(this.#nextState, atNs);
  }

  *#enter(state: unknown, atNs: number): Generator<string> {
    this.#state = this.#nextState = state;
    const regions = state === undefined ? [] : regionsOf(state);
    for (const [name, row] of this.#rows) {
      if (!regions.some((region) => region.name === name)) yield* this.#change(row, [], atNs);
    }
    for (const { name, states } of regions) {
      const row = this.#rows.getOrInsertComputed(name, () => ({
        states: [],
        sinceNs: atNs,
        track: name === '' ? this.main : undefined,
      }));
      yield* this.#change(row, states, atNs);
    }
  }

  /** Ends the states that a region exits, and begins those that it enters. */
  *#change(row: RegionTrack, states: readonly string[], atNs: number): Generator<string> {
    const before = row.states;
    let same = 0;
    while (same < before.length && before[same] === states[same]) same++;
    if (same === before.length && same === states.length) return;
    row.states = states;
    if (row.track === undefined) {
      // This is the region's first state, or the end of its only one.
      if (before.length === 0 || states.length === 0) {
        row.sinceNs = atNs;
        return;
      }
      row.track = this.#makeTrack();
      for (const state of before) yield row.track.begin(row.sinceNs, 'state', state);
    }
    for (let i = before.length; i > same; i--) yield row.track.end(atNs);
    for (const state of states.slice(same)) yield row.track.begin(atNs, 'state', state);
  }
}
