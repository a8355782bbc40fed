/** The arguments of a shell. */

/** What a shell runs: a script in its arguments, a file, or neither, and then its input. */
export interface ShellArguments {
  readonly script?: string | undefined;
  readonly file?: string | undefined;
  /** The values of `$1`, `$2` and so on. */
  readonly parameters: readonly string[];
  /** The value of `$0`, and the arguments that are options. */
  readonly name?: string | undefined;
  readonly options: readonly string[];
}

/** Parses arguments such as `-euo pipefail -c 'echo $1' name one`, `run.sh one` and `-s one`. */
export function parseShellArguments(args: readonly string[]): ShellArguments {
  let letters = '';
  let at = 0;
  for (; /^[-+]./.test(args[at] ?? ''); at++) {
    const arg = args[at] ?? '';
    if (arg === '--') {
      at++;
      break;
    }
    if (arg.startsWith('--')) continue;
    letters += arg.slice(1);
    if (arg.endsWith('o')) at++;
  }
  const [first, ...others] = args.slice(at);
  const options = args.slice(0, at);
  if (letters.includes('c')) return { script: first ?? '', name: others[0], parameters: others.slice(1), options };
  if (letters.includes('s')) return { parameters: args.slice(at), options };
  return { file: first, name: first, parameters: others, options };
}
