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

/** Checks the options among the words, and returns the words with each option under its present name. @throws UsageError */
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

/** Returns the words with each path that the command reads replaced by what `find` returns for it. */
export function mapInputs(definitions: Arguments, words: readonly string[], find: (path: string) => string): string[] {
  const positionals = Object.values(definitions).filter(({ type }) => type === 'positional');
  const found = (argument: Argument | undefined, value: string) => (argument?.isInput ? find(value) : value);
  let awaitingValue: Argument | undefined;
  return words.map((word) => {
    const option = awaitingValue;
    awaitingValue = undefined;
    if (option !== undefined) return found(option, word);
    if (!word.startsWith('-') || word === '-')
      return found(positionals[0]?.isList ? positionals[0] : positionals.shift(), word);
    const [typed = '', value] = word.split(/=(.*)/s);
    const [, named] =
      Object.entries(definitions).find((one) => one[1].type === 'string' && spellingsOf(...one).includes(typed)) ?? [];
    if (value !== undefined) return `${typed}=${found(named, value)}`;
    awaitingValue = named;
    return word;
  });
}

function spellingsOf(name: string, option: Argument): string[] {
  return [`--${name}`, `--${option.formerly ?? name}`, ...('alias' in option ? [`-${option.alias}`] : [])];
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
