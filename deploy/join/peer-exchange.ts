/**
 * What a server exchanges with the other two before it starts, and while their store does not work. It connects to each
 * of them directly, so this needs neither a route nor JetStream.
 */

import { NatsConnectionError } from '../../engine/nats/connection-error.ts';
import { readGreeting } from '../../engine/nats/greeting.ts';
import { type Admissions, laterOf, type MemberServer } from './admissions.ts';
import type { PeerNews } from './group/tasks.ts';
import { askPeer, connectAsServer, type SharedState, withConnection } from './server-peers.ts';

/**
 * Returns what the other servers know, and gives those that are behind the admissions of this one. So no server lets in
 * a machine that was revoked while it was down, once it has met another one.
 */
export async function exchangeWithPeers(folder: string, host: string, own: Admissions): Promise<PeerNews | 'revoked'> {
  const others = own.servers?.filter((one) => one.host !== host) ?? [];
  const answers = await Promise.all(others.map((peer) => exchangeWith(folder, peer, own)));
  const states = answers.filter((one) => typeof one === 'object');
  const admissions = states.map((one) => one.admissions).reduce(laterOf, own);
  const isRefused = states.length === 0 && answers.includes('refused');
  if (isRefused || !admissions.servers?.some((one) => one.host === host)) return 'revoked';
  return { admissions, stores: states.map(({ store }) => store) };
}

async function exchangeWith(
  folder: string,
  { host, address }: MemberServer,
  own: Admissions,
): Promise<SharedState | 'refused' | undefined> {
  // A server that is alone may have been down when this one was admitted.
  const isInformed = ((await readGreeting([address]))?.announced ?? 0) >= 2;
  try {
    return await withConnection(connectAsServer(folder, 'peers', [address]), async (nats) => {
      const state = await askPeer<SharedState>(nats, host, 'state');
      if (state !== undefined && laterOf(state.admissions, own) === own)
        await askPeer(nats, host, 'apply', JSON.stringify(own));
      return state;
    });
  } catch (error) {
    const isRefusal = error instanceof NatsConnectionError && error.kind === 'credentials' && !error.isTransient;
    return isRefusal && isInformed ? 'refused' : undefined;
  }
}
