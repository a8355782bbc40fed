/** Flags of commands: a verb lists its flags in a table, and gets their values with their types. */

import { parseDuration } from '../../flags.ts';
import { quoted } from '../field-errors.ts';
import { CommandError } from './kubectl-errors.ts';

/** A flag. `bare` is its value when it stands without one, as in `--dry-run`. */
export interface Flag<T> {
  readonly short?: string;
  readonly initial: T;
  readonly bare?: string;
  /** The type as Go names it in messages. */
  readonly type: 'bool' | 'string' | 'stringSlice' | 'stringArray' | 'int' | 'duration';
  /** The words that a user can complete. */
  readonly choices?: readonly string[];
  readonly isRequired?: boolean;
  /** Reads a value; `before` is the one so far. @throws Error with Go's message */
  readonly parse: (text: string, before: T) => T;
}

/** The flags of a verb by their long names. */
// biome-ignore lint/suspicious/noExplicitAny: a table has flags of all types.
export type FlagTable = Readonly<Record<string, Flag<any>>>;

/** The values of a table's flags. */
export type FlagValues<F extends FlagTable> = { readonly [K in keyof F]: F[K] extends Flag<infer T> ? T : never };

/** The arguments of a command line, split into flags and others. */
export interface ParsedArguments<F extends FlagTable> {
  readonly flags: FlagValues<F>;
  /** The names of the flags that were written. */
  readonly given: ReadonlySet<string>;
  readonly args: readonly string[];
  /** How many arguments stand before `--`; undefined without it. */
  readonly dashAt: number | undefined;
}

/** A call of a verb, as far as the kubectl of the page and that of pods have it in common. */
export interface KubectlCall<F extends FlagTable = FlagTable> {
  readonly flags: FlagValues<F>;
  readonly session: { readonly files: { read(path: string): string | undefined; paths(): string[] } };
}

type Extras = { readonly bare?: string; readonly choices?: readonly string[] };

/** A flag that is on or off. */
export function booleanFlag(short?: string, initial = false): Flag<boolean> {
  return { type: 'bool', initial, bare: 'true', parse: parseBoolean, ...(short && { short }) };
}

/** A flag with a text. */
export function textFlag(short?: string, initial = '', extras: Extras = {}): Flag<string> {
  return { type: 'string', initial, parse: (text) => text, ...(short && { short }), ...extras };
}

/** Makes a flag that has to be written. */
export function required<T>(flag: Flag<T>): Flag<T> {
  return { ...flag, isRequired: true };
}

/** A flag with several texts, separated by commas or given again. */
export function listFlag(short?: string): Flag<readonly string[]> {
  const parse = (text: string, before: readonly string[]) => [...before, ...splitByComma(text)];
  return { type: 'stringSlice', initial: [], parse, ...(short && { short }) };
}

/** A flag that can be given several times, each with one text. */
export function repeatedFlag(short?: string): Flag<readonly string[]> {
  const parse = (text: string, before: readonly string[]) => [...before, text];
  return { type: 'stringArray', initial: [], parse, ...(short && { short }) };
}

/** A flag with a whole number. */
export function numberFlag(initial = 0, short?: string): Flag<number> {
  return { type: 'int', initial, parse: parseInteger, ...(short && { short }) };
}

/** A flag with a duration, in ms. */
export function durationFlag(initialMs = 0): Flag<number> {
  return { type: 'duration', initial: initialMs, parse: parseTime };
}

/** Splits at commas, as Go's CSV reader does: quotes keep a comma. */
function splitByComma(text: string): string[] {
  if (text === '') return [];
  if (!text.includes('"')) return text.split(',');
  return [...text.matchAll(/(?:^|,)(?:"((?:[^"]|"")*)"|([^,]*))/g)].map(
    ([, inQuotes, plain]) => inQuotes?.replaceAll('""', '"') ?? plain ?? '',
  );
}

function parseBoolean(text: string): boolean {
  if (/^(1|t|true|TRUE|True|T)$/.test(text)) return true;
  if (/^(0|f|false|FALSE|False|F)$/.test(text)) return false;
  throw new Error(`strconv.ParseBool: parsing ${quoted(text)}: invalid syntax`);
}

function parseInteger(text: string): number {
  if (/^[-+]?(0|[1-9][0-9]*)$/.test(text)) return Number(text);
  throw new Error(`strconv.ParseInt: parsing ${quoted(text)}: invalid syntax`);
}

function parseTime(text: string): number {
  const ms = parseDuration(text);
  if (ms !== undefined) return ms;
  const isUnitMissing = /^[-+]?[0-9.]+$/.test(text);
  throw new Error(`time: ${isUnitMissing ? 'missing unit in' : 'invalid'} duration ${quoted(text)}`);
}

/** Parses the arguments of a command. @throws CommandError in the words of kubectl */
export function parseArguments<F extends FlagTable>(
  words: readonly string[],
  table: F,
  path: string,
): ParsedArguments<F> {
  const values = Object.fromEntries(Object.entries(table).map(([name, { initial }]) => [name, initial]));
  const given = new Set<string>();
  const args: string[] = [];
  const set: SetFlag = (name, text) => {
    const flag = table[name]!;
    try {
      values[name] = flag.parse(text, values[name]);
    } catch (error) {
      const named = flag.short === undefined ? `--${name}` : `-${flag.short}, --${name}`;
      throw usageError(`invalid argument ${quoted(text)} for ${quoted(named)} flag: ${(error as Error).message}`, path);
    }
    given.add(name);
  };
  let dashAt: number | undefined;
  for (let i = 0; i < words.length; i++) {
    const word = words[i]!;
    if (word === '--') {
      dashAt = args.length;
      args.push(...words.slice(i + 1));
      break;
    }
    if (word.startsWith('--')) i += readLong(word, words[i + 1], table, set, path);
    else if (word.startsWith('-') && word !== '-') i += readShort(word, words[i + 1], table, set, path);
    else args.push(word);
  }
  return { flags: values as FlagValues<F>, given, args, dashAt };
}

type SetFlag = (name: string, text: string) => void;

/** Reads `--name`, `--name=value` or `--name value`. Returns how many further words it took. */
function readLong(word: string, next: string | undefined, table: FlagTable, set: SetFlag, path: string): number {
  const [, name = '', value] = /^--([^=]*)(?:=([\s\S]*))?$/.exec(word) ?? [];
  if (name === '' || name.startsWith('-')) throw usageError(`bad flag syntax: ${word}`, path);
  const flag = Object.hasOwn(table, name) ? table[name] : undefined;
  if (flag === undefined) throw usageError(`unknown flag: --${name}`, path);
  if (value === undefined && flag.bare === undefined && next === undefined)
    throw usageError(`flag needs an argument: --${name}`, path);
  set(name, value ?? flag.bare ?? next!);
  return value === undefined && flag.bare === undefined ? 1 : 0;
}

/** Reads `-w`, `-owide`, `-o=wide`, `-o wide` or `-Aw`. Returns how many further words it took. */
function readShort(word: string, next: string | undefined, table: FlagTable, set: SetFlag, path: string): number {
  for (let i = 1; i < word.length; i++) {
    const letter = word[i]!;
    const [name, flag] = Object.entries(table).find(([, { short }]) => short === letter) ?? [];
    if (name === undefined || flag === undefined)
      throw usageError(`unknown shorthand flag: '${letter}' in -${word.slice(i)}`, path);
    const rest = word.slice(i + 1);
    if (rest.startsWith('=')) {
      set(name, rest.slice(1));
      return 0;
    }
    if (flag.bare !== undefined) {
      set(name, flag.bare);
      continue;
    }
    if (rest !== '') {
      set(name, rest);
      return 0;
    }
    if (next === undefined) throw usageError(`flag needs an argument: '${letter}' in -${word.slice(i)}`, path);
    set(name, next);
    return 1;
  }
  return 0;
}

/** Returns the error for a wrong command line. */
function usageError(message: string, path: string): CommandError {
  return new CommandError(`${message}\nSee '${path} --help' for usage.`);
}

/** Checks that the flags that have to be written are. @throws CommandError */
export function checkRequired(table: FlagTable, given: ReadonlySet<string>): void {
  const missing = Object.keys(table).filter((name) => table[name]!.isRequired && !given.has(name));
  if (missing.length === 0) return;
  const names = missing.sort().map((name) => JSON.stringify(name));
  throw new CommandError(`required flag(s) ${names.join(', ')} not set`);
}
