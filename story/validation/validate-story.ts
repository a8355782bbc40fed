/** Checks a story as far as its schema cannot. Files that it refers to are checked elsewhere. */

import { isRfc3339 } from '../../protocol/time.ts';
import { checkCondition, conditionParts } from '../conditions/conditions.ts';
import { aggregations } from '../format/condition.ts';
import type { Story } from '../format/story.ts';
import { conditionFields } from '../story-conditions.ts';
import { timeOfDayPattern } from '../traffic-rate.ts';
import { checkVariantNames } from '../variants.ts';
import type { YamlSource } from '../yaml-source.ts';
import { checkCluster } from './cluster.ts';
import { expandTargets } from './expand-targets.ts';
import { checkSteps } from './steps.ts';
import { StoryValidator } from './story-validator.ts';

/**
 * Returns the mistakes of a story that matches its schema, and its expressions and kinds, which are checked later. `source` finds
 * the positions of mistakes.
 */
export function validateStory(
  source: YamlSource,
  story: Story,
): Pick<StoryValidator, 'mistakes' | 'expressions' | 'kindUses'> {
  const validator = new StoryValidator(source, story);
  if (story.date !== undefined && !isRfc3339(story.date))
    validator.refuse(['date'], `${story.date} is not a valid time`, 'write one such as 2026-01-01T00:00:00Z');
  checkVariantNames(validator);
  checkCluster(validator);
  checkTraffic(validator);
  if (!expandTargets(validator)) return validator;
  checkSteps(validator);
  checkClaims(validator);
  checkMeasures(validator);
  checkExplore(validator);
  return validator;
}

/** Checks the limits of a search. The search itself tells whether their workloads exist. */
function checkExplore(validator: StoryValidator): void {
  const { aim, ...limits } = validator.story.explore ?? {};
  const [limit] = Object.keys(limits);
  if (aim === 'kubernetes' && limit !== undefined)
    validator.refuse(
      ['explore', limit],
      'applies only to a search in workloads',
      'remove it, or "aim: kubernetes"',
      'key',
    );
}

/** Checks the traffic flows. */
function checkTraffic(validator: StoryValidator): void {
  const seen = new Set<string>();
  for (const [i, plan] of (validator.story.traffic ?? []).entries()) {
    const path = ['traffic', i];
    if (seen.has(plan.name))
      validator.refuse(
        [...path, 'name'],
        `there is already traffic named "${plan.name}"`,
        'give each flow a unique name',
      );
    seen.add(plan.name);
    for (const time of typeof plan.rate === 'string' ? [] : Object.keys(plan.rate))
      if (!timeOfDayPattern.test(time))
        validator.refuse([...path, 'rate', time], 'is not a time of day', 'write one from 00:00 to 23:59', 'key');
    validator.expectRequestTarget([...path, 'to'], plan.to);
    if (plan.node !== undefined) validator.expectNode([...path, 'node'], plan.node);
  }
}

/** Checks the claims and expectations of a story. */
function checkClaims(validator: StoryValidator): void {
  for (const field of conditionFields) {
    for (const [i, condition] of (validator.story[field] ?? []).entries()) {
      const path = [field, i];
      if (conditionParts(condition).length === 0)
        validator.refuse(path, 'expects nothing', 'add a condition, such as "ready: all"');
      checkCondition(validator, path, condition);
    }
  }
}

/** Checks the measures: each has exactly one aggregation. */
function checkMeasures(validator: StoryValidator): void {
  for (const [i, measure] of (validator.story.measure ?? []).entries()) {
    const [first, second] = aggregations.filter((what) => measure[what] !== undefined);
    if (first === undefined)
      validator.refuse(
        ['measure', i],
        'measures nothing',
        `add one of ${aggregations.join(', ')}, such as "most: pods.size()"`,
      );
    if (second !== undefined)
      validator.refuse(
        ['measure', i, second],
        `the measure already has "${first}"`,
        'split it into separate measures',
        'key',
      );
    for (const what of aggregations) {
      const text = measure[what];
      if (text !== undefined)
        validator.expectExpression(['measure', i, what], text, what === 'time' ? 'truth' : 'number');
    }
  }
}
