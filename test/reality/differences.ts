/** Which figures of Troupe differ from real ones, which of these differences are known, and whether a measurement passes. */

import type { ApiFigures } from './api-scenario.ts';
import type { GrpcFigures } from './grpc-scenario.ts';
import type { ProxyFigures } from './proxy-scenario.ts';
import { type ResponseTimes, scenarios } from './scenario.ts';

/** Where Troupe is known to be wrong, by scenario. `docs/reference/fidelity.md` says why. */
export const knownDifferences: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(scenarios.map(({ name, differs = {} }) => [name, Object.keys(differs)])),
  'cluster: life cycle: preStop hook, kubelet': ['events'],
  // Real runs vary in how they show the containers that never started.
  'cluster: drawn pod: 49': ['end'],
  // `Recreate` takes longer on a real cluster.
  'cluster: generated: 2025': ['size in visitors'],
};

/** What the same causes add in other runs than those of `measured.json`, mostly on slower machines. */
const inOtherRuns: typeof knownDifferences = {
  'limit of 200m, half of it is used': ['p90'],
  'a neighbour wants all cores, and has a tenth of the weight': ['p50'],
  // Like pod 49, it is deleted during the postStart hook of its last sidecar. Real runs have ended in both ways.
  'cluster: drawn pod: 18': ['end'],
  // A rollout with `Recreate`.
  'cluster: generated: 2005': ['size in visitors'],
};

/** Differences up to this many ms are those of the two programs that are measured, not of the machine. */
const programMs = 3;

/** Returns the percentiles that are more than 15 % apart. */
export function timeDifferences(real: ResponseTimes, ours: ResponseTimes): string[] {
  return (['p50', 'p90', 'p99'] as const).filter(
    (name) => !(Math.abs(ours[name] - real[name]) <= Math.max(programMs, 0.15 * real[name])),
  );
}

/** Returns the figures that are more than 25 % apart, or that one side lacks. */
function apart<Figures>(real: Figures, ours: Figures, names: readonly (keyof Figures & string)[]): string[] {
  return names.filter((name) => !(Math.abs(Number(ours[name]) - Number(real[name])) <= 0.25 * Number(real[name])));
}

export const apiDifferences = (real: ApiFigures, ours: ApiFigures) =>
  apart(real, ours, Object.keys({ ...real, ...ours }) as (keyof ApiFigures)[]);
export const proxyDifferences = (real: ProxyFigures, ours: ProxyFigures) => apart(real, ours, ['failed', 'gapMs']);
export const grpcDifferences = (real: GrpcFigures, ours: GrpcFigures) => apart(real, ours, ['failed', 'gapSeconds']);

/** How a scenario has compared. */
export interface ScenarioComparison {
  readonly name: string;
  /** Absent if it was not measured. */
  readonly differences?: readonly string[];
  /** Those of its first real run, if it had more. */
  readonly firstDifferences?: readonly string[] | undefined;
}

/** Sums up a measurement. It passes if all was measured and each difference is known; a real run may lack a known one. */
export function judgeComparisons(all: readonly ScenarioComparison[]): {
  isPassed: boolean;
  summary: string;
  counts: Record<string, number>;
} {
  const isKnown = (name: string, difference: string) =>
    [knownDifferences, inOtherRuns].some((known) => known[name]?.includes(difference));
  const missing = all.filter(({ differences }) => differences === undefined);
  const atFirst = all.filter((one) => (one.firstDifferences ?? one.differences)?.length);
  const differing = all.filter(({ differences }) => differences?.length);
  const unknown = differing.filter(({ name, differences }) => differences?.some((one) => !isKnown(name, one)));
  const details = atFirst.map(({ name, differences = [], firstDifferences }) => {
    const listed = differences.map((one) => `${one} (${isKnown(name, one) ? 'known' : 'NOT KNOWN'})`).join(', ');
    return `${name}: ${listed || `${firstDifferences?.join(', ')}, only in the first run`}`;
  });
  const counts = {
    measured: all.length - missing.length,
    notMeasured: missing.length,
    differAtFirst: atFirst.length,
    differ: differing.length,
    unknown: unknown.length,
  };
  const totals = `${counts.measured} measured, ${counts.notMeasured} not measured; ${counts.differAtFirst} differ in the first run, ${counts.differ} in the end, ${counts.unknown} not known`;
  return {
    isPassed: all.length > 0 && missing.length === 0 && unknown.length === 0,
    counts,
    summary: [totals, ...details, ...missing.map(({ name }) => `${name}: NOT MEASURED`)].join('\n  '),
  };
}
