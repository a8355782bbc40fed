/** The flags of a Go program, read as cobra and pflag read them. */

import { parseDuration } from '../../../protocol/flags.ts';
import type { Process } from '../../programs/program.ts';

/** The default of a flag that takes a duration, such as `1m30s`. Its value is in ms. */
export interface DurationFlag {
  readonly ms: number;
}

type FlagDefault = boolean | number | string | readonly string[] | DurationFlag;
type ValueOf<Default> = Default extends boolean
  ? boolean
  : Default extends number | DurationFlag
    ? number
    : Default extends string
      ? string
      : string[];

/** The values of the flags, and the other arguments. */
export type GoFlags<Defaults> = { [Name in keyof Defaults]: ValueOf<Defaults[Name]> } & { operands: string[] };

/** Returns the default of a flag that takes a duration. */
export function duration(ms: number): DurationFlag {
  return { ms };
}

/** Every Kubernetes program takes these. */
const loggingFlags = { v: 0, vmodule: '', 'log-flush-frequency': duration(5000) };

const normalized = (name: string) => name.replaceAll('_', '-');

/**
 * Returns the flags in a program's arguments. The type of a flag is that of its default, and a list collects all its
 * values. After a mistake it prints the error, exits with 1, and returns undefined.
 *
 * @param shorthands the long names of flags by their letters
 */
export function readFlags<Defaults extends Readonly<Record<string, FlagDefault>>>(
  process: Pick<Process, 'args' | 'log' | 'exit'>,
  defaults: Defaults,
  shorthands: Readonly<Record<string, keyof Defaults & string>> = {},
): GoFlags<Defaults> | undefined {
  const known = new Map(Object.entries({ ...loggingFlags, ...defaults }).map((flag) => [normalized(flag[0]), flag]));
  const operands: string[] = [];
  const given: Record<string, unknown> = {};
  const fail = (message: string) => {
    process.log(`Error: ${message}`, 'stderr');
    process.exit(1);
    return undefined;
  };
  const args = [...process.args];
  for (let arg = args.shift(); arg !== undefined; arg = args.shift()) {
    if (arg === '--') operands.push(...args.splice(0));
    else if (!/^-./.test(arg)) operands.push(arg);
    else {
      const isLong = arg.startsWith('--');
      const [, word = '', inline] = (isLong ? /^--([^=]*)(?:=(.*))?$/s : /^-(.)=?(.+)?$/s).exec(arg) ?? [];
      const [name, fallback] = known.get(normalized(isLong ? word : (shorthands[word] ?? word))) ?? [];
      if (name === undefined)
        return fail(isLong ? `unknown flag: --${word}` : `unknown shorthand flag: '${word}' in ${arg}`);
      const text = inline ?? (typeof fallback === 'boolean' ? 'true' : args.shift());
      if (text === undefined) return fail(`flag needs an argument: ${arg}`);
      given[name] = Array.isArray(fallback) ? [...((given[name] ?? []) as string[]), text] : parseValue(text, fallback);
      if (given[name] === undefined) return fail(`invalid argument "${text}" for "--${word}" flag`);
    }
  }
  const values = Object.entries(defaults).map(([name, value]) => [
    name,
    given[name] ?? (value as DurationFlag).ms ?? value,
  ]);
  return { ...Object.fromEntries(values), operands };
}

function parseValue(text: string, fallback: FlagDefault | undefined): unknown {
  if (typeof fallback === 'string') return text;
  if (typeof fallback === 'boolean')
    return /^(1|t|true)$/i.test(text) || (/^(0|f|false)$/i.test(text) ? false : undefined);
  if (typeof fallback !== 'number') return parseDuration(text);
  return text.trim() === '' || Number.isNaN(Number(text)) ? undefined : Number(text);
}
