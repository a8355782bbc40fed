/** `troupe cluster token`: makes tokens for a served NATS, lists them, and revokes machines. */

import { describeNodes } from '../../deploy/hosts/cluster-document.ts';
import type { Admissions, Revocation } from '../../deploy/join/admissions.ts';
import { formatTime, machineRoles } from '../../deploy/join/join-token.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import type { MadeToken, TokenRequest } from '../hosts/server-tokens.ts';
import { type ClusterRun, findRuns, findServingHosts, type RunArgs, runArgs } from '../live/find-runs.ts';
import { askRun } from '../nats/reach-cluster.ts';
import { badValue, conflictOf, refuseExtra, UsageError } from '../shared/arguments.ts';
import { defineCommand, flag, jsonLines, option, under } from '../shared/cli-command.ts';
import { formatColumns } from '../shared/columns.ts';
import { printJson, printLine, printWarning } from '../shared/terminal.ts';
import { parseDurationOption } from '../trace/units.ts';
import { askOwnServers, blockedServerError } from './own-server.ts';

const name = 'troupe cluster token';
/** The timeout for an answer, which includes a reload of the server. */
const timeoutMs = 60_000;
/** The longest lifetime of a token. */
const lifetimeMaxMs = 3650 * 86_400_000;

/** The command. */
export const command = defineCommand({
  description:
    'Prints a command with a new token, which adds any number of machines until it expires. Run it on the machine of troupe up --serve-nats, or on any of three control machines. Exit code: 0 done, 1 an error, 2 bad usage.',
  examples: `EXAMPLES

  troupe cluster token                  for hosts that run only nodes
  troupe cluster token worker --ttl 1h  for lab workers, within an hour
  troupe cluster token --list           the machines and the valid tokens
  troupe cluster token --revoke b       disconnects the machine b for good

ROLES

  nodes     a host that may run only nodes
  control   a host that may also run replicas of the control plane, and a NATS server
  worker    a lab worker, without access to the cluster
  operator  runs commands, stories and labs from another machine
  addon     a host that may run only add-ons; add --addon FILE to its line
  actor     a NATS client in any language that joins as an actor; add --name NAME
  watcher   a NATS client that watches all messages
`,
  args: {
    role: {
      type: 'positional',
      required: false,
      description: 'nodes (default), control, worker, operator, addon, actor or watcher',
    },
    ...under('token', {
      ttl: option('TIME', 'How long machines can join with it (default: 24h)'),
      list: flag('Lists the machines and the valid tokens instead'),
      revoke: option('NAME', 'Revokes a token by its ID, or a machine and the token that it joined with'),
    }),
    ...runArgs,
    ...under('output', { json: jsonLines }),
  },
  async run({ args }) {
    refuseExtra(args._, 1);
    const [first, second] = (['list', 'revoke', 'ttl'] as const).filter((one) => args[one] !== undefined);
    if (first !== undefined && second !== undefined) throw conflictOf(first, second);
    if (first === 'list' || first === 'revoke') refuseExtra(args._, 0);
    const role = machineRoles.find((one) => one === (args.role ?? 'nodes'));
    if (role === undefined)
      throw new UsageError(`there is no role "${args.role}"`, `write one of ${machineRoles.join(', ')}`);
    const lifetimeMs = parseDurationOption('ttl', args.ttl ?? '24h');
    if (lifetimeMs < 1000 || lifetimeMs > lifetimeMaxMs)
      throw badValue('ttl', 'from 1s to 3650d', String(args.ttl), 'write, for example, 1h');
    const run = await findServingHost(args);
    const ask = <Answer>(request: TokenRequest) => askRun<Answer>(run, name, request, timeoutMs);
    const asJson = args.json === true;
    if (args.list === true) printList(await ask({ do: 'token.list' }), asJson);
    else if (args.revoke !== undefined) printRevocation(await ask({ do: 'token.revoke', name: args.revoke }), asJson);
    else {
      const { warnings = [], ...made } = await ask<MadeToken>({ do: 'token.make', role, lifetimeMs });
      if (asJson) printJson(JSON.stringify(made));
      else printLine(made.command);
      for (const warning of warnings) printWarning(warning);
    }
    return 0;
  },
});

async function findServingHost(args: RunArgs): Promise<ClusterRun> {
  const [run, another] = findServingHosts(args);
  if (run !== undefined && another === undefined) return run;
  const [server] = run === undefined ? await askOwnServers(findRuns(args)) : [];
  if (server?.problem !== undefined) throw blockedServerError(server.problem);
  const mistake =
    run === undefined
      ? {
          what: 'no troupe up --serve-nats is running here',
          fix: 'run it on the first host, or on any of three control machines; for a systemd service, add --data-dir /var/lib/troupe/NAME/host',
        }
      : { what: 'several clusters serve NATS here', fix: 'select one with --cluster, --port or --data-dir' };
  throw new InputError([{ file: name, ...mistake }]);
}

function printList({ machines, tokens }: Admissions, asJson: boolean): void {
  const joined = machines.filter(({ token }) => token !== undefined);
  const valid = tokens.filter(({ isRevoked, expiresAt }) => !isRevoked && expiresAt > Date.now());
  if (asJson) {
    for (const { keys, ...machine } of joined) printJson(JSON.stringify({ what: 'machine', ...machine }));
    for (const { publicKey, ...token } of valid) printJson(JSON.stringify({ what: 'token', ...token }));
    return;
  }
  const machineRows = joined.map(({ name, role, nodes, token = '', joinedAt }) => {
    return [name, role, describeNodes(nodes) || '-', token, formatTime(joinedAt)];
  });
  const tokenRows = valid.map(({ id, role, expiresAt }) => [id, role, formatTime(expiresAt)]);
  const machineLines = formatColumns([['MACHINE', 'ROLE', 'NODES', 'TOKEN', 'JOINED'], ...machineRows]);
  for (const line of [...machineLines, '', ...formatColumns([['TOKEN', 'ROLE', 'EXPIRES'], ...tokenRows])])
    printLine(line);
}

function printRevocation({ machine, token }: Revocation, asJson: boolean): void {
  if (asJson) printJson(JSON.stringify({ machine: machine?.name, token: token?.id }));
  else if (machine === undefined) printLine(`token ${token?.id} is revoked; machines that joined with it stay`);
  else {
    printLine(`machine ${machine.name} is revoked${token === undefined ? '' : `, and so is its token ${token.id}`}`);
    if (['nodes', 'control', 'addon'].includes(machine.role))
      printLine(`to free its nodes and roles once it is gone: troupe cluster hosts --release ${machine.name}`);
  }
  if (machine?.role === 'control' || machine?.role === 'operator')
    printWarning(`${machine.name} could read the cluster's keys and Secrets, which stay valid at the API server`);
}
