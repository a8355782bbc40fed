/**
 * The string functions: CEL's own, cel-go's `ext.Strings` and Kubernetes's `library.Regex`. Indexes count code points.
 */

import { compileGoRegExp, type GoRegExp } from '../../custom-resources/schema/patterns.ts';

import { type CostTracker, EvaluationError } from '../evaluation-error.ts';
import { List, type Value } from '../value.ts';
import { formatText } from './format.ts';
import { costOfMatch, costPerCharacter, globalOverload, memberOverload, type Overload } from './overload.ts';

type Args = readonly Value[];

const codePointsOf = (text: string) => [...text];
const isPlain = (text: string) => /^[ -~]*$/.test(text);

function lengthOf([text]: Args): bigint {
  return BigInt(isPlain(text as string) ? (text as string).length : codePointsOf(text as string).length);
}

function toIndex(value: Value | undefined, most: number): number {
  const at = value as bigint;
  if (at < 0n || at > BigInt(most)) throw new EvaluationError(`index out of range: ${at}`);
  return Number(at);
}

function substring([text, from, to]: Args): string {
  const signs = codePointsOf(text as string);
  const start = toIndex(from, signs.length);
  const end = to === undefined ? signs.length : toIndex(to, signs.length);
  if (start > end) throw new EvaluationError(`invalid substring range. start: ${start}, end: ${end}`);
  return signs.slice(start, end).join('');
}

function charAt([text, at]: Args): string {
  const signs = codePointsOf(text as string);
  return signs[toIndex(at, signs.length)] ?? '';
}

/** Converts an index in UTF-16 units to one in code points. -1 stays -1. */
function codePointIndex(text: string, at: number): bigint {
  return at < 0 ? -1n : BigInt(codePointsOf(text.slice(0, at)).length);
}

function codeUnitIndex(text: string, signs: number): number {
  return codePointsOf(text).slice(0, signs).join('').length;
}

function indexOf([text, part, from]: Args): bigint {
  const string = text as string;
  const start = from === undefined ? 0 : toIndex(from, codePointsOf(string).length);
  if (part === '') return BigInt(start);
  return codePointIndex(string, string.indexOf(part as string, codeUnitIndex(string, start)));
}

function lastIndexOf([text, part, from]: Args): bigint {
  const string = text as string;
  const count = codePointsOf(string).length;
  const start = from === undefined ? count : toIndex(from, count);
  if (part === '') return BigInt(start);
  return codePointIndex(string, string.lastIndexOf(part as string, codeUnitIndex(string, start)));
}

/** Matches what Go counts as white space. A zero-width space does not count. */
const space = /[^\S\ufeff]|\u0085/;

function trim(text: string): string {
  let from = 0;
  let to = text.length;
  while (from < to && space.test(text.charAt(from))) from++;
  while (to > from && space.test(text.charAt(to - 1))) to--;
  return text.slice(from, to);
}

function replace(args: Args, costs: CostTracker): string {
  const [text, old, by, times = -1n] = args as [string, string, string, bigint?];
  // An empty text is found before and after each character.
  const matches = old === '' ? Number(lengthOf([text])) + 1 : text.split(old).length - 1;
  const count = times < 0n || times > matches ? matches : Number(times);
  costs.spend(count * by.length * 0.1);
  if (count === matches) {
    const asWritten = by.replaceAll('$', '$$$$');
    return old === '' ? text.replace(/(?:)/gu, asWritten) : text.replaceAll(old, asWritten);
  }
  const pieces = old === '' ? ['', ...codePointsOf(text), ''] : text.split(old);
  return [pieces.slice(0, count + 1).join(by), ...pieces.slice(count + 1)].join(old);
}

function split([text, sign, times]: Args): List {
  const most = times === undefined ? -1n : (times as bigint);
  if (most === 0n) return List.of([]);
  const pieces = sign === '' ? codePointsOf(text as string) : (text as string).split(sign as string);
  if (most < 0n || BigInt(pieces.length) <= most) return List.of(pieces);
  const kept = pieces.slice(0, Number(most) - 1);
  return List.of([...kept, pieces.slice(Number(most) - 1).join(sign as string)]);
}

function join([list, sign = '']: Args, costs: CostTracker): string {
  const items = (list as List).items();
  if (!items.every((item) => typeof item === 'string')) throw new EvaluationError('no such overload');
  costs.spend((items.length * (sign as string).length + items.reduce((sum, item) => sum + item.length, 0)) * 0.1);
  return items.join(sign as string);
}

const asciiCase = (text: string, change: (sign: string) => string) => text.replace(/[A-Za-z]+/g, change);

/** Compiles a regular expression and counts the cost of matching. @throws EvaluationError if the pattern is invalid. */
function compilePattern(pattern: Value | undefined, text: Value | undefined, costs: CostTracker): GoRegExp {
  const expression = compileGoRegExp(pattern as string);
  if (typeof expression === 'string') throw new EvaluationError(expression);
  // Counted repetitions make the compiled expression larger than the pattern suggests.
  costs.spend(((text as string).length * expression.size) / 4000);
  return expression;
}

function findAll([text, pattern, times]: Args, costs: CostTracker): List {
  const most = times === undefined || (times as bigint) < 0n ? Number.POSITIVE_INFINITY : Number(times);
  const expression = compilePattern(pattern, text, costs);
  const look = (signs: number) => costs.spend((signs * expression.size) / 4000);
  return List.of(expression.findAll(text as string, most, look));
}

const quotes: Readonly<Record<string, string>> = { '\u0007': '\\a', '\v': '\\v' };

function quote([text]: Args): string {
  return JSON.stringify(text as string).replace(/\\u0007|\\u000b/g, (sign) => quotes[JSON.parse(`"${sign}"`)] ?? sign);
}

/** The overloads of the string functions. */
export const stringFunctions: readonly Overload[] = [
  globalOverload('size', 'string', 'int', lengthOf),
  memberOverload('size', 'string', 'int', lengthOf),
  memberOverload(
    'contains',
    'string, string',
    'bool',
    ([text, part]) => (text as string).includes(part as string),
    costPerCharacter,
  ),
  memberOverload(
    'startsWith',
    'string, string',
    'bool',
    ([text, part]) => (text as string).startsWith(part as string),
    ([, s = 0]) => Math.ceil(s * 0.1),
  ),
  memberOverload(
    'endsWith',
    'string, string',
    'bool',
    ([text, part]) => (text as string).endsWith(part as string),
    ([, s = 0]) => Math.ceil(s * 0.1),
  ),
  ...[globalOverload, memberOverload].map((form) =>
    form(
      'matches',
      'string, string',
      'bool',
      ([t, pattern], meter) => compilePattern(pattern, t, meter).test(t as string),
      costOfMatch,
    ),
  ),
  memberOverload(
    'find',
    'string, string',
    'string',
    ([t, pattern], meter) => compilePattern(pattern, t, meter).find(t as string) ?? '',
    costOfMatch,
  ),
  memberOverload('findAll', 'string, string', 'list(string)', findAll, costOfMatch),
  memberOverload('findAll', 'string, string, int', 'list(string)', findAll, costOfMatch),
  memberOverload('charAt', 'string, int', 'string', charAt, costPerCharacter),
  memberOverload('indexOf', 'string, string', 'int', indexOf, costOfMatch),
  memberOverload('indexOf', 'string, string, int', 'int', indexOf, costOfMatch),
  memberOverload('lastIndexOf', 'string, string', 'int', lastIndexOf, costOfMatch),
  memberOverload('lastIndexOf', 'string, string, int', 'int', lastIndexOf, costOfMatch),
  memberOverload(
    'lowerAscii',
    'string',
    'string',
    ([text]) => asciiCase(text as string, (s) => s.toLowerCase()),
    costPerCharacter,
  ),
  memberOverload(
    'upperAscii',
    'string',
    'string',
    ([text]) => asciiCase(text as string, (s) => s.toUpperCase()),
    costPerCharacter,
  ),
  memberOverload('trim', 'string', 'string', ([text]) => trim(text as string), costPerCharacter),
  memberOverload('replace', 'string, string, string', 'string', replace, costPerCharacter),
  memberOverload('replace', 'string, string, string, int', 'string', replace, costPerCharacter),
  memberOverload('split', 'string, string', 'list(string)', split, costPerCharacter),
  memberOverload('split', 'string, string, int', 'list(string)', split, costPerCharacter),
  memberOverload('substring', 'string, int', 'string', substring, costPerCharacter),
  memberOverload('substring', 'string, int, int', 'string', substring, costPerCharacter),
  memberOverload('join', 'list(string)', 'string', join),
  memberOverload('join', 'list(string), string', 'string', join),
  memberOverload(
    'format',
    'string, list(dyn)',
    'string',
    ([text, args], meter) => formatText(text as string, args as List, meter),
    costPerCharacter,
  ),
  globalOverload('strings.quote', 'string', 'string', quote, costPerCharacter),
];
