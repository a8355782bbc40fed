/** The table of workloads and scenarios, for the terminal and the page. */

import type { ComparedReport } from '../report/base.ts';
import { largestFirst } from '../report/certainty.ts';
import { type ScenarioName, type ScenarioResult, scenarioNames } from '../report/check-report.ts';
import { isDeath, noticedMs } from '../report/dead-nodes.ts';
import { formatLoss, scenarioRules } from './sentences.ts';

export interface ResultTable {
  readonly scenarios: readonly { readonly name: ScenarioName; readonly description: string }[];
  /** A row for each workload, with a cell for each of `scenarios`. A scenario that was not simulated has none. */
  readonly matrix: readonly { readonly workload: string; readonly cells: readonly (MatrixCell | null)[] }[];
}

/** What a scenario cost a workload. */
export interface MatrixCell {
  readonly text: string;
  /** For a narrow column: `5-29s`. */
  readonly short: string;
  readonly look: 'well' | 'waiting' | 'wrong' | 'idle';
  /** The finding that says more. */
  readonly key?: string;
}

/** Where a Service has other pods, what a dead node costs at first is not counted. That is not the same as no loss. */
export const recovers: MatrixCell = {
  text: `recovers within ${noticedMs / 1000} s`,
  short: `<${noticedMs / 1000}s`,
  look: 'well',
};

/** Returns a loss in a few words; empty where nothing is lost. */
export function costOf({ scenario, loss, isLasting }: ScenarioResult, isShort = false): string {
  const hasLoss = loss.kind > 0 || loss.harsh > 0;
  if (isLasting && scenario === 'start') return 'broken';
  if (isLasting) return hasLoss ? 'no recovery' : 'stuck';
  if (hasLoss) return formatLoss([loss], isShort);
  return scenario === 'data' ? 'data lost' : '';
}

/** Returns the results for the JSON. One whose `loss` is 0 only because its first seconds do not count says so, as its cell does. */
export function resultsForJson(report: ComparedReport): (ScenarioResult & { recoversWithinSeconds?: number })[] {
  const { scenarios, matrix } = matrixOf(report);
  const recovering = new Set(
    matrix.flatMap(({ workload, cells }) =>
      scenarios.flatMap(({ name }, i) => (cells[i] === recovers ? `${name}/${workload}` : [])),
    ),
  );
  return report.results.map((one) =>
    recovering.has(one.key) ? { ...one, recoversWithinSeconds: noticedMs / 1000 } : one,
  );
}

/** The rows of several targets are named as their keys are: `web in prod/eu`. */
export function matrixOf({ results, findings, questions, rehearsal }: ComparedReport): ResultTable {
  const reported = new Map(largestFirst([...findings, ...questions]).map((one) => [one.key, one]));
  const all = new Map<string, ScenarioResult>([...reported, ...results.map((one) => [one.key, one] as const)]);
  const names = scenarioNames.filter((name) => [...all.values()].some(({ scenario }) => scenario === name));
  const cellOf = (key: string): MatrixCell | null => {
    const result = all.get(key);
    const finding = reported.get(key);
    if (result === undefined) return null;
    const texts = (without: string, mark = '') => ({
      text: (costOf(result) || without) + mark,
      short: (costOf(result, true) || without) + mark,
    });
    if (finding === undefined && costOf(result) !== '') return { ...texts(''), look: 'idle' };
    // A rehearsal watches ready pods, and sends no requests.
    if (finding === undefined && rehearsal) return { text: 'no finding', short: 'no finding', look: 'well' };
    if (finding === undefined)
      return isDeath(result.scenario) ? recovers : { text: 'no loss', short: '0s', look: 'well' };
    const isQuestion = finding.question !== undefined;
    const look = finding.accepted !== undefined ? 'idle' : isQuestion ? 'waiting' : 'wrong';
    // What is only suspected to be wrong is not called broken.
    if (isQuestion && result.scenario === 'start') return { text: 'at risk?', short: 'at risk?', look, key };
    return { ...texts('at risk', isQuestion ? '?' : ''), look, key };
  };
  const workloads = new Set([...all.values()].map(({ key, scenario }) => key.slice(scenario.length + 1)));
  return {
    scenarios: names.map((name) => ({ name, description: scenarioRules[name].description })),
    matrix: [...workloads].map((workload) => ({ workload, cells: names.map((name) => cellOf(`${name}/${workload}`)) })),
  };
}
