/** The line that `troupe up --serve-nats` prints, as options of the commands that take it, and the machine that it makes. */

import { rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { readTextFile } from '../../cluster/manifests/text-file.ts';
import { machineNameForm } from '../../deploy/join/admissions.ts';
import {
  formatServerAddress,
  formatToken,
  type JoinToken,
  type MachineRole,
  parseServerAddress,
  parseToken,
  type ServerAddress,
} from '../../deploy/join/join-token.ts';
import {
  type JoinedMachine,
  joinedFolder,
  joinedMachines,
  knowsServer,
  natsOptionsOf,
  readMachine,
  serversFileOf,
  storeMachine,
} from '../../deploy/join/machine-keys.ts';
import { NatsConnectionError } from '../../engine/nats/connection-error.ts';
import { readKnownServers } from '../../engine/nats/known-servers.ts';
import { reachServers } from '../../engine/nats/server-choice.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { badValue, conflictOf, refuseExtra, UsageError } from '../shared/arguments.ts';
import { option, under } from '../shared/cli-command.ts';
import type { CommandOutput } from '../shared/command-log.ts';
import { type NatsArgs, natsArgs } from './options.ts';

/** The options. */
export const joinArgs = {
  server: {
    type: 'positional',
    required: false,
    valueHint: 'HOST:PORT',
    description: 'The address in the join line, or several with commas between them; omit it with --nats',
  },
  ...under('token', {
    token: option('TOKEN', 'The token, which only the first start needs [TROUPE_TOKEN]'),
    'token-file': option('FILE', 'A file with the token'),
  }),
} as const;

/** The values of these options. */
export type JoinArgs = { readonly [Name in keyof typeof joinArgs]?: string | undefined } & {
  readonly _: readonly string[];
  readonly name?: string | undefined;
};

/** A parsed join line. */
export interface JoinLine {
  /** Those of all servers when the line was made. Any will do. */
  readonly addresses: readonly [ServerAddress, ...ServerAddress[]];
  readonly token: JoinToken | undefined;
  /** The name that the user chose. */
  readonly name: string | undefined;
}

/** For each role: what it is called, and the command and options that take its token. */
const uses: Readonly<Record<MachineRole, readonly [noun: string, command: string, options: string]>> = {
  nodes: ['a host with nodes', 'troupe cluster join', ''],
  control: ['a control host', 'troupe cluster join', ' --role control-plane'],
  worker: ['a lab worker', 'troupe lab worker', ''],
  operator: ['an operator', 'troupe cluster join', ''],
  addon: ['the host of an add-on', 'troupe cluster join', ''],
  actor: ['a NATS client that acts', 'troupe cluster join', ''],
  watcher: ['a NATS client that watches', 'troupe cluster join', ''],
};

/** Formats the command with which a machine uses a token. */
export function formatJoinLine(servers: readonly string[], token: JoinToken): string {
  const [, command, options] = uses[token.role];
  return `${command} ${shellQuote(servers.join(','))} --token ${formatToken(token)}${options}`;
}

/**
 * Parses the line; undefined for a command on the user's own NATS. `roles` are those that the command takes.
 *
 * @throws UsageError, FileError
 */
export function parseJoinLine(args: JoinArgs & NatsArgs, roles: readonly MachineRole[]): JoinLine | undefined {
  const { server, name, 'token-file': file } = args;
  if (server === undefined) {
    if ((args.token ?? file) === undefined) return undefined;
    throw new UsageError('a token needs the address of its server', 'write HOST:PORT before it, without --nats');
  }
  refuseExtra(args._, 1);
  const [first = '', ...others] = server.split(',');
  const addresses = [parseAddress(first), ...others.map(parseAddress)] as const;
  const other = Object.keys(natsArgs).find((one) => args[one as keyof NatsArgs] !== undefined);
  if (other !== undefined) throw new UsageError(`--${other} cannot be used with HOST:PORT`, `omit --${other}`);
  if (name !== undefined && !machineNameForm.test(name))
    throw badValue('name', 'at most 54 lower-case letters, digits and dashes', name, 'write, for example, --name b');
  if (args.token !== undefined && file !== undefined) throw conflictOf('token', 'token-file');
  const text = file === undefined ? (args.token ?? (process.env.TROUPE_TOKEN || undefined)) : readTextFile(file);
  const token = text === undefined ? undefined : parseToken(text);
  if (text !== undefined && token === undefined)
    throw new UsageError('the token is incomplete, or not one of Troupe', 'copy all of it again');
  if (token !== undefined && !roles.includes(token.role)) {
    const [noun, command] = uses[token.role];
    const fix = `use it with ${command}, or make another one on a host that serves NATS: troupe cluster token ${roles[0]}`;
    throw new UsageError(`this token is for ${noun}`, fix);
  }
  // Every user of the machine can read a command line for as long as its process runs.
  if (args.token !== undefined) process.title = `${uses[roles[0] ?? 'nodes'][1]} ${server}`;
  return { addresses, token, name };
}

function parseAddress(text: string): ServerAddress {
  const address = parseServerAddress(text);
  if (address !== undefined) return address;
  throw new UsageError('the address must be HOST:PORT', 'write, for example, 10.0.0.1:4222');
}

/** Returns the address of a line at which a server answers; the first if none does. */
export async function chooseAddress({ addresses }: JoinLine): Promise<ServerAddress> {
  const servers = addresses.map(formatServerAddress);
  const [best] = servers.length === 1 ? [] : await reachServers(servers, servers.slice(0, 1));
  return addresses[servers.indexOf(best?.server ?? '')] ?? addresses[0];
}

/** Returns the error for `--role` with a token or a key that is only for nodes. */
export function noRoleError(subject: string): UsageError {
  const fix = 'omit --role, or make a token on a host that serves NATS: troupe cluster token control';
  return new UsageError(`${subject} is only for nodes, and gives no role in the control plane`, fix);
}

/** Returns the machine's name as a server takes it. */
export function defaultMachineName(): string {
  const words = hostname()
    .toLowerCase()
    .split('.')[0]
    ?.slice(0, 40)
    .match(/[a-z\d]+/g);
  return words?.join('-') ?? 'host';
}

/**
 * Returns what this machine has joined as, and joins first if the line has a token and there is no key that works.
 * `usual` is the role to look for without a token.
 *
 * @throws InputError, HostsError, NatsConnectionError, DataError
 */
export async function provideMachine(
  line: JoinLine,
  usual: MachineRole,
  output: CommandOutput,
  signal: AbortSignal,
): Promise<JoinedMachine> {
  const { token, name } = line;
  const servers = line.addresses.map(formatServerAddress);
  const kind = kindOf(token?.role ?? usual);
  const ofKind = joinedMachines().filter(({ role }) => kindOf(role) === kind);
  // Beside a machine's host, that of an add-on has a folder and a name of its own.
  const ofAddons = kind === 'host' ? joinedMachines().filter(({ role }) => role === 'addon') : [];
  if (token === undefined) return findMachine([...ofKind, ...ofAddons], servers, name, usual);
  const unnamed = join(joinedFolder(), `${Buffer.from(token.authority, 'base64url').toString('hex', 0, 6)}.${kind}`);
  const known = ofKind.find((one) =>
    name ? one.name === name && one.folder.startsWith(unnamed) : one.folder === unnamed,
  );
  const { checkToken, joinServer } = await import('../../deploy/join/join-server.ts');
  if (known !== undefined) {
    const server = servers.includes(known.server) ? known.server : formatServerAddress(await chooseAddress(line));
    const machine = { ...known, server };
    if (!(await isAdmitted(machine, output, signal))) {
      await checkToken(await chooseAddress(line), token);
      // A key that was revoked is never used again.
      rmSync(known.folder, { recursive: true });
    } else if (known.role !== 'nodes' || token.role !== 'control') {
      if (known.server !== server) storeMachine(machine);
      return machine;
    }
  }
  const folder = known?.folder ?? (name === undefined ? unnamed : `${unnamed}.${name}`);
  const usualName = kind === 'host' ? defaultMachineName() : `${defaultMachineName()}-${kind}`;
  const machine = await joinServer(await chooseAddress(line), token, folder, {
    name: name ?? usualName,
    isNameChosen: name !== undefined,
  });
  output.print(`admitted as ${machine.name}  keys in ${folder}`);
  return machine;
}

/**
 * Does the same for a further host of `--hosts`.
 *
 * @throws InputError, HostsError, NatsConnectionError, DataError
 */
export async function provideChild(
  line: JoinLine,
  parent: JoinedMachine,
  name: string,
  output: CommandOutput,
  signal: AbortSignal,
): Promise<JoinedMachine> {
  const { token } = line;
  const folder = join(parent.folder, name);
  const stored = readMachine(folder);
  const known = stored && { ...stored, server: parent.server };
  if (token === undefined) {
    if (known !== undefined) return known;
    const fix = `add --token; on a host that serves NATS, troupe cluster token ${parent.role} makes one`;
    throw new InputError([{ file: '--hosts', what: `the new host ${name} needs a token to join`, fix }]);
  }
  if (known !== undefined && !(await isAdmitted(known, output, signal))) rmSync(folder, { recursive: true });
  else if (known !== undefined && (known.role !== 'nodes' || token.role !== 'control')) return known;
  const { joinServer } = await import('../../deploy/join/join-server.ts');
  return joinServer(await chooseAddress(line), token, folder, { name, isNameChosen: true, parent: parent.name });
}

/** A host keeps its name and its folder when it gets a token for the control plane. */
function kindOf(role: MachineRole): string {
  return role === 'nodes' || role === 'control' ? 'host' : role;
}

function findMachine(
  machines: readonly JoinedMachine[],
  servers: readonly string[],
  name: string | undefined,
  role: MachineRole,
): JoinedMachine {
  const there = machines.filter((one) => servers.some((server) => knowsServer(one, server)));
  const names = [...new Set(there.map((one) => one.name))];
  const isUnnamed = ({ folder }: JoinedMachine) => folder.endsWith(`.${kindOf(role)}`);
  const found = there.find((one) => (name === undefined ? names.length === 1 || isUnnamed(one) : one.name === name));
  if (found !== undefined) return found;
  const tokenFix = `add --token; on a host that serves NATS, troupe cluster token${role === 'nodes' ? '' : ` ${role}`} makes one`;
  const mistake =
    names.length === 0
      ? { what: `this machine has not joined it as a ${kindOf(role)}`, fix: tokenFix }
      : { what: `this machine has joined it as ${names.join(' and ')}`, fix: `choose with --name, or ${tokenFix}` };
  throw new InputError([{ file: servers.join(','), ...mistake }]);
}

async function isAdmitted(machine: JoinedMachine, { warn }: CommandOutput, signal: AbortSignal): Promise<boolean> {
  const { connectNats } = await import('../../engine/nats/nats-client.ts');
  const options = natsOptionsOf(machine, machine.role === 'worker' ? 'labs' : 'cluster', 'troupe join');
  // When all machines start at once, the others may be waiting for the server of this one.
  const mayServe = machine.role === 'control' && readKnownServers(serversFileOf(machine.folder)).length > 0;
  const waits = ['nodes', 'control', 'addon', 'worker'].includes(machine.role);
  const patience = mayServe ? { connectTimeoutMs: 0 } : waits && { connectTimeoutMs: Number.POSITIVE_INFINITY };
  try {
    await (
      await connectNats({
        ...options,
        ...patience,
        signal,
        onEvent: ({ what, text }) => what === 'waiting' && warn(text),
      })
    ).close();
    return true;
  } catch (error) {
    if (error instanceof NatsConnectionError && error.kind === 'credentials') return false;
    if (error instanceof NatsConnectionError && mayServe) return true;
    throw error;
  }
}
