/** The configuration of a served NATS: its accounts, and a user for each token and each key of a machine. */

import { join } from 'node:path';
import { escapeToken } from '../../protocol/subjects.ts';
import { bucketName, escapeKey } from '../nats/cluster-buckets.ts';
import { serverName } from '../nats/leader-election.ts';
import {
  actorPermissions,
  addonHostPermissions,
  hostPermissions,
  inboxOf,
  labPermissions,
  leaseSubject,
  operatorPermissions,
  type Permissions,
  storeSubjects,
  watcherPermissions,
  workerPermissions,
} from '../nats/permissions.ts';
import { formatUser } from '../nats/users.ts';
import type { Admissions, AdmittedMachine, MemberServer } from './admissions.ts';
import { formatServerAddress } from './join-token.ts';
import { leaseProxySubject, relaySubject } from './lease-proxy.ts';
import { healthSubjects } from './server-health.ts';
import type { ServerPlace } from './server-place.ts';
import { clusterNameOf } from './store-recovery.ts';

/** What does not change while a server runs. */
export interface ServerSettings {
  readonly place: ServerPlace;
  /** The host that runs it, and whether that has founded the cluster. */
  readonly host: string;
  readonly isFirst: boolean;
  readonly cluster: string;
  /** The names of the users' add-ons. */
  readonly addons: readonly string[];
  readonly folder: string;
  /** How much all streams together may reserve. */
  readonly storeBytesMax: number;
  /** Whether the program can sync each write, as NATS 2.10 and later do on request. */
  readonly syncsWrites: boolean;
  /** See `store-recovery.ts`. */
  readonly generation: number;
  readonly publicKeyOf: (service: ServerService) => string;
}

/** What a host does for its server, each with a user of its own. */
export type ServerService = JoinRequestKind | 'leases' | 'health';

/** The inbox prefix of these users. No machine can have this name. */
export const serviceInbox = '_INBOX._services';

/** A token asks for admission, a host for the rights to its nodes, and a control host to run a server. */
export type JoinRequestKind = 'admit' | 'nodes' | 'server';

const text = JSON.stringify;

/** Returns the subject of a request. Only one user may publish to it, so it says who asks. */
export function requestSubject(kind: JoinRequestKind, sender: string | undefined): string {
  return `troupe-join.${kind}.${sender === undefined ? '*' : escapeToken(sender)}`;
}

/** Formats the server's configuration. It has no secret. */
export function formatServerConfig(settings: ServerSettings, admissions: Admissions): string {
  const { place, cluster, folder, isFirst, publicKeyOf } = settings;
  const { servers = [], isReplicated } = admissions;
  const isAlone = isFirst && !isReplicated;
  // A server that stands by has a store of its own, which no host may use beside that of the first.
  const { tokens, machines } = isFirst || isReplicated ? admissions : { tokens: [], machines: [] };
  // A host that is busy with its start may take longer than the default of two seconds.
  const tls = `cert_file: ${text(join(folder, 'server.pem'))}, key_file: ${text(join(folder, 'server-key.pem'))}, timeout: 10`;
  const blocks = `${escapeToken(cluster)}.host.*.trace.blocks`;
  const writes = [blocks, ...(['leases', 'placement'] as const).map((one) => `$KV.${bucketName(cluster, one)}.>`)];
  const proxied = [`${leaseProxySubject}.>`, `${relaySubject}.>`];
  const actors = machines.filter(({ role }) => role === 'actor').map(({ name }) => name);
  const ofServices: Record<ServerService, Permissions> = {
    admit: allow(['_INBOX.>'], [requestSubject('admit', undefined)]),
    nodes: allow(['_INBOX.>'], [requestSubject('nodes', undefined)]),
    server: allow(['_INBOX.>'], [requestSubject('server', undefined)]),
    leases: allow([...writes, '_R_.>'], [...proxied, `${serviceInbox}.>`]),
    health: allow(healthSubjects, [`${serviceInbox}.>`]),
  };
  const service = (name: ServerService) => formatUser('this host', publicKeyOf(name), ofServices[name]);
  const usersWith = (key: 'cluster' | 'labs', permissionsOf: (machine: AdmittedMachine) => Permissions) =>
    machines.flatMap((one) => (one.keys[key] ? formatUser(one.name, one.keys[key], permissionsOf(one)) : []));
  const ofServers = (key: keyof MemberServer['keys'], permissions: Permissions) =>
    servers.map(({ host, keys }) => formatUser(`the server of ${host}`, keys[key], permissions));
  const ofTokens = tokens.map(({ id, publicKey }) =>
    formatUser(`token ${id}`, publicKey, allow([requestSubject('admit', id)], [`${inboxOf(id)}.>`])),
  );
  const exported = ['$JS.API.>', '$KV.>', ...proxied, blocks];
  return [
    '# Written by Troupe at each start and each change.',
    ...(isAlone
      ? [`server_name: ${text(serverName)}`, 'system_account: SYS']
      : clusterLines(settings, admissions, tls)),
    `listen: ${text(formatServerAddress(place.listen))}`,
    `tls: { ${tls} }`,
    'jetstream: {',
    `store_dir: ${text(isAlone ? folder : join(folder, 'replica'))}`,
    `max_file_store: ${settings.storeBytesMax}`,
    // By default NATS syncs its snapshots at once, and the messages that they refer to only every two minutes.
    ...(settings.syncsWrites ? ['sync_interval: always'] : []),
    '}',
    'accounts: {',
    // With a system account in its file, NATS 2.9 forgets at a reload what JetStream has to tell a returning peer.
    ...(isAlone ? [account('SYS', [], [service('health')])] : []),
    account('SERVERS', ['jetstream: enabled'], ofServers('peers', allow(['>'], ['>']))),
    account('JOIN', [], [service('admit'), ...ofTokens]),
    account(
      'TROUPE',
      ['jetstream: enabled', `exports: [${exported.map((one) => `{ service: ${text(one)} }`).join(', ')}]`],
      [
        service('nodes'),
        service('server'),
        service('leases'),
        ...ofServers('streams', allow(['$JS.>'], ['_INBOX.>'])),
        ...usersWith('cluster', (machine) => clusterPermissions(settings, machine, actors)),
      ],
    ),
    account(
      'LABS',
      ['jetstream: enabled'],
      usersWith('labs', ({ role }) => (role === 'worker' ? workerPermissions : labPermissions)),
    ),
    ...machines.flatMap((machine) => storeAccount(cluster, machine, isAlone)),
    '}',
    '',
  ].join('\n');
}

function clusterLines(
  { place, host, folder, generation }: ServerSettings,
  { servers = [], isReplicated }: Admissions,
  tls: string,
): string[] {
  const { listen, advertisedHost, routePort } = place;
  const at = (name: string, port: number) => text(formatServerAddress({ host: name, port }));
  // A new JetStream cluster waits for as many servers as it has routes, and two must be enough to begin one.
  const peers = isReplicated ? servers.filter((one) => one.host !== host) : servers.slice(1);
  const ownOnly = '{ deny: ["troupe-join.>"] }';
  return [
    `server_name: ${text(servers.find((one) => one.host === host)?.name)}`,
    `client_advertise: ${at(advertisedHost, listen.port)}`,
    // A silent route or client is dropped after about as long as a lease lasts, instead of after minutes.
    'ping_interval: "5s"',
    'ping_max: 3',
    'cluster: {',
    `name: ${clusterNameOf(generation)}`,
    `listen: ${at(listen.host, routePort)}`,
    `advertise: ${at(advertisedHost, routePort)}`,
    `routes: ${text(peers.map(({ route }) => `nats://${route}`))}`,
    // Every server has had the authority's key, so only the pins keep out one that has been revoked.
    `tls: { ${tls}, ca_file: ${text(join(folder, 'ca.pem'))}, pinned_certs: ${text(servers.map((one) => one.pin))} }`,
    // Each host answers the requests to its own server, so that exactly one does, and never one that is gone.
    `permissions: { import: ${ownOnly}, export: ${ownOnly} }`,
    '}',
  ];
}

function clusterPermissions(
  { cluster, addons }: ServerSettings,
  { name, role, nodes }: AdmittedMachine,
  actors: readonly string[],
): Permissions {
  if (role === 'operator') return operatorPermissions(cluster);
  if (role === 'actor') return actorPermissions(cluster, name);
  if (role === 'watcher') return watcherPermissions(cluster, name);
  if (role === 'addon') return addonHostPermissions(cluster, name, actors);
  const isControl = role === 'control';
  const names = nodes.flatMap(({ prefix, first, count }) =>
    Array.from({ length: count }, (_, i) => `${prefix}${first + i}`),
  );
  // Node groups and stories add nodes to a control host while it runs.
  const host = { name, isControl, nodes: isControl ? ('all' as const) : names, addons, hasStoreAccount: !isControl };
  const permissions = hostPermissions(cluster, host, actors);
  const requests = [requestSubject('nodes', name), ...(isControl ? [requestSubject('server', name)] : [])];
  return { ...permissions, publish: [...permissions.publish, ...requests] };
}

/**
 * JetStream publishes its answer to any reply subject that a client names, and NATS has no permission for that. So a host
 * with only nodes reaches JetStream from an account of its own: the answers stay there, where nothing else is. Its
 * leases go through `lease-proxy.ts`.
 */
function storeAccount(cluster: string, { name, keys }: AdmittedMachine, isAlone: boolean): string[] {
  if (keys.store === undefined) return [];
  const subjects = storeSubjects(cluster, name);
  const serviceAt = (subject: string) => `service: { account: TROUPE, subject: ${JSON.stringify(subject)} }`;
  const divert = (from: string, to: string) => `  { ${serviceAt(to)}, to: ${text(from)} }`;
  const imports = subjects.map((one) => {
    if (one === leaseSubject(cluster, name)) return divert(one, `${leaseProxySubject}.${escapeKey(name)}.*`);
    return isAlone || one.startsWith('$JS.API.') ? `  { ${serviceAt(one)} }` : divert(one, `${relaySubject}.${one}`);
  });
  const user = formatUser(name, keys.store, allow(subjects, [`${inboxOf(name)}.>`]));
  return [account(`"STORE-${name}"`, ['imports: [', ...imports, ']'], [user])];
}

function account(name: string, settings: readonly string[], users: readonly string[]): string {
  return [`${name}: {`, ...settings, 'users: [', ...users, ']', '}'].join('\n');
}

function allow(publish: readonly string[], subscribe: readonly string[]): Permissions {
  return { publish, subscribe, answers: false };
}
