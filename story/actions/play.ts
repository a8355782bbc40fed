/** The action `play`: a user makes the changes of a file while the story continues. */

import { plural } from '../../protocol/text/counts.ts';
import { addToTimeline } from '../play/run-context.ts';
import { textSchema } from '../schema/schema-builders.ts';
import type { ActionDefinition } from './definition.ts';

export const play: ActionDefinition<string> = {
  schema: textSchema(
    'A file of changes, as `troupe import` writes it. They are applied while the story continues.',
    'shop.jsonl',
  ),
  // The file is checked when it is read.
  check: () => {},
  noun: 'playback',
  perform(context, file, { changes }) {
    if (changes === undefined) return;
    addToTimeline(context, 'act', `play ${file}: ${plural(changes.count, 'change', 'changes')}`);
    context.changes?.play(changes);
    context.changePeriods?.extendLast(() => (context.changes?.left ?? 0) > 0);
  },
};
