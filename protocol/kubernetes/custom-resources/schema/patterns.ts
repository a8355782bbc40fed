/** Go's regular expressions, for patterns in schemas and rules. Each is compiled once and runs in linear time. */

import { RE2JS, RE2JSException } from 're2js';

/** A regular expression with Go's syntax. */
export class GoRegExp {
  readonly #compiled: RE2JS;

  /** @throws RE2JSException if the pattern is invalid */
  constructor(pattern: string) {
    this.#compiled = RE2JS.compile(pattern);
  }

  /** The number of instructions, which determines the time for each character of a text. */
  get size(): number {
    return this.#compiled.programSize();
  }

  /** Returns whether the expression matches anywhere in a text. */
  test(text: string): boolean {
    return this.#compiled.matcher(text).find();
  }

  /** Returns the first match in a text, as Go's `FindString`. Returns undefined if there is none. */
  find(text: string): string | undefined {
    return this.findAll(text, 1)[0];
  }

  /** Returns the first match from an index on: where it begins, and its text and that of each group. */
  findGroups(text: string, from: number): { index: number; groups: string[] } | undefined {
    const matcher = this.#compiled.matcher(text);
    if (!matcher.find(from)) return undefined;
    const groups = Array.from({ length: matcher.groupCount() + 1 }, (_, i) => matcher.group(i) ?? '');
    return { index: matcher.start(), groups };
  }

  /**
   * Returns all matches in a text that do not overlap, as Go's `FindAllString`. Each search may read to the end of the
   * text. `look` receives the length of the rest before each search, and may throw.
   */
  findAll(text: string, most: number, look?: (signs: number) => void): string[] {
    const matcher = this.#compiled.matcher(text);
    const found: string[] = [];
    let last = -1;
    for (let from = 0; found.length < most; from = matcher.end()) {
      look?.(text.length - from);
      if (!matcher.find()) break;
      // Go leaves out an empty match right after another match.
      if (matcher.end() > matcher.start() || matcher.start() !== last) found.push(matcher.group() ?? '');
      last = matcher.end();
    }
    return found;
  }
}

const expressions = new Map<string, GoRegExp | string>();
/** The maximum number of cached expressions. It is limited because patterns come from clients. */
const maxCachedExpressions = 1_000;

/** Returns the compiled expression, or Go's error message as a string. */
export function compileGoRegExp(pattern: string): GoRegExp | string {
  const cached = expressions.get(pattern);
  if (cached !== undefined) return cached;
  const expression = compile(pattern);
  if (expressions.size >= maxCachedExpressions) expressions.clear();
  expressions.set(pattern, expression);
  return expression;
}

/** Returns a pattern that matches exactly a text, as Go's `QuoteMeta`. Go lacks some escapes of `RegExp.escape`. */
export function quoteGoRegExp(text: string): string {
  return RE2JS.quote(text);
}

function compile(pattern: string): GoRegExp | string {
  try {
    return new GoRegExp(pattern);
  } catch (error) {
    if (error instanceof RE2JSException) return error.message;
    throw error;
  }
}
