/** The name of a host that was given none. */

import { hostname } from 'node:os';
import { basename } from 'node:path';
import { unescape as decodeName } from 'node:querystring';
import { isOnNats, type NatsArgs, parseNatsOptions } from './options.ts';

/** How long the server may take to say whose key it is, in ms. */
const connectTimeoutMs = 5_000;

/**
 * Returns the machine's name, or that of the key file (`NAME.nk`) where NATS allows the key only that one. A key that
 * allows both keeps the machine's name, under which the host may have joined before.
 */
export async function defaultHostName(args: NatsArgs): Promise<string> {
  const machine = hostname();
  const nats = isOnNats(args) ? parseNatsOptions(args, `troupe host ${machine}`) : undefined;
  const ofKey = nats?.nkeyFile === undefined ? machine : decodeName(basename(nats.nkeyFile, '.nk'));
  if (nats === undefined || ofKey === machine) return machine;
  // Imported only here, so that a cluster without NATS starts without them.
  const { connectNats } = await import('../../engine/nats/nats-client.ts');
  const { forbiddenAmong } = await import('../../deploy/hosts/key-rights.ts');
  const { inboxOf } = await import('../../deploy/nats/permissions.ts');
  // The host's own connection reports what is wrong.
  const client = await connectNats({ ...nats, connectTimeoutMs }).catch(() => undefined);
  if (client === undefined) return machine;
  const machineInbox = `${inboxOf(machine)}.>`;
  const keyInbox = `${inboxOf(ofKey)}.>`;
  const forbidden = await forbiddenAmong(client.nats, [machineInbox, keyInbox]).finally(() => client.close());
  return forbidden.has(machineInbox) && !forbidden.has(keyInbox) ? ofKey : machine;
}
