/** Splits a command line into its options, so that some of them can go elsewhere. */

import type { ArgsDef } from 'citty';
import { UsageError } from '../../shared/arguments.ts';

/** An option as it was typed. */
export interface TypedOption {
  readonly name: string;
  /** `--nodes 3` or `--nodes=3`. */
  readonly words: readonly string[];
}

/** Returns the options of a checked command line, in order, without its positional argument. @throws UsageError for a word that belongs to none */
export function typedOptions(definitions: ArgsDef, args: readonly string[], positional?: string): TypedOption[] {
  const options: TypedOption[] = [];
  for (let i = 0; i < args.length; i++) {
    const arg = args[i] as string;
    if (arg === positional) continue;
    if (!arg.startsWith('--')) throw new UsageError(`unexpected argument "${arg}"`, 'omit it');
    const name = arg.slice(2).replace(/=.*/s, '');
    const hasNextWord = definitions[name]?.type === 'string' && !arg.includes('=');
    options.push({ name, words: hasNextWord ? [arg, args[++i] as string] : [arg] });
  }
  return options;
}
