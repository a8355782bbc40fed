/** The course of a run as users see it: when nodes were not Ready, how many pods were, and which requests failed. */

import { conditionStatus, isReady } from '../../protocol/kubernetes/conditions.ts';
import { workloadOf } from '../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import type { CourseSource } from './course-reader.ts';
import type { RecordedFlow } from './flow-log.ts';
import { isPresent } from './object-log.ts';

/** A number over time: its value from each time on, in ms since the beginning of the trace. It is 0 before the first. */
export type Series = readonly (readonly [atMs: number, value: number])[];

/** What became of the pods of a workload. */
export interface WorkloadCourse {
  readonly ready: Series;
  /** The restarts of its containers since the beginning. */
  readonly restarts: number;
}

/** The requests of one flow. */
export interface FlowCourse {
  readonly requests: number;
  readonly failed: number;
  /** The failed requests of each second that has any. */
  readonly failures: Series;
}

/** The course of a run. */
export interface RunCourse {
  /** By node: 1 while it is not Ready, once it has been. */
  readonly nodes: ReadonlyMap<string, Series>;
  /** By `shop/deployment/web`. */
  readonly workloads: ReadonlyMap<string, WorkloadCourse>;
  /** By the name of the flow; undefined where its results are unknown. */
  readonly flows: ReadonlyMap<string, FlowCourse | undefined>;
}

/** Returns the course of a run up to a time. */
export function courseOf({ changes, flows, objects }: CourseSource, endMs: number): RunCourse {
  const nodes = new Map<string, [number, number][]>();
  const workloads = new Map<string, { ready: [number, number][]; restarts: number }>();
  // Without the control plane, a story has the pods without their owners.
  const nameOf = (pod: KubernetesObject) =>
    objects.hasStore ? workloadOf(pod) : `${pod.metadata.namespace}/pod/${pod.metadata.name}`;
  for (const { atMs, object, before } of changes) {
    const either = object ?? before;
    if (either === undefined || atMs > endMs) continue;
    if (either.kind === 'Node' && object !== undefined) {
      const series = nodes.getOrInsert(object.metadata.name, []);
      // A node that has just registered is not Ready yet.
      if (series.length > 0 || conditionStatus(object, 'Ready') !== 'False')
        extend(series, atMs, Number(!isReady(object)));
    } else if (either.kind === 'Pod') {
      const workload = workloads.getOrInsertComputed(nameOf(either), () => ({ ready: [], restarts: 0 }));
      extend(workload.ready, atMs, (workload.ready.at(-1)?.[1] ?? 0) + countReady(object) - countReady(before));
      if (atMs >= 0 && object && before) workload.restarts += Math.max(0, restartsOf(object) - restartsOf(before));
    }
  }
  const names = flowNames(flows);
  return { nodes, workloads, flows: new Map(flows.map((flow, i) => [names[i] ?? '', flowCourseOf(flow, endMs)])) };
}

/** Returns a name for each flow. Those of different hosts may have had the same. */
export function flowNames(flows: readonly RecordedFlow[]): string[] {
  return flows.map(({ input: { name } }, i) =>
    flows.findIndex(({ input }) => input.name === name) === i ? name : `${name}-${i + 1}`,
  );
}

/** Returns the value of a series at a time. */
export function valueAt(series: Series, atMs: number): number {
  return series.findLast(([fromMs]) => fromMs <= atMs)?.[1] ?? 0;
}

/** Returns the lowest value that a series fell to in a period; Infinity where it never fell. */
export function fewestOf(series: Series, fromMs: number, toMs = Number.POSITIVE_INFINITY): number {
  return series
    .filter(([atMs, value], i) => fromMs <= atMs && atMs < toMs && value < (series[i - 1]?.[1] ?? 0))
    .reduce((least, [, value]) => Math.min(least, value), Number.POSITIVE_INFINITY);
}

function extend(series: [number, number][], atMs: number, value: number): void {
  if (series.at(-1)?.[1] !== value) series.push([atMs, value]);
}

function countReady(pod: KubernetesObject | undefined): number {
  return Number(isPresent(pod) && isReady(pod));
}

function restartsOf(pod: KubernetesObject): number {
  const { containerStatuses = [], initContainerStatuses = [] } = (pod as Pod).status ?? {};
  return [...containerStatuses, ...initContainerStatuses].reduce((sum, { restartCount }) => sum + restartCount, 0);
}

function flowCourseOf({ seconds }: RecordedFlow, endMs: number): FlowCourse | undefined {
  const within = seconds?.filter(({ at }) => at < endMs);
  if (within === undefined) return undefined;
  return {
    requests: within.reduce((sum, { ok, failed }) => sum + ok + failed, 0),
    failed: within.reduce((sum, { failed }) => sum + failed, 0),
    failures: within.flatMap(({ at, failed }) => (failed > 0 ? [[Math.max(0, at), failed] as const] : [])),
  };
}
