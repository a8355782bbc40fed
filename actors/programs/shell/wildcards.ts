/** The shell's patterns with `*`, `?` and `[…]`, for `case`, parameters and the names of files. */

import { checkCount } from '../../../kernel/files/limits.ts';
import { type ProcessTurn, spend } from './command-run.ts';
import { isDirectory, namesIn, noteMissingFile } from './file-access.ts';
import { wordsMax } from './script-limits.ts';

/** Returns the pattern, or the regular expression, that matches only this text. */
export function escapePattern(text: string): string {
  return text.replace(/[\\*?[\]^$.+(){}|!=<>&-]/g, '\\$&');
}

/** Undoes `escapePattern`. */
export function unescapePattern(pattern: string): string {
  return pattern.replace(/\\([\\*?[\]^$.+(){}|!=<>&-])/g, '$1');
}

const classes: Readonly<Record<string, string>> = {
  alpha: 'a-zA-Z',
  alnum: 'a-zA-Z0-9',
  digit: '0-9',
  lower: 'a-z',
  upper: 'A-Z',
  blank: ' \t',
  space: ' \t-\r',
};

/** Returns the parts of a pattern: a star, or a test of one character. */
function partsOf(pattern: string): ('*' | ((c: string) => boolean))[] {
  return (pattern.match(/\\.|\[[!^]?\]?(?:\[:\w+:\]|\\.|[^\]\\]){0,200}\]|./gs) ?? []).map((part) => {
    if (part === '*') return part;
    if (part.length < 3) return (c) => part === '?' || c === part.at(-1);
    const isNegated = /^\[[!^]/.test(part);
    const set = part.slice(isNegated ? 2 : 1, -1).replace(/\[:(\w+):\]/g, (_all, name) => classes[name] ?? '');
    const ranges = [...set.matchAll(/\\?(.)(?:-\\?(.))?/gs)];
    return (c) => ranges.some(([, from = '', to = from]) => from <= c && c <= to) !== isNegated;
  });
}

/** Returns the lengths of the beginnings of a text that match a pattern, or those of its ends. The shortest is first. */
export function matchingLengths(turn: ProcessTurn, pattern: string, text: string, isFromEnd = false): number[] {
  const parts = isFromEnd ? partsOf(pattern).reverse() : partsOf(pattern);
  const lengths: number[] = [];
  let places = new Set([0]);
  for (let length = 0; places.size > 0 && length <= text.length; length++) {
    const c = text.charAt(isFromEnd ? text.length - 1 - length : length);
    const next = new Set<number>();
    for (const place of places) {
      const part = parts[place];
      if (part === undefined) lengths.push(length);
      else if (part === '*') {
        places.add(place + 1);
        next.add(place);
      } else if (part(c)) next.add(place + 1);
    }
    spend(turn, places.size / 10, 0);
    places = next;
  }
  spend(turn, pattern.length / 10, 0);
  return lengths;
}

/** Returns whether a whole text matches a pattern. */
export function matchesWildcards(turn: ProcessTurn, pattern: string, text: string): boolean {
  return matchingLengths(turn, pattern, text).at(-1) === text.length;
}

/** Returns the paths that match a pattern, sorted. */
export function findPaths(turn: ProcessTurn, pattern: string): string[] {
  const names = pattern.split('/');
  const first = names.findIndex((name) => /[*?\]]/.test(name.replace(/\\./g, '')));
  if (first < 0 || pattern.length > 1000) return [];
  const fixed = unescapePattern(names.slice(0, first).join('/')) + (first > 0 ? '/' : '');
  let found = [fixed];
  for (const [i, wanted] of names.slice(first).entries()) {
    // A pattern that ends with a slash matches only directories, and none matches a leading dot with a wildcard.
    const isMatch = (name: string) =>
      (!name.startsWith('.') || /^\\?\./.test(wanted)) && matchesWildcards(turn, wanted, name);
    found = found.flatMap((path) => {
      const folder = i === 0 ? path : `${path}/`;
      if (wanted === '') return isDirectory(turn, folder) ? folder : [];
      return namesIn(turn, folder)
        .filter(isMatch)
        .map((name) => folder + name);
    });
  }
  if (found.length === 0 && first > 0 && !fixed.includes(':')) noteMissingFile(turn, unescapePattern(pattern));
  return found.sort();
}

/** Expands `{1..3}` and `{a,b}` in a word without quotes before them, as bash does. */
export function expandBraces(raw: string): string[] {
  const [, before, from, to, list, after] =
    /^((?:[^"'`\\${=(]|\$\w|\$\{\w+\}|"[^"\\(]*")*)\{(?:(\d+)\.\.(\d+)|([^{}"'\s,]*,[^{}"'\s]*))\}(.*)$/s.exec(raw) ??
    [];
  if (before === undefined) return [raw];
  const step = Math.sign(Number(to) - Number(from));
  const length = Math.abs(Number(to) - Number(from)) + 1;
  checkCount(length, wordsMax, 'words');
  const items = list?.split(',') ?? Array.from({ length }, (_, i) => Number(from) + step * i);
  const ends = expandBraces(after ?? '');
  checkCount(items.length * ends.length, wordsMax, 'words');
  return items.flatMap((item) => ends.map((end) => `${before}${item}${end}`));
}
