/**
 * Searches for an order of the calls on some registers that explains all reads and events (Wing and Gong, with Lowe's cache).
 * Values are unique, so there is little to choose: only the order of writes that overlap, and which delete an event or a
 * read of nothing stands for.
 */

/** Something that happens at one moment between two places of the history. */
export interface OrderedOperation {
  /** A `delivery` shows that the event with the index `value` has happened. */
  readonly is: 'write' | 'read' | 'delivery';
  readonly start: number;
  readonly end: number;
  readonly key: string;
  /** 0 for a delete, and for a read of nothing. */
  readonly value: number;
  /** What a swap replaces. */
  readonly old?: number | undefined;
}

export interface OrderProblem<Op extends OrderedOperation> {
  readonly operations: readonly Op[];
  /** By key: the starts of the deletes that may take effect at any later time, or never. The earliest comes first. */
  readonly unknownDeletes: ReadonlyMap<string, readonly number[]>;
  /** The events in their order, each with whether no watch would have seen another one right before it. */
  readonly events: readonly { readonly key: string; readonly value: number; readonly mayFollowGap: boolean }[];
}

/** A `wrong` history has the operations that were open where the search came furthest, and how many events had happened. */
export type OrderResult<Op> =
  | { readonly is: 'right' | 'undecided' }
  | { readonly is: 'wrong'; readonly open: readonly Op[]; readonly logged: number };

/** The state after some operations. */
interface Point {
  /** The index of the first operation that has not begun, and of those that have begun and not happened, by their ends. */
  readonly next: number;
  readonly open: readonly number[];
  readonly values: Readonly<Record<string, number>>;
  readonly logged: number;
  /** By key: how many of its unknown deletes have happened. */
  readonly spent: Readonly<Record<string, number>>;
}

/** The search gives up after so many states, and so many more for each operation. That takes about a second. */
const statesMax = { base: 100_000, each: 20 };

export function searchOrder<Op extends OrderedOperation>(problem: OrderProblem<Op>, most = statesMax): OrderResult<Op> {
  const search = new OrderSearch(problem);
  const { operations } = search;
  const first = search.settle({ next: 0, open: [], values: {}, logged: 0, spent: {} });
  const stack = [first];
  const seen = new Map<string, Point['spent'][]>();
  const progressOf = ({ next, open }: Point) => next - open.length;
  let furthest = first;
  for (let left = most.base + most.each * operations.length; left > 0; left--) {
    const point = stack.pop();
    if (point === undefined)
      return { is: 'wrong', open: furthest.open.map((i) => operations[i] as Op), logged: furthest.logged };
    if (point.open.length === 0) return { is: 'right' };
    // To have spent more deletes on the way to the same state opens no new ways.
    const before = seen.getOrInsert(search.nameOf(point), []);
    if (before.some((spent) => Object.entries(spent).every(([key, count]) => count <= (point.spent[key] ?? 0))))
      continue;
    before.push(point.spent);
    if (progressOf(point) > progressOf(furthest)) furthest = point;
    stack.push(...search.stepsFrom(point).reverse());
  }
  return { is: 'undecided' };
}

class OrderSearch<Op extends OrderedOperation> {
  /** By their starts. */
  readonly operations: readonly Op[];
  readonly #problem: OrderProblem<Op>;
  /** By value: the index of the last operation that needs it. */
  readonly #lastUses = new Map<number, number>();
  readonly #loggedValues: ReadonlySet<number>;

  constructor(problem: OrderProblem<Op>) {
    this.#problem = problem;
    this.operations = problem.operations.toSorted((one, other) => one.start - other.start);
    this.#loggedValues = new Set(problem.events.map(({ value }) => value));
    for (const [i, operation] of this.operations.entries()) this.#lastUses.set(neededBy(operation), i);
  }

  /** Lets all operations begin that can, and lets those happen that fit and change nothing. */
  settle(point: Point): Point {
    const { values, logged } = point;
    const fits = ({ is, key, value }: Op) =>
      is === 'read' ? (values[key] ?? 0) === value : is === 'delivery' && logged > value;
    const open = point.open.filter((i) => !fits(this.#at(i)));
    let { next } = point;
    for (; next < this.operations.length && this.#at(next).start < this.#deadlineOf(open); next++) {
      const operation = this.#at(next);
      if (!fits(operation)) open.splice(open.findLastIndex((i) => this.#at(i).end <= operation.end) + 1, 0, next);
    }
    return { ...point, next, open };
  }

  /** Values that nothing needs any more are all alike. */
  nameOf(point: Point): string {
    const { next, open, logged, values } = point;
    const texts = Object.entries(values).flatMap(([key, value]) =>
      value === 0 ? [] : this.#isNeeded(point, value) ? value : key,
    );
    return `${next} ${logged} ${open} ${texts.sort()}`;
  }

  /** Returns the states after one more change, the likeliest first. */
  stepsFrom(point: Point): Point[] {
    const { open, values, spent, logged } = point;
    const writes = open.flatMap((i) => {
      const { is, key, value, old } = this.#at(i);
      if (is !== 'write' || (old !== undefined && old !== values[key])) return [];
      return this.#change({ ...point, open: open.filter((other) => other !== i) }, key, value, true);
    });
    const deletes = [...this.#problem.unknownDeletes].flatMap(([key, starts]) => {
      const count = spent[key] ?? 0;
      if ((starts[count] ?? Number.POSITIVE_INFINITY) > this.#deadlineOf(open)) return [];
      // One without an event can wait until a read needs it, or until it is too late to go unseen.
      const isAwaited = open
        .map((i) => this.#at(i))
        .some((one) => one.is === 'read' && one.key === key && one.value === 0);
      const mayHide = (values[key] ?? 0) !== 0 && (isAwaited || !this.#mayHide(logged + 1));
      return this.#change({ ...point, spent: { ...spent, [key]: count + 1 } }, key, 0, mayHide);
    });
    return [...writes, ...deletes].map((one) => this.settle(one));
  }

  /** A change is the next event, or has none. The delete of a missing key may have one, and need not. */
  #change(point: Point, key: string, value: number, mayHide: boolean): Point[] {
    const { logged } = point;
    const before = point.values[key] ?? 0;
    if (before !== 0 && this.#isNeeded(point, before)) return [];
    const changed = { ...point, values: { ...point.values, [key]: value } };
    const event = this.#problem.events[logged];
    const isNext = event?.key === key && event.value === value;
    const isHidden =
      value === 0 ? before === 0 || this.#mayHide(logged) : !this.#loggedValues.has(value) && this.#mayHide(logged);
    return [...(isNext ? [{ ...changed, logged: logged + 1 }] : []), ...(mayHide && isHidden ? [changed] : [])];
  }

  #mayHide(logged: number): boolean {
    return this.#problem.events[logged]?.mayFollowGap ?? true;
  }

  #isNeeded({ next, open }: Point, value: number): boolean {
    return (this.#lastUses.get(value) ?? -1) >= next || open.some((i) => neededBy(this.#at(i)) === value);
  }

  #deadlineOf([first]: readonly number[]): number {
    return first === undefined ? Number.POSITIVE_INFINITY : this.#at(first).end;
  }

  #at(index: number): Op {
    return this.operations[index] as Op;
  }
}

/** Returns the value that a register must have for an operation; 0 if no written one. */
function neededBy({ is, value, old = 0 }: OrderedOperation): number {
  return is === 'read' ? value : old;
}
