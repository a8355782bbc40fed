/**
 * Installs every chart of a folder with the real `helm install --wait` into a new cluster, and prints a table:
 * `node test/charts/main.ts FOLDER`. `docs/reference/charts-and-operators.md` describes it.
 */

import { parseArgs } from 'node:util';
import { ChartError, findCharts } from './chart-folder.ts';
import { type ChartResult, tryChart } from './installation.ts';
import { formatRow, tableHead } from './result-table.ts';
import { UpProcess } from './up-process.ts';

const usage = `Usage: node test/charts/main.ts [OPTIONS] FOLDER…

Installs the charts of a folder into a new cluster, each into a namespace of its own, and uninstalls them.
A file NAME.values.yaml beside a chart has its values.
Exit code: 0 all are Ready, 1 some are not, 2 bad usage.

  --helm PROGRAM    the helm to use; by default the one in PATH
  --jobs N          how many charts are installed at the same time; by default 2
  --speed N         how fast the clusters run; by default 10 times as fast as the clock
  --timeout N       how long a chart may take, in seconds of its cluster; by default 600
  --whole-life      goes on with helm test, upgrade and rollback
  --apart           gives each chart a cluster of its own, not only those that fail beside others
`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    helm: { type: 'string', default: 'helm' },
    jobs: { type: 'string', default: '2' },
    speed: { type: 'string', default: '10' },
    timeout: { type: 'string', default: '600' },
    'whole-life': { type: 'boolean', default: false },
    apart: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});

/** Returns a positive number of an option. @throws ChartError */
function parseCount(option: 'jobs' | 'speed' | 'timeout'): number {
  const count = Number(values[option]);
  if (!(count > 0)) throw new ChartError(`--${option} ${values[option]} is not a positive number`);
  return count;
}

/** Tries charts, some at a time. A row is printed as soon as its chart is done. */
async function tryAll(
  charts: readonly string[],
  jobs: number,
  tryOne: (chart: string) => Promise<ChartResult>,
): Promise<ChartResult[]> {
  const results: ChartResult[] = [];
  const left = [...charts];
  const tryNext = async (): Promise<void> => {
    const chart = left.shift();
    if (chart === undefined) return;
    const result = await tryOne(chart);
    console.log(formatRow(result));
    results.push(result);
    await tryNext();
  };
  await Promise.all(Array.from({ length: jobs }, tryNext));
  return results;
}

async function main(): Promise<number> {
  if (values.help || positionals.length === 0) {
    console.log(usage);
    return values.help ? 0 : 2;
  }
  const jobs = parseCount('jobs');
  const options = {
    helm: values.helm,
    speed: parseCount('speed'),
    timeoutSeconds: parseCount('timeout'),
    isWholeLife: values['whole-life'],
  };
  const charts = positionals.flatMap(findCharts);
  const tryApart = async (chart: string) => {
    const cluster = await UpProcess.start(options.speed);
    const result = await tryChart(cluster, chart, options);
    await cluster.stop();
    return result;
  };
  const shared = values.apart ? undefined : await UpProcess.start(options.speed);
  console.log(tableHead);
  const results = await tryAll(charts, jobs, async (chart) => {
    if (shared === undefined) return tryApart(chart);
    const result = await tryChart(shared, chart, options);
    // Another chart may have disturbed it, as webhooks for the whole cluster do until they are Ready.
    return result.isInstalled ? result : tryApart(chart);
  });
  await shared?.stop();
  const ready = results.filter(({ isReady }) => isReady).length;
  console.log(`\n${ready} of ${results.length} are Ready`);
  return ready === results.length ? 0 : 1;
}

for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(130));
try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof ChartError)) throw error;
  console.error(`error: ${error.message}`);
  process.exitCode = 2;
}
