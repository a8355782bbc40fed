/** The connection of a command that acts on a cluster or runs a lab: by its options, or with a key that a token gave it. */

import { formatServerAddress, parseServerAddress } from '../../deploy/join/join-token.ts';
import {
  type JoinedMachine,
  joinedMachines,
  knowsServer,
  natsOptionsOf,
  readMachine,
} from '../../deploy/join/machine-keys.ts';
import type { NatsOptions } from '../../engine/nats/credentials.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { type ClusterRun, findRuns, findServingHosts, type RunArgs } from '../live/find-runs.ts';
import { UsageError } from '../shared/arguments.ts';
import { isOnNats, type NatsArgs, parseNatsOptions } from './options.ts';

const operatorFix = 'run it on a host that serves NATS, or make a token there: troupe cluster token operator';

/**
 * Reads the options, as `parseNatsOptions` does. Where they have no credentials and name a served NATS, the operator's key
 * of this machine is added. On a machine with a running host they need not name a server.
 *
 * @throws UsageError, DataError
 */
export function operatorNatsOptions(
  args: NatsArgs & RunArgs,
  name: string,
  account: 'cluster' | 'labs' = 'cluster',
): NatsOptions {
  if (!isOnNats(args)) {
    const operator = findOperator(args);
    return operator === undefined ? parseNatsOptions(args, name) : natsOptionsOf(operator, account, name);
  }
  const options = parseNatsOptions(args, name);
  const { servers, name: _, ...credentials } = options;
  const address = servers.length === 1 ? parseServerAddress(servers[0] ?? '') : undefined;
  if (address === undefined || Object.keys(credentials).length > 0) return options;
  const server = formatServerAddress(address);
  const own = findRuns({}).flatMap(({ servedNats }) => {
    const machine = servedNats && readMachine(servedNats.keys);
    return machine && (servedNats.addresses.includes(server) || knowsServer(machine, server)) ? machine : [];
  });
  const machines = [...own, ...joinedMachines().filter((one) => knowsServer(one, server))];
  const operator = machines.find(({ role }) => role === 'operator');
  if (operator !== undefined) return natsOptionsOf(operator, account, name);
  if (machines.length === 0) return options;
  const what = 'this machine has joined it, but not as an operator';
  return { ...options, refusals: { tls: [`${what} (${server})`, operatorFix] } };
}

/** Returns whether a host serves NATS, or has joined with a token. */
export function isOnServedNats({ servedNats, natsServer }: ClusterRun): boolean {
  return servedNats !== undefined || joinedMachines().some(({ server }) => server === natsServer);
}

/**
 * Returns this machine's operator for the running host that the options choose; undefined if it knows no server at all.
 *
 * @throws UsageError with what is missing to reach the servers that it knows
 */
function findOperator(args: RunArgs): JoinedMachine | undefined {
  const runs = findRuns(args);
  const own = findServingHosts(args).flatMap(({ servedNats }) => (servedNats && readMachine(servedNats.keys)) ?? []);
  if (own.length === 1) return own[0];
  const machines = joinedMachines().filter(({ cluster }) => cluster === (args.cluster ?? cluster));
  const running = runs.flatMap(({ natsServer }) => natsServer ?? []);
  const servers = [...new Set(running.length > 0 ? running : machines.map(({ server }) => server))];
  if (servers.length === 0) return undefined;
  const joined = servers.length === 1 ? machines.filter((one) => knowsServer(one, servers[0])) : [];
  const operator = joined.find(({ role }) => role === 'operator');
  if (operator !== undefined && running.length > 0) return operator;
  if (operator === undefined && running.length === 0 && joined.some(({ role }) => role === 'control'))
    throw new UsageError('the host of this control machine is not running', 'start it, or run this on another one');
  if (operator === undefined && joined.length > 0)
    throw new UsageError(`this machine has joined ${servers[0]}, but not as an operator`, operatorFix);
  const options = servers.map((server) => `--nats ${shellQuote(server)}`).join(' or ');
  const credentials = joined.length + own.length === 0 ? ", with an operator's credentials if it needs any" : '';
  throw new UsageError("this command needs the cluster's NATS server", `write ${options}${credentials}`);
}
