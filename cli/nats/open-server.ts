/** Refuses a NATS server that anybody on the network can use. */

import type { NatsConnection } from 'nats';
import { InputError } from '../../protocol/text/input-error.ts';
import { isLoopback } from '../live/listen-address.ts';

const labFix = 'for workers and labs; or, for this machine alone, with --addr 127.0.0.1';

/** What strangers could do to each kind of client, and who needs the password or what else helps. */
const risks = {
  worker: { harm: 'run code on this worker', fix: labFix },
  lab: { harm: 'read your story and your programs', fix: labFix },
  host: {
    harm: 'read all Secrets and control the cluster',
    fix: 'for hosts and commands; or, for this machine alone, with --addr 127.0.0.1; to accept the risk, add --allow-open-nats',
  },
};

/** Checks that the server asks for credentials, or listens only on loopback. @throws InputError */
export function checkServerIsClosed(
  connection: Pick<NatsConnection, 'info' | 'getServer'>,
  client: keyof typeof risks,
): void {
  const { info } = connection;
  if (info === undefined || info.auth_required || info.tls_verify || isLoopback(info.host)) return;
  const what = `listens on ${info.host} and asks for no credentials, so anybody who reaches it could ${risks[client].harm}`;
  const fix = `start nats-server with --user and --pass, and set NATS_USER and NATS_PASSWORD ${risks[client].fix}`;
  throw new InputError([{ file: `NATS at ${connection.getServer()}`, what, fix }]);
}
