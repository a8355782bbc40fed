/** Memoization of functions by the identity of their argument. */

/**
 * Makes a function that computes the result for an object once, and returns it again for the same object.
 *
 * Use it for shared objects that never change: all pods of a controller have one spec. A result must not be undefined.
 */
export function memoizeByObject<Given extends object, Answer>(
  workOut: (given: Given) => Answer,
): (given: Given) => Answer {
  const results = new WeakMap<Given, Answer>();
  return (object) => {
    const cached = results.get(object);
    if (cached !== undefined) return cached;
    const result = workOut(object);
    results.set(object, result);
    return result;
  };
}

/** Makes such a function for two objects. The result is kept as long as both exist. */
export function memoizeByPair<First extends object, Second extends object, Answer>(
  workOut: (first: First, second: Second) => Answer,
): (first: First, second: Second) => Answer {
  const resultsOf = memoizeByObject((first: First) => memoizeByObject((second: Second) => workOut(first, second)));
  return (first, second) => resultsOf(first)(second);
}

/**
 * Makes a function that maps a list, and reuses the results for the items that its last list with the same owner had in
 * that place or the next. It does not read those items: a controller goes through all its pods whenever one has changed.
 */
export function memoizeItems<Owner extends object, Item extends object, Answer>(
  workOut: (owner: Owner, item: Item) => Answer,
): (owner: Owner, items: readonly Item[]) => readonly Answer[] {
  const lastOf = memoizeByObject((_owner: Owner) => ({ items: [] as readonly Item[], answers: [] as Answer[] }));
  return (owner, items) => {
    const last = lastOf(owner);
    let place = 0;
    last.answers = items.map((item) => {
      if (last.items[place + 1] === item) place++;
      return last.items[place++] === item ? (last.answers[place - 1] as Answer) : workOut(owner, item);
    });
    last.items = items;
    return last.answers;
  };
}

/** Returns whether two lists have the very same items, in the same order. */
export function hasSameItems(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((item, i) => item === b[i]);
}
