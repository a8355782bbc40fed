/** `troupe generate systemd`: writes the files with which systemd runs `troupe up` or `troupe cluster join` on this machine. */

import { hostname } from 'node:os';
import { posix } from 'node:path';
import { checkToken } from '../../deploy/join/join-server.ts';
import { formatServerAddress, formatToken } from '../../deploy/join/join-token.ts';
import { findServerProgram } from '../../deploy/join/server-process.ts';
import { readCredentials } from '../../engine/nats/credentials.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { command as join } from '../cluster/join.ts';
import { parseServeNats } from '../hosts/serve-nats-option.ts';
import { explainError, explainErrors } from '../live/expected-errors.ts';
import { defaultHostName } from '../nats/host-name.ts';
import {
  chooseAddress,
  defaultMachineName,
  type JoinArgs,
  type JoinLine,
  joinArgs,
  noRoleError,
  parseJoinLine,
} from '../nats/join-line.ts';
import { isOnNats, type NatsArgs, natsArgs, parseNatsOptions } from '../nats/options.ts';
import { UsageError } from '../shared/arguments.ts';
import {
  type Arguments,
  type CliCommand,
  type CommandGroup,
  flag,
  option,
  outputFolder,
  under,
} from '../shared/cli-command.ts';
import { printLine } from '../shared/terminal.ts';
import { writeFiles } from '../shared/write-files.ts';
import { checkValues } from './systemd/check-values.ts';
import { serviceFiles } from './systemd/service-files.ts';
import { typedOptions } from './systemd/typed-options.ts';

const examples = `EXAMPLES

  troupe generate systemd up --serve-nats 10.0.0.1
  troupe generate systemd host 10.0.0.1:4222 --token …
  troupe generate systemd up --nats nats://10.0.0.1:4222 --control-plane 3 --listen 0.0.0.0
  troupe generate systemd host --nats nats://10.0.0.1:4222 --nodes 500
  systemctl enable --now troupe-host@NAME

The service runs in /var/lib/troupe/NAME, so use absolute paths. NATS key files are copied,
and a token is kept where only root can read it.
`;

/** The options besides those of the command that becomes a service. */
const ownArgs = under('service', {
  root: outputFolder(option('DIR', 'Writes under this folder instead of /, for an image or another machine')),
  overwrite: flag('Replaces existing files that differ'),
});

/** Returns the command, given `troupe up`. */
export function servicesOf(up: CliCommand): CommandGroup {
  return {
    description: 'Writes the systemd unit, options and keys that run a host as a service on this machine.',
    examples,
    parts: { up: serviceCommand('up', up), host: serviceCommand('host', join) },
  };
}

/** Returns the command that makes a service of another command. */
function serviceCommand(name: 'up' | 'host', command: CliCommand): CliCommand {
  // The service writes its files later, and perhaps on another machine.
  const ofService = Object.entries(command.args).map(([option, { writes, ...argument }]) => [option, argument]);
  const definitions: Arguments = { ...ownArgs, ...Object.fromEntries(ofService) };
  return {
    description: `Writes a systemd service that runs troupe ${name === 'up' ? name : 'cluster join'}, with the same options. Exit code: 0 done, 1 the files cannot be written, 2 bad usage.`,
    examples,
    args: definitions,
    async run({ args, rawArgs }) {
      const given = args as NatsArgs &
        JoinArgs & { 'serve-nats'?: string; 'data-dir'?: string; root?: string; overwrite?: boolean; role?: string };
      if (args['end-with-stdin'] === true)
        throw new UsageError('--end-with-stdin would stop the service immediately', 'omit it');
      if (args.restore !== undefined)
        throw new UsageError(
          'a service would restore the cluster at each start',
          'run troupe up --restore once by hand',
        );
      // What is wrong with an option, an address or a key is said now, and not in the journal.
      checkValues(name, args as Record<string, string | undefined>, rawArgs);
      const line = name === 'host' ? parseJoinLine(given, ['nodes', 'control', 'addon']) : undefined;
      const serves = parseServeNats(given) !== undefined;
      const usesOwnNats = line === undefined && !serves;
      if (usesOwnNats && (name === 'host' || isOnNats(given))) readCredentials(parseNatsOptions(given, name));
      if (serves && given.root === undefined) explainErrors(findServerProgram);
      const access = line ? await tokenVariables(line, given) : usesOwnNats ? natsVariables(given) : noVariables;
      const service = given.name ?? (line ? defaultMachineName() : serves ? hostname() : await defaultHostName(given));
      const options = typedOptions(definitions, rawArgs, given.server);
      const isOwn = (option: string) =>
        option in natsArgs || option in ownArgs || option === 'name' || (name === 'host' && option in joinArgs);
      const address = line === undefined ? [] : [line.addresses.map(formatServerAddress).join(',')];
      const words = [...address, ...options.filter((one) => !isOwn(one.name)).flatMap((one) => one.words)];
      const commandWords = name === 'up' ? [name] : ['cluster', 'join'];
      const files = serviceFiles(
        { name: service, words: [...commandWords, ...words, ...missingPaths(name, given, options)], ...access },
        given.root,
      );
      writeFiles(files, { overwrites: given.overwrite === true, fix: 'replace it with --overwrite' });
      for (const { path } of files) printLine(path);
      const unit = `troupe-host@${service}`;
      const isUpdate = given.overwrite === true;
      printLine(
        `start it: systemctl ${isUpdate ? `daemon-reload; systemctl restart ${unit}` : `enable --now ${unit}`}`,
      );
      const folder = posix.resolve(`/var/lib/troupe/${service}`, given['data-dir'] ?? 'host');
      if (serves)
        printLine(`then get the line for other machines: troupe cluster token --data-dir ${shellQuote(folder)}`);
      return 0;
    },
  };
}

/** Returns options that put what a control-plane host keeps where people look for it. */
function missingPaths(command: string, { role }: { role?: string }, options: readonly { name: string }[]): string[] {
  if (command === 'host' && role === undefined) return [];
  const paths = { 'data-dir': 'host', kubeconfig: 'kubeconfig' };
  return Object.entries(paths)
    .filter(([name]) => !options.some((one) => one.name === name))
    .flatMap(([name, path]) => [`--${name}`, path]);
}

const noVariables = { variables: {}, files: {} };

/** Returns the token as an environment variable. The service joins with it, and so makes its keys itself. */
async function tokenVariables(line: JoinLine, { role, root }: { role?: string; root?: string }) {
  const { token } = line;
  if (token === undefined)
    throw new UsageError(
      'the service needs a token to join',
      'add --token; troupe cluster token makes one on a host that serves NATS',
    );
  if (token.role === 'nodes' && role !== undefined) throw noRoleError('this token');
  if (root === undefined)
    await checkToken(await chooseAddress(line), token).catch((error) => Promise.reject(explainError(error)));
  return { ...noVariables, variables: { TROUPE_TOKEN: formatToken(token) } };
}

/** Returns the options for NATS as environment variables: a command line can be seen by all users of a machine. */
function natsVariables(args: NatsArgs): Record<'variables' | 'files', Record<string, string>> {
  const variables: Record<string, string> = {};
  const files: Record<string, string> = {};
  for (const [option, definition] of Object.entries(natsArgs)) {
    const variable = option === 'nats' ? 'NATS_URL' : option.toUpperCase().replaceAll('-', '_');
    const value = args[option as keyof NatsArgs] ?? process.env[variable];
    if (!value) continue;
    const isFile = 'valueHint' in definition && definition.valueHint === 'FILE';
    (isFile ? files : variables)[variable] = value;
  }
  return { variables, files };
}
