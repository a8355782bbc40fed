/** The options for the connection to NATS, shared by all commands for clusters of several hosts. */

import type { NatsOptions } from '../../engine/nats/credentials.ts';
import { runArgs } from '../live/find-runs.ts';
import { UsageError } from '../shared/arguments.ts';
import { option, under } from '../shared/cli-command.ts';

/** The options. Each can also be set by an environment variable, with the name that the `nats` tool uses. */
export const natsArgs = under('NATS', {
  nats: option('URL', 'The NATS servers: nats://HOST:PORT or tls://HOST:PORT, comma-separated [NATS_URL]'),
  'nats-user': option('NAME', 'The user [NATS_USER]'),
  'nats-password': option('PASSWORD', "That user's password [NATS_PASSWORD]"),
  'nats-token': option('TOKEN', 'A token, instead of a user [NATS_TOKEN]'),
  'nats-nkey': option('FILE', 'An nkey seed file, instead of a user [NATS_NKEY]'),
  'nats-creds': option('FILE', 'An nsc credentials file, instead of a user [NATS_CREDS]'),
  'nats-ca': option('FILE', "The servers' CA certificate [NATS_CA]"),
  'nats-cert': option('FILE', 'The client certificate [NATS_CERT]'),
  'nats-key': option('FILE', "The client certificate's key [NATS_KEY]"),
  'nats-domain': option('NAME', 'The JetStream domain, if there are leaf nodes [NATS_DOMAIN]'),
});

/** The options of commands that talk to a cluster on NATS. */
export const natsClusterArgs = { cluster: runArgs.cluster, kubeconfig: runArgs.kubeconfig, ...natsArgs };

/** The values of `natsArgs`. */
export type NatsArgs = { readonly [Name in keyof typeof natsArgs]?: string | undefined };

/** Returns whether NATS servers are named, by option or environment: then the cluster has several hosts. */
export function isOnNats(args: NatsArgs, env: NodeJS.ProcessEnv = process.env): boolean {
  return optionValue(args, env, 'nats', 'NATS_URL') !== undefined;
}

/** Reads the options; `name` is the name of the connection on the server. @throws UsageError if no server is named */
export function parseNatsOptions(args: NatsArgs, name: string, env: NodeJS.ProcessEnv = process.env): NatsOptions {
  const of = (option: keyof NatsArgs, variable: string) => optionValue(args, env, option, variable);
  const servers = of('nats', 'NATS_URL');
  if (servers === undefined) {
    throw new UsageError('no NATS server is given', 'write --nats nats://127.0.0.1:4222, or set NATS_URL');
  }
  const user = of('nats-user', 'NATS_USER');
  const password = of('nats-password', 'NATS_PASSWORD');
  const token = of('nats-token', 'NATS_TOKEN');
  const files = {
    nkeyFile: of('nats-nkey', 'NATS_NKEY'),
    credsFile: of('nats-creds', 'NATS_CREDS'),
    caFile: of('nats-ca', 'NATS_CA'),
    certFile: of('nats-cert', 'NATS_CERT'),
    keyFile: of('nats-key', 'NATS_KEY'),
  };
  const domain = of('nats-domain', 'NATS_DOMAIN');
  const options = { user, password, token, domain, ...files };
  const present = Object.entries(options).filter((entry): entry is [string, string] => entry[1] !== undefined);
  return { servers: servers.split(',').map((server) => server.trim()), name, ...Object.fromEntries(present) };
}

/** Returns the secrets among the options, which no log may have. */
export function secretsOf(args: NatsArgs, env: NodeJS.ProcessEnv = process.env): string[] {
  const urls = (optionValue(args, env, 'nats', 'NATS_URL') ?? '').split(',').filter((url) => URL.canParse(url));
  const secrets = [
    optionValue(args, env, 'nats-password', 'NATS_PASSWORD'),
    optionValue(args, env, 'nats-token', 'NATS_TOKEN'),
    // A URL without a password may have a token in the place of the user.
    ...urls.map((url) => new URL(url)).map(({ username, password }) => decodeURIComponent(password || username)),
  ];
  return secrets.filter((secret) => secret !== undefined);
}

function optionValue(
  args: NatsArgs,
  env: NodeJS.ProcessEnv,
  option: keyof NatsArgs,
  variable: string,
): string | undefined {
  return args[option] ?? (env[variable] || undefined);
}
