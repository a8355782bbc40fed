/** What commands ask the NATS server of this machine directly, since it concerns a NATS that does not work. */

import { requestControl } from '../../deploy/live/control.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import type { ServerAnswer, ServerRequest } from '../hosts/host-server.ts';
import { type ClusterRun, findRun, noRunMessage, type RunArgs } from '../live/find-runs.ts';
import { askRun } from '../nats/reach-cluster.ts';
import { formatColumns } from '../shared/columns.ts';
import { printJson, printLine, printNote } from '../shared/terminal.ts';

const name = 'troupe cluster hosts';
const timeoutMs = 2_000;

/** Returns what the servers of these runs say of themselves. */
export async function askOwnServers(runs: readonly ClusterRun[]): Promise<ServerAnswer[]> {
  const request: ServerRequest = { do: 'server.state' };
  const answers = await Promise.all(runs.map(({ control }) => requestControl(control, request, timeoutMs)));
  return answers.filter((one): one is ServerAnswer => Object(one).state !== undefined);
}

/** Returns the error for a server that waits for its peers or its operator. */
export function blockedServerError({ subject, what, fix }: NonNullable<ServerAnswer['problem']>): InputError {
  return new InputError([{ file: subject, what, fix }]);
}

/** Names the state of this machine's server unless it serves. @throws InputError if it waits for its peers or its operator */
export function checkOwnServers(servers: readonly ServerAnswer[], asJson: boolean): void {
  const [first] = servers;
  // Several hosts may run on one machine, and any that works can list them all.
  if (first === undefined || servers.some(({ isUsable }) => isUsable)) return;
  const { host, state, problem } = first;
  if (problem === undefined) {
    printNote(`The NATS server of host ${host} is in the state ${state}.`);
    return;
  }
  if (asJson) printJson(JSON.stringify({ name: host, health: { ownServer: { state } } }));
  else
    for (const line of formatColumns([
      ['NAME', 'NATS'],
      [host, state],
    ]))
      printLine(line);
  throw blockedServerError(problem);
}

/** Lets the host on this machine go on with a cluster that a peer has restored. @throws InputError */
export async function keepCluster(args: RunArgs): Promise<number> {
  const run = findRun(args, name);
  if (run === undefined) {
    const fix = 'run it on each old control machine; for a systemd service, add --data-dir /var/lib/troupe/NAME/host';
    throw new InputError([{ file: name, what: noRunMessage(args), fix }]);
  }
  const answer = await askRun<Partial<ServerAnswer>>(run, name, { do: 'server.keep-cluster' } satisfies ServerRequest);
  if (answer.state === undefined)
    throw new InputError([{ file: name, what: 'this cluster has no NATS server here', fix: 'omit --keep-cluster' }]);
  printLine(`host ${answer.host} keeps its cluster, which runs again once two of its NATS servers do`);
  return 0;
}
