/**
 * Rewrites a story as it ran with its seed: the same actions at their times and for their targets, without random
 * choices.
 */

import { describeCondition, withNodes } from '../../../story/conditions/conditions.ts';
import type { Expectation } from '../../../story/format/condition.ts';
import type { Step } from '../../../story/format/step.ts';
import type { Story } from '../../../story/format/story.ts';
import type { ResolvedAction } from '../../../story/play/run-reporter.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { actionNamesIn } from '../../../story/story-actions.ts';
import { isFault } from '../../../story/validation/step-times.ts';
import { formatMs } from '../../../story/value-formats.ts';
import { type ObserverOptions, runOnce } from '../trial/run-once.ts';

/**
 * Runs a story with inline objects and returns it without random choices, in two forms. In the first, each fault has
 * its duration, so it cannot outlast the step that ended it. In the second, that step stays.
 */
export function resolveStory(script: PreparedStory, options: ObserverOptions): [Story, Story] {
  const actions: ResolvedAction[] = [];
  const silentReporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };
  const { outcome } = runOnce(script, { ...silentReporter, actionDone: (action) => actions.push(action) }, options);
  const { story } = script;
  const missed = missedSteps(story, outcome?.stop?.what);
  const names = actions.at(-1)?.names ?? new Map();
  const expect = story.expect?.map((one) => withoutNames(one, names));
  const { at, drain, upgrade } = actions.at(-1)?.steps.at(-1) ?? {};
  // An end would cut off a drain that waits for a budget.
  const last = (drain ?? upgrade) === undefined ? at : undefined;
  const end = story.end ?? (missed.length === 0 && typeof last === 'string' ? last : undefined);
  const rest = { ...story, ...(end !== undefined && { end }), ...(expect !== undefined && { expect }) };
  const timedSteps = actions.flatMap(withDurations).filter((step) => !isRepair(step));
  return [
    { ...rest, story: [...timedSteps.map(withoutTables), ...missed] },
    { ...rest, story: [...actions.flatMap(({ steps }) => steps).map(withoutTables), ...missed] },
  ];
}

/** Adds the duration of faults to their steps. */
function withDurations({ steps, faults: [fault] }: ResolvedAction): readonly Step[] {
  if (fault === undefined) return steps;
  const { effects, atMs } = fault;
  return steps.map((step, i) => {
    const { endedBy, untilMs } = effects[effects.length === steps.length ? i : 0] ?? {};
    const isEnded = isFault(step) && endedBy !== undefined && untilMs !== undefined;
    return isEnded && step.for === undefined ? { ...step, for: formatMs(untilMs - atMs) } : step;
  });
}

function isRepair({ heal, restart, registry }: Step): boolean {
  return heal !== undefined || restart !== undefined || registry === 'available';
}

/** Removes an action that only shows tables, but keeps its time: the next step may depend on it. */
function withoutTables({ show, ...step }: Step): Step {
  return actionNamesIn(step).length === 0 && step.at !== undefined ? { at: step.at } : step;
}

/** Returns the step that waited in vain. It is the reason of the failure, so it stays. */
function missedSteps({ story = [] }: Story, stop: string | undefined): Step[] {
  const [, number] = /^step (\d+) waited /.exec(stop ?? '') ?? [];
  if (number === undefined) return [];
  const { at, after, when, within } = story[Number(number) - 1] ?? {};
  const step = {
    ...(at !== undefined && { at }),
    ...(after !== undefined && { after }),
    ...(when !== undefined && { when }),
    ...(within !== undefined && { within }),
  };
  return [step];
}

/** Replaces the name that the story gave to a node. The text of the expectation stays. */
function withoutNames(expectation: Expectation, names: ReadonlyMap<string, string>): Expectation {
  const { within, say, ...condition } = expectation;
  const named = withNodes(condition, names);
  return named === condition ? expectation : { ...expectation, ...named, say: say ?? describeCondition(condition) };
}
