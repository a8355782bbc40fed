/** The decision what each of the hosts runs that one command starts with `--hosts`. All functions are pure. */

import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { HostsError } from '../nats/hosts-error.ts';
import type { ClusterDocument, HostRoles } from './cluster-document.ts';
import { kindOfNodes, sliceNodes, totalNodes } from './node-claims.ts';
import { freeOf } from './role-claims.ts';

/** What a command asks for, for all its hosts together. */
export interface MachineRequest {
  /** The host of the command's own process, and the roles that it gets. */
  readonly host: string;
  readonly roles: HostRoles;
  /** By default as many as the last time. */
  readonly hostCount?: number | undefined;
  /** With none, the hosts keep what they have. */
  readonly nodes: readonly NodeGroup[];
}

/** What one host claims. */
export interface HostShare {
  readonly host: string;
  readonly nodes: readonly NodeGroup[];
  readonly hasApiServer: boolean;
}

/** Returns the names of a command's hosts: `b`, `b-h2`, `b-h3`. `b-2` is what a second machine named `b` gets. */
export function hostNamesOf(host: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => (i === 0 ? host : `${host}-h${i + 1}`));
}

/** Returns the `--hosts` that starts all hosts which a command has in the cluster. */
export function hostCountOf({ hosts }: ClusterDocument, host: string): number {
  const children = Object.keys(hosts).filter((name) => hosts[name]?.parent === host);
  return Math.max(1, ...children.map((name) => Number(name.slice(`${host}-h`.length))));
}

/**
 * Divides a request among the hosts, the command's own first. No node moves, since its volumes are in the folder of its
 * host. New nodes go to the hosts with the fewest, but not to one with etcd or controllers.
 *
 * @throws HostsError if a host would be left out, or have nothing to run
 */
export function shareMachine(document: ClusterDocument, request: MachineRequest): HostShare[] {
  const { host, roles } = request;
  const countBefore = hostCountOf(document, host);
  const { hostCount = countBefore } = request;
  const refuse = (what: string, fix: string) => new HostsError('differs', `--hosts ${hostCount}`, what, fix);
  const anew = `to divide the nodes anew, first run once with --hosts ${countBefore} --release-on-exit`;
  if (hostCount < countBefore)
    throw refuse(`leaves out the host ${host}-h${countBefore}`, `keep --hosts ${countBefore}; ${anew}`);
  if (hostCount === 1) return [{ host, nodes: request.nodes, hasApiServer: false }];
  const names = hostNamesOf(host, hostCount);
  const taken = names.slice(1).find((name) => name in document.hosts && document.hosts[name]?.parent !== host);
  if (taken !== undefined) throw refuse(`needs the name ${taken}, which another host has`, 'choose another --name');
  const held = names.map((name) => document.hosts[name]?.nodes ?? []);
  const added = missingNodes(request.nodes, held.flat());
  if (added === undefined) {
    const what = `these hosts already have ${totalNodes(held.flat())} nodes, and fewer or other ones were requested`;
    throw refuse(what, `request the same nodes again; ${anew}`);
  }
  const isBusy = Object.keys(roles).some((component) => component !== 'apiserver');
  const loads = held.map((nodes, i) => (i === 0 && isBusy ? Number.POSITIVE_INFINITY : totalNodes(nodes)));
  const counts = fillEvenly(loads, totalNodes(added));
  let spareServers = countSpareServers(document, roles);
  let end = 0;
  return names.map((name, i) => {
    const begin = end;
    end += counts[i] ?? 0;
    const before = document.hosts[name];
    const hasApiServer = i > 0 && (before?.roles.apiserver !== undefined || spareServers-- > 0);
    if (i > 0 && before === undefined && end === begin && !hasApiServer) {
      const canMove = held.slice(isBusy ? 1 : 0).flat().length > 0;
      throw refuse(
        `leaves no node for the host ${name}`,
        `raise --nodes${canMove ? `; ${anew}` : ', or lower --hosts'}`,
      );
    }
    return { host: name, nodes: [...(held[i] ?? []), ...sliceNodes(added, begin, end)], hasApiServer };
  });
}

/** Returns the requested nodes that no host has yet; undefined if the hosts have some that were not requested. */
function missingNodes(requested: readonly NodeGroup[], held: readonly NodeGroup[]): NodeGroup[] | undefined {
  if (totalNodes(requested) === 0) return [];
  // Each slice begins at another zone.
  const kindOf = (group: NodeGroup) => kindOfNodes({ ...group, zones: group.zones?.toSorted() ?? [] });
  const left = new Map<string, number>();
  for (const group of held) left.set(kindOf(group), (left.get(kindOf(group)) ?? 0) + group.count);
  const missing = requested.flatMap((group) => {
    const count = left.get(kindOf(group)) ?? 0;
    left.set(kindOf(group), Math.max(0, count - group.count));
    return sliceNodes([group], count, group.count);
  });
  return [...left.values()].some((count) => count > 0) ? undefined : missing;
}

/** Returns how many of some more nodes each host gets, if each node goes to the first host with the fewest. */
function fillEvenly(loads: readonly number[], count: number): number[] {
  const levels = [...new Set(loads)].sort((a, b) => b - a);
  const needed = (level: number) => loads.reduce((sum, load) => sum + (load < level ? level - load : 0), 0);
  const level = levels.find((one) => needed(one) <= count) ?? 0;
  let rest = count - needed(level);
  let takers = loads.filter((load) => load <= level).length;
  return loads.map((load) => {
    if (load > level) return 0;
    const more = Math.ceil(rest / takers--);
    rest -= more;
    return level - load + more;
  });
}

/** Counts the free API servers for a machine that has one. One is left for each machine of the control plane to come. */
function countSpareServers(document: ClusterDocument, roles: HostRoles): number {
  const countFree = (component: 'apiserver' | 'scheduler') =>
    freeOf(document, component, document.frame.controlPlane[component]).filter((i) => !roles[component]?.includes(i))
      .length;
  return roles.apiserver === undefined ? 0 : countFree('apiserver') - countFree('scheduler');
}
