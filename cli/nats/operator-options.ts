/** The connection of a command that acts on a cluster or runs a lab: by its options, or with a key that a token gave it. */

import { formatServerAddress, parseServerAddress } from '../../deploy/join/join-token.ts';
import { type JoinedMachine, joinedMachines, natsOptionsOf, readMachine } from '../../deploy/join/machine-keys.ts';
import type { NatsOptions } from '../../engine/nats/credentials.ts';
import { findRuns, type RunArgs } from '../live/find-runs.ts';
import { isOnNats, type NatsArgs, parseNatsOptions } from './options.ts';

/**
 * Reads the options, as `parseNatsOptions` does. Where they have no credentials and name a served NATS, the operator's key
 * of this machine is added. On the first host they need not name a server.
 *
 * @throws UsageError, DataError
 */
export function operatorNatsOptions(
  args: NatsArgs & RunArgs,
  name: string,
  account: 'cluster' | 'labs' = 'cluster',
): NatsOptions {
  if (!isOnNats(args)) {
    const [operator, another] = ownOperators(args);
    if (another === undefined && operator !== undefined) return natsOptionsOf(operator, account, name);
    return parseNatsOptions(args, name);
  }
  const options = parseNatsOptions(args, name);
  const { servers, name: _, ...credentials } = options;
  const address = servers.length === 1 ? parseServerAddress(servers[0] ?? '') : undefined;
  if (address === undefined || Object.keys(credentials).length > 0) return options;
  const server = formatServerAddress(address);
  const own = findRuns({}).flatMap(({ servedNats }) => (servedNats?.addresses.includes(server) ? servedNats.keys : []));
  const machines = [
    ...own.flatMap((keys) => readMachine(keys) ?? []),
    ...joinedMachines().filter((one) => one.server === server),
  ];
  const operator = machines.find(({ role }) => role === 'operator');
  if (operator !== undefined) return natsOptionsOf(operator, account, name);
  if (machines.length === 0) return options;
  const fix = 'run it on the first host, or make a token there: troupe cluster token operator';
  const what = 'this machine has joined it, but not as an operator';
  return { ...options, refusals: { tls: [`${what} (${server})`, fix] } };
}

/** Returns the operators of the first hosts on this machine that the options choose. */
function ownOperators(args: RunArgs): JoinedMachine[] {
  return findRuns(args).flatMap(({ servedNats }) => (servedNats && readMachine(servedNats.keys)) ?? []);
}
