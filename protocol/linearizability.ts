/**
 * Checks the linearizability of a history: each call must take effect at one moment between its start and its end.
 *
 * This is the search of Wing and Gong with Lowe's cache of configurations ("Testing for linearizability", 2016), as in
 * Porcupine. Calls and returns are in a linked list. A call that can come next and fits the model is removed. It is put
 * back when the search meets the return of a call that was not removed.
 */

/** A call of a history, with times in any unit. */
export interface TimedCall {
  readonly startMs: number;
  /** Infinity for an unknown outcome: the call may take effect at any time after its start, or never. */
  readonly endMs: number;
}

/** The sequential model of the calls. States are immutable. */
export interface Model<State, C extends TimedCall> {
  readonly initial: State;
  /** Returns the state after a call; undefined where the call cannot have this outcome in this state. */
  step(state: State, call: C): State | undefined;
  isSame(a: State, b: State): boolean;
}

/** The result of the search. `order` is a valid order of all calls, or the longest valid beginning of one. */
export type LinearizabilityResult<State, C> =
  | { readonly verdict: 'linearizable'; readonly order: readonly C[]; readonly state: State }
  /**
   * In `state`, after `order`, one of the calls in `next` had to follow, at the latest `overdue`, but none fits.
   * `undecided` means that the search was given up there because too many orders are possible.
   */
  | {
      readonly verdict: 'violation' | 'undecided';
      readonly order: readonly C[];
      readonly state: State;
      readonly next: readonly C[];
      readonly overdue: C;
    };

/** A call or a return in the list. */
interface ListItem {
  readonly id: number;
  readonly isReturn: boolean;
  readonly timeMs: number;
  next: ListItem;
  previous: ListItem;
  /** The return of a call, if it has one. */
  partner: ListItem | undefined;
}

interface Visited<State> {
  readonly done: Int32Array;
  readonly state: State;
}

/** Checks whether a history is linearizable. Gives up after `stepsMax` steps of the model. */
export function checkLinearizability<State, C extends TimedCall>(
  calls: readonly C[],
  model: Model<State, C>,
  stepsMax = 2_000_000,
): LinearizabilityResult<State, C> {
  const search = new Search(calls, model);
  return search.run(stepsMax);
}

class Search<State, C extends TimedCall> {
  readonly #calls: readonly C[];
  readonly #model: Model<State, C>;
  /** The sentinel before the first and after the last item. */
  readonly #ends: ListItem;
  readonly #done: Int32Array;
  readonly #salts: Int32Array;
  #hash = 0;
  readonly #visited = new Map<number, Visited<State>[]>();
  readonly #lifted: { item: ListItem; before: State }[] = [];
  #state: State;
  /** Number of calls with a known outcome that are still in the list. */
  #open: number;
  #leastOpen = Number.POSITIVE_INFINITY;
  #best: { order: C[]; state: State; next: C[]; overdue: C } | undefined;

  constructor(calls: readonly C[], model: Model<State, C>) {
    this.#calls = calls;
    this.#model = model;
    this.#state = model.initial;
    this.#ends = listOf(calls);
    this.#done = new Int32Array((calls.length + 31) >>> 5);
    this.#salts = Int32Array.from(calls, (_, id) => saltOf(id));
    this.#open = calls.filter(({ endMs }) => endMs !== Number.POSITIVE_INFINITY).length;
  }

  run(stepsMax: number): LinearizabilityResult<State, C> {
    let item = this.#ends.next;
    for (let steps = 0; this.#open > 0; steps++) {
      if (steps > stepsMax && this.#best !== undefined) return { verdict: 'undecided', ...this.#best };
      if (!item.isReturn) {
        item = this.#tryCall(item) ? this.#ends.next : item.next;
        continue;
      }
      this.#noteDeadEnd(item);
      const last = this.#lifted.pop();
      if (last === undefined) return { verdict: 'violation', ...this.#best! };
      item = this.#putBack(last.item, last.before).next;
    }
    return { verdict: 'linearizable', order: this.#order(), state: this.#state };
  }

  /** Removes a call from the list if it fits and leads to a new configuration. */
  #tryCall(item: ListItem): boolean {
    const after = this.#model.step(this.#state, this.#calls[item.id]!);
    if (after === undefined) return false;
    this.#mark(item.id);
    if (!this.#isNew(after)) {
      this.#mark(item.id);
      return false;
    }
    this.#lifted.push({ item, before: this.#state });
    this.#state = after;
    unlink(item);
    if (item.partner !== undefined) {
      unlink(item.partner);
      this.#open--;
    }
    return true;
  }

  #putBack(item: ListItem, before: State): ListItem {
    this.#state = before;
    this.#mark(item.id);
    if (item.partner !== undefined) {
      relink(item.partner);
      this.#open++;
    }
    relink(item);
    return item;
  }

  /** Toggles whether a call is removed. */
  #mark(id: number): void {
    this.#done[id >>> 5]! ^= 1 << (id & 31);
    this.#hash ^= this.#salts[id]!;
  }

  #isNew(state: State): boolean {
    const known = this.#visited.get(this.#hash);
    if (known === undefined) {
      this.#visited.set(this.#hash, [{ done: this.#done.slice(), state }]);
      return true;
    }
    for (const one of known) if (isEqual(one.done, this.#done) && this.#model.isSame(one.state, state)) return false;
    known.push({ done: this.#done.slice(), state });
    return true;
  }

  /** Keeps the longest order so far, for the report. */
  #noteDeadEnd(atReturn: ListItem): void {
    if (this.#open >= this.#leastOpen) return;
    this.#leastOpen = this.#open;
    const next: C[] = [];
    for (let item = this.#ends.next; item !== atReturn; item = item.next) next.push(this.#calls[item.id]!);
    this.#best = { order: this.#order(), state: this.#state, next, overdue: this.#calls[atReturn.id]! };
  }

  #order(): C[] {
    return this.#lifted.map(({ item }) => this.#calls[item.id]!);
  }
}

/**
 * Returns the list of calls and returns by time. At equal times calls come first, so that they count as overlapping.
 */
function listOf(calls: readonly TimedCall[]): ListItem {
  const ends = item(-1, false, 0);
  const items = calls.flatMap(({ startMs, endMs }, id) => {
    const call = item(id, false, startMs);
    if (endMs === Number.POSITIVE_INFINITY) return [call];
    call.partner = item(id, true, endMs);
    return [call, call.partner];
  });
  items.sort((a, b) => a.timeMs - b.timeMs || Number(a.isReturn) - Number(b.isReturn) || a.id - b.id);
  for (const one of items) {
    one.previous = ends.previous;
    one.next = ends;
    relink(one);
  }
  return ends;
}

function item(id: number, isReturn: boolean, timeMs: number): ListItem {
  const made = { id, isReturn, timeMs, partner: undefined } as unknown as ListItem;
  made.next = made.previous = made;
  return made;
}

function unlink(one: ListItem): void {
  one.previous.next = one.next;
  one.next.previous = one.previous;
}

/** Puts an item back to its old place. Items must be put back in the reverse order of `unlink`. */
function relink(one: ListItem): void {
  one.previous.next = one;
  one.next.previous = one;
}

function isEqual(a: Int32Array, b: Int32Array): boolean {
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Returns a well-mixed number for each call, so that different sets of calls have different hashes. */
function saltOf(id: number): number {
  let h = Math.imul(id + 1, 0x9e3779b1);
  h = Math.imul(h ^ (h >>> 15), 0x85ebca77);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae3d);
  return h ^ (h >>> 16);
}
