/** The metrics of a kubelet in Prometheus's text format: `/metrics/cadvisor` and `/metrics/resource`. */

import type { MetricLabels, NumberFamily } from '../../deploy/metrics/metric-family.ts';
import { formatMetrics } from '../../deploy/metrics/prometheus-text.ts';
import type { ContainerStats, NodeStatsGiven } from '../../protocol/messages/streaming.ts';
import type { ProcessorUsage } from '../../protocol/processor.ts';

type NodeStatistics = NodeStatsGiven['body'];

type Series = NumberFamily['series'];

/** A metric, and the series that it has in some statistics. */
interface NodeMetric extends Omit<NumberFamily, 'series'> {
  readonly samples: (statistics: NodeStatistics) => Series;
}

/** Returns a sample for each container that has a value. */
function ofContainers(
  labelsOf: (pod: NodeStatistics['pods'][number], container: ContainerStats) => MetricLabels,
  measure: (container: ContainerStats) => number | undefined,
): NodeMetric['samples'] {
  return ({ pods }) =>
    pods.flatMap((pod) =>
      pod.containers.flatMap((container) => {
        const value = measure(container);
        return value === undefined ? [] : [[labelsOf(pod, container), value] as const];
      }),
    );
}

/** The labels of cAdvisor. */
const fullLabels = (pod: NodeStatistics['pods'][number], { name, image = '', containerId = '' }: ContainerStats) => ({
  container: name,
  id: `/kubepods/${containerId}`,
  image,
  name: containerId,
  namespace: pod.namespace,
  pod: pod.name,
});

/** A metric of cAdvisor about the processor. The node has the id `/`, and a limit only counts where there is one. */
function cpuMetric(
  name: string,
  help: string,
  measure: (usage: ProcessorUsage) => number,
  options: { ofLimit?: boolean; labels?: MetricLabels } = {},
): NodeMetric {
  const { ofLimit = false, labels = {} } = options;
  const containers = ofContainers(
    (pod, container) => ({ ...fullLabels(pod, container), ...labels }),
    ({ cpu }) => (cpu === undefined || (ofLimit && cpu.periods === 0) ? undefined : measure(cpu)),
  );
  const node = ({ cpu }: NodeStatistics): Series =>
    cpu === undefined || ofLimit
      ? []
      : [[{ container: '', id: '/', image: '', name: '', namespace: '', pod: '', ...labels }, measure(cpu)]];
  return { name, type: 'counter', help, samples: (statistics) => [...node(statistics), ...containers(statistics)] };
}

const seconds = (ms: number): number => ms / 1000;

const cadvisor: readonly NodeMetric[] = [
  cpuMetric(
    'container_cpu_cfs_periods_total',
    'Number of elapsed enforcement period intervals.',
    (cpu) => cpu.periods,
    {
      ofLimit: true,
    },
  ),
  cpuMetric(
    'container_cpu_cfs_throttled_periods_total',
    'Number of throttled period intervals.',
    (cpu) => cpu.throttledPeriods,
    { ofLimit: true },
  ),
  cpuMetric(
    'container_cpu_cfs_throttled_seconds_total',
    'Total time duration the container has been throttled.',
    (cpu) => seconds(cpu.throttledMs),
    { ofLimit: true },
  ),
  cpuMetric(
    'container_cpu_usage_seconds_total',
    'Cumulative cpu time consumed in seconds.',
    (cpu) => seconds(cpu.usedMs),
    { labels: { cpu: 'total' } },
  ),
  {
    name: 'container_memory_working_set_bytes',
    type: 'gauge',
    help: 'Current working set in bytes.',
    samples: ofContainers(fullLabels, ({ memoryBytes }) => memoryBytes),
  },
  cpuMetric(
    'container_pressure_cpu_stalled_seconds_total',
    'Total time duration no tasks in the container could make progress due to CPU congestion.',
    (cpu) => seconds(cpu.stalledMs),
  ),
  cpuMetric(
    'container_pressure_cpu_waiting_seconds_total',
    'Total time duration tasks in the container have waited due to CPU congestion.',
    (cpu) => seconds(cpu.waitedMs),
  ),
  {
    name: 'container_start_time_seconds',
    type: 'gauge',
    help: 'Start time of the container since unix epoch in seconds.',
    samples: ofContainers(fullLabels, ({ startedAt }) => seconds(startedAt)),
  },
];

const shortLabels = ({ namespace, name }: { namespace: string; name: string }, container: ContainerStats) => ({
  container: container.name,
  namespace,
  pod: name,
});

/** Returns the sum of each pod. */
function ofPods(measure: (container: ContainerStats) => number): NodeMetric['samples'] {
  return ({ pods }) =>
    pods.map(({ namespace, name, containers }) => [
      { namespace, pod: name },
      containers.reduce((sum, one) => sum + measure(one), 0),
    ]);
}

const usedSeconds = ({ usedCpuMs }: ContainerStats): number => seconds(usedCpuMs);
const memoryOf = ({ memoryBytes }: ContainerStats): number => memoryBytes;

const resource: readonly NodeMetric[] = [
  {
    name: 'container_cpu_usage_seconds_total',
    type: 'counter',
    help: '[STABLE] Cumulative cpu time consumed by the container in core-seconds',
    samples: ofContainers(shortLabels, usedSeconds),
  },
  {
    name: 'container_memory_working_set_bytes',
    type: 'gauge',
    help: '[STABLE] Current working set of the container in bytes',
    samples: ofContainers(shortLabels, memoryOf),
  },
  {
    name: 'container_start_time_seconds',
    type: 'gauge',
    help: '[STABLE] Start time of the container since unix epoch in seconds',
    samples: ofContainers(shortLabels, ({ startedAt }) => seconds(startedAt)),
  },
  {
    name: 'node_cpu_usage_seconds_total',
    type: 'counter',
    help: '[STABLE] Cumulative cpu time consumed by the node in core-seconds',
    samples: ({ cpu }) => (cpu === undefined ? [] : [[{}, seconds(cpu.usedMs)]]),
  },
  {
    name: 'pod_cpu_usage_seconds_total',
    type: 'counter',
    help: '[STABLE] Cumulative cpu time consumed by the pod in core-seconds',
    samples: ofPods(usedSeconds),
  },
  {
    name: 'pod_memory_working_set_bytes',
    type: 'gauge',
    help: '[STABLE] Current working set of the pod in bytes',
    samples: ofPods(memoryOf),
  },
  {
    name: 'resource_scrape_error',
    type: 'gauge',
    help: '[STABLE] 1 if there was an error while getting container metrics, 0 otherwise',
    samples: () => [[{}, 0]],
  },
];

/** Returns what cAdvisor measures of a node and its containers. */
export function cadvisorMetrics(statistics: NodeStatistics): string {
  return textOf(cadvisor, statistics);
}

/** Returns what metrics-server reads of a node. */
export function resourceMetrics(statistics: NodeStatistics): string {
  return textOf(resource, statistics);
}

function textOf(metrics: readonly NodeMetric[], statistics: NodeStatistics): string {
  const families = metrics.map(({ samples, ...metric }) => ({ ...metric, series: samples(statistics) }));
  return formatMetrics(families, statistics.at);
}
