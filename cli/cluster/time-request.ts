/** Sends a request about time to the running cluster that the options choose, and prints its clock. */

import type { TimeAnswer, TimeRequest } from '../../deploy/live/time-control.ts';
import { findRun, noRunMessage } from '../live/find-runs.ts';
import { askRun, type ClusterArgs, isOverNats } from '../nats/reach-cluster.ts';
import { printLine, printWarning } from '../shared/terminal.ts';

/** Sends the request. Returns the exit code. @throws InputError, HostsError where the cluster refuses */
export async function requestTime(verb: string, args: ClusterArgs, request: TimeRequest): Promise<number> {
  const command = `troupe cluster ${verb}`;
  if (isOverNats(args)) {
    const { withCluster } = await import('../nats/visit.ts');
    const { controlClusterTime } = await import('../../deploy/hosts/control-clock.ts');
    return withCluster(args, command, async ({ nats }, cluster) =>
      report(await controlClusterTime(nats, cluster, request)),
    );
  }
  const run = findRun(args, command);
  if (run !== undefined) return report(await askRun<TimeAnswer>(run, command, request));
  printLine(noRunMessage(args));
  return 1;
}

/** Prints an answer. Returns 1 if a host has not confirmed it. */
function report(answer: TimeAnswer): number {
  const { silentHosts = [], laggingHosts = [], caveat } = answer;
  printLine(describeAnswer(answer));
  if (caveat !== undefined) printWarning(caveat);
  for (const host of silentHosts) printWarning(`host ${host} did not answer: it adopts the clock when it is back`);
  for (const host of laggingHosts) printWarning(`host ${host} is behind the clock: it pauses when it has caught up`);
  return silentHosts.length + laggingHosts.length === 0 ? 0 : 1;
}

function describeAnswer({ now, speed, isPaused, message, isCutShort }: TimeAnswer): string {
  const clock = `${new Date(now).toISOString()}  ${isPaused ? 'paused' : `speed ${speed}`}`;
  if (isCutShort) return `${clock}  not there yet: repeat the command to continue`;
  return message === undefined ? clock : `${clock}  ${message.type} from ${message.from} to ${message.to}`;
}
