/** The simulated programs that open connections. */

import { isAddress } from '../workload/dependency.ts';
import { noteNotRun, operands, type QueryResult, queryCluster, type ShellProgram } from './command-run.ts';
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

const nc: ShellProgram = (run, args) => {
  // Listening is not simulated, so no client ever comes.
  if (args.some((arg) => /^-[a-z]*l/.test(arg))) {
    run.proc.wait = { for: 'ever' };
    return;
  }
  const values = args.filter((arg, i) => !arg.startsWith('-') && !/^-[wiq]$/.test(args[i - 1] ?? ''));
  const [name = '', port = '0'] = values;
  const answer = queryCluster(run, { method: 'CONNECT', host: name, port: Number(port), path: '' });
  if (!args.some((arg) => /^-[a-z]*v/.test(arg))) return;
  const destination = `${name} (${answer.addresses?.[0] ?? name}:${port})`;
  if (answer.isGood) writeOutput(run, `${destination} open\n`, 'stderr');
  else if (answer.failure === 'unknown-name') failWithMessage(run, `nc: bad address '${name}'`);
  else failWithMessage(run, `nc: ${destination}: ${describeFailure(answer)}`);
};

function describeFailure({ failure }: QueryResult): string {
  if (failure === 'timeout') return 'Connection timed out';
  return failure === 'unreachable' ? 'Host is unreachable' : 'Connection refused';
}

/** The simulated programs that query the cluster, by name. */
export const networkPrograms: Readonly<Record<string, ShellProgram>> = {
  ping,
  nc,
};
