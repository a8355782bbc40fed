/** The table of bug patterns. */

import type { ApiError } from '../../faults/api-errors.ts';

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
