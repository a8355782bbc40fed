/** Types of conditions, claims and measures as a story file writes them. */

import type { DurationText } from './basic-values.ts';
import type { ConditionFields, Phase } from './condition-fields.ts';

/** A condition. All parts that are given must hold at once. Those about objects mean what etcd has committed. */
export interface Condition extends ConditionFields {
  /** How far back `traffic` reaches, here and in `cel`; by default to its beginning. */
  over?: DurationText;
}

/** A claim about all moments of a run, or about some. */
export interface Claim extends Condition {
  /** Only in these phases; in all by default. */
  during?: Phase | readonly Phase[];
  say?: string;
  /** As in an expectation. */
  weight?: number;
}

/** How a measured expression is aggregated: its maximum, minimum or last value, or how long it is true. */
export const aggregations = ['most', 'least', 'last', 'time'] as const;
export type Aggregation = (typeof aggregations)[number];

/** A measure of a run: one expression with its aggregation. */
export interface Measure extends Partial<Record<Aggregation, string>> {
  /** The name of the measure. */
  say: string;
  during?: Phase | readonly Phase[];
  over?: DurationText;
}

/** A condition that must hold at the end. */
export interface Expectation extends Condition {
  within?: DurationText;
  say?: string;
  /** Its weight in the lab's score; by default 1. */
  weight?: number;
}
