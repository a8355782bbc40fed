/** Checks the options and values of a command line, and says what is wrong with them. */

import type { Argument, Arguments } from './cli-command.ts';

/** Thrown for a command line that cannot be understood; has a message and a fix. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  readonly code = 'bad-usage';
  readonly fix: string;

  constructor(problem: string, fix: string) {
    super(`${problem}\n    fix: ${fix}`);
    this.fix = fix;
  }
}

/** Thrown for an option that a command does not have. */
export class UnknownOptionError extends UsageError {
  readonly typed: string;

  constructor(command: string, typed: string) {
    super(`troupe ${command} has no option "${typed}"`, `see troupe ${command} --help`);
    this.typed = typed;
  }
}

/** Checks the options among the words, and returns the words with each option under its long name. @throws UsageError */
export function checkArguments(command: string, definitions: Arguments, words: readonly string[]): string[] {
  const options = Object.entries(definitions).filter(([, { type }]) => type !== 'positional');
  const present = [...words];
  for (let i = 0; i < words.length && words[i] !== '--'; i++) {
    const word = words[i] as string;
    if (!word.startsWith('-') || word === '-') continue;
    const [typed = '', value] = word.split(/=(.*)/s);
    const [name, option] = options.find((one) => spellingsOf(...one).includes(typed)) ?? [];
    if (option === undefined) throw new UnknownOptionError(command, word);
    present[i] = value === undefined ? `--${name}` : `--${name}=${value}`;
    if (option.type !== 'string' || value !== undefined) continue;
    i += 1;
    if (i === words.length)
      throw new UsageError(`${typed} needs a value`, `write ${typed} ${option.valueHint ?? 'VALUE'}`);
  }
  return present;
}

/** A value on a command line, and the argument that it is for. */
export interface GivenValue {
  readonly name: string;
  readonly argument: Argument;
  readonly value: string;
  /** The index of the word that ends with it. */
  readonly at: number;
}

/** Returns all values among the words, also those of repeated options. */
export function givenValues(definitions: Arguments, words: readonly string[]): GivenValue[] {
  const all = Object.entries(definitions);
  const positionals = all.filter(([, { type }]) => type === 'positional');
  const values: GivenValue[] = [];
  for (let at = 0; at < words.length; at++) {
    const word = words[at] as string;
    const isOption = word.startsWith('-') && word !== '-';
    const [typed = '', joined] = word.split(/=(.*)/s);
    const nextPositional = () => (positionals[0]?.[1].isList ? positionals[0] : positionals.shift());
    const named = () => all.find((one) => one[1].type === 'string' && spellingsOf(...one).includes(typed));
    const [name, argument] = (isOption ? named() : nextPositional()) ?? [];
    if (name === undefined || argument === undefined) continue;
    if (isOption && joined === undefined) at += 1;
    const value = isOption ? (joined ?? words[at]) : word;
    if (value !== undefined) values.push({ name, argument, value, at });
  }
  return values;
}

/** Returns the words with each path that the command reads replaced by what `find` returns for it. */
export function mapInputs(definitions: Arguments, words: readonly string[], find: (path: string) => string): string[] {
  const mapped = [...words];
  for (const { argument, value, at } of givenValues(definitions, words)) {
    const word = words[at] as string;
    if (argument.isInput) mapped[at] = word.slice(0, word.length - value.length) + find(value);
  }
  return mapped;
}

function spellingsOf(name: string, option: Argument): string[] {
  return [`--${name}`, ...('alias' in option ? [`-${option.alias}`] : [])];
}

/** Returns the error for a value of the wrong form: `--nodes must be a whole number, not "five"`. */
export function badValue(option: string, expected: string, text: string, fix: string): UsageError {
  return new UsageError(`--${option} must be ${expected}, not "${text}"`, fix);
}

/** Returns the error for two options of which only one can be given. */
export function conflictOf(first: string, second: string): UsageError {
  return new UsageError(`--${first} cannot be used with --${second}`, 'omit one of them');
}

/** Refuses more positional arguments than a command takes. @throws UsageError */
export function refuseExtra(positionals: readonly string[], count: number): void {
  const extra = positionals[count];
  if (extra !== undefined) throw new UsageError(`unexpected argument "${extra}"`, 'omit it');
}

/** Returns whether `--no-<name>` was given. citty then sets `name` to false, though the option is `no-<name>`. */
export function isTurnedOff(args: object, name: string): boolean {
  return (args as Record<string, unknown>)[name] === false;
}

/** Parses a whole number of at least `min`. @throws UsageError */
export function parseWholeNumber(option: string, text: string | undefined, min: number): number | undefined {
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text) && Number(text) >= min && Number.isSafeInteger(Number(text))) return Number(text);
  const expected = min === 0 ? 'a whole number' : `a whole number of at least ${min}`;
  throw badValue(option, expected, text, `write, for example, --${option} ${Math.max(min, 3)}`);
}
