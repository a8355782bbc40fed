/** The option `--serve-nats`. It has a file of its own, since a cluster without it loads no code for NATS. */

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { parseServerAddress, type ServerAddress } from '../../deploy/join/join-token.ts';
import { type NatsArgs, natsArgs } from '../nats/options.ts';
import { badValue, conflictOf } from '../shared/arguments.ts';
import { option } from '../shared/cli-command.ts';

/** The server that a first host is to start. */
export interface NatsToServe {
  readonly listen: ServerAddress;
  /** It serves only the hosts of `--hosts`, so no join line is printed. */
  readonly isPrivate?: true;
}

/** The option. */
export const serveNatsArg = option(
  'HOST[:PORT]',
  'Starts nats-server with TLS on this address (default port: 4222), and prints the line with which other machines join',
);

/** Returns a server on a free port of the loopback address. */
export async function privateNats(): Promise<NatsToServe> {
  const host = '127.0.0.1';
  const probe = createServer().listen(0, host);
  await once(probe, 'listening');
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), 'close');
  return { listen: { host, port }, isPrivate: true };
}

/** Parses the option; undefined without it. @throws UsageError */
export function parseServeNats(args: NatsArgs & { 'serve-nats'?: string | undefined }): NatsToServe | undefined {
  const text = args['serve-nats'];
  if (text === undefined) return undefined;
  const other = Object.keys(natsArgs).find((name) => args[name as keyof NatsArgs] !== undefined);
  if (other !== undefined) throw conflictOf('serve-nats', other);
  const listen = parseServerAddress(text);
  // A bare number is meant as a port, and the system would read it as an address.
  if (listen !== undefined && !/^\d+$/.test(listen.host)) return { listen };
  throw badValue('serve-nats', 'HOST or HOST:PORT', text, 'write an address of this machine, such as 10.0.0.1:4222');
}
