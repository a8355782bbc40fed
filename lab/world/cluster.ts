/** A cluster for a test, in virtual time: the part of `troupe/testing` that needs no other process. */

import { InputError } from '../../deploy/input-error.ts';
import type { ControllerFunction } from '../controller/virtual/controller-function.ts';
import type { Claim } from '../story/format/condition.ts';
import type { StoryCluster, TrafficPlan } from '../story/format/story.ts';
import type { ServerFunction, ServerFunctions } from '../story/play/server-functions.ts';
import { Unmet } from './unmet.ts';
import { World } from './world.ts';

export type {
  ControllerFunction,
  ReconcileRequest,
  ReconcileResult,
} from '../controller/virtual/controller-function.ts';
export {
  type CallSequence,
  type ObjectName,
  type ReconcileClient,
  RefusedError,
} from '../controller/virtual/reconcile-client.ts';
export {
  type ControllerFinding,
  type ControllerTestOptions,
  type ControllerTestResult,
  testController,
} from '../controller/virtual/test-controller.ts';
export type { Check, Experiment, Figure, Flow, Seen } from '../story/code/experiment.ts';
export type { Claim, Condition } from '../story/format/condition.ts';
export type { StoryActions as Deeds } from '../story/format/step.ts';
export type { StoryCluster, TrafficPlan } from '../story/format/story.ts';
export type { ServerFunction, ServerFunctions } from '../story/play/server-functions.ts';
export type { TimelineLine as Line } from '../story/timeline/timeline-grouping.ts';
export type { Awaited, Doing, Given, Patience, Wanted, World } from './world.ts';
export { InputError, Unmet };

/** A cluster as in a story, with options for its run. */
export interface WorldOptions extends Omit<StoryCluster, 'servers'> {
  /** The seed; 1 by default. */
  seed?: number | string;
  /** The initial time of the cluster's clocks; by default `2026-01-01T00:00:00Z`. */
  date?: string;
  /** Requests from outside. */
  traffic?: readonly TrafficPlan[];
  /** Claims that must hold at all times, once they have held for the first time. A step that violates one fails. */
  always?: readonly Claim[];
  /** A file for the trace of the run, for `troupe walk` and `troupe trace`. */
  record?: string;
  /** Whether invariants are checked, such as that no pod runs twice; true by default. */
  invariants?: boolean;
  /** Controllers of the test, which run outside the cluster. */
  controllers?: readonly ControllerFunction[];
  /**
   * Functions that answer the requests to servers outside the cluster, such as webhooks, by address:
   * `{ 'https://hooks.test/check': ({ object }) => object.metadata.labels?.team !== undefined }`.
   */
  servers?: Readonly<Record<string, ServerFunction | string>>;
}

/** Starts a cluster, by default with three nodes, and runs until they are Ready. @throws InputError, Unmet */
export function cluster(options: WorldOptions = {}): World {
  const { seed = 1, date, traffic, always, record, invariants, controllers, servers, ...rest } = options;
  const all = Object.entries(servers ?? {});
  // A text names a function in a file, as in a story.
  const named = Object.fromEntries(all.filter(([, server]) => typeof server === 'string')) as Record<string, string>;
  const functions = Object.fromEntries(all.filter(([, server]) => typeof server !== 'string')) as ServerFunctions;
  const story = {
    name: 'a test',
    seed,
    ...(date !== undefined && { date }),
    cluster: Object.keys(named).length === 0 ? rest : { ...rest, servers: named },
    ...(traffic !== undefined && { traffic }),
    ...(always !== undefined && { always }),
  };
  try {
    return new World(story, { record, invariants, controllers, servers: functions });
  } catch (error) {
    // The stack trace begins at the line of the test.
    if (error instanceof InputError || error instanceof Unmet) Error.captureStackTrace(error, cluster);
    throw error;
  }
}
