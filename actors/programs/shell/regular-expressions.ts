/** The regular expressions of `grep`, `sed` and `awk`. They run in linear time, and their work is counted. */

import { checkCount, LimitError } from '../../../kernel/files/limits.ts';
import {
  compileGoRegExp,
  type GoRegExp,
  quoteGoRegExp,
} from '../../../protocol/kubernetes/custom-resources/schema/patterns.ts';
import { type ProcessTurn, spend } from './command-run.ts';
import { builtinCpuMs, checkSize } from './script-limits.ts';

/** A compiled regular expression. */
export interface LinePattern {
  readonly expression: GoRegExp;
  /** Whether a search may read far beyond the end of its match, as that for `a*b|a` does. */
  readonly looksAhead: boolean;
}

const patternLengthMax = 1000;

/**
 * Compiles a pattern. It is a basic one, unless `flags` has `E` (extended) or `F` (a fixed text); `i` ignores case.
 *
 * @throws LimitError if it is invalid, or has back-references
 */
export function compilePattern(turn: ProcessTurn, pattern: string, flags: string): LinePattern {
  checkCount(pattern.length, patternLengthMax, 'characters in a regular expression');
  const source = flags.includes('F')
    ? quoteGoRegExp(pattern)
    : pattern.replace(/\\.|[+?|(){}]|^\*/gs, (part) => translate(part, flags.includes('E')));
  const expression = compileGoRegExp(flags.includes('i') ? `(?i)${source}` : source);
  if (typeof expression === 'string') throw new LimitError(`the regular expression ${pattern}`);
  spend(turn, expression.size, 0);
  return { expression, looksAhead: /[|(]/.test(source) && /[*+{]/.test(source) };
}

/** In a basic expression, `+ ? | ( ) { }` are special only after a backslash. */
function translate(part: string, isExtended: boolean): string {
  if (part === '\\<' || part === '\\>') return '\\b';
  if (part === '*') return '\\*';
  if (isExtended || !/[+?|(){}]/.test(part)) return part;
  return part.length === 2 ? part.slice(1) : `\\${part}`;
}

/** Counts a search. One for groups costs the simulation five times as much. */
function countSearch(turn: ProcessTurn, { expression }: LinePattern, length: number, hasGroups = false): void {
  const work = 0.5 + (length * expression.size) / 200;
  spend(turn, hasGroups ? 5 * work : work, (0.2 + length / 200) * builtinCpuMs);
}

/** Returns whether a pattern matches anywhere in a text. */
export function isMatch(turn: ProcessTurn, pattern: LinePattern, text: string): boolean {
  countSearch(turn, pattern, text.length);
  return pattern.expression.test(text);
}

/** Returns a text with each match replaced. `replace` gets the text of the match and of its groups. */
export function replaceMatches(
  turn: ProcessTurn,
  pattern: LinePattern,
  text: string,
  replace: (groups: readonly string[]) => string,
  countMax = Number.POSITIVE_INFINITY,
): string {
  if (!isMatch(turn, pattern, text)) return text;
  let result = '';
  let done = 0;
  let lastEnd = -1;
  for (let from = 0, count = 0; from <= text.length && count < countMax;) {
    const found = pattern.expression.findGroups(text, from);
    if (found === undefined) break;
    const end = found.index + (found.groups[0] ?? '').length;
    countSearch(turn, pattern, (pattern.looksAhead ? text.length : end) - from, true);
    from = end > found.index ? end : end + 1;
    // An empty match right after another match does not count.
    if (end === lastEnd) continue;
    result += text.slice(done, found.index) + replace(found.groups);
    checkSize(result.length);
    done = end;
    lastEnd = end;
    count++;
  }
  return result + text.slice(done);
}
