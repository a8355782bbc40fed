/** The table of bug patterns, and what a fault is to a run. Live runs and runs in virtual time each have a driver for it. */

import type { ApiError } from '../../faults/api-errors.ts';
import type { FaultReach } from './fault-reach.ts';

interface PatternDefinition {
  /** What one plan and several plans are called. */
  readonly names: readonly [one: string, many: string];
  /** What a report shows beside the write of a plan. */
  readonly mark?: string;
  /** Whether several of its plans can share a run: a controller has to cope with these anyway. */
  readonly sharesRuns?: true;
  /** The error that the plan's write gets. */
  readonly error?: ApiError;
  /** Whether the plan's write never takes effect. */
  readonly isRejected?: true;
}

const table = {
  /** The controller is killed as soon as a write is done, before it gets the response. */
  crash: { names: ['crash', 'crashes'], mark: 'killed here' },
  stale: { names: ['stale restart', 'stale restarts'] },
  lag: { names: ['lagging cache', 'lagging caches'], mark: 'its cache of this kind lags from here', sharesRuns: true },
  hidden: { names: ['hidden transition', 'hidden transitions'] },
  timeout: { names: ['lost response', 'lost responses'], mark: 'applied, but timed out', sharesRuns: true, error: 504 },
  conflict: {
    names: ['conflict', 'conflicts'],
    mark: 'rejected with a conflict',
    sharesRuns: true,
    error: 409,
    isRejected: true,
  },
  error: {
    names: ['server error', 'server errors'],
    mark: 'rejected with an error',
    sharesRuns: true,
    error: 500,
    isRejected: true,
  },
  /** The controller is paused after a write, and a second replica takes over before it resumes. */
  lease: { names: ['lost lease', 'lost leases'], mark: 'paused here, while another replica takes over' },
  replicas: { names: ['run with two replicas', 'runs with two replicas'] },
} as const satisfies Record<string, PatternDefinition>;

export type BugPattern = keyof typeof table;

/** The definition of each pattern. */
export const patterns: Readonly<Record<BugPattern, PatternDefinition>> = table;

/** The patterns of bugs that plans look for, the most fruitful first. */
export const bugPatterns = Object.keys(table) as readonly BugPattern[];

/** The fault of a plan in one run. Its functions are called as the run gets there. */
export class PlannedFault {
  /** Whether the fault was injected. */
  isPlayed = false;
  /** Whether it has begun and is not over. */
  isInForce = false;
  /** What the controller learns of the object that the fault is about. */
  protected reach: FaultReach | undefined;
  /** Why the fault has not reached the controller, where `reach` does not tell. */
  protected whyMissed: string | undefined;

  /** Why it was injected and has not reached the controller; undefined where it has. */
  get missed(): string | undefined {
    return this.whyMissed ?? this.reach?.missed;
  }

  beforeStep?(step: number): void;
  afterStep?(step: number): Promise<void> | void;
  /** In virtual time: called after the last step. Returns whether the cluster settled again. */
  afterWorkload?(): boolean;
  /** In a live run: ends what is left of the fault. */
  end?(): void;
}
