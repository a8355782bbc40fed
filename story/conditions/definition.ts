/** What makes up a condition of stories. One that lacks a part does not compile. */

import type { YamlPath } from '../field-path.ts';
import { type ConditionResult, combineResults } from '../invariants/condition-result.ts';
import type { RequestWindow, RunQuestion } from '../outcome.ts';
import type { ConditionContext, RunContext } from '../play/run-context.ts';
import type { Schema } from '../schema/schema-builders.ts';
import type { StoryValidator } from '../validation/story-validator.ts';

/** Everything that Troupe knows of one condition. `Value` is what a story writes in its field. */
export interface ConditionDefinition<Value> {
  /** The JSON schema of its field. */
  readonly schema: Schema;
  /** Refuses what the schema cannot: names that stand for nothing, and parts that contradict each other. */
  check(validator: StoryValidator, path: YamlPath, value: Value): void;
  /** Describes it in words, for the timeline and the results. */
  describe(value: Value): string;
  /** Returns whether it holds now, and what was seen. */
  evaluate(context: ConditionContext, value: Value, since: EvaluationStart): ConditionResult;
  /**
   * Returns why it has checked nothing although it holds now: what it is about has never been there. Returns undefined
   * where it has seen something, and for a condition that cannot hold otherwise.
   */
  whyUnchecked(context: ConditionContext, value: Value, since: EvaluationStart): string | undefined;
  /** Returns what can change its result: a claim is evaluated again only then. */
  dependencies(value: Value, context: ConditionContext): ConditionDependencies;

  /** Returns why it holds only by a status that is out of date. An expectation does not accept that. */
  whyOutdated?(context: RunContext, value: Value): string | undefined;
  /** Returns what has to be explained when it does not hold. */
  ask?(context: ConditionContext, value: Value, since: EvaluationStart): RunQuestion[];
  /** Called before the run, for what is counted from the beginning. */
  begin?(context: RunContext, value: Value): void;
  /** Called before the condition is evaluated, for results that have to be fetched. */
  fetch?(context: ConditionContext, reader: ConditionReader): void;
  /** How long an expectation waits for it by default, in ms; 0 if absent. */
  readonly patienceMs?: number;
  /** Returns the value with the nodes that earlier steps have named. */
  withNodes?(value: Value, names: ReadonlyMap<string, string>): Value;
}

/** Who evaluates a condition. Steps and expectations may send messages for it. A claim changes nothing in the run. */
export type ConditionReader = 'step' | 'expectation' | 'claim';

/** How far back a condition looks, in ms since the epoch. */
export interface EvaluationStart {
  /** Answers from before do not count. */
  readonly answersMs: number;
  /** Which requests of the story's traffic count. */
  readonly requests: RequestWindow;
}

/** What can change the result of a condition. */
export interface ConditionDependencies {
  /** Returns whether a write to a resource, named with its group, can change it. */
  concerns(resource: string): boolean;
  /** Returns whether a step of an actor of a user's machine can change it. */
  follows?(machine: string): boolean;
  /** ms after which the result can change without a write; Infinity for never. */
  readonly everyMs: number;
}

/** The dependencies of a condition on objects alone. */
export function writesTo(...resources: readonly string[]): ConditionDependencies {
  const concerned = new Set(resources);
  return { concerns: (resource) => concerned.has(resource), everyMs: Number.POSITIVE_INFINITY };
}

/** The dependencies of a condition on something that goes on without writes, such as traffic. */
export function timePassing(everyMs: number): ConditionDependencies {
  return { concerns: () => false, everyMs };
}

/** Definitions by the names of their fields. */
type ConditionTable = Readonly<Record<string, ConditionDefinition<unknown>>>;

/** A part of a condition: one field with its definition. */
export interface ConditionPart {
  readonly name: string;
  readonly definition: ConditionDefinition<unknown>;
  readonly value: unknown;
}

/** Returns the parts of a condition that are given, in the order of the table. */
export function partsOf(table: ConditionTable, condition: object): ConditionPart[] {
  const parts: ConditionPart[] = [];
  for (const name in table) {
    const value = (condition as Readonly<Record<string, unknown>>)[name];
    const definition = table[name];
    if (value !== undefined && definition !== undefined) parts.push({ name, definition, value });
  }
  return parts;
}

/** Checks parts against the story. */
export function checkParts(parts: readonly ConditionPart[], validator: StoryValidator, path: YamlPath): void {
  for (const { name, definition, value } of parts) definition.check(validator, [...path, name], value);
}

/** Evaluates parts. All must hold. */
export function evaluateParts(
  parts: readonly ConditionPart[],
  context: ConditionContext,
  since: EvaluationStart,
): ConditionResult {
  return combineResults(parts.map(({ definition, value }) => definition.evaluate(context, value, since)));
}

/** Returns why the first of some parts that hold has checked nothing; undefined where all have seen something. */
export function whyUncheckedParts(
  parts: readonly ConditionPart[],
  context: ConditionContext,
  since: EvaluationStart,
): string | undefined {
  const reasons = parts.map(({ definition, value }) => definition.whyUnchecked(context, value, since));
  return reasons.find((why) => why !== undefined);
}

/** Describes parts in words. */
export function describeParts(parts: readonly ConditionPart[]): string {
  return parts.map(({ definition, value }) => definition.describe(value)).join(', and ');
}
