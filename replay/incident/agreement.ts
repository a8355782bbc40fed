/** Compares the course of a story with that of the trace that it was imported from. */

import { plural } from '../../protocol/text/counts.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import { type FlowCourse, fewestOf, type RunCourse, type Series, valueAt, type WorkloadCourse } from './course.ts';

/** One thing that was compared. */
export interface Comparison {
  /** `node b-1`, `deployment/web`, `traffic shop`. */
  readonly subject: string;
  readonly agrees: boolean;
  /** Whether nothing happened to it in either run. */
  readonly isQuiet: boolean;
  /** What happened in the first run, and in the second. */
  readonly seen: readonly [string, string];
}

/** A node is marked NotReady up to a lease renewal (10 s) and a monitor period (5 s) earlier or later. */
const toleranceMs = 15_000;
/** How far two counts may be apart: this share of the larger one, or this many. Failures come in bursts, by connection. */
const toleranceShare = 0.4;
const toleranceRequests = 10;
const toleranceRestarts = 1;

/** The tolerances, for people. */
export const tolerances = `times within ${toleranceMs / 1000}s; counts within ${toleranceShare * 100}%, or ${toleranceRequests} requests, or ${toleranceRestarts} restart, but zero only matches zero`;

/** Compares two courses up to a time: nodes, workloads and traffic. */
export function compareCourses(a: RunCourse, b: RunCourse, endMs: number): Comparison[] {
  const names = (of: keyof RunCourse) => [...new Set([...a[of].keys(), ...b[of].keys()])].sort();
  const noPods: WorkloadCourse = { ready: [], restarts: 0 };
  return [
    ...names('flows').map((name) => compareFlows(name, a.flows.get(name), b.flows.get(name))),
    ...names('nodes').map((name) => compareNodes(name, a.nodes.get(name) ?? [], b.nodes.get(name) ?? [], endMs)),
    ...names('workloads').map((name) =>
      compareWorkloads(name, a.workloads.get(name) ?? noPods, b.workloads.get(name) ?? noPods, endMs),
    ),
  ];
}

function compareNodes(name: string, a: Series, b: Series, endMs: number): Comparison {
  const seen = [describeNode(a), describeNode(b)] as const;
  const isQuiet = seen.every((text) => text === 'Ready');
  return { subject: `node ${name}`, agrees: firstDifference(a, b, endMs) === undefined, isQuiet, seen };
}

function describeNode(series: Series): string {
  const periods = series.flatMap(([fromMs, isDown], i) => {
    const toMs = series[i + 1]?.[0];
    if (isDown === 0 || (toMs ?? 0) < 0) return [];
    return [toMs === undefined ? `from ${timeOf(fromMs)}` : `${timeOf(fromMs)} to ${timeOf(toMs)}`];
  });
  if (periods.length === 0) return 'Ready';
  return `NotReady ${periods.slice(0, 2).join(', ')}${periods.length > 2 ? ` and ${periods.length - 2} more` : ''}`;
}

function compareWorkloads(name: string, a: WorkloadCourse, b: WorkloadCourse, endMs: number): Comparison {
  const differsMs = firstDifference(a.ready, b.ready, endMs);
  const describe = ({ ready, restarts }: WorkloadCourse) => {
    const fewest = fewestOf(ready, 0);
    const parts =
      differsMs === undefined
        ? [`${valueAt(ready, endMs)} ready`, ...(fewest < valueAt(ready, endMs) ? [`${fewest} at worst`] : [])]
        : [`${valueAt(ready, differsMs)} ready at ${timeOf(differsMs)}`];
    return [...parts, ...(restarts > 0 ? [plural(restarts, 'restart', 'restarts')] : [])].join(', ');
  };
  const seen = [describe(a), describe(b)] as const;
  const agrees = differsMs === undefined && areClose(a.restarts, b.restarts, toleranceRestarts);
  const isQuiet =
    agrees && [a, b].every((one) => one.restarts === 0 && fewestOf(one.ready, 0) === Number.POSITIVE_INFINITY);
  return { subject: name.replace(/^default\//, ''), agrees, isQuiet, seen };
}

function compareFlows(name: string, a: FlowCourse | undefined, b: FlowCourse | undefined): Comparison {
  const seen = [describeFlow(a), describeFlow(b)] as const;
  const agrees =
    a !== undefined && b !== undefined && areClose(a.failed, b.failed, toleranceRequests) && failTogether(a, b);
  return { subject: `traffic ${name}`, agrees, isQuiet: false, seen };
}

/** Returns whether no more than a few requests of either flow failed at a time at which none of the other did. */
function failTogether(a: FlowCourse, b: FlowCourse): boolean {
  const countAlone = (own: Series, other: Series) =>
    own
      .filter(([atMs]) => !other.some(([otherMs]) => Math.abs(otherMs - atMs) <= toleranceMs))
      .reduce((sum, [, failed]) => sum + failed, 0);
  return Math.max(countAlone(a.failures, b.failures), countAlone(b.failures, a.failures)) <= toleranceRequests;
}

function describeFlow(flow: FlowCourse | undefined): string {
  if (flow === undefined) return 'unknown';
  const { requests, failed, failures } = flow;
  const first = failures[0];
  const last = failures.at(-1);
  if (first === undefined || last === undefined) return `none of ${requests} failed`;
  return `${failed} of ${requests} failed, ${timeOf(first[0])} to ${timeOf(last[0] + 1000)}`;
}

function areClose(a: number, b: number, tolerance: number): boolean {
  return (a === 0) === (b === 0) && Math.abs(a - b) <= Math.max(tolerance, toleranceShare * Math.max(a, b));
}

/** Returns the first time at which a series has a value that the other does not reach within the tolerance. */
function firstDifference(a: Series, b: Series, endMs: number): number | undefined {
  const isReached = (value: number, other: Series, atMs: number) => {
    const near = other.filter(([fromMs]) => Math.abs(fromMs - atMs) <= toleranceMs).map(([, one]) => one);
    const values = [valueAt(other, atMs - toleranceMs), ...near];
    return values.some((one) => one <= value) && values.some((one) => one >= value);
  };
  const moments = [...a, ...b].flatMap(([atMs]) => [atMs, atMs + toleranceMs + 1]).filter((atMs) => atMs > 0);
  // What differs in the last seconds may only be late.
  return [0, ...moments.sort((x, y) => x - y)]
    .filter((atMs) => atMs <= Math.max(0, endMs - toleranceMs))
    .find((atMs) => !isReached(valueAt(a, atMs), b, atMs) || !isReached(valueAt(b, atMs), a, atMs));
}

/** Formats a time in whole seconds. */
function timeOf(ms: number): string {
  return formatElapsed(Math.max(0, ms)).replace(/\.\d$/, '');
}
