/** The options that change a story: `--variant`, `--set` and `--strict`. */

import { choiceOf, strictChange } from '../../lab/story/variant-choice.ts';
import { repeatedValues } from './repeated-options.ts';

/** The option `--strict`. */
export const strictArgs = {
  strict: {
    type: 'boolean',
    description: 'Fails on any assumption that the story does not accept (docs/concepts/assumptions.md)',
  },
} as const;

/** Returns what these options change, as `path=value`. */
export function changesOf(
  { variant, strict }: { readonly variant?: string | undefined; readonly strict?: boolean | undefined },
  rawArgs: readonly string[],
): string[] {
  const chosen = variant === undefined ? [] : [choiceOf(variant)];
  return [...chosen, ...repeatedValues(rawArgs, 'set'), ...(strict ? [strictChange] : [])];
}
