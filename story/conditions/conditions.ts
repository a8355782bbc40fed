/** The table of all conditions, and what is done with them. */

import type { YamlPath } from '../field-path.ts';
import type { Condition } from '../format/condition.ts';
import type { ConditionFields } from '../format/condition-fields.ts';
import type { ConditionResult } from '../invariants/condition-result.ts';
import type { ExpectationResult, RequestWindow } from '../outcome.ts';
import { mainCauseOf } from '../play/causes/cause-counts.ts';
import type { ConditionContext, RunContext } from '../play/run-context.ts';
import type { StoryValidator } from '../validation/story-validator.ts';
import { parseMs } from '../value-formats.ts';
import { answers } from './answers.ts';
import { cel } from './cel.ts';
import { clientsSee } from './clients-see.ts';
import {
  type ConditionDefinition,
  type ConditionDependencies,
  type ConditionPart,
  type ConditionReader,
  checkParts,
  describeParts,
  evaluateParts,
  partsOf,
  whyUncheckedParts,
} from './definition.ts';
import { endpoints } from './endpoints.ts';
import { event } from './event.ts';
import { is } from './is.ts';
import { log } from './log.ts';
import { messages } from './messages.ts';
import { nodes } from './nodes.ts';
import { panics } from './panics.ts';
import { played } from './played.ts';
import { pods } from './pods.ts';
import { ready } from './ready.ts';
import { stable } from './stable.ts';
import { countedBy, traffic } from './traffic.ts';

/** All conditions by the names of their fields, in the order in which results and texts have them. */
export const conditionDefinitions = {
  ready,
  stable,
  pods,
  nodes,
  endpoints,
  clientsSee,
  answers,
  traffic,
  event,
  log,
  panics,
  messages,
  played,
  cel,
  is,
} satisfies { [Name in keyof ConditionFields]-?: ConditionDefinition<NonNullable<ConditionFields[Name]>> };

/** Returns the parts of a condition. Texts and times beside them are none. */
export function conditionParts(condition: Condition): ConditionPart[] {
  return partsOf(conditionDefinitions, condition);
}

/** Checks that everything a condition names exists. */
export function checkCondition(validator: StoryValidator, path: YamlPath, condition: Condition): void {
  checkParts(conditionParts(condition), validator, path);
  if (condition.over === undefined || usesTraffic(condition)) return;
  const what = '"over" sets the time window for traffic, but this condition does not use traffic';
  validator.refuse([...path, 'over'], what, 'remove it', 'key');
}

function usesTraffic({ traffic, cel }: Condition): boolean {
  return traffic !== undefined || /\btraffic\b/.test(cel ?? '');
}

/** Describes a condition in words. */
export function describeCondition(condition: Condition): string {
  return describeParts(conditionParts(condition));
}

/** Prepares a run for the conditions of its story: some are counted from the beginning. */
export function beginConditions(context: RunContext, conditions: readonly Condition[]): void {
  for (const { definition, value } of conditions.flatMap(conditionParts)) definition.begin?.(context, value);
}

/** Fetches the results that a condition needs. It has to be called before `evaluateCondition`. */
export function fetchResults(context: ConditionContext, condition: Condition, reader: ConditionReader): void {
  for (const { definition } of conditionParts(condition)) definition.fetch?.(context, reader);
}

/**
 * Evaluates all parts of a condition. Answers of Services from before `sinceMs` do not count. A claim does not count
 * overdue requests as failed: they may yet succeed, and its violation would be final.
 */
export function evaluateCondition(
  context: ConditionContext,
  condition: Condition,
  sinceMs: number,
  isClaim = false,
): ConditionResult {
  const requests = windowOf(context, condition, isClaim);
  return evaluateParts(conditionParts(condition), context, { answersMs: sinceMs, requests });
}

/** Evaluates a condition for an expectation, which asks what is ready in fact, and not only in the API. */
export function evaluateExpectation(context: RunContext, condition: Condition, sinceMs: number): ConditionResult {
  fetchResults(context, condition, 'expectation');
  const result = evaluateCondition(context, condition, sinceMs);
  const outdated = result.holds ? whyOutdated(context, condition) : undefined;
  return outdated === undefined ? result : { holds: false, seen: outdated };
}

/** Returns why a condition that holds now does so only by a status that is out of date. */
export function whyOutdated(context: RunContext, condition: Condition): string | undefined {
  const reasons = conditionParts(condition).map(({ definition, value }) => definition.whyOutdated?.(context, value));
  return reasons.find((why) => why !== undefined);
}

/** Returns why a condition that holds now has checked nothing; undefined where it has seen what it is about. */
export function whyUnchecked(context: ConditionContext, condition: Condition, isClaim = false): string | undefined {
  const requests = windowOf(context, condition, isClaim);
  return whyUncheckedParts(conditionParts(condition), context, { answersMs: 0, requests });
}

function windowOf({ engine }: ConditionContext, { over }: Condition, isClaim: boolean): RequestWindow {
  return { fromMs: over === undefined ? 0 : engine.now() - parseMs(over), countsOverdue: !isClaim };
}

/** Returns what a condition that does not hold asks, and the failed requests that it counts now. */
export function lostBy(
  context: ConditionContext,
  condition: Condition,
  isClaim = false,
): Pick<ExpectationResult, 'lost' | 'asks'> {
  const since = { answersMs: 0, requests: windowOf(context, condition, isClaim) };
  const parts = conditionParts(condition);
  const asks = parts.flatMap(({ definition, value }) =>
    definition.ask && (parts.length === 1 || !definition.evaluate(context, value, since).holds)
      ? definition.ask(context, value, since)
      : [],
  );
  const counted = usesTraffic(condition) ? countedBy(context, condition.traffic ?? {}, since) : undefined;
  const lost = counted?.measured.failed ? { ...counted.period, cause: mainCauseOf(counted.measured) } : undefined;
  // An expression does not say which of its parts has failed.
  if (lost && counted && condition.traffic === undefined) asks.push({ about: 'failures', ...counted.period });
  return { ...(lost && { lost }), ...(asks.length > 0 && { asks }) };
}

/** Returns what can change the result of a condition. That of a function can grow with each call. */
export function conditionDependencies(context: ConditionContext, condition: Condition): ConditionDependencies {
  const parts = conditionParts(condition).map(({ definition, value }) => definition.dependencies(value, context));
  return {
    concerns: (resource) => parts.some((part) => part.concerns(resource)),
    follows: (machine) => parts.some((part) => part.follows?.(machine)),
    get everyMs() {
      return Math.min(...parts.map(({ everyMs }) => everyMs));
    },
  };
}

/** Returns how long an expectation waits for a condition by default, in ms. */
export function patienceFor(condition: Condition): number {
  return Math.max(0, ...conditionParts(condition).map(({ definition }) => definition.patienceMs ?? 0));
}

/** Returns a condition with the nodes that earlier steps have named; the same one where it has none of them. */
export function withNodes(condition: Condition, names: ReadonlyMap<string, string>): Condition {
  const changed = conditionParts(condition).flatMap(({ name, definition, value }) => {
    const named = definition.withNodes?.(value, names) ?? value;
    return named === value ? [] : [[name, named]];
  });
  return changed.length === 0 ? condition : { ...condition, ...Object.fromEntries(changed) };
}
