/** The command lines of clients such as `curl` and `psql`, whose options have a letter and a long name. */

/** The operands, and the values of the options with one of these names. An option without a value has ''. */
export interface CommandLine {
  readonly operands: readonly string[];
  valuesOf(...names: string[]): string[];
  has(...names: string[]): boolean;
}

/** @param takesValue matches the letters and the long names of the options that take a value */
export function parseCommandLine(args: readonly string[], takesValue: RegExp): CommandLine {
  const options: [string, string][] = [];
  const operands: string[] = [];
  for (let at = 0; at < args.length; at++) {
    const arg = args[at] ?? '';
    const [, long, inline] = /^--([^=]+)(?:=(.*))?$/s.exec(arg) ?? [];
    if (long !== undefined) options.push([long, inline ?? (takesValue.test(long) ? (args[++at] ?? '') : '')]);
    else if (!arg.startsWith('-')) operands.push(arg);
    else {
      for (let i = 1; i < arg.length; i++) {
        const hasValue = takesValue.test(arg.charAt(i));
        options.push([arg.charAt(i), hasValue ? arg.slice(i + 1) || (args[++at] ?? '') : '']);
        if (hasValue) break;
      }
    }
  }
  const valuesOf = (...names: string[]) => options.flatMap(([name, value]) => (names.includes(name) ? value : []));
  return { operands, valuesOf, has: (...names) => valuesOf(...names).length > 0 };
}

/** Returns a time limit in ms from its seconds. Undefined if none is given, and Infinity for 0. */
export function timeLimitMs(seconds: string | undefined): number | undefined {
  if (!seconds || !(Number(seconds) >= 0)) return undefined;
  return Number(seconds) > 0 && Number(seconds) < 1e9 ? Number(seconds) * 1000 : Number.POSITIVE_INFINITY;
}
