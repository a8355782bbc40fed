/** What a machine does with a join line: it checks the server, makes its keys, and asks for admission and for its nodes. */

import { existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { type NatsConnection, nkeys } from 'nats';
import { NatsConnectionError } from '../../engine/nats/connection-error.ts';
import { storeKnownServers } from '../../engine/nats/known-servers.ts';
import { connectNats, type NatsClient, type NatsOptions } from '../../engine/nats/nats-client.ts';
import { DataError } from '../live/data-error.ts';
import { HostsError, type HostsErrorCode } from '../nats/hosts-error.ts';
import { serverName } from '../nats/leader-election.ts';
import { hasNoResponder } from '../nats/nats-error.ts';
import { inboxOf } from '../nats/permissions.ts';
import { type AdmissionRequest, keysOfRole, type NodeNames, newTokenFix, type PublicKeys } from './admissions.ts';
import {
  fingerprintOf,
  formatServerAddress,
  formatTime,
  type JoinToken,
  type MachineRole,
  type ServerAddress,
  tokenIdOf,
} from './join-token.ts';
import { type JoinedMachine, keyFileOf, serversFileOf, storeMachine, storePrivately } from './machine-keys.ts';
import type { Enrolment } from './member-servers.ts';
import { readCertificates } from './server-certificates.ts';
import { requestSubject } from './server-config.ts';

/** The answer to a machine that is admitted. */
export type Admission = Pick<JoinedMachine, 'cluster' | 'name' | 'role'> & { readonly servers?: readonly string[] };

/** The answer to a host that wants to run a server. */
export interface EnrolmentAnswer {
  /** The hosts that have one now. */
  readonly hosts: readonly string[];
  readonly answeredBy: string;
}

/** The answer to a request that is refused. */
export interface JoinRefusal {
  readonly refusal: { code: HostsErrorCode; subject: string; what: string; fix: string };
}

const connectTimeoutMs = 10_000;
/** An answer includes a reload of the server. */
const answerTimeoutMs = 30_000;
const revocationCheckMs = 1_000;

/** Joins with a token, and stores the machine in a folder. @throws HostsError, NatsConnectionError, DataError */
export async function joinServer(
  address: ServerAddress,
  token: JoinToken,
  folder: string,
  naming: Omit<AdmissionRequest, 'keys'>,
): Promise<JoinedMachine> {
  const authority = await fetchAuthority(address, token);
  // The keys are on disk before the server knows them, so that a request whose answer is lost can be repeated.
  const admit = () => ({ ...naming, keys: provideKeys(folder, token.role) });
  const { cluster, name, role, servers = [] } = await askWithToken<Admission>(address, token, authority, admit);
  const machine = { folder, server: formatServerAddress(address), cluster, name, role, joinedAt: Date.now() };
  storePrivately(folder, 'ca.pem', authority);
  storeKnownServers(serversFileOf(folder), servers);
  storeMachine(machine);
  return machine;
}

/** Checks that a server would take a token, without joining. @throws HostsError, NatsConnectionError */
export async function checkToken(address: ServerAddress, token: JoinToken): Promise<void> {
  await askWithToken(address, token, await fetchAuthority(address, token), () => ({ isCheck: true }));
}

/** Returns the public keys that a role needs, and makes those that the folder lacks. @throws DataError */
export function provideKeys(folder: string, role: MachineRole): PublicKeys {
  return Object.fromEntries(keysOfRole[role].map((name) => [name, provideKey(folder, name)]));
}

/** Does the same for one key. @throws DataError */
export function provideKey(folder: string, name: string): string {
  const path = keyFileOf(folder, name);
  if (!existsSync(path)) storePrivately(folder, `${name}.nk`, Buffer.from(nkeys.createUser().getSeed()).toString());
  try {
    return nkeys.fromSeed(Buffer.from(readFileSync(path, 'utf8').trim())).getPublicKey();
  } catch {
    throw new DataError(path, 'is not a key that this user can read', 'restore it from a backup, or remove it');
  }
}

/** Asks for the rights to these nodes, in place of those that the host had. @throws HostsError */
export async function requestNodes(
  connection: NatsConnection,
  host: string,
  nodes: readonly NodeNames[],
): Promise<void> {
  const names = nodes.map(({ prefix, first, count }) => ({ prefix, first, count }));
  await ask(connection, requestSubject('nodes', host), names);
}

/** Asks for a place among the servers. @throws HostsError */
export function requestServer(connection: NatsConnection, enrolment: Enrolment): Promise<EnrolmentAnswer> {
  return ask(connection, requestSubject('server', enrolment.server.host), enrolment);
}

/** Rejects once the server no longer takes the key of a connection. */
export async function whenRevoked(client: NatsClient, options: NatsOptions): Promise<never> {
  await new Promise<void>((resolve) => {
    client.onEvent(({ what, text }) => what === 'error' && /authorization violation/i.test(text) && resolve());
  });
  // Servers learn of a revocation one after the other, so one that still takes the key settles nothing.
  while (!client.nats.isClosed()) {
    try {
      if (!client.isConnected) await (await connectNats({ ...options, connectTimeoutMs: 0 })).close();
    } catch (error) {
      if (error instanceof NatsConnectionError && error.kind === 'credentials') throw error;
    }
    await sleep(revocationCheckMs, undefined, { ref: false });
  }
  return new Promise(() => {});
}

async function askWithToken<Answer>(
  address: ServerAddress,
  token: JoinToken,
  authority: string,
  makeRequest: () => object,
): Promise<Answer> {
  const server = formatServerAddress(address);
  const id = idOf(token);
  const options = { servers: [`tls://${server}`], name: 'troupe join', serverName, ca: authority, connectTimeoutMs };
  const client = await connectNats({ ...options, nkeySeed: token.seed, inboxPrefix: inboxOf(id) }).catch((error) => {
    if (!(error instanceof NatsConnectionError) || error.kind !== 'credentials' || error.isTransient) throw error;
    // The server forgets a token some time after it has expired.
    const isExpired = token.expiresAt <= Date.now();
    const what = isExpired ? `expired at ${formatTime(token.expiresAt)}` : `was not made by the server at ${server}`;
    throw new HostsError('bad-ask', `token ${id}`, what, newTokenFix);
  });
  try {
    return await ask(client.nats, requestSubject('admit', id), makeRequest());
  } finally {
    await client.close();
  }
}

function idOf({ seed }: JoinToken): string {
  try {
    return tokenIdOf(nkeys.fromSeed(Buffer.from(seed)).getPublicKey());
  } catch {
    throw new HostsError('bad-ask', 'the token', 'has a typing error: its checksum is wrong', 'copy it again');
  }
}

async function ask<Answer>(connection: NatsConnection, subject: string, request: object): Promise<Answer> {
  const startedAt = performance.now();
  for (;;) {
    try {
      const message = await connection.request(subject, JSON.stringify(request), { timeout: connectTimeoutMs });
      const answer = message.json<object>();
      if (!('refusal' in answer)) return answer as Answer;
      const { refusal } = answer as JoinRefusal;
      throw new HostsError(refusal.code, refusal.subject, refusal.what, refusal.fix);
    } catch (error) {
      if (error instanceof HostsError) throw error;
      const patienceMs = hasNoResponder(error) ? connectTimeoutMs : answerTimeoutMs;
      if (connection.isClosed() || performance.now() - startedAt > patienceMs) {
        const fix = 'check that it still runs, and try again';
        throw new HostsError('nats', `the control host at ${connection.getServer()}`, 'does not answer', fix);
      }
      // A restart of NATS loses a request, and its host may connect later than this one. All requests can be repeated.
      await sleep(250);
    }
  }
}

/**
 * Returns the certificate authority that a token pins, from the chain that the server shows. The next connection
 * verifies the server against the result.
 *
 * @throws HostsError
 */
async function fetchAuthority(address: ServerAddress, token: JoinToken): Promise<string> {
  const server = formatServerAddress(address);
  const refuse = (what: string, fix: string) => new HostsError('nats', `the server at ${server}`, what, fix);
  const signal = AbortSignal.timeout(connectTimeoutMs);
  const chain = await readCertificates(address, signal).catch((error: NodeJS.ErrnoException) => {
    const reason = signal.aborted ? 'no answer' : error.message || error.code;
    const fix =
      'check that a control machine runs there, and that no firewall blocks the port; the address of any will do';
    throw refuse(`cannot be reached (${reason})`, fix);
  });
  if (chain.length === 0)
    throw refuse('is not a NATS server with TLS', 'use the address and port that troupe up --serve-nats has printed');
  const pinned = chain.find((one) => fingerprintOf(one) === token.authority);
  if (pinned !== undefined) return pinned.toString();
  throw refuse(
    'has another certificate authority than the token pins, so the token was not sent',
    'check the address; if the cluster was created anew, use a new token',
  );
}
