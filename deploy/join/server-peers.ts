/**
 * What the hosts that run servers ask each other, in an account of their own:
 *
 *   troupe-servers.HOST.state   its admissions, the certificate authority, and the condition of its store
 *   troupe-servers.HOST.apply   puts admissions into force that were just stored in the bucket
 *   troupe-servers.HOST.ping    the count of its admissions
 *   troupe-servers.HOST.reach   whether it can connect to the server of another host
 */

import { join } from 'node:path';
import type { NatsConnection } from 'nats';
import { isListening } from '../../engine/nats/greeting.ts';
import { type ConnectOptions, connectNats, type NatsClient } from '../../engine/nats/nats-client.ts';
import { escapeToken } from '../../protocol/subjects.ts';
import { serveJson } from '../nats/json-service.ts';
import { serverName } from '../nats/leader-election.ts';
import type { Admissions, MemberServer } from './admissions.ts';
import type { LinkTests } from './link-watch.ts';
import type { LocalServer } from './local-server.ts';
import type { CertificateWithKey } from './server-folder.ts';
import type { StoreReport } from './store-recovery.ts';

/** All that a further server needs. */
export interface SharedState {
  readonly admissions: Admissions;
  readonly authority: CertificateWithKey;
  readonly store: StoreReport;
}

/** The timeout of each request, in ms. A cut must be found before JetStream's next election, after four seconds. */
const timeoutsMs = { state: 3_000, apply: 3_000, ping: 750, reach: 2_000 };
type PeerRequest = keyof typeof timeoutsMs;

/** Connects with one of the keys in a server's folder, in a single attempt. @throws NatsConnectionError */
export function connectAsServer(
  folder: string,
  key: keyof MemberServer['keys'],
  addresses: readonly string[],
  options: Pick<ConnectOptions, 'isPinned' | 'ownServer'> = { isPinned: true },
): Promise<NatsClient> {
  return connectNats({
    ...options,
    servers: addresses.map((address) => `tls://${address}`),
    name: `troupe server ${key}`,
    serverName,
    caFile: join(folder, 'ca.pem'),
    nkeyFile: join(folder, `${key}.nk`),
    connectTimeoutMs: 0,
  });
}

/** Runs a task on a connection, and closes it. */
export async function withConnection<Result>(
  connecting: Promise<NatsClient>,
  task: (nats: NatsConnection) => Promise<Result>,
): Promise<Result> {
  const client = await connecting;
  try {
    return await task(client.nats);
  } finally {
    await client.close();
  }
}

/** Answers `state` and `apply` until the connection closes. */
export function serveState(nats: NatsConnection, host: string, local: LocalServer, state: () => SharedState): void {
  serveJson(nats, subjectOf(host, 'state'), state);
  serveJson(nats, subjectOf(host, 'apply'), (text) => local.apply(JSON.parse(text)).then(() => true));
}

/** Answers `ping` and `reach` until the connection closes. */
export function serveLinkTests(nats: NatsConnection, host: string, local: LocalServer): void {
  serveJson(nats, subjectOf(host, 'ping'), () => local.admissions.changes ?? 0);
  serveJson(nats, subjectOf(host, 'reach'), (other) => {
    const server = local.admissions.servers?.find((one) => one.host === other);
    return server !== undefined && isListening(server.route);
  });
}

/** Asks the host of a server. Returns undefined if it does not answer, or fails. */
export async function askPeer<Answer>(
  nats: NatsConnection,
  host: string,
  request: PeerRequest,
  text = '',
): Promise<Answer | undefined> {
  try {
    const message = await nats.request(subjectOf(host, request), text, { timeout: timeoutsMs[request] });
    const answer = message.json<Answer>();
    return 'error' in Object(answer) ? undefined : answer;
  } catch {
    return undefined;
  }
}

/** Returns the tests of links over a connection. */
export function linkTestsOver(nats: NatsConnection): LinkTests {
  return {
    answers: async ({ host }) => (await askPeer(nats, host, 'ping')) !== undefined,
    reaches: ({ route }) => isListening(route),
    isReachedBy: async (witness, { host }) => {
      // The connection may be moving to another server, which loses a request.
      const ask = () => askPeer(nats, witness.host, 'reach', host);
      return ((await ask()) ?? (await ask())) === true;
    },
  };
}

function subjectOf(host: string, request: PeerRequest): string {
  return `troupe-servers.${escapeToken(host)}.${request}`;
}
