/** The conditions of `test`, `[` and `[[`. */

import { type ProcessTurn, type ShellProgram, setVariable } from './command-run.ts';
import { testFile } from './file-access.ts';
import { compilePattern, replaceMatches } from './regular-expressions.ts';
import { checkNesting } from './script-limits.ts';
import { failWithMessage, writeOutput } from './standard-streams.ts';
import { shellName } from './variables.ts';
import { matchesWildcards, unescapePattern } from './wildcards.ts';

interface Reader {
  readonly turn: ProcessTurn;
  readonly words: readonly string[];
  /** Whether it is `[[`, whose words are patterns. */
  readonly isDouble: boolean;
  at: number;
  /** The first error, in BusyBox's words. */
  error?: string;
}

/** The program `test` or `[`. */
export const test: ShellProgram = (run, args) => {
  const isBracket = run.call.argv[0]?.endsWith('[');
  if (isBracket && args.at(-1) !== ']') failWithMessage(run, `${shellName(run.proc)}: missing ]`, 2);
  else run.status = evaluateCondition(run, isBracket ? args.slice(0, -1) : args, false);
};

/** Returns the status of a condition: 0 for true, 1 for false, and 2 after an error. */
export function evaluateCondition(turn: ProcessTurn, words: readonly string[], isDouble = true): number {
  const reader: Reader = { turn, words, isDouble, at: 0 };
  const isTrue = words.length > 0 && readOr(reader, 0);
  if (reader.at < words.length) reader.error ??= `${words[reader.at]}: unknown operand`;
  if (reader.error === undefined) return isTrue ? 0 : 1;
  writeOutput(turn, `${shellName(turn.proc)}: ${reader.error}\n`, 'stderr');
  return 2;
}

function skipWord(reader: Reader, single: string, double = single): boolean {
  const isFound = reader.words[reader.at] === (reader.isDouble ? double : single);
  if (isFound) reader.at++;
  return isFound;
}

function readOr(reader: Reader, depth: number): boolean {
  let isAny = false;
  do {
    let isAll = true;
    do isAll = readPrimary(reader, depth + 1) && isAll;
    while (skipWord(reader, '-a', '&&'));
    isAny ||= isAll;
  } while (skipWord(reader, '-o', '||'));
  return isAny;
}

function readPrimary(reader: Reader, depth: number): boolean {
  checkNesting(depth);
  const [first, second, third] = reader.words.slice(reader.at, reader.at + 3);
  const textOf = (word: string) => (reader.isDouble ? unescapePattern(word) : word);
  if (first === undefined) reader.error ??= 'argument expected';
  else if (third !== undefined && /^(==?|!=|=~|<|>|-(eq|ne|[lg][te]))$/.test(second ?? '')) {
    reader.at += 3;
    return compare(reader, textOf(first), second ?? '', third);
  } else if (second !== undefined) {
    if (skipWord(reader, '!')) return !readPrimary(reader, depth + 1);
    if (skipWord(reader, '(')) return [readOr(reader, depth), skipWord(reader, ')')].every(Boolean);
    if (/^-[a-zA-Z]$/.test(first)) {
      reader.at += 2;
      return evaluateUnary(reader.turn, first, textOf(second));
    }
  }
  reader.at++;
  return first !== '';
}

function compare(reader: Reader, left: string, operator: string, right: string): boolean {
  const { turn, isDouble } = reader;
  if (operator === '=~') {
    const groups: string[] = [];
    const keep = (found: readonly string[]) => `${groups.push(...found)}`;
    replaceMatches(turn, compilePattern(turn, right, 'E'), left, keep, 1);
    for (const [i, group] of groups.entries()) setVariable(turn, `BASH_REMATCH[${i}]`, group ?? '');
    return groups.length > 0;
  }
  if (operator.endsWith('='))
    return (isDouble ? matchesWildcards(turn, right, left) : left === right) !== (operator === '!=');
  const other = isDouble ? unescapePattern(right) : right;
  if (!operator.startsWith('-')) return operator === '<' ? left < other : left > other;
  const [a = 0, b = 0] = [left, other].map((text) => {
    if (/^\s*[-+]?\d+\s*$/.test(text)) return Number(text);
    if (isDouble) return Number(turn.proc.variables.get(text) ?? 0);
    reader.error ??= text === '' ? 'out of range' : `${text}: bad number`;
    return 0;
  });
  return (a < b ? /ne|l/ : a > b ? /ne|g/ : /eq|[lg]e/).test(operator);
}

function evaluateUnary(turn: ProcessTurn, operator: string, operand: string): boolean {
  if (operator === '-z') return operand === '';
  if (operator === '-n') return operand !== '';
  if (operator === '-v') return turn.proc.variables.has(operand);
  if (operator === '-t') return turn.environment.hasTty === true;
  return testFile(turn, operator, operand);
}
