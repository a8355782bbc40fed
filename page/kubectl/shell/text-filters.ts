/** The programs after a pipe that people type by habit: `grep`, `head`, `tail`, `wc -l`, `sort`. */

import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';

/** A program that reads lines. What it returns goes on, each text with its line breaks. */
export interface TextFilter {
  /** Takes a line without its break. */
  line(text: string): string;
  /** Called after the last line. Returns the rest of the output, and the exit code. */
  end(): { readonly text: string; readonly exitCode: number };
  /** Whether it needs no more lines. */
  readonly isDone?: boolean;
}

const filters: Readonly<Record<string, (args: readonly string[]) => TextFilter>> = {
  grep,
  head,
  tail,
  wc,
  sort,
};

/** The names of all programs that can follow a pipe. */
export const filterNames = Object.keys(filters);

/** Makes the filter for a program. @throws CommandError for an unknown one, or for unknown options */
export function makeFilter([name = '', ...args]: readonly string[]): TextFilter {
  const make = Object.hasOwn(filters, name) ? filters[name] : undefined;
  if (make !== undefined) return make(args);
  const known = `after a pipe this terminal knows ${filterNames.join(', ')} and kubectl`;
  throw new CommandError(`${name}: command not found: ${known}`, 127);
}

const success = { text: '', exitCode: 0 };

/** Splits options such as `-iv` and `-n5` from the other arguments. */
function splitOptions(program: string, args: readonly string[], known: string): { letters: string; rest: string[] } {
  const rest = args.filter((arg) => !/^-[a-zA-Z]/.test(arg));
  const letters = args
    .filter((arg) => /^-[a-zA-Z]/.test(arg))
    .join('')
    .replaceAll('-', '');
  const unknown = [...letters].find((letter) => !known.includes(letter));
  if (unknown !== undefined)
    throw new CommandError(
      `${program}: -${unknown} is not known here; it knows ${[...known].map((one) => `-${one}`).join(' ')}`,
      2,
    );
  return { letters, rest };
}

function grep(args: readonly string[]): TextFilter {
  const { letters, rest } = splitOptions('grep', args, 'ivEFwcxq');
  const [pattern, ...files] = rest;
  if (pattern === undefined) throw new CommandError('usage: grep [-ivEFwcxq] PATTERN', 2);
  if (files.length > 0) throw new CommandError('grep: it reads only what comes through the pipe here', 2);
  const has = (letter: string) => letters.includes(letter);
  const expression = grepPattern(pattern, {
    isFixed: has('F'),
    isExtended: has('E'),
    isWord: has('w'),
    isLine: has('x'),
  });
  const matcher = compilePattern(expression, has('i') ? 'iu' : 'u');
  let count = 0;
  return {
    line(text) {
      if (matcher.test(text) === has('v')) return '';
      count++;
      return has('c') || has('q') ? '' : `${text}\n`;
    },
    end: () => ({ text: has('c') ? `${count}\n` : '', exitCode: count > 0 ? 0 : 1 }),
  };
}

function compilePattern(source: string, flags: string): RegExp {
  try {
    return new RegExp(source, flags);
  } catch {
    throw new CommandError(`grep: ${source} is not a valid pattern`, 2);
  }
}

interface PatternForm {
  readonly isFixed: boolean;
  readonly isExtended: boolean;
  readonly isWord: boolean;
  readonly isLine: boolean;
}

/** Turns a pattern of grep into one of JavaScript. In a basic one, `\|` and `\+` are operators and `|` and `+` are not. */
function grepPattern(pattern: string, { isFixed, isExtended, isWord, isLine }: PatternForm): string {
  const source = isFixed
    ? RegExp.escape(pattern)
    : isExtended
      ? pattern
      : pattern.replaceAll(/\\?[|+?(){}]/g, (found) => (found.length === 2 ? found.slice(1) : `\\${found}`));
  const whole = isWord ? `(?<!\\w)(?:${source})(?!\\w)` : source;
  return isLine ? `^(?:${whole})$` : whole;
}

/** Reads `-5`, `-n 5`, `-n5` or `--lines=5`; 10 by default. */
function lineCount(program: string, args: readonly string[]): number {
  const [, count] = /^(?:-n? ?|--lines=)(\d+)$/.exec(args.join(' ')) ?? [];
  if (count === undefined && args.length > 0) throw new CommandError(`usage: ${program} [-n COUNT]`, 2);
  return Number(count ?? 10);
}

function head(args: readonly string[]): TextFilter {
  let left = lineCount('head', args);
  return {
    line: (text) => (left-- > 0 ? `${text}\n` : ''),
    end: () => success,
    get isDone() {
      return left <= 0;
    },
  };
}

function tail(args: readonly string[]): TextFilter {
  const [from] = args.join(' ').match(/(?<=^-n ?\+)\d+$/) ?? [];
  if (from !== undefined) {
    let next = 1;
    return { line: (text) => (next++ >= Number(from) ? `${text}\n` : ''), end: () => success };
  }
  const count = lineCount('tail', args);
  const last: string[] = [];
  return {
    line(text) {
      last.push(`${text}\n`);
      if (last.length > count) last.shift();
      return '';
    },
    end: () => ({ text: last.join(''), exitCode: 0 }),
  };
}

function wc(args: readonly string[]): TextFilter {
  if (args.join() !== '-l') throw new CommandError('usage: wc -l', 2);
  let count = 0;
  return {
    line() {
      count++;
      return '';
    },
    end: () => ({ text: `${count}\n`, exitCode: 0 }),
  };
}

function sort(args: readonly string[]): TextFilter {
  const { letters } = splitOptions('sort', args, 'rnu');
  const lines: string[] = [];
  const compare = (a: string, b: string) =>
    (letters.includes('n') ? Number.parseFloat(a) - Number.parseFloat(b) : 0) || (a < b ? -1 : a > b ? 1 : 0);
  return {
    line(text) {
      lines.push(text);
      return '';
    },
    end() {
      const sorted = (letters.includes('u') ? [...new Set(lines)] : lines).sort(compare);
      if (letters.includes('r')) sorted.reverse();
      return { text: sorted.map((line) => `${line}\n`).join(''), exitCode: 0 };
    },
  };
}
