/** `troupe status`: lists the running clusters and their status. */

import { get } from 'node:https';
import { type LiveStatus, requestControl, requestStatus } from '../deploy/live/control.ts';
import type { FaultAnswer } from '../faults/commands/fault-requests.ts';
import { type ClusterRun, findRuns, noRunMessage, runArgs } from './live/find-runs.ts';
import { contextFor, type KubeconfigContext } from './live/kubeconfig-contexts.ts';
import { defineCommand, jsonLines } from './shared/cli-command.ts';
import { printJson, printLine } from './shared/terminal.ts';

/** The command. */
export const command = defineCommand({
  description: 'Lists the running clusters and their state. Exit code: 0 a cluster is running, 1 none is.',
  examples: `EXAMPLES

  troupe status              all running clusters
  troupe status --port 6443  the one on this port
`,
  args: {
    ...runArgs,
    json: jsonLines,
  },
  async run({ args }) {
    const runs = findRuns(args);
    for (const [i, run] of runs.entries()) {
      const seen = await inspectRun(run);
      if (args.json === true) printJson(JSON.stringify(statusJson(run, seen)));
      else {
        if (i > 0) printLine('');
        for (const [name, value] of statusRows(run, seen)) printLine(`${name.padEnd(14)}${value}`);
      }
    }
    if (runs.length === 0 && args.json !== true) printLine(noRunMessage(args));
    return runs.length > 0 ? 0 : 1;
  },
});

/** What a running process and its API server answer. */
interface RunInspection {
  /** Undefined if the process does not answer. */
  readonly liveStatus: LiveStatus | undefined;
  /** Undefined where nobody can be asked: on a host without an API server, or with a kubeconfig of other clusters. */
  readonly health: ServerHealth | undefined;
  /** The descriptions of the faults in force. */
  readonly faults: readonly string[];
}

/** The names of the health checks that fail now, or that the API server does not answer. */
type ServerHealth = readonly string[] | 'silent';

async function inspectRun({ control, server, kubeconfig = '' }: ClusterRun): Promise<RunInspection> {
  const liveStatus = await requestStatus(control);
  if (liveStatus === undefined) return { liveStatus, health: undefined, faults: [] };
  const answer = (await requestControl(control, { do: 'faults' })) as FaultAnswer | { error: string } | undefined;
  const faults = answer !== undefined && 'faults' in answer ? answer.faults.map(({ words }) => words) : [];
  const context = liveStatus.isReady && liveStatus.isPaused !== true ? contextFor(kubeconfig, server) : undefined;
  return { liveStatus, health: context && ((await failedChecks(context)) ?? 'silent'), faults };
}

function statusJson(run: ClusterRun, { liveStatus, health, faults }: RunInspection): object {
  if (liveStatus === undefined) return { ...run, answers: false };
  // One that cannot be asked was ready when it had started.
  const isReady = liveStatus.isReady && (health === undefined || health.length === 0);
  return {
    ...run,
    ...liveStatus,
    isReady,
    faults,
    answers: true,
  };
}

function statusRows(run: ClusterRun, { liveStatus, health, faults }: RunInspection): [string, string][] {
  const rows: [string, string][] = [
    ['process', String(run.pid)],
    ['since', new Date(run.since).toISOString()],
    ...(run.cluster === undefined ? [] : [['cluster', run.cluster] satisfies [string, string]]),
    ['server', run.server || (liveStatus?.isReady === true ? 'none on this host' : 'not yet')],
  ];
  if (run.kubeconfig !== undefined) rows.push(['kubeconfig', run.kubeconfig]);
  rows.push(['data', run.dataDir ?? 'none: the cluster is lost when it stops']);
  if (liveStatus === undefined) return [...rows, ['state', 'does not answer']];
  rows.push(['state', describeState(liveStatus, health)]);
  if (faults.length > 0) rows.push(['faults', faults.join('; ')]);
  rows.push(
    ['nodes', `${liveStatus.nodes}, ${liveStatus.readyNodes} were ready at the start`],
    ['virtual time', `${new Date(liveStatus.virtualNow).toISOString()}  speed ${liveStatus.speed}`],
    ['seed', String(liveStatus.seed)],
    ['version', liveStatus.version],
  );
  return rows;
}

/** Says in words whether a cluster serves, given the health checks of its API server that fail. */
export function describeState(
  { isReady, isPaused, unwritable = [] }: LiveStatus,
  health: ServerHealth | undefined,
): string {
  if (isPaused) return 'paused: resume it with troupe cluster resume';
  if (!isReady) return 'starting';
  if (health === undefined) return 'started';
  if (health === 'silent') return 'not ready: the API server does not answer';
  if (health.length > 0) return `not ready: its health checks fail: ${health.join(', ')}`;
  if (unwritable.length === 0) return 'ready';
  return `ready, but it refuses changes: ${unwritable.join(', ')} cannot be written`;
}

/** Longer than the 2 s that the server gives etcd, in ms. */
const timeoutMs = 5_000;

/** Returns the names of the server's health checks that fail; undefined if it does not answer. */
function failedChecks({ server, tls }: KubeconfigContext): Promise<string[] | undefined> {
  return new Promise((resolve) => {
    const call = get(`${server}/readyz`, { ...tls, timeout: timeoutMs }, (answer) => {
      let text = '';
      answer.setEncoding('utf8').on('data', (part) => {
        text += part;
      });
      answer.on('error', () => resolve(undefined));
      answer.on('end', () => {
        const failed = [...text.matchAll(/^\[-\](\S+) failed/gm)].map(([, name = '']) => name);
        resolve(answer.statusCode === 200 || failed.length > 0 ? failed : undefined);
      });
    });
    call.on('timeout', () => call.destroy());
    call.on('error', () => resolve(undefined));
  });
}
