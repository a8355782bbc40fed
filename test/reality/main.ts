/** `npm run check:linux`: measures real programs on this machine, and the same in Troupe. */

import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { handOverFigures } from '../../bench/shared/hand-over.ts';
import { parseSeedRange, seedsOf } from '../../cli/lab/seeds.ts';
import { type ApiFigures, apiScenarios } from './api-scenario.ts';
import { simulateApi } from './api-simulated.ts';
import { tryDrainFixes } from './cluster/drain-fixes.ts';
import { drawPodStory, keptPodSeeds, type PodStory } from './cluster/drawn-pods.ts';
import { differencesOf, type RealFigures, simulatedFigures } from './cluster/figures.ts';
import { playFixed } from './cluster/fixed.ts';
import { compareForecasts } from './cluster/forecasts.ts';
import { generatedStories, keptSeeds } from './cluster/generated.ts';
import { lifeCycleStories } from './cluster/life-cycles.ts';
import { measureCluster, measurePods } from './cluster/measure.ts';
import { describePodFigures, podDifferences, simulatedPodFigures } from './cluster/pod-figures.ts';
import { writtenStories } from './cluster/stories.ts';
import {
  apiDifferences,
  grpcDifferences,
  judgeComparisons,
  proxyDifferences,
  type ScenarioComparison,
  timeDifferences,
} from './differences.ts';
import { grpcScenarios } from './grpc-scenario.ts';
import { simulateGrpc } from './grpc-simulated.ts';
import { measureGrpc } from './linux/grpc.ts';
import { type Measured, measuredFile, readMeasured } from './measured.ts';
import { type ProxyFigures, proxyScenarios } from './proxy-scenario.ts';
import { simulateProxy } from './proxy-simulated.ts';
import { asMeasured, type ResponseTimes, scenarios } from './scenario.ts';
import { sendTimesOf, simulate } from './simulated.ts';
import { compareUpdates } from './updates/compare-updates.ts';

const usage = `npm run check:linux -- [WORD…] [--except WORD] [--seeds FIRST..LAST] [--keep]

Sends requests to a real server under CPU limits, beside a greedy neighbour and over a network that loses packets, and
runs the same in Troupe. It needs Linux, root, iptables and two free cores, and takes seven minutes. It makes control
groups and network namespaces of its own, and removes them.

The scenarios with "API" in their names break the connections of a real control plane. They take about five more minutes, and
need etcd, kube-apiserver and kube-controller-manager on the PATH.

The scenarios with "proxy" in their names send requests through a real ingress proxy. They take six more minutes, and
need traefik and Debian's nginx with libnginx-mod-http-lua.

The scenarios with "gRPC" in their names need Go. They take four more minutes.

The scenarios with "cluster" in their names run stories on a whole real cluster. They take about 70 more minutes, and
need Debian, cgroup v1, Go and micromamba. The first run downloads Kubernetes and containerd. "fixed" runs the
generated applications with the fixes of troupe check, and fails if they lose what its report has not said.
"forecasts" holds troupe check --context against kubectl drain, in 30 drawn states. "drawn pod" plays 60 pods whose
start or end is interrupted, in five minutes, and then repeats those that differ. "unblocked" drains a node with the
fixes of the check, in 20 states that block.

It fails if a scenario cannot be measured, or has a difference that test/reality/differences.ts does not list.

  WORD      Only scenarios whose names contain one of the words.
  --except  No scenario whose name contains this word.
  --seeds   The seeds of the generated applications and drawn pods, instead of those that are kept.
  --keep    Keeps what was measured, which the story tier holds Troupe against.`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    except: { type: 'string' },
    seeds: { type: 'string' },
    keep: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});

/** Measures a scenario on this machine, in a network namespace of its own. */
function measure<Figures = ResponseTimes>(
  scenario: { name: string; sendTimes?: number[] },
  file = 'requests.ts',
): Figures {
  const program = join(import.meta.dirname, 'linux', file);
  const words = ['--net', process.execPath, program, JSON.stringify(scenario)];
  const { stdout, status, error } = spawnSync('unshare', words, {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (error !== undefined || status !== 0)
    throw new Error(`"${scenario.name}" cannot be measured here: run this as root on Linux with iptables installed`);
  return JSON.parse(stdout) as Figures;
}

function row(title: string, { requests, failed, p50, p90, p99 }: ResponseTimes): string {
  const share = `${((100 * failed) / requests).toFixed(1)} %`;
  return `  ${title.padEnd(8)}${[p50, p90, p99].map((ms) => `${ms} ms`.padStart(12)).join('')}${share.padStart(10)}`;
}

const measured: Measured = {};
const comparisons: ScenarioComparison[] = [];

const missingAmong = (...programs: string[]) => programs.filter((one) => spawnSync(one, ['-h']).error);

function leaveOut(name: string, missing: readonly string[]): void {
  console.log(`${name}\n  not measured: it needs ${missing.join(', ')}`);
  comparisons.push({ name });
}

/** Prints the figures of real programs beside Troupe's and keeps what differs, unless the machine misses something. */
function compare<Real extends object, Ours>(
  name: string,
  missing: readonly string[],
  measureReal: () => Real & Pick<ScenarioComparison, 'firstDifferences'>,
  simulated: (real: Real) => Ours,
  findDifferences: (real: Real, ours: Ours) => string[],
): void {
  if (missing.length > 0) {
    leaveOut(name, missing);
    return;
  }
  console.log(name);
  const real = measureReal();
  const ours = simulated(real);
  measured[name] = real;
  comparisons.push({ name, differences: findDifferences(real, ours), firstDifferences: real.firstDifferences });
  console.log(`  Linux   ${JSON.stringify(real)}\n  Troupe  ${JSON.stringify(ours)}`);
}

/** Prints both sides of each drawn pod that differs, and the score. */
async function comparePods(stories: readonly PodStory[]): Promise<void> {
  const figures = await measurePods(stories);
  let agreeing = 0;
  for (const story of stories) {
    const { name, about } = story;
    const runs = figures[name] ?? [];
    const ours = simulatedPodFigures(story);
    const differences = podDifferences(runs, ours);
    measured[name] = runs;
    comparisons.push({ name, differences, firstDifferences: podDifferences(runs.slice(0, 1), ours) });
    if (differences.length === 0) agreeing++;
    else console.log(`${name}, ${about}\n${describePodFigures(runs, ours)}`);
  }
  console.log(`${agreeing} of ${stories.length} drawn pods have the real outcome, with long waits within 25 %`);
}

if (values.help) console.log(usage);
else {
  const isChosen = ({ name }: { name: string }) =>
    (positionals.length === 0 || positionals.some((word) => name.includes(word))) &&
    (values.except === undefined || !name.includes(values.except));
  const chosen = scenarios.filter(isChosen);
  console.log(
    `  ${''.padEnd(8)}${['P50', 'P90', 'P99'].map((title) => title.padStart(12)).join('')}${'failed'.padStart(10)}`,
  );
  for (const scenario of chosen) {
    console.log(scenario.name);
    const real = measure({ ...scenario, sendTimes: sendTimesOf(scenario) });
    measured[scenario.name] = real;
    console.log(row('Linux', real));
    const ours = simulate(asMeasured(scenario, real));
    console.log(row('Troupe', ours));
    comparisons.push({ name: scenario.name, differences: timeDifferences(real, ours) });
  }
  const controlPlane = ['etcd', 'kube-apiserver', 'kube-controller-manager'];
  for (const one of apiScenarios.filter(isChosen))
    compare(
      one.name,
      missingAmong(...controlPlane),
      () => measure<ApiFigures>(one, 'control-plane.ts'),
      () => simulateApi(one),
      apiDifferences,
    );
  for (const one of proxyScenarios.filter(isChosen))
    compare(
      one.name,
      missingAmong(one.product),
      () => measure<ProxyFigures>(one, 'proxy.ts'),
      () => simulateProxy(one),
      proxyDifferences,
    );
  for (const one of grpcScenarios.filter(isChosen))
    compare(
      one.name,
      missingAmong('go'),
      () => measureGrpc(one),
      () => simulateGrpc(one),
      grpcDifferences,
    );
  const seeds = values.seeds === undefined ? keptSeeds : [...seedsOf(parseSeedRange(values.seeds))];
  const stories = [...writtenStories(), ...lifeCycleStories(), ...generatedStories(seeds)].filter(isChosen);
  const missing = missingAmong('go', 'micromamba', 'apt-get');
  if (!existsSync('/sys/fs/cgroup/cpu/cpu.shares')) missing.push('cgroup v1');
  const figures = stories.length > 0 && missing.length === 0 ? await measureCluster(stories) : {};
  for (const one of stories)
    compare(
      one.name,
      missing,
      () => figures[one.name] as RealFigures,
      (real: RealFigures) => simulatedFigures(one, real),
      differencesOf,
    );
  const pods = (values.seeds ? seeds : keptPodSeeds).map(drawPodStory).filter(isChosen);
  if (missing.length > 0) for (const { name } of pods) leaveOut(name, missing);
  else if (pods.length > 0) await comparePods(pods);
  if (values.keep) writeFileSync(measuredFile, `${JSON.stringify({ ...readMeasured(), ...measured }, undefined, 2)}\n`);
  for (const { name } of [{ name: 'cluster: updates' }].filter(isChosen)) {
    if (missing.length > 0) leaveOut(name, missing);
    else comparisons.push({ name, differences: await compareUpdates(values.seeds ? seeds : seeds.slice(0, 20)) });
  }
  for (const { name } of [{ name: 'cluster: fixed' }].filter(isChosen)) {
    if (missing.length > 0) leaveOut(name, missing);
    else
      comparisons.push({ name, differences: (await playFixed(seeds)) ? [] : ['a loss that the report did not say'] });
  }
  for (const { name } of [{ name: 'cluster: forecasts' }].filter(isChosen)) {
    if (missing.length > 0) leaveOut(name, missing);
    else comparisons.push({ name, differences: await compareForecasts(values.seeds ? seeds : seeds.slice(0, 30)) });
  }
  for (const { name } of [{ name: 'cluster: unblocked drains' }].filter(isChosen)) {
    if (missing.length > 0) leaveOut(name, missing);
    else comparisons.push({ name, differences: await tryDrainFixes(values.seeds ? seeds : seeds.slice(0, 20)) });
  }
  const { isPassed, summary, counts } = judgeComparisons(comparisons);
  console.log(summary);
  handOverFigures(counts);
  process.exitCode = isPassed ? 0 : 1;
}
