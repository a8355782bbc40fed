/** The search of `troupe trace grep`, in the lines of a listing and in the complete messages. */

import { parseWholeNumber, UsageError } from '../shared/arguments.ts';
import { flag, option, under } from '../shared/cli-command.ts';
import type { ListingEntry } from './entries.ts';
import type { ListingView } from './views/view.ts';

/** Characters that are shown on each side of a match inside a message. */
const excerptMargin = 60;

/** A parsed search: the pattern, and which entries to show. */
export interface Search {
  readonly pattern: RegExp;
  /** Shows the entries that do not match. */
  readonly isInverted: boolean;
  /** The number of entries shown before each match, and `after` it. */
  readonly before: number;
  readonly after: number;
  /** The search ends after this many matches. */
  readonly max: number;
  /** Prints only the number of matches. */
  readonly isCounted: boolean;
}

/** The options of a search, named as those of grep. */
export const searchArgs = under('search', {
  'ignore-case': flag('Ignores case', { alias: 'i' }),
  'fixed-strings': flag('Treats the pattern as plain text', { alias: 'F' }),
  'invert-match': flag('Shows the lines that do not match', { alias: 'v' }),
  count: flag('Prints only the number of matches', { alias: 'c' }),
  'max-count': option('N', 'Stops after N matches', { alias: 'm' }),
  context: option('N', 'Shows N lines before and after each match', { alias: 'C' }),
  'before-context': option('N', 'Shows N lines before each match', { alias: 'B' }),
  'after-context': option('N', 'Shows N lines after each match', { alias: 'A' }),
});

/** The values of these options. */
export type SearchArgs = {
  readonly [Name in keyof typeof searchArgs]?:
    | ((typeof searchArgs)[Name]['type'] extends 'string' ? string : boolean)
    | undefined;
};

/** Parses the pattern and options of a search. @throws UsageError */
export function parseSearch(pattern: string, args: SearchArgs): Search {
  const numberOf = (name: 'max-count' | 'context' | 'before-context' | 'after-context') =>
    parseWholeNumber(name, args[name], 0);
  const around = numberOf('context') ?? 0;
  return {
    pattern: parsePattern(pattern, {
      isText: args['fixed-strings'] === true,
      ignoresCase: args['ignore-case'] === true,
    }),
    isInverted: args['invert-match'] === true,
    isCounted: args.count === true,
    before: numberOf('before-context') ?? around,
    after: numberOf('after-context') ?? around,
    max: numberOf('max-count') ?? Number.POSITIVE_INFINITY,
  };
}

/** Parses a regular expression, or a literal text. @throws UsageError */
function parsePattern(text: string, { isText, ignoresCase }: { isText: boolean; ignoresCase: boolean }): RegExp {
  try {
    return new RegExp(isText ? RegExp.escape(text) : text, ignoresCase ? 'gi' : 'g');
  } catch (error) {
    const fix = 'use JavaScript syntax, or search for plain text with -F';
    throw new UsageError((error as Error).message, fix);
  }
}

/** Returns the texts of an entry that are searched: its line, and its complete data. */
export interface SearchableEntry {
  lineOf(entry: ListingEntry, detail: string): string;
  /** Returns a line as it is printed. Both the names and the UIDs of pods are found. */
  withNames(line: string): string;
  bodyOf(entry: ListingEntry): string;
}

/** Passes to another view only the entries that match, with their context. */
export class SearchView implements ListingView {
  /** The number of matches. */
  found = 0;
  readonly #search: Search;
  readonly #searched: SearchableEntry;
  readonly #view: ListingView;
  /** Prints the separator between two groups of entries. */
  readonly #leaveOut: () => void;
  /** Earlier entries that may still be shown as context. */
  #before: [ListingEntry, string][] = [];
  /** How many entries are still shown after the last match. */
  #after = 0;
  #hasGap = false;

  constructor(search: Search, searched: SearchableEntry, view: ListingView, leaveOut: () => void) {
    this.#search = search;
    this.#searched = searched;
    this.#view = view;
    this.#leaveOut = leaveOut;
  }

  /** Whether the search has reached its limit and shown all context. */
  get isOver(): boolean {
    return this.found >= this.#search.max && this.#after === 0;
  }

  add(entry: ListingEntry, detail: string): void {
    const { isInverted, before, after, max } = this.#search;
    const shown = this.found < max ? this.#find(entry, detail) : undefined;
    if ((shown !== undefined) !== isInverted && this.found < max) this.#show(entry, shown ?? detail, after);
    else if (this.#after > 0) {
      this.#after--;
      this.#view.add(entry, detail);
    } else {
      this.#before.push([entry, detail]);
      if (this.#before.length <= before) return;
      this.#before.shift();
      this.#hasGap = true;
    }
  }

  flush(): void {
    this.#view.flush?.();
  }

  #show(entry: ListingEntry, detail: string, after: number): void {
    const { before } = this.#search;
    if (this.#hasGap && this.found > 0 && before + after > 0) this.#leaveOut();
    for (const [one, its] of this.#before) this.#view.add(one, its);
    this.#view.add(entry, detail);
    this.#before = [];
    this.#hasGap = false;
    this.#after = after;
    this.found++;
  }

  /** Returns what to show of a matching entry: its detail, or an excerpt if only the complete data match. */
  #find(entry: ListingEntry, detail: string): string | undefined {
    const { pattern } = this.#search;
    const line = this.#searched.lineOf(entry, detail);
    if (line.search(pattern) >= 0 || this.#searched.withNames(line).search(pattern) >= 0) return detail;
    const body = this.#searched.bodyOf(entry);
    const at = body.search(pattern);
    if (at < 0) return undefined;
    const from = Math.max(0, at - excerptMargin);
    const to = at + excerptMargin;
    return `${from > 0 ? '…' : ''}${body.slice(from, to)}${to < body.length ? '…' : ''}`;
  }
}
