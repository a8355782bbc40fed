/** The simulated programs that query the cluster: DNS and connections. */

import { parseResolvConf } from '../../network/resolver/resolv-conf.ts';
import { isAddress } from '../workload/dependency.ts';
import {
  type CommandRun,
  noteNotRun,
  operands,
  type QueryResult,
  queryCluster,
  type ShellProgram,
} from './command-run.ts';
import { readFile } from './file-access.ts';
import { failWithMessage, writeOutput } from './standard-streams.ts';

/** @param server the DNS server to ask, by its address; by default those in `resolv.conf` */
function resolveName(run: CommandRun, host: string, method: 'NAME' | 'HOST' = 'NAME', server = ''): QueryResult {
  return queryCluster(run, { method, host, port: 0, path: '', ...(isAddress(server) && { dnsServer: server }) });
}

const nslookup: ShellProgram = (run, args) => {
  const [host = '', asked] = operands(args);
  const answer = resolveName(run, host, 'NAME', asked);
  const [known = '127.0.0.1'] = parseResolvConf(readFile(run, '/etc/resolv.conf') ?? '').servers;
  const server = asked ?? known;
  writeOutput(run, `Server:\t\t${server}\nAddress:\t${server}:53\n\n`);
  if (!answer.isGood) {
    writeOutput(
      run,
      answer.failure === 'timeout' ? ';; connection timed out; no servers could be reached\n' : notFound(host, answer),
    );
    return;
  }
  const found = (answer.addresses ?? []).map((address) => `Name:\t${answer.name ?? host}\nAddress: ${address}\n`);
  writeOutput(run, `${found.join('')}\n`);
};

/** Says why a name has no address. One that exists without any is not unknown. */
function notFound(host: string, { text = 'NXDOMAIN' }: QueryResult): string {
  return text === 'NOERROR' ? `*** Can't find ${host}: No answer\n\n` : `** server can't find ${host}: ${text}\n\n`;
}

const dig: ShellProgram = (run, args) => {
  const host = operands(args).find((arg) => !/^[@+]/.test(arg)) ?? '';
  // It uses no search path by itself.
  const server = args.find((arg) => arg.startsWith('@'))?.slice(1);
  const name = args.includes('+search') || host.endsWith('.') ? host : `${host}.`;
  const answer = resolveName(run, name, 'NAME', server);
  writeOutput(run, (answer.addresses ?? []).map((address) => `${address}\n`).join(''));
};

const host: ShellProgram = (run, args) => {
  const [name = ''] = operands(args);
  const answer = resolveName(run, name);
  if (answer.isGood)
    writeOutput(run, (answer.addresses ?? []).map((one) => `${answer.name ?? name} has address ${one}\n`).join(''));
  else writeOutput(run, `Host ${name} not found: 3(NXDOMAIN)\n`);
};

const getent: ShellProgram = (run, args) => {
  const [, name = ''] = operands(args);
  const answer = resolveName(run, name, 'HOST');
  if (!answer.isGood) run.status = 2;
  else
    for (const address of (answer.addresses ?? []).slice(0, 1))
      writeOutput(run, `${address.padEnd(15)} ${answer.name ?? name}\n`);
};

const ping: ShellProgram = (run, args) => {
  const name = operands(args).find((arg) => !/^\d+$/.test(arg)) ?? '';
  const answer = isAddress(name) ? { isGood: true, addresses: [name] } : resolveName(run, name, 'HOST');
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
  nslookup,
  dig,
  host,
  getent,
  ping,
  nc,
};
