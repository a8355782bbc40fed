/** Converts an action that was done into steps without random choices: the same time, and targets by name. */

import type { DurationText } from '../format/basic-values.ts';
import type { Step, StoryAction, TriggerPoint } from '../format/step.ts';
import type { TargetChoice } from '../format/target.ts';
import { actionNamesIn } from '../story-actions.ts';
import { formatMs } from '../value-formats.ts';
import { type ActionContext, elapsed } from './run-context.ts';

/** When an action was done, and for how long. */
export interface ActionTiming {
  /** The trigger point; by default the time is used. */
  readonly at?: TriggerPoint | undefined;
  readonly length?: DurationText | undefined;
}

/** Returns one step for each target of the action, so that each can be left out alone. */
export function resolveAction(context: ActionContext, act: StoryAction, { at, length }: ActionTiming): Step[] {
  const { say, refused } = act;
  const action = Object.fromEntries(Object.entries(act).filter(([key]) => actionNamesIn(act).includes(key)));
  const timing = {
    at: at ?? formatMs(elapsed(context)),
    ...(say !== undefined && { say }),
    ...(refused !== undefined && { refused }),
  };
  const lasts = length === undefined ? {} : { for: length };
  return withResolvedTargets(context, action).map((one) => ({ ...timing, ...one, ...lasts }));
}

/** Fields whose text may be a name that an earlier step has given to a node or pod. */
const nameFields = /^(node|pod|from|to|between|cordon|uncordon|drain)$/;
/** Fields that are copied as they are. */
const literalFields = /^(apply|manifest|patch|status|label|with)$/;

/** Replaces each selection by the targets it chose, one at a time. */
function withResolvedTargets<T>({ chosen, names }: ActionContext, action: T): T[] {
  const resolve = (value: unknown, key: string): unknown[] => {
    if (typeof value === 'string') return [nameFields.test(key) ? (names.get(value) ?? value) : value];
    if (typeof value !== 'object' || value === null || literalFields.test(key)) return [value];
    const chosenNames = chosen.get(value as TargetChoice);
    if (chosenNames !== undefined) return [...chosenNames];
    if (Array.isArray(value)) return combinations(value.map((one) => resolve(one, key)));
    const entries = Object.entries(value);
    return combinations(entries.map(([name, one]) => resolve(one, name))).map((combination) =>
      Object.fromEntries(entries.map(([name], i) => [name, combination[i]])),
    );
  };
  return resolve(action, '') as T[];
}

/** Returns all combinations with one item of each list. */
function combinations(choices: readonly (readonly unknown[])[]): unknown[][] {
  return choices.reduce<unknown[][]>(
    (partials, some) => partials.flatMap((partial) => some.map((one) => [...partial, one])),
    [[]],
  );
}
