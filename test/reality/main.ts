/** `npm run check:linux`: measures real programs on this machine, and the same in Troupe. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { parseSeedRange, seedsOf } from '../../cli/lab/seeds.ts';
import { type ApiFigures, apiScenarios } from './api-scenario.ts';
import { simulateApi } from './api-simulated.ts';
import { differencesOf, simulatedFigures } from './cluster/figures.ts';
import { playFixed } from './cluster/fixed.ts';
import { generatedStories, keptSeeds } from './cluster/generated.ts';
import { lifeCycleStories } from './cluster/life-cycles.ts';
import { measureCluster } from './cluster/measure.ts';
import { writtenStories } from './cluster/stories.ts';
import { grpcScenarios } from './grpc-scenario.ts';
import { simulateGrpc } from './grpc-simulated.ts';
import { measureGrpc } from './linux/grpc.ts';
import { jiti } from './linux/typescript.ts';
import { type Measured, measuredFile, readMeasured } from './measured.ts';
import { type ProxyFigures, proxyScenarios } from './proxy-scenario.ts';
import { simulateProxy } from './proxy-simulated.ts';
import { asMeasured, type ResponseTimes, scenarios } from './scenario.ts';
import { simulate } from './simulated.ts';

const usage = `npm run check:linux -- [WORD…] [--seeds FIRST..LAST] [--keep]

Sends requests to a real server under CPU limits, beside a greedy neighbour and over a network that loses packets, and
plays the same in Troupe. It needs Linux, root, iptables and two free cores, and takes seven minutes. It makes control
groups and network namespaces of its own, and removes them.

The scenarios with "API" in their names break the connections of a real control plane. They take about five more minutes, and
need etcd, kube-apiserver and kube-controller-manager on the PATH.

The scenarios with "proxy" in their names send requests through a real ingress proxy. They take six more minutes, and
need traefik and Debian's nginx with libnginx-mod-http-lua.

The scenarios with "gRPC" in their names need Go. They take four more minutes.

The scenarios with "cluster" in their names play stories on a whole real cluster. They take about 45 more minutes, and
need Debian, cgroup v1, Go and micromamba. The first run downloads Kubernetes and containerd. "fixed" plays the
generated applications with the fixes of troupe check, and fails if they lose what its report has not said.

  WORD     Only scenarios whose names contain one of the words.
  --seeds  The seeds of the generated applications, instead of those that are kept.
  --keep   Keeps what was measured, which npm test holds Troupe against.`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string' },
    keep: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});

/** Measures a scenario on this machine, in a network namespace of its own. */
function measure<Figures = ResponseTimes>(scenario: { name: string }, file = 'requests.ts'): Figures {
  const program = join(import.meta.dirname, 'linux', file);
  const words = ['--net', process.execPath, jiti, program, JSON.stringify(scenario)];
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
const leftOut: string[] = [];

const clusterTools = ['go', 'micromamba', 'apt-get'];
const areInstalled = (programs: readonly string[]) => programs.every((one) => !spawnSync(one, ['-h']).error);

/** Prints the figures of real programs beside Troupe's, if the programs are installed. */
function compare(name: string, programs: readonly string[], real: () => object, simulated: () => object): void {
  console.log(name);
  if (!areInstalled(programs)) {
    console.log(`  not measured: it needs ${programs.join(', ')} on the PATH`);
    leftOut.push(name);
    return;
  }
  measured[name] = real();
  console.log(`  Linux   ${JSON.stringify(measured[name])}\n  Troupe  ${JSON.stringify(simulated())}`);
}

if (values.help) console.log(usage);
else {
  const isChosen = ({ name }: { name: string }) =>
    positionals.length === 0 || positionals.some((word) => name.includes(word));
  const chosen = scenarios.filter(isChosen);
  console.log(
    `  ${''.padEnd(8)}${['P50', 'P90', 'P99'].map((title) => title.padStart(12)).join('')}${'failed'.padStart(10)}`,
  );
  for (const scenario of chosen) {
    console.log(scenario.name);
    const real = measure(scenario);
    measured[scenario.name] = real;
    console.log(row('Linux', real));
    console.log(row('Troupe', simulate(asMeasured(scenario, real))));
  }
  const controlPlane = ['etcd', 'kube-apiserver', 'kube-controller-manager'];
  for (const one of apiScenarios.filter(isChosen))
    compare(
      one.name,
      controlPlane,
      () => measure<ApiFigures>(one, 'control-plane.ts'),
      () => simulateApi(one),
    );
  for (const one of proxyScenarios.filter(isChosen))
    compare(
      one.name,
      [one.product],
      () => measure<ProxyFigures>(one, 'proxy.ts'),
      () => simulateProxy(one),
    );
  for (const one of grpcScenarios.filter(isChosen))
    compare(
      one.name,
      ['go'],
      () => measureGrpc(one),
      () => simulateGrpc(one),
    );
  const seeds = values.seeds === undefined ? keptSeeds : [...seedsOf(parseSeedRange(values.seeds))];
  const stories = [...writtenStories(), ...lifeCycleStories(), ...generatedStories(seeds)].filter(isChosen);
  const canStart = stories.length > 0 && areInstalled(clusterTools);
  const figures = canStart ? await measureCluster(stories) : {};
  const differing: string[] = [];
  for (const one of stories) {
    const real = figures[one.name] ?? {};
    const simulated = () => {
      const ours = simulatedFigures(one, real);
      const differences = differencesOf(real, ours);
      if (differences.length > 0) differing.push(`${one.name}: ${differences.join(', ')}`);
      return { ...ours, differences };
    };
    compare(one.name, clusterTools, () => real, simulated);
  }
  const counts = `${Object.keys(measured).length} measured, ${leftOut.length} not measured`;
  console.log([`${counts}; ${differing.length} on the whole cluster differ`, ...differing].join('\n  '));
  if (values.keep) writeFileSync(measuredFile, `${JSON.stringify({ ...readMeasured(), ...measured }, undefined, 2)}\n`);
  if (isChosen({ name: 'cluster: fixed' }) && areInstalled(clusterTools) && !(await playFixed(seeds)))
    process.exitCode = 1;
}
