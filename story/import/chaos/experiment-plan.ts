/** What is made of the experiments of another tool: actions of a story, and what has no counterpart here. */

import { parseDuration } from '../../../protocol/flags.ts';
import type { Condition } from '../../format/condition.ts';
import type { StoryAction } from '../../format/step.ts';
import { trackReads, unreadFields, untracked } from '../field-reads.ts';
import { findFormError, withoutNulls } from '../record-form.ts';

/** An action with its time. */
export interface PlannedAction {
  /** ms since the experiments begin. */
  readonly atMs: number;
  /** The experiment: `NetworkChaos web-delay`. */
  readonly experiment: string;
  readonly action: StoryAction;
  /** For a repeated action. */
  readonly everyMs?: number;
  readonly times?: number;
  readonly waitFor?: Condition;
}

/** An action of a single experiment. */
export type TimedAction = Omit<PlannedAction, 'experiment'>;

/** Something that is different here, or that is left out. */
export interface PlanNote {
  readonly experiment: string;
  readonly text: string;
}

/** Everything that is made of a file. */
export interface ExperimentPlan {
  readonly actions: PlannedAction[];
  /** Experiments without a counterpart, each with the reason. */
  readonly leftOut: PlanNote[];
  /** Details of an experiment that differ. */
  readonly differences: PlanNote[];
}

/** Notes a detail that is different here. */
export type NoteDifference = (text: string) => void;

/** An experiment, or a part of one, has no counterpart in a story. */
export class NoCounterpartError extends Error {
  override readonly name = 'NoCounterpartError';
}

/** Adds all of a plan to another. */
export function addPlan(plan: ExperimentPlan, { actions, leftOut, differences }: ExperimentPlan): void {
  plan.actions.push(...actions);
  plan.leftOut.push(...leftOut);
  plan.differences.push(...differences);
}

/** Returns a part of an experiment if its fields have their types. @throws NoCounterpartError */
export function readPart<Part extends object>(form: object, part: unknown): Part {
  const fields = withoutNulls(untracked(part) ?? {});
  const error = findFormError(form as Readonly<Record<string, unknown>>, fields);
  if (error !== undefined) throw new NoCounterpartError(error);
  return (part ?? {}) as Part;
}

/** Returns a duration in ms; undefined where there is none. @throws NoCounterpartError where it cannot be read */
export function readDuration(text: string | undefined): number | undefined {
  const ms = text === undefined ? undefined : parseDuration(text);
  if (text !== undefined && ms === undefined)
    throw new NoCounterpartError(`${text} is not a duration: use one such as 30s or 1m30s`);
  return ms;
}

/**
 * Adds what an experiment becomes to a plan. One that has no counterpart is left out as a whole, and so is one with a
 * field that nobody has read: nobody knows what it would change.
 */
export function planExperiment(
  plan: ExperimentPlan,
  experiment: string,
  record: unknown,
  convert: (record: unknown, differs: NoteDifference) => readonly TimedAction[],
): void {
  const differences = new Set<string>();
  try {
    const tracked = trackReads(withoutNulls(untracked(record) ?? {}));
    const actions = convert(tracked, (text) => differences.add(text));
    checkUnread(unreadFields(tracked));
    plan.actions.push(...actions.map((one) => ({ ...one, experiment })));
    plan.differences.push(...[...differences].map((text) => ({ experiment, text })));
  } catch (error) {
    if (!(error instanceof NoCounterpartError)) throw error;
    plan.leftOut.push({ experiment, text: error.message });
  }
}

/** Checks that nothing is left that nobody has read. @throws NoCounterpartError */
export function checkUnread(fields: readonly string[]): void {
  if (fields.length > 0)
    throw new NoCounterpartError(`${fields.join(', ')} ${fields.length === 1 ? 'has' : 'have'} no equivalent here`);
}
