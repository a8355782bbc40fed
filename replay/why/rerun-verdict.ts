/** Decides from counts of failed requests whether a rerun without an event proves that event to be their cause. */

import type { FixResult } from './reruns/fix-search.ts';

/** The share of an incident's failures that must be gone. */
const goneShare = 0.9;
/** This share is enough if it is more than chance would explain. */
const fixedShare = 0.75;
/** Any change shifts a run a little, and fewer failures than this can come and go with that. */
export const convincingCount = 5;

/** Judges an incident of `count` failures, by all failures of its clients in its period. */
export function judgeIncident(count: number, failedWith: number, failedWithout: number): FixResult {
  const gone = failedWith - failedWithout;
  const others = failedWith - count;
  // If other incidents are larger, what is gone may be theirs, and a small one vanishes in their noise.
  if (others > count && failedWithout > (1 - goneShare) * count)
    return gone < noiseOf(count, failedWith) && count > noiseOf(count, failedWith) ? 'failing' : 'unknown';
  if (gone >= Math.min(goneShare * count, Math.max(fixedShare * count, noiseOf(count, failedWith)))) return 'fixed';
  return gone - others >= Math.max(count / 3, noiseOf(count, failedWith)) ? 'partial' : 'failing';
}

/** A count of random failures varies by about its square root. */
function noiseOf(count: number, total: number): number {
  return Math.max(convincingCount, 2 * Math.sqrt(total), (1 - goneShare) * count);
}
