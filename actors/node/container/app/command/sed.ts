/** The simulated `sed`: its scripts with `s`, `d`, `p` and `q`, on lines chosen by number or pattern. */

import {
  failWithMessage,
  inputOf,
  noteNotRun,
  readFile,
  type ShellProgram,
  writeFile,
  writeOutput,
} from './command-run.ts';
import { basicPattern, joinLines, linesOf } from './lines.ts';

type LineFilter = (line: string, number: number, isLast: boolean) => boolean;

/** One command of a script: the lines that it applies to, and what it does. */
interface SedCommand {
  readonly applies: LineFilter;
  readonly name: string;
  readonly replace?: (line: string) => string;
  /** For `s`: whether the changed line is printed once more. */
  readonly prints?: boolean;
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
  const commands = parseScript(options.scripts.join('\n'), options.isExtended);
  if (typeof commands === 'string') {
    noteNotRun(run, `sed '${options.scripts.join('; ')}'`, 'fails');
    failWithMessage(run, `sed: ${commands}`);
    return;
  }
  const { paths, isQuiet, isInPlace } = options;
  if (!isInPlace) {
    const text = inputOf(run, 'sed', paths);
    writeOutput(run, edit(text, commands, isQuiet));
    return;
  }
  for (const path of paths) {
    const text = readFile(run, path);
    if (text === undefined) failWithMessage(run, `sed: ${path}: No such file or directory`);
    else writeFile(run, path, edit(text, commands, isQuiet));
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

function edit(text: string, commands: readonly SedCommand[], isQuiet: boolean): string {
  const lines = linesOf(text);
  const output: string[] = [];
  for (const [i, original] of lines.entries()) {
    let line = original;
    let [isDeleted, isOver] = [false, false];
    for (const { applies, name, replace, prints } of commands) {
      if (!applies(line, i + 1, i === lines.length - 1)) continue;
      const before = line;
      if (replace !== undefined) line = replace(line);
      if (name === 'p' || (prints && line !== before)) output.push(line);
      isDeleted = name === 'd';
      isOver = name === 'q';
      if (isDeleted || isOver) break;
    }
    if (!isDeleted && !isQuiet) output.push(line);
    if (isOver) break;
  }
  return joinLines(output);
}

/** Parses a script, or returns the error. Its commands are separated by semicolons or new lines. */
function parseScript(script: string, isExtended: boolean): readonly SedCommand[] | string {
  const commands: SedCommand[] = [];
  let rest = script.replace(/^[\s;]+/, '');
  while (rest !== '') {
    const [, from, to, negated, name = ''] = commandStart.exec(rest) ?? [];
    if (!/^[sdpq]$/.test(name)) return `unsupported command ${(name || rest).slice(0, 1)}`;
    rest = rest.slice(commandStart.exec(rest)?.[0].length);
    const range = lineFilter(from, to, isExtended);
    const applies: LineFilter = negated === '!' ? (...line) => !range(...line) : range;
    if (name !== 's') commands.push({ applies, name });
    else {
      const substitution = parseSubstitution(rest, isExtended);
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

function lineFilter(from: string | undefined, to: string | undefined, isExtended: boolean): LineFilter {
  if (from === undefined) return () => true;
  const [first, last] = [addressFilter(from, isExtended), to === undefined ? undefined : addressFilter(to, isExtended)];
  if (last === undefined) return first;
  let isInside = false;
  return (...line) => {
    if (isInside) {
      isInside = !last(...line);
      return true;
    }
    if (!first(...line)) return false;
    // A last line that has already passed ends the range with its first line.
    isInside = !(/^\d+$/.test(to ?? '') && Number(to) <= line[1]);
    return true;
  };
}

function addressFilter(address: string, isExtended: boolean): LineFilter {
  if (address === '$') return (_line, _number, isLast) => isLast;
  if (!address.startsWith('/')) return (_line, number) => number === Number(address);
  const pattern = new RegExp(basicPattern(address.slice(1, -1), isExtended ? 'E' : ''));
  return (line) => pattern.test(line);
}

/** Parses what follows the `s`: pattern, replacement and flags between any delimiter. */
function parseSubstitution(
  text: string,
  isExtended: boolean,
): { command: Pick<SedCommand, 'replace' | 'prints'>; length: number } | undefined {
  const delimiter = text.slice(0, 1).replace(/[\^\]\\]/, '\\$&');
  const part = `((?:\\\\[\\s\\S]|[^\\\\${delimiter}])*)`;
  const parts = new RegExp(`^[${delimiter}]${part}[${delimiter}]${part}[${delimiter}]([gpiI\\d]*)`).exec(text);
  if (parts === null) return undefined;
  const [all, from = '', to = '', flags = ''] = parts;
  const unescaped = (value: string) => value.replaceAll(`\\${text.slice(0, 1)}`, text.slice(0, 1));
  const source = basicPattern(unescaped(from), isExtended ? 'E' : '');
  const pattern = new RegExp(source, `g${/i/i.test(flags) ? 'i' : ''}`);
  const nth = Number(/\d+/.exec(flags)?.[0] ?? 1);
  const isEach = flags.includes('g');
  const replace = (line: string) => {
    let count = 0;
    return line.replace(pattern, (...match) => {
      count += 1;
      return count === nth || (isEach && count > nth) ? expandReplacement(unescaped(to), match) : match[0];
    });
  };
  return { command: { replace, prints: flags.includes('p') }, length: all.length };
}

/** Puts the matched text in place of `&`, and its groups in place of `\1` to `\9`. */
function expandReplacement(text: string, match: readonly unknown[]): string {
  return text.replace(/\\([\s\S])|&/g, (all, escaped) => {
    if (all === '&') return `${match[0]}`;
    if (/\d/.test(escaped)) return typeof match[Number(escaped)] === 'string' ? `${match[Number(escaped)]}` : '';
    return escaped === 'n' ? '\n' : escaped === 't' ? '\t' : escaped;
  });
}
