/** The expansions that change a parameter's value: `${x#a}`, `${x%a}`, `${x/a/b}`, `${x:1:2}` and `${x^^}`. */

import { type ProcessTurn, spend } from './command-run.ts';
import { checkSize } from './script-limits.ts';
import { matchingLengths } from './wildcards.ts';

/** The ways to expand what follows the operator. */
interface Expanders {
  pattern(raw: string): string;
  text(raw: string): string;
  number(raw: string): number;
}

/** Applies an operator with its operands to a value. Returns undefined if it is not known. */
export function editParameter(turn: ProcessTurn, value: string, edit: string, expand: Expanders): string | undefined {
  if (edit === '^^') return value.toUpperCase();
  if (edit === ',,') return value.toLowerCase();
  const [, operator = '', rest = ''] = /^(##?|%%?|\/[/#%]?|:)(.*)$/s.exec(edit) ?? [];
  if (operator === '') return undefined;
  if (operator === ':') {
    const [from = 0, length = value.length] = rest.split(':').map(expand.number);
    return value.slice(from).slice(0, length);
  }
  const isReplaced = operator.startsWith('/');
  const [, raw = rest, rawReplacement = ''] = (isReplaced && /^((?:\\.|[^/\\])*)\/(.*)$/s.exec(rest)) || [];
  const pattern = expand.pattern(raw);
  const replacement = expand.text(rawReplacement);
  if (/[#%]/.test(operator)) {
    const isEnd = operator.endsWith('%');
    const length = matchingLengths(turn, pattern, value, isEnd).at(operator.length === 1 ? 0 : -1);
    if (length === undefined) return value;
    return isEnd ? value.slice(0, value.length - length) + replacement : replacement + value.slice(length);
  }
  let result = '';
  for (let at = 0; at < value.length;) {
    const length = matchingLengths(turn, pattern, value.slice(at)).at(-1) ?? 0;
    result += length === 0 ? value.charAt(at) : replacement;
    at += length || 1;
    spend(turn, 0.1, 0);
    checkSize(result.length);
    if (length > 0 && operator === '/') return result + value.slice(at);
  }
  return result;
}
