/** The options that change a story: `--variant`, `--set` and `--strict`. */

import { choiceOf, strictChange } from '../../story/variant-choice.ts';
import { flag, option, under } from './cli-command.ts';
import { repeatedValues } from './repeated-options.ts';

/** The options that change a story, or what is checked in its runs. */
export const storyArgs = under('story', {
  set: option('PATH=VALUE', 'Overrides a field of the story, such as cluster.nodes=20; may be repeated'),
  variant: option('NAME', 'Runs a variant of the story, such as fixed'),
  strict: flag('Fails on unaccepted assumptions, and on warnings about the verdict (docs/reference/assumptions.md)'),
  'no-invariants': flag(
    "Checks only the story's expectations, not the cluster invariants (docs/reference/invariants.md)",
  ),
});

/** Returns what these options change, as `path=value`. */
export function changesOf(
  { variant, strict }: { readonly variant?: string | undefined; readonly strict?: boolean | undefined },
  rawArgs: readonly string[],
): string[] {
  const chosen = variant === undefined ? [] : [choiceOf(variant)];
  return [...chosen, ...repeatedValues(rawArgs, 'set'), ...(strict ? [strictChange] : [])];
}
