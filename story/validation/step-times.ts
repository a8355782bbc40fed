/** Checks when and how often steps run, and how long their faults last. */

import { faultCatalog, faultKinds } from '../../faults/kinds/fault-catalog.ts';
import { checkCondition } from '../conditions/conditions.ts';
import type { YamlPath } from '../field-path.ts';
import type { Step, StoryAction } from '../format/step.ts';
import { actionNamesIn, nestedActions } from '../story-actions.ts';
import { parseMs } from '../value-formats.ts';
import type { StoryValidator } from './story-validator.ts';
import { checkTriggerPoint } from './trigger-points.ts';

/** Faults that last until something ends them. */
const lasting: readonly string[] = [
  ...faultKinds.filter((kind) => faultCatalog[kind].endedBy !== 'nothing'),
  'failPod',
];

function isLastingFault(action: string | undefined): boolean {
  return action !== undefined && lasting.includes(action);
}

/** Returns whether an action injects a fault, itself or in a nested step. */
export function isFault(act: StoryAction): boolean {
  const faults: readonly string[] = [...faultKinds.filter((kind) => !faultCatalog[kind].isRepair), 'failPod'];
  return nestedActions([act], []).some(
    ([, one]) => actionNamesIn(one).some((actionName) => faults.includes(actionName)) && one.registry !== 'available',
  );
}

/** Checks the time of a step; `lastMs` is the latest time of the steps before it. */
export function checkStepTime(validator: StoryValidator, path: YamlPath, step: Step, lastMs: number): void {
  const { at, after, when, within, every, times, waitFor } = step;
  const refuse = (field: string, what: string, fix: string) => validator.refuse([...path, field], what, fix, 'key');
  if (at !== undefined && after !== undefined)
    refuse('after', 'a step has "at" or "after", not both', 'remove one of them');
  if (typeof at === 'object') {
    checkTriggerPoint(validator, [...path, 'at'], at);
    if (when !== undefined)
      refuse('when', 'a step has a trigger point or a "when", not both', 'split it into separate steps');
  } else if (within !== undefined && when === undefined) {
    refuse('within', '"within" is the timeout for "when", which is missing', 'add "when: ..."');
  }
  if (typeof at === 'string' && parseMs(at) < lastMs) {
    validator.refuse(
      [...path, 'at'],
      `comes after a step at ${lastMs / 1000}s`,
      'put the steps in chronological order',
    );
  }
  if (when !== undefined) checkCondition(validator, [...path, 'when'], when);
  if (every !== undefined && times === undefined)
    refuse('every', 'it would repeat forever', 'say how often: add "times: 5"');
  if (times !== undefined && every === undefined) refuse('times', '"times" needs an interval', 'add "every: 30s"');
  if (waitFor === undefined) return;
  checkCondition(validator, [...path, 'waitFor'], waitFor);
  if (every === undefined) refuse('waitFor', '"waitFor" delays repetitions', 'add "every" and "times", or use "when"');
}

/** Checks the duration of an action. */
export function checkDuration(validator: StoryValidator, path: YamlPath, act: StoryAction): void {
  const [action] = actionNamesIn(act);
  if (act.swizzle !== undefined) checkSwizzle(validator, path, act, action);
  if (act.for === undefined) return;
  const refuse = (what: string, fix: string) => validator.refuse([...path, 'for'], what, fix, 'key');
  const isLasting = action === 'random' || isLastingFault(action);
  if (!isLasting || act.registry === 'available' || act.lose === 'message')
    refuse('"for" only applies to a lasting fault', `the lasting faults are ${lasting.join(', ')}`);
  else if (act.crash?.pod !== undefined) refuse('the kubelet restarts containers automatically', 'remove "for"');
}

function checkSwizzle(validator: StoryValidator, path: YamlPath, act: StoryAction, action: string | undefined): void {
  const refuse = (what: string, fix: string) => validator.refuse([...path, 'swizzle'], what, fix, 'key');
  const target = action === undefined ? undefined : act[action as 'hold'];
  const isOfTarget = typeof target === 'object' && ['node', 'pod', 'component'].some((field) => field in target);
  if (!isOfTarget || !isLastingFault(action))
    refuse('there are no targets to affect one by one', 'choose targets of a lasting fault: { node: { pick: 50% } }');
  else if (act.for === undefined || parseMs(act.for) < parseMs(act.swizzle ?? '0'))
    refuse('the first target would be healed before the last is affected', `add "for", at least ${act.swizzle}`);
}
