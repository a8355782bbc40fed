/** The completed indexes of a Job. */

import { quoted } from '../../../field-errors.ts';

/** The first and the last index of an interval, or what is wrong with its text. */
type Interval = readonly [first: number, last: number] | string;

/** Counts the indexes in a list. Returns what is wrong with it, if anything is. */
export function countIndexes(text: string, completions: number): number | string {
  let count = 0;
  let previous = -1;
  for (const part of text === '' ? [] : text.split(',')) {
    const interval = parseInterval(part, completions);
    if (typeof interval === 'string') return interval;
    const [first, last] = interval;
    if (previous >= first) return outOfOrder(previous, first);
    count += last - first + 1;
    previous = last;
  }
  return count;
}

/** Returns the first index that is in two sorted lists, or undefined if there is none. Invalid parts do not count. */
export function findOverlap(one: string, other: string, completions: number): number | undefined {
  const [left = [], right = []] = [one, other].map((text) =>
    text
      .split(',')
      .map((part) => parseInterval(part, completions))
      .filter((interval) => typeof interval !== 'string'),
  );
  for (let i = 0, j = 0; i < left.length && j < right.length;) {
    const [first, last] = left[i] as [number, number];
    const [otherFirst, otherLast] = right[j] as [number, number];
    if (first <= otherLast && otherFirst <= last) return Math.max(first, otherFirst);
    if (first <= otherFirst) i++;
    else j++;
  }
  return undefined;
}

function parseInterval(text: string, completions: number): Interval {
  const limits = text.split('-');
  if (limits.length > 2) {
    return `the fragment ${quoted(text)} violates the requirement that an index interval can have at most two parts separated by '-'`;
  }
  const numbers: number[] = [];
  for (const limit of limits) {
    if (!/^\+?\d+$/.test(limit)) return `cannot convert string to integer for index: ${quoted(limit)}`;
    if (Number(limit) >= completions) return `too large index: ${quoted(limit)}`;
    numbers.push(Number(limit));
  }
  const [first = 0, last = first] = numbers;
  return numbers.length > 1 && first >= last ? outOfOrder(first, last) : [first, last];
}

function outOfOrder(previous: number, current: number): string {
  return `non-increasing order, previous: ${previous}, current: ${current}`;
}
