/** Finds the conditions of a story. */

import type { Condition } from './format/condition.ts';
import type { Step } from './format/step.ts';
import type { Story } from './format/story.ts';
import { alternativeActions } from './story-actions.ts';

/** The fields of a story that hold claims and expectations. */
export const conditionFields = [
  'always',
  'sometimes',
  'eventually',
  'expect',
] as const satisfies readonly (keyof Story)[];

/** Returns all conditions of a story: claims, expectations and those that steps wait for. */
export function allConditions(story: Story): Condition[] {
  return [...awaitedConditions(story.story ?? []), ...conditionFields.flatMap((field) => story[field] ?? [])];
}

/** Returns the conditions that steps wait for, also those in groups. */
function awaitedConditions(steps: readonly Step[]): Condition[] {
  return steps.flatMap((step) => [
    ...[step.when, step.waitFor].filter((condition) => condition !== undefined),
    ...alternativeActions(step).flatMap((act) => awaitedConditions(act.steps ?? [])),
  ]);
}
