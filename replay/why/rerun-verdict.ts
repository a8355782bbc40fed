/** Decides from counts of failed requests whether a rerun without an event proves that event to be their cause. */

import type { CureResult } from './cure/cure-search.ts';
import type { FailedCall } from './failed-requests.ts';

/** The share of a group's failures that must be gone. */
const goneShare = 0.9;
/** The same for an incident, whose requests fail in several ways. */
const curedShare = 0.75;
/** Any change shifts a run a little, and fewer failures than this can come and go with that. */
export const convincingCount = 5;

type FailureKind = Pick<FailedCall, 'failure' | 'status'>;

/** The failed requests of one client in the period that is compared. */
export interface ComparedFailures {
  /** Those of the recorded run. */
  readonly before: readonly FailureKind[];
  /** Those of the rerun. */
  readonly after: readonly FailureKind[];
  /** The recorded ones of other groups, which the event is known to have caused. */
  readonly foreign: readonly FailureKind[];
  /** The recorded ones that have the same cause as the group. */
  readonly related: readonly FailureKind[];
}

/** Returns whether a group of `count` failures is gone in a rerun (`needed`), or some of it, or none. */
export function judgeRerun(
  { failure, status }: FailureKind,
  count: number,
  { before, after, foreign, related }: ComparedFailures,
): 'needed' | 'partial' | 'none' {
  const alike = (calls: readonly FailureKind[]) =>
    calls.filter((call) => call.failure === failure && call.status === status).length;
  // Requests that fail in another way instead are still lost.
  const gone = Math.min(before.length - foreign.length - after.length, alike(before) - alike(foreign) - alike(after));
  if (gone >= goneShare * Math.max(count, alike(related))) return 'needed';
  return gone >= noiseOf(count, before.length) ? 'partial' : 'none';
}

/** Does the same for an incident of `count` failures, by all failures of its clients in its period. */
export function judgeIncident(count: number, failedWith: number, failedWithout: number): CureResult {
  const gone = failedWith - failedWithout;
  const others = failedWith - count;
  // If other incidents are larger, what is gone may be theirs.
  if (others > count && failedWithout > (1 - goneShare) * count)
    return gone < noiseOf(count, failedWith) ? 'failing' : 'unknown';
  if (gone >= Math.min(goneShare * count, Math.max(curedShare * count, noiseOf(count, failedWith)))) return 'cured';
  return gone - others >= Math.max(count / 3, noiseOf(count, failedWith)) ? 'partial' : 'failing';
}

/** A count of random failures varies by about its square root. */
function noiseOf(count: number, total: number): number {
  return Math.max(convincingCount, 2 * Math.sqrt(total), (1 - goneShare) * count);
}

/** Returns whether a group of `count` failures has stayed in a rerun without all causes but one. */
export function isSufficient(alone: { failedWith: number; failedWithout: number }, count: number): boolean {
  return alone.failedWith - alone.failedWithout <= (1 - goneShare) * count;
}
