/** Keeps a control machine that has lost its folder from founding a second cluster beside the one that it belongs to. */

import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { listWords } from '../../protocol/text/lists.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { formatServerAddress } from './join-token.ts';
import type { ServerPlace } from './server-place.ts';

/** A NATS server tries its missing routes about once a second. In ms. */
const listenMs = 2_500;

/** Listens on the port for routes for a moment. @throws HostsError if other servers expect a peer there */
export async function checkNoPeersWait({ listen, routePort }: ServerPlace): Promise<void> {
  const callers = new Set<string>();
  const server = createServer((socket) => {
    if (socket.remoteAddress !== undefined) callers.add(socket.remoteAddress.replace(/^::ffff:/, ''));
    socket.on('error', () => {}).destroy();
  });
  // NATS explains what is wrong with the address.
  server.on('error', () => {}).listen(routePort, listen.host);
  await sleep(listenMs);
  await new Promise((resolve) => server.close(resolve));
  if (callers.size === 0) return;
  throw new HostsError(
    'in-use',
    `--serve-nats ${formatServerAddress(listen)}`,
    `belongs to a cluster that still runs on ${listWords([...callers].sort())}, and this machine has lost its data`,
    'replace it there (docs/guides/several-machines.md), and join with the line of troupe cluster token control; for a second cluster, stop those hosts or choose another port',
  );
}
