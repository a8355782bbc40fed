/** Finds the clusters that run on this machine, and the one that the options of a command choose. */

import { resolve } from 'node:path';
import { type RunState, readRunFile, runFolder, runningIn } from '../../deploy/live/run-file.ts';
import { isRunning } from '../../engine/process/running.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { option, under } from '../shared/cli-command.ts';
import { parsePort } from '../shared/ports.ts';
import { currentContext, currentContextOf } from './kubeconfig-contexts.ts';

/** A running cluster, or the part of one that a host runs. */
export interface ClusterRun extends RunState {
  /** The name of the cluster. */
  readonly cluster?: string;
  /** Of a further host of `--hosts`: the one that stands for it in all commands. */
  readonly parent?: string;
}

/** The options that choose a running cluster. They are the same for all commands that talk to one. */
export const runArgs = under('cluster', {
  cluster: option('NAME', 'Selects the cluster by its name'),
  kubeconfig: option('FILE', 'Selects the cluster of this kubeconfig (default if several are running: $KUBECONFIG)'),
  port: option('PORT', 'Selects the cluster by the port of its API server'),
  'data-dir': option('DIR', 'Selects the cluster by its data folder'),
});

/** The values of these options. */
export type RunArgs = { readonly [Name in keyof typeof runArgs]?: string | undefined };

/** Returns the running clusters of this user that all given options choose. @throws InputError, UsageError */
export function findRuns({ kubeconfig, port, cluster, 'data-dir': dataDir }: RunArgs): ClusterRun[] {
  const server = kubeconfig === undefined ? undefined : currentContextOf(kubeconfig).server;
  const wantedPort = port === undefined ? undefined : String(parsePort(port));
  return (dataDir === undefined ? runningIn(runFolder()) : runOfFolder(dataDir)).filter(
    (run: ClusterRun) =>
      run.parent === undefined &&
      (server === undefined || run.server === server) &&
      (wantedPort === undefined || portOf(run) === wantedPort) &&
      (cluster === undefined || run.cluster === cluster),
  );
}

/** Returns the run that has locked a data folder. */
function runOfFolder(dataDir: string): ClusterRun[] {
  const state = readRunFile(resolve(dataDir, 'up.json'));
  return state !== undefined && isRunning(state) ? [state] : [];
}

/**
 * Returns the running cluster that the options choose; without options the only one, or of several that of
 * `KUBECONFIG`. Undefined if there is none.
 *
 * @throws InputError if there are several, naming them; UsageError
 */
export function findRun(args: RunArgs, command: string): ClusterRun | undefined {
  const all = findRuns(args);
  if (all.length <= 1) return all[0];
  const server = currentContext()?.server;
  const current = all.filter((run) => run.server === server);
  if (current.length === 1) return current[0];
  // Any host answers for its whole cluster. Those with an API server come first.
  const runs = onePerCluster(all.toSorted((a, b) => Number(a.server === '') - Number(b.server === '')));
  if (runs.length === 1) return runs[0];
  const port = runs.map(portOf).find((one) => one !== '');
  const example = port === undefined ? '' : `, such as --port ${port}`;
  const fix = `select one with --port, --kubeconfig, --cluster or --data-dir${example}`;
  throw new InputError([
    { file: command, what: `${runs.length} clusters are running: ${runs.map(describeRun).join('; ')}`, fix },
  ]);
}

/** Keeps the first host of each cluster. */
function onePerCluster(runs: readonly ClusterRun[]): ClusterRun[] {
  return runs.filter((run, i) => !runs.slice(0, i).some((other) => areHostsOfOneCluster(run, other)));
}

/** Returns a host that serves NATS for each of the clusters that the options choose. @throws InputError, UsageError */
export function findServingHosts(args: RunArgs): ClusterRun[] {
  return onePerCluster(findRuns(args).filter(({ servedNats }) => servedNats !== undefined));
}

function areHostsOfOneCluster(a: ClusterRun, b: ClusterRun): boolean {
  return a.foundedAt !== undefined && a.foundedAt === b.foundedAt && a.cluster === b.cluster;
}

/** Says that no run was found, or none that the options choose. */
export function noRunMessage(args: RunArgs): string {
  const isChosen = Object.keys(runArgs).some((name) => args[name as keyof RunArgs] !== undefined);
  return isChosen ? 'no such cluster is running' : 'no cluster is running';
}

/** Returns the port of a run's API server; empty where it has none. */
function portOf({ server }: RunState): string {
  return server === '' ? '' : new URL(server).port || '443';
}

function describeRun({ pid, server, cluster, dataDir }: ClusterRun): string {
  const parts = [
    server === '' ? `process ${pid}` : server,
    ...(cluster === undefined ? [] : [`cluster ${cluster}`]),
    dataDir === undefined ? 'no data' : `data in ${dataDir}`,
  ];
  return parts.join(', ');
}
