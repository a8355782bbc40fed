/**
 * The decision which nodes a host gets: ranges of names and addresses that no other host has. All functions are pure.
 */

import { type NodeGroup, nodesMax } from '../../cluster/cluster-spec.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { type ClusterDocument, describeNodes, type NodeRange } from './cluster-document.ts';

const defaultPrefix = 'node-';

/**
 * Returns the nodes that a host has after it requested these groups. Equal nodes that it has already count, and the
 * missing ones are added as one more range. A request for none leaves the host what it has.
 *
 * @throws HostsError when the host requests fewer or other nodes than it has, or when there are not enough addresses
 */
export function claimNodes(
  document: ClusterDocument,
  host: string,
  requested: readonly NodeGroup[],
): readonly NodeRange[] {
  const ownRanges = document.hosts[host]?.nodes ?? [];
  const groups = requested.filter(({ count }) => count > 0);
  if (groups.length === 0) return ownRanges;
  const requestedByKind = byKind(groups);
  for (const [kind, ranges] of byKind(ownRanges)) {
    if (!requestedByKind.has(kind))
      throw differsError(host, ownRanges, 'with other options (capacity, labels, zones or names)');
    if (totalNodes(ranges) > totalNodes(requestedByKind.get(kind) ?? [])) {
      throw differsError(host, ownRanges, `and only ${totalNodes(requestedByKind.get(kind) ?? [])} were requested`);
    }
  }
  const taken = Object.values(document.hosts).flatMap(({ nodes }) => nodes);
  const claimed = [...ownRanges];
  for (const [kind, group] of requestedByKind) {
    const [sample] = group as [NodeGroup];
    const missing = totalNodes(group) - totalNodes(byKind(ownRanges).get(kind) ?? []);
    if (missing === 0) continue;
    const range = freeRange(taken, sample, missing);
    taken.push(range);
    claimed.push(range);
  }
  return claimed;
}

/** @throws HostsError when a host that was told to run no nodes has some from an earlier start */
export function checkNoNodes(host: string, own: readonly NodeRange[]): void {
  if (own.length === 0) return;
  const fix = `start it with the same nodes to keep them, or release them first: troupe cluster hosts --release ${host}`;
  throw new HostsError('differs', `host ${host}`, `already has ${describeNodes(own)}, and 0 were requested`, fix);
}

/** Returns the request of a returning host for as many nodes as it has; for none if the request does not describe them. */
export function withCountOf(own: readonly NodeRange[], requested: readonly NodeGroup[]): NodeGroup[] {
  const isDescribed = (group: NodeGroup) => Object.keys(group).some((field) => field !== 'count');
  return requested.filter(isDescribed).map((group) => ({ ...group, count: totalNodes(own) }));
}

function freeRange(taken: readonly NodeRange[], group: NodeGroup, count: number): NodeRange {
  const prefix = group.prefix ?? defaultPrefix;
  if (group.names !== undefined)
    throw new HostsError(
      'bad-ask',
      'nodes with "names"',
      'cannot be shared between hosts',
      'remove "names", or run the cluster in one process',
    );
  // node-1 with a 0 after it would be node-10 too.
  if (/\d$/.test(prefix)) {
    throw new HostsError(
      'bad-ask',
      `the prefix "${prefix}"`,
      'ends in a digit',
      `use one that does not, such as "${prefix}-"`,
    );
  }
  const from = lowestGap(
    taken.map((range) => ({ at: range.from, count: range.count })),
    count,
    0,
  );
  if (from + count > nodesMax) {
    const room = nodesMax - totalNodes(taken);
    throw new HostsError(
      'had',
      `${count} more nodes`,
      `do not fit: there are addresses for ${room} more`,
      'request fewer nodes',
    );
  }
  const samePrefix = taken.filter((range) => range.prefix === prefix);
  const first = lowestGap(
    samePrefix.map((range) => ({ at: range.first, count: range.count })),
    count,
    1,
  );
  return { ...group, prefix, count, from, first };
}

/** Returns the lowest number, from `least` on, at which `count` numbers in a row are free. */
function lowestGap(taken: readonly { at: number; count: number }[], count: number, least: number): number {
  let start = least;
  for (const range of [...taken].sort((a, b) => a.at - b.at)) {
    if (start + count <= range.at) break;
    start = Math.max(start, range.at + range.count);
  }
  return start;
}

/** Groups the nodes by everything that makes them equal. */
function byKind<Group extends NodeGroup>(groups: readonly Group[]): Map<string, Group[]> {
  const byKindKey = new Map<string, Group[]>();
  for (const group of groups) {
    const kind = kindOfNodes(group);
    byKindKey.set(kind, [...(byKindKey.get(kind) ?? []), group]);
  }
  return byKindKey;
}

/** Returns a text that is the same for groups of equal nodes. */
export function kindOfNodes(group: NodeGroup): string {
  const { prefix = defaultPrefix, capacity = {}, labels = {}, taints = [], zones = [], staticPods = {} } = group;
  return JSON.stringify([prefix, sorted(capacity), sorted(labels), taints, zones, sorted(staticPods), group.gpus]);
}

/** Returns the nodes of some groups from one position up to another. Each node keeps its zone. */
export function sliceNodes(groups: readonly NodeGroup[], from: number, to: number): NodeGroup[] {
  let end = 0;
  return groups.flatMap((group) => {
    const begin = end;
    end += group.count;
    const skipped = Math.max(0, from - begin);
    const count = Math.min(end, to) - begin - skipped;
    const zones = group.zones?.map((_, i, all) => all[(i + skipped) % all.length] as string);
    return count <= 0 ? [] : { ...group, count, ...(zones && { zones }) };
  });
}

function sorted(record: Readonly<Record<string, unknown>>): [string, unknown][] {
  return Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Counts the nodes of some groups. */
export function totalNodes(groups: readonly { readonly count: number }[]): number {
  return groups.reduce((sum, { count }) => sum + count, 0);
}

function differsError(host: string, had: readonly NodeRange[], reason: string): HostsError {
  return new HostsError(
    'differs',
    `host ${host}`,
    `already has ${describeNodes(had)}, ${reason}`,
    `request the same nodes again, or none to keep them as they are; to release them first: troupe cluster hosts --release ${host}`,
  );
}
