/** The settings of components, with the names and defaults of Kubernetes's flags. */

import { closestWord } from './spelling.ts';

/** A setting, with its default and the function that parses a value. */
export interface Flag<T> {
  readonly fallback: T;
  readonly usage: string;
  /** Parses a value; undefined if it is invalid. */
  readonly read: (given: unknown) => T | undefined;
  /** Describes valid values. */
  readonly form: string;
  /** Writes a value as on a command line; by default as any text. */
  readonly write?: (value: T) => string;
}

/** The settings of a component, by name. */
// biome-ignore lint/suspicious/noExplicitAny: each flag has a type of its own.
export type Flags = Readonly<Record<string, Flag<any>>>;

/** The values of settings. */
export type FlagValues<F extends Flags> = { readonly [Name in keyof F]: F[Name] extends Flag<infer T> ? T : never };

/** An invalid setting. The message says which, why, and what is valid. */
export class FlagError extends Error {
  override readonly name = 'FlagError';
}

/** Declares the settings of a component. */
export function defineFlags<F extends Flags>(flags: F): F {
  return flags;
}

const unitsMs: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  // Go takes the Greek letter too, which looks the same as the sign for micro.
  μs: 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};

/** Go's longest duration, about 292 years, in whole hours. */
export const longestDurationMs = 2_562_047 * 3_600_000;

/** Parses a duration in Go's format (`1m30s`, `500ms`, `0`) and returns ms; undefined if it is invalid. */
export function parseDuration(text: string): number | undefined {
  if (/^[-+]?0$/.test(text)) return 0;
  const parts = /^([-+]?)((?:(?:\d+(?:\.\d*)?|\.\d+)(?:ns|us|µs|μs|ms|s|m|h))+)$/.exec(text);
  if (parts === null) return undefined;
  let ms = 0;
  for (const [, count, unit = ''] of String(parts[2]).matchAll(/([\d.]+)([a-zµμ]+)/gy))
    ms += Number(count) * (unitsMs[unit] ?? 0);
  return parts[1] === '-' ? -ms : ms;
}

/** Formats a duration in Go's format, from hours to seconds: 90,000 ms is `1m30s`. */
export function formatDuration(ms: number): string {
  if (ms < 0) return `-${formatDuration(-ms)}`;
  if (ms === 0) return '0s';
  if (ms < 1) return `${ms * 1000}µs`;
  if (ms < 1000) return `${ms}ms`;
  const hours = Math.floor(ms / 3_600_000);
  const minutes = Math.floor(ms / 60_000) % 60;
  const seconds = `${Number(((ms % 60_000) / 1000).toFixed(6))}s`;
  return hours > 0 ? `${hours}h${minutes}m${seconds}` : minutes > 0 ? `${minutes}m${seconds}` : seconds;
}

/** Makes a setting for a duration, whose value is in ms. */
export function duration(fallback: string, usage: string): Flag<number> {
  const ms = parseDuration(fallback);
  if (ms === undefined) throw new FlagError(`"${fallback}" is not a duration`);
  const read = (value: unknown) => (typeof value === 'string' ? parseDuration(value) : value === 0 ? 0 : undefined);
  return {
    fallback: ms,
    usage,
    read,
    form: 'a number with a unit, such as 40s, 500ms or 1m30s',
    write: formatDuration,
  };
}

/** Makes a setting for the time between two runs of a periodic task. With less than a ms, a cluster would do nothing else. */
export function period(fallback: string, usage: string): Flag<number> {
  return atLeast(1, duration(fallback, usage));
}

/** Returns a setting for a number or a duration that refuses values below a minimum. */
export function atLeast(min: number, flag: Flag<number>): Flag<number> {
  const read = (setting: unknown) => {
    const value = flag.read(setting);
    return value !== undefined && value >= min ? value : undefined;
  };
  return { ...flag, read, form: `${flag.form}, at least ${(flag.write ?? String)(min)}` };
}

/** Makes a setting for a number. */
export function number(fallback: number, usage: string): Flag<number> {
  const read = (setting: unknown) => {
    const value = typeof setting === 'string' && setting.trim() !== '' ? Number(setting) : setting;
    return typeof value === 'number' && Number.isFinite(value) ? value : undefined;
  };
  return { fallback, usage, read, form: 'a number' };
}

/** Makes a setting for a whole number in a range. */
export function integer(fallback: number, [min, max]: readonly [number, number], usage: string): Flag<number> {
  const { read } = number(fallback, usage);
  const readInRange = (setting: unknown) => {
    const value = read(setting);
    return value !== undefined && Number.isInteger(value) && value >= min && value <= max ? value : undefined;
  };
  return { fallback, usage, read: readInRange, form: `a whole number from ${min} to ${max}` };
}

/** Makes a setting for a boolean. */
export function bool(fallback: boolean, usage: string): Flag<boolean> {
  const read = (value: unknown) =>
    value === true || value === 'true' ? true : value === false || value === 'false' ? false : undefined;
  return { fallback, usage, read, form: 'true or false' };
}

/** Makes a setting for any text. */
export function text(fallback: string, usage: string): Flag<string> {
  const read = (value: unknown) =>
    typeof value === 'string' ? value : typeof value === 'number' ? String(value) : undefined;
  return { fallback, usage, read, form: 'a text' };
}

/** Makes a setting with a fixed set of values. */
export function choice<const Word extends string>(
  choices: readonly Word[],
  fallback: NoInfer<Word>,
  usage: string,
): Flag<Word> {
  return {
    fallback,
    usage,
    read: (value) => choices.find((word) => word === value),
    form: `one of ${choices.join(', ')}`,
  };
}

/** Makes a setting for a list of texts, given as a list or separated by commas. */
export function list(fallback: readonly string[], usage: string): Flag<readonly string[]> {
  const read = (value: unknown) => {
    if (typeof value === 'string') return value === '' ? [] : value.split(',');
    return Array.isArray(value) && value.every((word) => typeof word === 'string') ? (value as string[]) : undefined;
  };
  return { fallback, usage, read, form: 'a list such as a,b' };
}

/** Makes a setting that maps names to texts, given as a map or as `cpu=100m,memory=1Gi`. */
export function map(fallback: Readonly<Record<string, string>>, usage: string): Flag<Readonly<Record<string, string>>> {
  return { fallback, usage, read: readMap, form: 'pairs such as cpu=100m,memory=1Gi' };
}

function readMap(setting: unknown): Record<string, string> | undefined {
  if (typeof setting === 'string') {
    const pairs = setting === '' ? [] : setting.split(',').map((pair) => /^([^=<]+)[=<](.*)$/.exec(pair)?.slice(1));
    return pairs.some((pair) => pair === undefined) ? undefined : Object.fromEntries(pairs as [string, string][]);
  }
  if (typeof setting !== 'object' || setting === null || Array.isArray(setting)) return undefined;
  const pairs = Object.entries(setting).map(([name, value]) => [
    name,
    typeof value === 'number' ? String(value) : value,
  ]);
  return pairs.every(([, value]) => typeof value === 'string') ? Object.fromEntries(pairs) : undefined;
}

/** Returns the default values of settings. */
export function defaultsOf<F extends Flags>(flags: F): FlagValues<F> {
  return Object.fromEntries(Object.entries(flags).map(([name, flag]) => [name, flag.fallback])) as FlagValues<F>;
}

/**
 * Parses the settings of a user. Those that are absent have their defaults.
 *
 * @throws FlagError naming the flag and what to write instead.
 */
export function parseFlags<F extends Flags>(flags: F, settings: Readonly<Record<string, unknown>> = {}): FlagValues<F> {
  const values: Record<string, unknown> = { ...defaultsOf(flags) };
  for (const [name, value] of Object.entries(settings)) {
    const flag = Object.hasOwn(flags, name) ? flags[name] : undefined;
    if (flag === undefined) throw new FlagError(unknownFlag(name, Object.keys(flags)));
    const read = flag.read(value);
    if (read === undefined)
      throw new FlagError(`invalid value ${JSON.stringify(value)} for --${name}: write ${flag.form}`);
    values[name] = read;
  }
  return values as FlagValues<F>;
}

/** Returns all settings as texts, as they would be on a command line. @throws FlagError */
export function flagTexts(flags: Flags, settings?: Readonly<Record<string, unknown>>): Record<string, string> {
  const values: Readonly<Record<string, unknown>> = parseFlags(flags, settings);
  return Object.fromEntries(Object.entries(flags).map(([name, { write = String }]) => [name, write(values[name])]));
}

function unknownFlag(name: string, knownNames: readonly string[]): string {
  const closest = closestWord(name, knownNames);
  const hint =
    closest === undefined
      ? `the flags are ${knownNames.map((one) => `--${one}`).join(', ')}`
      : `did you mean --${closest}?`;
  return `unknown flag: --${name}; ${hint}`;
}
