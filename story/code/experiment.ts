/**
 * Types for a story written as code: a module with a story as its default export, where functions can stand for
 * expressions.
 */

import type { ReadActors } from '../../protocol/observed-actor.ts';
import type { Aggregation, Claim, Condition, Expectation, Measure } from '../format/condition.ts';
import type { WrittenStep } from '../format/step.ts';
import type { Story, WrittenCluster } from '../format/story.ts';
import type { ServerFunction } from '../play/server-functions.ts';
import type { Kinds } from './kinds.ts';

/** Results of the requests of one traffic flow. */
export interface TrafficStats {
  readonly requests: number;
  readonly failed: number;
  /** Share of requests that succeeded, from 0 to 1. */
  readonly success: number;
  readonly p50Ms: number;
  readonly p90Ms: number;
  readonly p99Ms: number;
}

/**
 * The argument of a function: all objects by kind as etcd holds them, traffic by name, and ms since the epoch. It is
 * read-only.
 */
export type ClusterState = { readonly [Kind in keyof Kinds]: readonly Kinds[Kind][] } & {
  readonly traffic: Readonly<Record<string, TrafficStats>>;
  readonly now: number;
  readonly actors: ReadActors;
};

/** Checks a condition: returns `true`, `false`, or a text that says what is the case instead. */
export type CheckFunction = (cluster: ClusterState) => boolean | string;
/** Returns a number to measure. */
export type MeasureFunction = (cluster: ClusterState) => number;

/** A condition whose `is` can be a function. */
type WithFunction<Part extends Condition> = Omit<Part, 'is'> & { is?: CheckFunction | string };
/** A measure whose expression can be a function. */
type MeasureWithFunction = Omit<Measure, Aggregation> & {
  most?: MeasureFunction | string;
  least?: MeasureFunction | string;
  last?: MeasureFunction | string;
  time?: CheckFunction | string;
};

/** Everything that a story file can contain, and functions over the cluster. */
export interface Experiment
  extends Omit<Story, 'cluster' | 'story' | 'always' | 'sometimes' | 'eventually' | 'expect' | 'measure'> {
  cluster?: Omit<WrittenCluster, 'servers'> & { servers?: Readonly<Record<string, ServerFunction | string>> };
  story?: readonly (Omit<WrittenStep, 'when'> & { when?: WithFunction<Condition> })[];
  always?: readonly WithFunction<Claim>[];
  sometimes?: readonly WithFunction<Claim>[];
  eventually?: readonly WithFunction<Expectation>[];
  expect?: readonly WithFunction<Expectation>[];
  measure?: readonly MeasureWithFunction[];
}
