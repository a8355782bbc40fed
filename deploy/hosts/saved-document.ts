/**
 * What a host knows of its cluster when NATS knows less, since it has lost its store or was restored from an old copy.
 * The cluster goes on from there. All functions are pure.
 */

import { HostsError } from '../nats/hosts-error.ts';
import { type ClusterDocument, changesOf, type HostEntry, hostOfReplica, type NodeRange } from './cluster-document.ts';
import type { MemberData } from './role-claims.ts';
import { heldFilesOf } from './volume-owners.ts';

/**
 * How many changes are skipped in the count of a document that is written again. Others may have made some after the
 * copy, and what they numbered with these must not come again.
 */
const skippedChanges = 4_096;

/**
 * Returns whether a host writes a lost document again: one that has a part of the control plane. Hosts that only have
 * nodes may not create anything in NATS, and wait.
 */
export function restoresCluster(known: ClusterDocument | undefined, host: string): known is ClusterDocument {
  return Object.values(known?.hosts[host]?.roles ?? {}).some((indexes = []) => indexes.length > 0);
}

/** Returns the document to write where NATS has none. */
export function restoreDocument(saved: ClusterDocument): ClusterDocument {
  return { ...saved, changes: changesOf(saved) + skippedChanges, restoredFrom: changesOf(saved) };
}

/**
 * Adds what a host knows from a later time than the document: hosts, the clock, and which data belong to the members of etcd.
 * If two hosts have the same replica or node, the one that claimed it later keeps it.
 *
 * @param place where the host's copy is, for people
 * @throws HostsError where the copy is from another cluster of the same name
 */
export function addSavedDocument(document: ClusterDocument, saved: ClusterDocument, place: string): ClusterDocument {
  if (document.foundedAt !== saved.foundedAt || document.seed !== saved.seed)
    throw otherClusterError(document, saved, place);
  const savedChanges = changesOf(saved);
  const { restoredFrom = Number.POSITIVE_INFINITY } = document;
  const isMissed = savedChanges > restoredFrom && savedChanges < restoredFrom + skippedChanges;
  if (savedChanges <= changesOf(document) && !isMissed) return document;
  const hosts = { ...document.hosts };
  for (const [name, entry] of Object.entries(saved.hosts)) {
    const present = hosts[name];
    if (present !== undefined && !isLaterProcess(entry, present)) continue;
    delete hosts[name];
    for (const [other, rival] of Object.entries(hosts)) if (hasReplaced(entry, rival)) delete hosts[other];
    hosts[name] = withoutClaimsOf({ ...document, hosts }, entry);
  }
  const hasLaterClock = saved.clock !== undefined && saved.clock.wallMs > (document.clock?.wallMs ?? 0);
  return {
    ...document,
    ...(hasLaterClock && { clock: saved.clock }),
    hosts,
    members: { ...document.members, ...saved.members },
    ...(saved.hasNewcomers && { hasNewcomers: true }),
    changes: Math.max(changesOf(document), savedChanges + skippedChanges),
    restoredFrom: savedChanges,
  };
}

/** What the user of a control machine from before a restore can do. */
export const oldMachineFix =
  'move the folder away; or, to keep the files of its volumes, only its folders etcd and nats';

/** Checks that a folder from before a restore has no member of etcd, which would undo it. @throws HostsError */
export function checkNoOldMembers(data: MemberData, place: string): void {
  if (Object.keys(data).length > 0)
    throw new HostsError('differs', place, 'has data of etcd from before the cluster was restored', oldMachineFix);
}

/** Checks that the volumes in such a folder can stay, since the restore has brought none for them. @throws HostsError */
export function checkOldVolumes(document: ClusterDocument, saved: ClusterDocument, host: string, place: string): void {
  const isRestored = heldFilesOf(document).some(({ owner }) => owner?.host === host);
  if (!isRestored || saved.hosts[host]?.hasVolumes === false) return;
  const what = "has volumes from before the cluster was restored, and the backup's would replace them";
  throw new HostsError('differs', place, what, 'move the folder away, or use another: --data-dir DIR');
}

/** Compares when two entries got their claims. It is 0 if one of them, from an earlier release, does not say. */
function compareClaims({ claimedAtChange: a }: HostEntry, { claimedAtChange: b }: HostEntry): number {
  return a === undefined || b === undefined ? 0 : a - b;
}

/** Compares two entries of one name. Its starts are counted anew after it was released or taken over. */
function isLaterProcess(entry: HostEntry, other: HostEntry): boolean {
  return entry.id !== other.id && (compareClaims(entry, other) || entry.starts - other.starts) > 0;
}

/** Returns whether a host has claimed a replica or a node of another one later, as in a takeover. */
function hasReplaced(entry: HostEntry, other: HostEntry): boolean {
  if (compareClaims(entry, other) <= 0) return false;
  const sharesReplica = Object.entries(entry.roles).some(([component, indexes = []]) =>
    indexes.some((index) => other.roles[component]?.includes(index)),
  );
  return sharesReplica || entry.nodes.some((range) => other.nodes.some((taken) => overlap(range, taken)));
}

/** Leaves out what other hosts have claimed since. */
function withoutClaimsOf(document: ClusterDocument, entry: HostEntry): HostEntry {
  const roles = Object.entries(entry.roles).map(([component, indexes = []]) => {
    const free = indexes.filter((index) => hostOfReplica(document, component, index) === undefined);
    return [component, free] as const;
  });
  const taken = Object.values(document.hosts).flatMap(({ nodes }) => nodes);
  const nodes = entry.nodes.filter((range) => !taken.some((other) => overlap(range, other)));
  return { ...entry, roles: Object.fromEntries(roles), nodes };
}

/** Returns whether two ranges have an address or a name in common. */
function overlap(a: NodeRange, b: NodeRange): boolean {
  const meet = (key: 'from' | 'first') => a[key] < b[key] + b.count && b[key] < a[key] + a.count;
  return meet('from') || (a.prefix === b.prefix && meet('first'));
}

function otherClusterError(document: ClusterDocument, saved: ClusterDocument, place: string): HostsError {
  const { name } = document.frame;
  const describe = ({ foundedAt, foundedBy }: ClusterDocument) =>
    `created by host ${foundedBy} at ${new Date(foundedAt).toISOString()}`;
  return new HostsError(
    'differs',
    place,
    `has data of a cluster ${name} that was ${describe(saved)}, and NATS has another one, ${describe(document)}`,
    `to keep this data, stop the hosts of the other cluster, remove it (troupe cluster hosts --cluster ${name} --remove), and start this host first; to join the other cluster, move the folder away or use another: --data-dir DIR`,
  );
}
