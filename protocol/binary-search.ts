/** Binary search in anything that is sorted and has an index. */

/** Returns how many of `length` items come before a point. `isBefore` must be true for these, and false for the rest. */
export function countBefore(length: number, isBefore: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
