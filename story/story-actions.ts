/** Finds the actions in the steps of a story. */

import type { YamlPath } from './field-path.ts';
import type { Step, StoryAction } from './format/step.ts';
import type { Story } from './format/story.ts';

/** Fields of a step or action that are not an action themselves. */
const modifiers = ['at', 'after', 'when', 'within', 'every', 'times', 'waitFor', 'for', 'swizzle', 'say', 'refused'];

/** Returns the names of the actions in a step. More than one is a mistake. */
export function actionNamesIn(act: StoryAction): string[] {
  return Object.keys(act).filter((key) => !modifiers.includes(key));
}

/** Returns the possible actions of a step: itself, or those of `random`. */
export function alternativeActions(step: Step): readonly StoryAction[] {
  return step.random ?? [step];
}

/** Returns all actions of steps with their paths, including those of nested steps. */
export function nestedActions(steps: readonly Step[], path: YamlPath): [YamlPath, StoryAction][] {
  return steps.flatMap((step, i) =>
    alternativeActions(step).flatMap((act, choice): [YamlPath, StoryAction][] => {
      const at = act === step ? [...path, i] : [...path, i, 'random', choice];
      return [[at, act], ...nestedActions(act.steps ?? [], [...at, 'steps'])];
    }),
  );
}

/** Returns the objects that an action deletes by name. */
export function namesDeletedBy({ delete: deleted = [] }: StoryAction): string[] {
  return [deleted].flat().filter((one) => typeof one === 'string');
}

/** Returns all actions of a story with their paths. */
export function allActions({ story = [] }: Story): [YamlPath, StoryAction][] {
  return nestedActions(story, ['story']);
}

/** Returns whether the steps of a story do more than wait and show. */
export function hasActions(story: Story): boolean {
  return allActions(story).some(([, act]) => actionNamesIn(act).some((name) => name !== 'show'));
}
