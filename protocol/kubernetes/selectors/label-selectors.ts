/** Label selectors: parsing, matching and formatting. */

import { ownField } from '../../copy-object.ts';
import type { LabelSelector, Labels } from '../../objects.ts';
import { quoted } from '../field-errors.ts';
import {
  makeRequirement,
  meetsRequirement,
  type Requirement,
  SelectorError,
  type SelectorOperator,
} from './requirements.ts';
import { parseRequirements } from './selector-parser.ts';

export {
  makeRequirement,
  meetsRequirement,
  type Requirement,
  SelectorError,
  type SelectorOperator,
} from './requirements.ts';

/**
 * Requirements that must all be met, sorted by key. Without any it matches everything, unless `matchesNothing` is set.
 */
export interface Selector {
  readonly requirements: readonly Requirement[];
  readonly matchesNothing: boolean;
}

/** The selector that matches every object. */
export const matchEverything: Selector = { requirements: [], matchesNothing: false };
/** The selector that matches no object. */
export const matchNothing: Selector = { requirements: [], matchesNothing: true };

const noLabels: Labels = {};

/**
 * Parses a selector of `kubectl -l` or a list request: `app=web,tier in (a,b),!canary`.
 *
 * @throws SelectorError
 */
export function parseSelector(text: string): Selector {
  return byKey(parseRequirements(text));
}

/**
 * Makes a selector for all labels of a map, as ReplicationControllers and Services have it. Not validated;
 * empty matches everything.
 */
export function selectorFromLabels(labels: Labels | undefined): Selector {
  const pairs = Object.entries(labels ?? noLabels);
  return byKey(pairs.map(([key, value]) => ({ key, operator: '=', values: [value] })));
}

/**
 * Makes a selector from `matchLabels` and `matchExpressions`. An absent one matches nothing, an empty one everything.
 *
 * @throws SelectorError if an operator, a key or a value is invalid
 */
export function selectorFromLabelSelector(selector: LabelSelector | undefined): Selector {
  if (selector === undefined) return matchNothing;
  const fromLabels = Object.entries(selector.matchLabels ?? noLabels).map(([key, value]) =>
    makeRequirement(key, '=', [value]),
  );
  const expressions = (selector.matchExpressions ?? []).map(({ key = '', operator = '', values }) => {
    const meant = ownField(expressionOperators, operator);
    if (meant === undefined) throw new SelectorError(`${quoted(operator)} is not a valid label selector operator`);
    return makeRequirement(key, meant, values ?? []);
  });
  return byKey([...fromLabels, ...expressions]);
}

const expressionOperators: Partial<Record<string, SelectorOperator>> = {
  In: 'in',
  NotIn: 'notin',
  Exists: 'exists',
  DoesNotExist: '!',
};

/** Combines two selectors, without duplicate requirements. */
export function combineSelectors(first: Selector, second: Selector): Selector {
  const present = new Set(first.requirements.map(formatRequirement));
  const more = second.requirements.filter((requirement) => !present.has(formatRequirement(requirement)));
  const both = byKey([...first.requirements, ...more]);
  return { ...both, matchesNothing: first.matchesNothing || second.matchesNothing };
}

/** Returns whether labels match a selector. */
export function matchesLabels(selector: Selector, labels: Labels | undefined): boolean {
  if (selector.matchesNothing) return false;
  const actual = labels ?? noLabels;
  for (const requirement of selector.requirements) {
    if (!meetsRequirement(requirement, Object.hasOwn(actual, requirement.key) ? actual[requirement.key] : undefined))
      return false;
  }
  return true;
}

/** Returns whether a selector matches everything. */
export function isEverything(selector: Selector): boolean {
  return !selector.matchesNothing && selector.requirements.length === 0;
}

/** Formats a selector so that `parseSelector` can read it. */
export function formatSelector(selector: Selector): string {
  return selector.requirements.map(formatRequirement).join(',');
}

function formatRequirement({ key, operator, values }: Requirement): string {
  switch (operator) {
    case 'exists':
      return key;
    case '!':
      return `!${key}`;
    case 'in':
    case 'notin':
      return `${key} ${operator} (${values.join(',')})`;
    case 'gt':
      return `${key}>${values[0]}`;
    case 'lt':
      return `${key}<${values[0]}`;
    default:
      return `${key}${operator}${values[0]}`;
  }
}

function byKey(requirements: Requirement[]): Selector {
  const sorted = requirements.sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0));
  return { requirements: sorted, matchesNothing: false };
}
