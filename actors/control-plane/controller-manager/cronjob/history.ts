/** The ended Jobs of a CronJob that exceed its history limits. */

import type { CronJob, Job } from '../../../../protocol/objects.ts';
import { endOf } from '../job/status.ts';

/** Returns the oldest ended Jobs beyond the limits. Successful and failed Jobs have separate limits. */
export function surplusOf({ spec }: CronJob, jobs: readonly Job[]): Job[] {
  return [
    ...oldestBeyond(
      spec.successfulJobsHistoryLimit,
      jobs.filter((job) => endOf(job)?.type === 'Complete'),
    ),
    ...oldestBeyond(
      spec.failedJobsHistoryLimit,
      jobs.filter((job) => endOf(job)?.type === 'Failed'),
    ),
  ];
}

function oldestBeyond(limit: number | undefined, jobs: Job[]): Job[] {
  return limit === undefined || jobs.length <= limit ? [] : jobs.sort(byStart).slice(0, jobs.length - limit);
}

/** Compares Jobs by start time, then by name. Jobs that never started come last. */
function byStart(a: Job, b: Job): number {
  const startA = a.status?.startTime ?? '~';
  const startB = b.status?.startTime ?? '~';
  if (startA !== startB) return startA < startB ? -1 : 1;
  return a.metadata.name < b.metadata.name ? -1 : 1;
}
