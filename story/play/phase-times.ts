/** When the phases of a run began and ended. `fault-phases.ts` decides that. */

import type { ReadinessBaseline } from './readiness-baseline.ts';

/** The moments that divide a run, in ms since the epoch. */
export interface FaultPhases {
  /** When all that was applied was first ready, and when the routes of requests had caught up with that. */
  readyAt?: number;
  startedAt?: number;
  faultAt?: number;
  healedAt?: number;
  /** Since when the routes of requests have caught up with the healed cluster. Their phase ends then. */
  routedAt?: number;
  /** When the last fault ended. A fault that does not last ends as it begins. */
  endedAt?: number;
  /** When the last repair was made. */
  repairedAt?: number;
  /** Whether any fault has done visible damage, or was repaired. Before that nothing can have healed. */
  hasShown?: boolean;
  /** The same for the last fault. Until then, whatever gets unready may be its late effect. */
  hasLastShown?: boolean;
  /** The objects when the cluster had healed, or when the last change after that had settled. */
  baseline?: ReadinessBaseline | undefined;
  /** When the phases have to be checked again, even if no object changes. */
  dueAt?: number | undefined;
}
