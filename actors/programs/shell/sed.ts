/** The simulated `sed`: its scripts with `s`, `d`, `p` and `q`, on lines chosen by number or pattern. */

import { type CommandRun, memoOf, noteNotRun, type ShellProgram, spend } from './command-run.ts';
import { noSuchFile, replaceFile } from './file-access.ts';
import { compilePattern, isMatch, replaceMatches } from './regular-expressions.ts';
import { checkSize } from './script-limits.ts';
import { failWithMessage, readLines, readWholeFile, splitLines, writeOutput } from './standard-streams.ts';

type LineFilter = (line: string, number: number, isLast: boolean) => boolean;

/** One command of a script: the lines that it applies to, and what it does. */
interface SedCommand {
  readonly applies: LineFilter;
  readonly name: string;
  readonly replace?: (line: string) => string;
  /** For `s`: whether the changed line is printed once more. */
  readonly prints?: boolean;
}

/** What `sed` keeps between two pieces of its input. */
interface SedMemo {
  /** The number of the last line, and a line that waits until it is known whether it is the last of all. */
  number: number;
  waiting: string[];
  /** The indexes of the commands whose range of lines has begun. */
  readonly ranges: Set<number>;
}

/** What the commands of a script are made for. */
interface SedContext {
  readonly run: CommandRun;
  readonly memo: SedMemo;
  /** The flags of its patterns. */
  readonly flags: string;
}

interface SedOptions {
  readonly scripts: readonly string[];
  readonly paths: readonly string[];
  readonly isQuiet: boolean;
  readonly isExtended: boolean;
  readonly isInPlace: boolean;
}

/** Edits lines. Every `-e` adds to the script, and `-i` writes the files instead of printing them. */
export const sed: ShellProgram = (run, args) => {
  const options = parseOptions(args);
  const memo = memoOf(run, (): SedMemo => ({ number: 0, waiting: [], ranges: new Set() }));
  const context: SedContext = { run, memo, flags: options.isExtended ? 'E' : '' };
  const script = options.scripts.join('\n');
  const commands = parseScript(script, context);
  if (typeof commands === 'string') {
    noteNotRun(run, `sed '${options.scripts.join('; ')}'`, 'fails');
    failWithMessage(run, `sed: ${commands}`);
    return;
  }
  const { paths, isQuiet, isInPlace } = options;
  if (!isInPlace) {
    const lines = memo.waiting.concat(readLines(run, paths));
    memo.waiting = run.isUnfinished && /(^|[\s;,])\$/.test(script) ? lines.splice(-1) : [];
    writeOutput(run, edit(context, lines, commands, isQuiet));
    return;
  }
  for (const path of paths) {
    const text = readWholeFile(run, path);
    memo.number = 0;
    if (text === undefined) failWithMessage(run, noSuchFile(run, 'sed', path));
    else replaceFile(run, path, edit(context, splitLines(run, text), commands, isQuiet));
  }
};

function parseOptions(args: readonly string[]): SedOptions {
  const scripts: string[] = [];
  const others: string[] = [];
  let letters = '';
  for (let i = 0; i < args.length; i++) {
    const arg = args[i] ?? '';
    const script = /^(?:-([nrEsz]*)e|--expression=)(.*)$/s.exec(arg);
    if (script !== null) {
      letters += script[1] ?? '';
      scripts.push(script[2] || (args[++i] ?? ''));
    } else if (/^-[^-]/.test(arg)) letters += arg.slice(1).replace(/i.*/s, 'i');
    else if (arg.startsWith('--')) letters += { '--quiet': 'n', '--regexp-extended': 'E' }[arg] ?? arg.slice(2, 3);
    else others.push(arg);
  }
  if (scripts.length === 0) scripts.push(others.shift() ?? '');
  return {
    scripts,
    paths: others,
    isQuiet: letters.includes('n'),
    isExtended: /[rE]/.test(letters),
    isInPlace: letters.includes('i'),
  };
}

function edit({ run, memo }: SedContext, lines: string[], commands: readonly SedCommand[], isQuiet: boolean): string {
  let output = '';
  const print = (line: string) => {
    output += `${line}\n`;
    checkSize(output.length);
  };
  for (const [i, original] of lines.entries()) {
    spend(run, commands.length / 10);
    memo.number++;
    let line = original;
    let isDeleted = false;
    let isOver = false;
    for (const { applies, name, replace, prints } of commands) {
      if (!applies(line, memo.number, !run.isUnfinished && i === lines.length - 1)) continue;
      const before = line;
      if (replace !== undefined) line = replace(line);
      if (name === 'p' || (prints && line !== before)) print(line);
      isDeleted = name === 'd';
      isOver = name === 'q';
      if (isDeleted || isOver) break;
    }
    if (!isDeleted && !isQuiet) print(line);
    if (!isOver) continue;
    run.isUnfinished = false;
    break;
  }
  return output;
}

/** Parses a script, or returns the error. Its commands are separated by semicolons or new lines. */
function parseScript(script: string, context: SedContext): readonly SedCommand[] | string {
  spend(context.run, script.length / 2, 0);
  const commands: SedCommand[] = [];
  let rest = script.replace(/^[\s;]+/, '');
  while (rest !== '') {
    const [, from, to, negated, name = ''] = commandStart.exec(rest) ?? [];
    if (!/^[sdpq]$/.test(name)) return `unsupported command ${(name || rest).slice(0, 1)}`;
    rest = rest.slice(commandStart.exec(rest)?.[0].length);
    const range = lineFilter(from, to, context, commands.length);
    const applies: LineFilter = negated === '!' ? (...line) => !range(...line) : range;
    if (name !== 's') commands.push({ applies, name });
    else {
      const substitution = parseSubstitution(rest, context);
      if (substitution === undefined) return 'unmatched /';
      commands.push({ applies, name, ...substitution.command });
      rest = rest.slice(substitution.length);
    }
    if (!/^\s*(?:[;\n}]|$)/.test(rest)) return 'extra characters after command';
    rest = rest.replace(/^[\s;]+/, '');
  }
  return commands;
}

/** An optional address or range of two, `!` for all other lines, and the name of the command. */
const commandStart = /^(?:(\d+|\$|\/(?:\\.|[^\\/])*\/)(?:,(\d+|\$|\/(?:\\.|[^\\/])*\/))?)?\s*(?:(!)\s*)?(\S)/;

function lineFilter(from: string | undefined, to: string | undefined, context: SedContext, index: number): LineFilter {
  if (from === undefined) return () => true;
  const first = addressFilter(from, context);
  const last = to === undefined ? undefined : addressFilter(to, context);
  if (last === undefined) return first;
  const { ranges } = context.memo;
  return (...line) => {
    if (ranges.has(index)) {
      if (last(...line)) ranges.delete(index);
      return true;
    }
    if (!first(...line)) return false;
    // A last line that has already passed ends the range with its first line.
    if (!(/^\d+$/.test(to ?? '') && Number(to) <= line[1])) ranges.add(index);
    return true;
  };
}

function addressFilter(address: string, { run, flags }: SedContext): LineFilter {
  if (address === '$') return (_line, _number, isLast) => isLast;
  if (!address.startsWith('/')) return (_line, number) => number === Number(address);
  const pattern = compilePattern(run, address.slice(1, -1), flags);
  return (line) => isMatch(run, pattern, line);
}

/** Parses what follows the `s`: pattern, replacement and flags between any delimiter. */
function parseSubstitution(
  text: string,
  context: SedContext,
): { command: Pick<SedCommand, 'replace' | 'prints'>; length: number } | undefined {
  const delimiter = text.slice(0, 1).replace(/[\^\]\\]/, '\\$&');
  const part = `((?:\\\\[\\s\\S]|[^\\\\${delimiter}])*)`;
  const parts = new RegExp(`^[${delimiter}]${part}[${delimiter}]${part}[${delimiter}]([gpiI\\d]*)`).exec(text);
  if (parts === null) return undefined;
  const [all, from = '', to = '', flags = ''] = parts;
  const unescaped = (value: string) => value.replaceAll(`\\${text.slice(0, 1)}`, text.slice(0, 1));
  const { run } = context;
  const pattern = compilePattern(run, unescaped(from), context.flags + flags.toLowerCase());
  const replacement = unescaped(to);
  const nth = Number(/\d+/.exec(flags)?.[0] ?? 1);
  const isEach = flags.includes('g');
  const replace = (line: string) => {
    let count = 0;
    const replaceMatch = (groups: readonly string[]) =>
      ++count >= nth ? expandReplacement(run, replacement, groups) : (groups[0] ?? '');
    return replaceMatches(run, pattern, line, replaceMatch, isEach ? Number.POSITIVE_INFINITY : nth);
  };
  return { command: { replace, prints: flags.includes('p') }, length: all.length };
}

/** Puts the matched text in place of `&`, and its groups in place of `\1` to `\9`. */
function expandReplacement(run: CommandRun, text: string, groups: readonly string[]): string {
  spend(run, text.length / 50);
  let bytes = 0;
  return text.replace(/\\([\s\S])|&/g, (all, escaped) => {
    if (all !== '&' && !/\d/.test(escaped)) return escaped === 'n' ? '\n' : escaped === 't' ? '\t' : escaped;
    const group = groups[all === '&' ? 0 : Number(escaped)] ?? '';
    bytes += group.length;
    checkSize(bytes);
    return group;
  });
}
