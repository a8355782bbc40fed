/** What conditions on a number of objects or messages share: their selector, their result and their words. */

import {
  matchesLabels,
  meetsRequirement,
  parseSelector,
  type Selector,
} from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { KubernetesObject, Labels } from '../../protocol/objects.ts';
import { plural } from '../../protocol/text/counts.ts';
import { byName, listNames } from '../../protocol/text/lists.ts';
import type { CountComparison } from '../format/basic-values.ts';
import type { ConditionResult } from '../invariants/condition-result.ts';
import { parseComparison, satisfies } from '../value-formats.ts';

/** Returns whether labels match a selector; without a selector all do. */
export function matchesSelector(selector: string | undefined, labels: Labels | undefined): boolean {
  return selector === undefined || matchesLabels(parseSelector(selector), labels);
}

/**
 * Returns the part of a selector that names objects; undefined where it has none. What only excludes, such as `!team`,
 * is a rule for all objects.
 */
export function namingPartOf(selector: string | undefined): Selector | undefined {
  const all = selector === undefined ? [] : parseSelector(selector).requirements;
  const requirements = all.filter((requirement) => !meetsRequirement(requirement, undefined));
  return requirements.length === 0 ? undefined : { requirements, matchesNothing: false };
}

/** Returns the result for the objects that match. A few are named. */
export function countResult(
  found: readonly KubernetesObject[],
  expected: CountComparison,
  kind: string,
): ConditionResult {
  const names = found.length > 5 ? [] : found.map(({ metadata }) => metadata.name).sort(byName);
  return {
    holds: satisfies(parseComparison(expected), found.length),
    seen: `${plural(found.length, `such ${kind}`, `such ${kind}s`)}${names.length === 0 ? '' : ` (${listNames(names)})`}`,
  };
}

/** Returns whether the noun of a count is in the singular: `1`, `at least 1`. */
export function isSingular(count: CountComparison): boolean {
  return /^(?:>=|==)? *1$/.test(String(count));
}

/** Joins the words that are there. */
export function joinWords(...words: (string | false | undefined)[]): string {
  return words.filter((word) => typeof word === 'string' && word !== '').join(' ');
}

/** Describes what holds for names: `web, db are ready`. */
export function describeNames(names: readonly string[], all: string, one: string, many: string): string {
  return names.includes('all') ? all : `${names.join(', ')} ${names.length > 1 ? many : one}`;
}
