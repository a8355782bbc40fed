/** `troupe generate systemd`: writes the files with which systemd runs `troupe up` or `troupe cluster join` on this machine. */

import { readCredentials } from '../../engine/nats/credentials.ts';
import { command as join } from '../cluster/join.ts';
import { defaultHostName } from '../nats/host-name.ts';
import { isOnNats, type NatsArgs, natsArgs, parseNatsOptions } from '../nats/options.ts';
import { UsageError } from '../shared/arguments.ts';
import { type CliCommand, type CommandGroup, flag, option, under } from '../shared/cli-command.ts';
import { printLine } from '../shared/terminal.ts';
import { writeFiles } from '../shared/write-files.ts';
import { checkValues } from './systemd/check-values.ts';
import { serviceFiles } from './systemd/service-files.ts';
import { typedOptions } from './systemd/typed-options.ts';

const examples = `EXAMPLES

  troupe generate systemd up --nats nats://10.0.0.1:4222 --control-plane 3 --listen 0.0.0.0
  troupe generate systemd host --nats nats://10.0.0.1:4222 --nodes 500
  systemctl enable --now troupe-host@NAME

The service runs in /var/lib/troupe/NAME, so use absolute paths. NATS key files are copied.
`;

/** The options besides those of the command that becomes a service. */
const ownArgs = under('service', {
  root: option('DIR', 'Writes under this folder instead of /, for an image or another machine'),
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
  const definitions = { ...ownArgs, ...command.args };
  return {
    description: `Writes a systemd service that runs troupe ${name === 'up' ? name : 'cluster join'}, with the same options. Exit code: 0 done, 1 the files cannot be written, 2 bad usage.`,
    examples,
    args: definitions,
    async run({ args, rawArgs }) {
      const given = args as NatsArgs & { name?: string; root?: string; overwrite?: boolean; role?: string };
      if (args['end-with-stdin'] === true)
        throw new UsageError('--end-with-stdin would stop the service immediately', 'omit it');
      // What is wrong with an option, an address or a key is said now, and not in the journal.
      checkValues(name, args as Record<string, string | undefined>, rawArgs);
      if (name === 'host' || isOnNats(given)) readCredentials(parseNatsOptions(given, name));
      const service = given.name ?? (await defaultHostName(given));
      const options = typedOptions(definitions, rawArgs);
      const isOwn = (option: string) => option in natsArgs || option in ownArgs || option === 'name';
      const words = options.filter((one) => !isOwn(one.name)).flatMap((one) => one.words);
      // `host`, and the options as they were typed: the service must still start after a rollback to an earlier release.
      const files = serviceFiles(
        { name: service, words: [name, ...words, ...missingPaths(name, given, options)], ...natsVariables(given) },
        given.root,
      );
      writeFiles(files, { overwrites: given.overwrite === true, fix: 'replace it with --overwrite' });
      for (const { path } of files) printLine(path);
      const unit = `troupe-host@${service}`;
      const isUpdate = given.overwrite === true;
      printLine(
        `start it: systemctl ${isUpdate ? `daemon-reload; systemctl restart ${unit}` : `enable --now ${unit}`}`,
      );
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
