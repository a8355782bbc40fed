/** What a worker has played, and its metrics. */

import type { MetricFamily } from '../../../deploy/metrics/metric-family.ts';

/** Counts the seeds of all labs of a worker. */
export class WorkerCounts {
  /** How many seeds it is playing now. */
  running = 0;
  /** `lost`: the process that played the seed has ended before, as without enough memory. */
  readonly ended = { passed: 0, incomplete: 0, failed: 0, lost: 0 };

  /** Returns the metrics of the worker. */
  metrics(): MetricFamily[] {
    return [
      {
        name: 'troupe_lab_seeds_total',
        type: 'counter',
        help: 'Seeds that this worker has run, by result.',
        series: Object.entries(this.ended).map(([result, count]) => [{ result }, count]),
      },
      {
        name: 'troupe_lab_seeds_running',
        type: 'gauge',
        help: 'Seeds that this worker is running now.',
        series: [[{}, this.running]],
      },
    ];
  }
}
