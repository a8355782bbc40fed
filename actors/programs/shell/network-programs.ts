/** The simulated programs that open connections. */

import { isAddress } from '../workload/dependency.ts';
import { noteNotRun, operands, queryCluster, type ShellProgram } from './command-run.ts';
import { nc } from './netcat.ts';
import { netstat, ss } from './netstat.ts';
import { failWithMessage, writeOutput } from './standard-streams.ts';

const ping: ShellProgram = (run, args) => {
  const name = operands(args).find((arg) => !/^\d+$/.test(arg)) ?? '';
  const answer = isAddress(name)
    ? { isGood: true, addresses: [name] }
    : queryCluster(run, { method: 'HOST', host: name, port: 0, path: '' });
  const address = answer.addresses?.[0];
  if (!answer.isGood) failWithMessage(run, `ping: bad address '${name}'`);
  else if (address !== undefined) writeOutput(run, `PING ${name} (${address}): 56 data bytes\n`);
  if (answer.isGood) noteNotRun(run, 'the packets of ping', 'succeeds');
};

/** The simulated programs that query the cluster, by name. */
export const networkPrograms: Readonly<Record<string, ShellProgram>> = {
  ping,
  nc,
  netcat: nc,
  netstat,
  ss,
};
