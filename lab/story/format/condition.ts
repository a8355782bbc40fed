/** Types of conditions, claims and measures as a story file writes them. */

import type { ConditionFields } from '../conditions/conditions.ts';
import type { DurationText } from './basic-values.ts';

/** A condition. All parts that are given must hold at once. Those about objects mean what etcd has committed. */
export interface Condition extends ConditionFields {
  /** How far back `traffic` reaches, here and in `cel`; by default to its beginning. */
  over?: DurationText;
}

/** The parts of a run by its faults: before the first one, from then until the cluster has healed, and after that. */
export const faultPhaseNames = ['before', 'fault', 'after'] as const;
export type FaultPhase = (typeof faultPhaseNames)[number];

/** What `during` can name. A `change`, such as a rollout or a drain, can be in progress in any of the other phases. */
export const phases = [...faultPhaseNames, 'change'] as const;
export type Phase = (typeof phases)[number];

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
