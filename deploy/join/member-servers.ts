/** Which control machines run a server of a served NATS. All functions are pure. */

import { HostsError } from '../nats/hosts-error.ts';
import { serverName } from '../nats/leader-election.ts';
import type { Admissions, MemberServer, PublicKeys } from './admissions.ts';

/** How many servers a cluster has: JetStream keeps three replicas, of which it needs two. */
export const serversWanted = 3;

/** A server before it has its place. */
export type UnnamedServer = Omit<MemberServer, 'name'>;

/** What a control machine sends to become a server. */
export interface Enrolment {
  readonly server: UnnamedServer;
  /** The keys for the commands on that machine. */
  readonly operator: PublicKeys;
}

/** Returns the name of the key for the commands on a server's machine. No machine that joins can have it. */
export function operatorNameOf(host: string, isFirst: boolean): string {
  return isFirst ? '(operator)' : `(operator of ${host})`;
}

/**
 * Adds a server, or updates that of its host. A new one gets the first free name. So one that replaces another is the same
 * peer to JetStream, which fills its empty store from the other two.
 */
export function withServer(admissions: Admissions, server: UnnamedServer): Admissions {
  const { servers = [] } = admissions;
  if (servers.some(({ host }) => host === server.host))
    return { ...admissions, servers: servers.map((one) => (one.host === server.host ? { ...one, ...server } : one)) };
  const names = Array.from({ length: serversWanted }, (_, i) => `${serverName}-${i + 1}`);
  const name = names.find((free) => servers.every((one) => one.name !== free)) as string;
  return { ...admissions, servers: [...servers, { ...server, name }] };
}

/** Adds the server and the operator of a control machine, unless there are enough servers. @throws HostsError */
export function enrolServer(admissions: Admissions, { server, operator }: Enrolment): Admissions {
  const { host } = server;
  const machine = admissions.machines.find(({ name }) => name === host);
  if (machine?.role !== 'control')
    throw new HostsError('bad-ask', `host ${host}`, 'may not run a NATS server', 'join with a token for control hosts');
  const others = (admissions.servers ?? []).filter((one) => one.host !== host);
  if (others.length >= serversWanted) return admissions;
  const rival = others.find((one) =>
    [one.address, one.route].some((at) => at === server.address || at === server.route),
  );
  if (rival !== undefined) {
    const what = `has an address of the one on ${rival.host}`;
    throw new HostsError(
      'in-use',
      `the NATS server of ${host}`,
      what,
      'choose another one with --serve-nats HOST:PORT',
    );
  }
  const name = operatorNameOf(host, machine.token === undefined);
  const rest = admissions.machines.filter((one) => one.name !== name);
  const wanted = [...Object.values(server.keys), ...Object.values(operator)];
  const taken = keysIn({ ...admissions, machines: rest, servers: others });
  if (new Set(wanted).size < wanted.length || wanted.some((key) => taken.includes(key)))
    throw new HostsError('bad-ask', 'the request', 'lacks keys of its own', 'use a data folder of its own');
  const own = { name, role: 'operator' as const, keys: operator, parent: host, joinedAt: machine.joinedAt, nodes: [] };
  const index = admissions.machines.findIndex((one) => one.name === name);
  return withServer(
    { ...admissions, machines: index < 0 ? [...rest, own] : admissions.machines.with(index, own) },
    server,
  );
}

function keysIn({ tokens, machines, servers = [] }: Admissions): string[] {
  return [
    ...tokens.map(({ publicKey }) => publicKey),
    ...[...machines, ...servers].flatMap(({ keys }) => Object.values(keys)),
  ];
}
