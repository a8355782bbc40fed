/** A host's connection to NATS: what it says about it, and how long it waits for it at the end. */

import { setTimeout as sleep } from 'node:timers/promises';
import { inboxOf } from '../../deploy/nats/permissions.ts';
import { type ConnectOptions, connectNats, type NatsClient } from '../../engine/nats/nats-client.ts';
import type { CommandOutput } from '../shared/command-log.ts';

/** How long a host that ends waits for NATS, in ms. A release is worth waiting for an election. */
const leaveMaxMs = { usual: 5_000, release: 20_000 };

/** Connects a host, and reports what happens to the connection. @throws NatsConnectionError */
export function connectHost(
  host: string,
  options: ConnectOptions,
  { print, warn }: CommandOutput,
  isEnding: () => boolean,
): Promise<NatsClient> {
  return connectNats({
    ...options,
    inboxPrefix: inboxOf(host),
    noEcho: true,
    onEvent: ({ what, text, move }) => {
      if (what === 'connected' || what === 'reconnected' || move === 'own server') print(text);
      // At the end this process closes the connection itself.
      else if (what !== 'closed' || !isEnding()) warn(text);
    },
  });
}

/** Waits for a host to leave, and warns if it cannot. The last of three servers has no majority for that. */
export async function leaveInTime(
  leaving: Promise<unknown>,
  isRelease: boolean,
  { warn }: CommandOutput,
): Promise<void> {
  const effect = isRelease ? 'its nodes and roles may not be released' : 'its lease will expire instead';
  const timeout = `NATS has not confirmed that this host has left: ${effect}`;
  const problem = await Promise.race([
    leaving.then(
      () => undefined,
      ({ message }: Error) => message,
    ),
    sleep(isRelease ? leaveMaxMs.release : leaveMaxMs.usual, timeout, { ref: false }),
  ]);
  if (problem !== undefined) warn(problem);
}
