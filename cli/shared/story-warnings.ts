/** Prints the warnings that the check of a story gives. */

import { describeMistake } from '../../protocol/text/input-error.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { printJson, printWarning } from './terminal.ts';

/** Prints the warnings of a story: as text to standard error, or as JSON lines of type `warning` to standard output. */
export function printStoryWarnings({ warnings }: PreparedStory, { asJson = false } = {}): void {
  for (const warning of warnings) {
    if (asJson) printJson(JSON.stringify({ type: 'warning', ...warning }));
    else printWarning(describeMistake(warning));
  }
}
