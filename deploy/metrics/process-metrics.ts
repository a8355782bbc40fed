/** The metrics of this process, named as by the clients of Prometheus for all programs and for Node.js. */

import { getHeapStatistics } from 'node:v8';
import type { MetricFamily } from './metric-family.ts';

/** Measures the process now. */
export function processMetrics(): MetricFamily[] {
  const { user, system } = process.cpuUsage();
  const heap = getHeapStatistics();
  return [
    single('process_cpu_seconds_total', 'counter', 'CPU time spent, in seconds.', (user + system) / 1e6),
    single('process_resident_memory_bytes', 'gauge', 'Resident memory, in bytes.', process.memoryUsage.rss()),
    single(
      'process_start_time_seconds',
      'gauge',
      'Start time of the process, in seconds since the Unix epoch.',
      Math.floor(performance.timeOrigin / 1000),
    ),
    single('nodejs_heap_size_used_bytes', 'gauge', 'Memory used by JavaScript objects, in bytes.', heap.used_heap_size),
    single(
      'nodejs_heap_size_limit_bytes',
      'gauge',
      'Heap limit for JavaScript objects, in bytes. The process exits if it needs more.',
      heap.heap_size_limit,
    ),
  ];
}

function single(name: string, type: 'counter' | 'gauge', help: string, value: number): MetricFamily {
  return { name, type, help, series: [[{}, value]] };
}
