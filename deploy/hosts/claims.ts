/**
 * Every change of the cluster's document, as a pure function: a host joins, returns, takes over, leaves, is released.
 */

import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { HostsError } from '../nats/hosts-error.ts';
import {
  addonHashesOf,
  type ClusterDocument,
  type ClusterSettings,
  changesOf,
  describeNodes,
  describeRoles,
  type HostEntry,
  type HostProcess,
  type HostRoles,
} from './cluster-document.ts';
import { type HostShare, hostCountOf, hostNamesOf, shareMachine } from './machine-shares.ts';
import { claimNodes, withCountOf } from './node-claims.ts';
import { claimRoles, findNoFreeReplica, type MemberData, type parseRoles } from './role-claims.ts';
import { unreadableVersion } from './version-skew.ts';

/** What a host claims when it joins. */
export interface JoinRequest {
  readonly roles: ReturnType<typeof parseRoles>;
  readonly nodes: readonly NodeGroup[];
  /** The user gave no number of nodes. A host that returns then keeps as many as it had. */
  readonly isNodeCountDefault?: boolean | undefined;
  /** The nodes of a host that is new to the cluster, in place of `nodes`. */
  readonly firstNodes?: readonly NodeGroup[] | undefined;
  /** How many hosts share these nodes, this one included; by default as many as the last time. */
  readonly hostCount?: number | undefined;
  /** Of each of the further hosts: the one that starts it. */
  readonly parent?: string | undefined;
  readonly ownAddons?: HostEntry['ownAddons'];
  /** Hosts that are gone, whose roles and nodes this host takes over. */
  readonly takeOver: readonly string[];
  /** The IDs of the etcd data in its data folder. */
  readonly data: MemberData;
  /** The restored files that its data folder holds for other hosts. */
  readonly heldVolumes?: readonly string[];
  /** It keeps the files of volumes, but has no data folder from an earlier start. */
  readonly lacksFolder?: boolean;
  /** Nodes may start without the files in their volumes. */
  readonly acceptsLoss?: boolean | undefined;
}

/**
 * Adds a host, with what it had before and what it claims now. `living` are the hosts with a valid lease.
 *
 * @throws HostsError when a claim is refused; then nothing is changed
 */
export function addHost(
  document: ClusterDocument,
  host: string,
  process: HostProcess,
  request: JoinRequest,
  living: ReadonlySet<string>,
  atMs: number,
): ClusterDocument {
  const before = document.hosts[host];
  if (before !== undefined && living.has(host)) throw hostInUseError(host, before);
  const claimable = request.takeOver.reduce((to, other) => takeOver(to, host, other, living), document);
  const { id, machine, pid, pidSpace, startedTicks, code } = process;
  const addons = addonHashesOf(document.frame);
  const roles = claimRoles(claimable, host, request.roles, request.data);
  const [share] = sharesOf(claimable, host, roles, request, before);
  const entry: HostEntry = {
    id,
    machine,
    pid,
    pidSpace,
    ...(startedTicks !== undefined && { startedTicks }),
    ...(code !== undefined && { code }),
    ...(addons !== undefined && { addons }),
    ...(request.ownAddons?.length && { ownAddons: request.ownAddons }),
    joinedAt: atMs,
    starts: (before?.starts ?? 0) + 1,
    returns: 0,
    claimedAtChange: changesOf(document),
    roles,
    nodes: claimNodes(claimable, host, share?.nodes ?? []),
    ...(request.parent !== undefined && { parent: request.parent }),
    hasVolumes: before?.hasVolumes ?? false,
    ...(request.heldVolumes?.length && { heldVolumes: request.heldVolumes }),
  };
  const getsNothing = Object.values(entry.roles).flat().length + entry.nodes.length === 0;
  const refusal = before === undefined && request.roles.length > 0 && getsNothing && findNoFreeReplica(claimable);
  if (refusal) throw refusal;
  checkVolumesAreKept(document, host, request);
  return withHost(claimable, host, entry);
}

/** Checks that a host gets no nodes whose files are in a folder that it does not have. @throws HostsError */
function checkVolumesAreKept({ hosts }: ClusterDocument, host: string, request: JoinRequest): void {
  if (request.acceptsLoss) return;
  const accept = 'or, to start with empty volumes, add --accept-data-loss for this start';
  const other = request.takeOver.find((name) => hosts[name]?.hasVolumes || hosts[name]?.heldVolumes?.length);
  if (other !== undefined) {
    const fix = `copy its data folder to this machine, and join with --name ${other} --data-dir DIR; ${accept}`;
    throw new HostsError('no-data', `host ${other}`, 'has files in volumes, which a take-over does not move', fix);
  }
  if (request.lacksFolder && hosts[host]?.hasVolumes) {
    const what = 'has files in volumes, but the data folder with them is not here';
    throw new HostsError('no-data', `host ${host}`, what, `name that folder with --data-dir DIR; ${accept}`);
  }
}

/** Returns what the further hosts of a request claim, given the document to which `addHost` has added its own. */
export function sharesOfChildren(document: ClusterDocument, host: string, request: JoinRequest): HostShare[] {
  const entry = document.hosts[host] as HostEntry;
  return sharesOf(document, host, entry.roles, request, entry.starts > 1 ? entry : undefined).slice(1);
}

function sharesOf(
  document: ClusterDocument,
  host: string,
  roles: HostRoles,
  request: JoinRequest,
  before: HostEntry | undefined,
): HostShare[] {
  const children = hostNamesOf(host, hostCountOf(document, host)).slice(1);
  const held = [before, ...children.map((name) => document.hosts[name])].flatMap((entry) => entry?.nodes ?? []);
  const again = request.isNodeCountDefault ? withCountOf(held, request.nodes) : request.nodes;
  const nodes = before === undefined ? (request.firstNodes ?? request.nodes) : again;
  return shareMachine(document, { host, roles, nodes, hostCount: request.hostCount });
}

/** Returns the error for a second process under the name of a live host. */
export function hostInUseError(host: string, { machine, pid, joinedAt }: HostEntry): HostsError {
  return new HostsError(
    'in-use',
    `host ${host}`,
    `is already running as process ${pid} on machine ${machine}, since ${new Date(joinedAt).toISOString()}`,
    `stop that process first, or give this host another name: --name ${host}-2`,
  );
}

/** Moves everything that another host has to this one, and removes the other. */
function takeOver(
  document: ClusterDocument,
  host: string,
  other: string,
  living: ReadonlySet<string>,
): ClusterDocument {
  const otherEntry = document.hosts[other];
  if (other === host) {
    throw new HostsError(
      'bad-ask',
      `host ${host}`,
      'cannot take over itself',
      'omit --take-over: a host that restarts gets its roles and nodes back',
    );
  }
  if (otherEntry === undefined) {
    // An earlier start with the same command line has done this already.
    if (document.hosts[host] !== undefined) return document;
    const names = Object.keys(document.hosts).join(', ');
    throw new HostsError('bad-ask', `host ${other}`, 'is not in the cluster', `its hosts are: ${names || 'none'}`);
  }
  if (living.has(other)) {
    throw new HostsError(
      'in-use',
      `host ${other}`,
      `is running as process ${otherEntry.pid} on machine ${otherEntry.machine}, and has ${describeClaims(otherEntry)}`,
      `stop it first: a running host cannot be taken over`,
    );
  }
  const ownEntry = document.hosts[host];
  const merged = {
    ...(ownEntry ?? otherEntry),
    roles: mergeRoles(ownEntry?.roles ?? {}, otherEntry.roles),
    nodes: [...(ownEntry?.nodes ?? []), ...otherEntry.nodes],
  };
  return withHost(withoutHost(document, other), host, merged);
}

function mergeRoles(ownRoles: HostRoles, otherRoles: HostRoles): HostRoles {
  const all = { ...ownRoles } as Record<string, readonly number[]>;
  for (const [component, indexes = []] of Object.entries(otherRoles)) {
    all[component] = [...(all[component] ?? []), ...indexes].sort((a, b) => a - b);
  }
  return all;
}

/**
 * Lets a process continue after its lease had expired, if its claim is still its own. This changes the document, so
 * that a host that was about to take the claim over has to read it again.
 *
 * @throws HostsError when the claim belongs to another process now, or the cluster to a newer version
 */
export function resumeHost(document: ClusterDocument, host: string, id: string): ClusterDocument {
  const entry = document.hosts[host];
  if (entry?.id !== id) throw hostLostError(document, host);
  const newer = entry.code && unreadableVersion(document, entry.code);
  if (newer !== undefined) {
    const what = `was unreachable, and the cluster now runs Troupe ${newer}, which ${entry.code?.version} cannot read`;
    throw new HostsError('lost', `host ${host}`, what, `this process is exiting; restart it with Troupe ${newer}`);
  }
  return withHost(document, host, { ...entry, returns: entry.returns + 1, claimedAtChange: changesOf(document) });
}

/**
 * Returns why a process that joined with an entry has to end; undefined while all of it is still its own. A document
 * that was restored from an older copy may give a part to another host.
 */
export function findLostClaim(document: ClusterDocument, host: string, joined: HostEntry): HostsError | undefined {
  const entry = document.hosts[host];
  if (entry?.id !== joined.id) return hostLostError(document, host);
  if (joined.addons !== addonHashesOf(document.frame)) {
    const fix = 'this process is exiting; restart it with the files that the other hosts have';
    return new HostsError('lost', `host ${host}`, "runs other versions of the cluster's add-ons", fix);
  }
  if (describeClaims(entry) === describeClaims(joined)) return undefined;
  const what = `had ${describeClaims(joined)}, but has ${describeClaims(entry)} in the cluster that was restored after NATS lost data`;
  return new HostsError(
    'lost',
    `host ${host}`,
    what,
    'this process is exiting; check troupe cluster hosts, and restart it',
  );
}

/** Returns the error for a process that is no longer the host. */
export function hostLostError(document: ClusterDocument, host: string): HostsError {
  const entry = document.hosts[host];
  const what =
    entry === undefined
      ? 'is no longer in the cluster: it was released, or another host took it over'
      : `now runs as another process: ${entry.pid} on machine ${entry.machine}, since ${new Date(entry.joinedAt).toISOString()}`;
  return new HostsError('lost', `host ${host}`, what, 'this process is exiting; restart it if it should be this host');
}

/** What a process tells the other hosts while it runs. */
export type EntryNews = Pick<HostEntry, 'cloudMachines' | 'hasVolumes' | 'heldVolumes'>;

/** Records news in the entry of a process. */
export function updateEntry(document: ClusterDocument, host: string, id: string, news: EntryNews): ClusterDocument {
  const entry = document.hosts[host];
  return entry?.id === id ? withHost(document, host, { ...entry, ...news }) : document;
}

/** Records that a process has left in good order. The host keeps its claim for its return. */
export function leaveHost(document: ClusterDocument, host: string, id: string, atMs: number): ClusterDocument {
  const entry = document.hosts[host];
  return entry?.id === id ? withHost(document, host, { ...entry, leftAt: atMs }) : document;
}

/**
 * Removes a host and releases its claim.
 *
 * @throws HostsError while a process is alive under that name, or without such a host
 */
export function releaseHost(document: ClusterDocument, host: string, living: ReadonlySet<string>): ClusterDocument {
  const entry = document.hosts[host];
  if (entry === undefined) {
    const names = Object.keys(document.hosts).join(', ') || 'none';
    throw new HostsError('bad-ask', `host ${host}`, 'is not in the cluster', `its hosts are: ${names}`);
  }
  if (living.has(host)) {
    const what = `is running as process ${entry.pid} on machine ${entry.machine}, and has ${describeClaims(entry)}`;
    throw new HostsError(
      'in-use',
      `host ${host}`,
      what,
      'stop it first, or start it with --release-on-exit, so that it releases its roles and nodes when it stops',
    );
  }
  return withoutHost(document, host);
}

/**
 * Records that a member of etcd is about to start with these data.
 *
 * @throws HostsError when the member does not belong to this process
 */
export function startMember(
  document: ClusterDocument,
  host: string,
  id: string,
  index: number,
  data: string,
  atMs: number,
): ClusterDocument {
  const entry = document.hosts[host];
  if (entry?.id !== id) throw hostLostError(document, host);
  if (!entry.roles.etcd?.includes(index)) {
    throw new HostsError(
      'had',
      `etcd ${index}`,
      `is not on host ${host}`,
      `request it when the host joins: --role etcd=${index}`,
    );
  }
  if (document.members[index]?.data === data) return document;
  return { ...document, members: { ...document.members, [index]: { data, host, at: atMs } } };
}

/**
 * Forgets that a member of etcd had data, so that it can start empty. It then needs a majority of the others to catch up.
 * When no member has data any more, etcd begins anew.
 *
 * @throws HostsError while the member runs, or when it was never started
 */
export function forgetMember(document: ClusterDocument, index: number, living: ReadonlySet<string>): ClusterDocument {
  if (document.members[index] === undefined) {
    throw new HostsError('bad-ask', `etcd ${index}`, 'was never started', 'there is nothing to forget');
  }
  const owner = Object.keys(document.hosts).find((name) => document.hosts[name]?.roles.etcd?.includes(index));
  if (owner !== undefined && living.has(owner)) {
    throw new HostsError('in-use', `etcd ${index}`, `runs on host ${owner}`, 'stop that host first');
  }
  const members = Object.fromEntries(Object.entries(document.members).filter(([number]) => number !== String(index)));
  const { hasNewcomers, ...rest } = document;
  return { ...rest, members, ...(Object.keys(members).length > 0 && { hasNewcomers: true }) };
}

/** Checks that a cluster that exists was created with the same settings, apart from its modules. @throws HostsError */
export function checkClusterSettings({ frame }: ClusterDocument, settings: ClusterSettings): void {
  const names = [...new Set([...Object.keys(frame), ...Object.keys(settings)])] as (keyof ClusterSettings)[];
  const differing = names.filter((name) => name !== 'addons' && canonical(frame[name]) !== canonical(settings[name]));
  if (differing.length === 0) return;
  throw new HostsError(
    'differs',
    `cluster ${frame.name}`,
    `already exists, and was created with different ${differing.join(', ')}`,
    'use the options it was created with, or join it as it is: troupe cluster join --name NAME; for a second cluster, add --set cluster.name=NAME',
  );
}

function canonical(value: unknown): string {
  return (
    JSON.stringify(value, (_, part: unknown) => {
      if (typeof part !== 'object' || part === null || Array.isArray(part)) return part;
      return Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)));
    }) ?? 'absent'
  );
}

function withHost(document: ClusterDocument, host: string, entry: HostEntry): ClusterDocument {
  return { ...document, hosts: { ...document.hosts, [host]: entry } };
}

function withoutHost(document: ClusterDocument, host: string): ClusterDocument {
  return { ...document, hosts: Object.fromEntries(Object.entries(document.hosts).filter(([name]) => name !== host)) };
}

function describeClaims({ roles, nodes }: HostEntry): string {
  return [describeRoles(roles), describeNodes(nodes)].filter((part) => part !== '').join(', ') || 'nothing';
}
