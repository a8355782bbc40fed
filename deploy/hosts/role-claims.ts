/**
 * The decision which control-plane replicas a host gets: its own, requested ones and free ones. All functions are pure.
 */

import { addonInput } from '../../cluster/addon-input.ts';
import { componentsOf, parseSettings } from '../../cluster/components.ts';
import { type ComponentTable, componentTableOf, replicaCountOf } from '../../faults/component-table.ts';
import { closestWord } from '../../protocol/spelling.ts';
import type { ControlPlaneComponent } from '../../protocol/subjects.ts';
import type { AddonModule } from '../../runtimes/modules/addon-module.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { type ClusterDocument, type ClusterSettings, type HostRoles, hostOfReplica } from './cluster-document.ts';

/** A request for a replica: a certain one, or any free one. */
export interface RoleRequest {
  readonly component: ControlPlaneComponent;
  readonly index?: number;
}

/** The IDs of the etcd data in a data folder, by the member's number. */
export type MemberData = Readonly<Record<string, string>>;

/** Stands for one free replica of each component, as on a host that has the whole control plane. */
const allRoles = 'control-plane';

/**
 * Parses the value of `--role`: `etcd,apiserver`, `etcd=1,etcd=2`, `control-plane` for a free one of each component.
 * Kubernetes's own names (`kube-apiserver`) work too, and so do those of the add-ons in `modules`.
 *
 * @throws HostsError naming the unknown component
 */
export function parseRoles(text: string, modules?: readonly AddonModule[]): (RoleRequest | typeof allRoles)[] {
  const table = componentTableOf(modules);
  return text
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '')
    .map((word) => parseRole(word, table));
}

function parseRole(word: string, table: ComponentTable): RoleRequest | typeof allRoles {
  if (word === allRoles) return allRoles;
  const [written = '', number] = word.split(/=(.*)/s);
  const name = written.replace(/^kube-/, '');
  const entry = table.get(written) ?? table.get(name) ?? table.get(`kube-${name}`);
  if (entry?.on !== undefined && entry.on !== 'control-plane') {
    const where = entry.on === 'nodes' ? 'every node' : 'the host of controller-manager 0';
    throw new HostsError('bad-ask', `"${word}"`, `is not a role: it runs on ${where}`, 'omit it');
  }
  const component = entry?.token;
  if (component === undefined) {
    const replicated = [...table].filter(([, { on }]) => on === 'control-plane');
    const roles = [...replicated.map(([one]) => one.replace(/^kube-/, '')), allRoles];
    const close = closestWord(name, roles);
    const all = `the roles are ${roles.join(', ')}; that of an add-on also needs --addon FILE`;
    const fix = close === undefined ? all : `did you mean "${close}"?`;
    throw new HostsError('bad-ask', `"${word}"`, 'is not a role', fix);
  }
  if (number === undefined) return { component };
  if (/^\d+$/.test(number)) return { component, index: Number(number) };
  throw new HostsError('bad-ask', `"${word}"`, 'is not a role', `write ${component}=1 for replica 1, counted from 0`);
}

/** Returns the roles of a cluster whose modules this process has loaded, each with its number of replicas. */
export function replicasOf(frame: ClusterSettings): [ControlPlaneComponent, number][] {
  const configs = parseSettings(frame.settings, frame.version, componentsOf(frame.addons).flags);
  const running = [...componentTableOf(frame.addons).values()].filter(
    ({ on, token, addon }) =>
      on === 'control-plane' &&
      (addon === undefined ||
        token in frame.controlPlane ||
        addonInput(addon, frame, configs, { hasSeveralHosts: true }) !== undefined),
  );
  return [...new Map(running.map((entry) => [entry.token, replicaCountOf(entry, frame.controlPlane)]))];
}

/**
 * Returns the roles that a host has after its request: those it had, and at least one replica of each requested
 * component. A repeated request adds nothing, so that a host can return with the same command line.
 *
 * @throws HostsError when another host has a replica, or the data of a member of etcd are not here
 */
export function claimRoles(
  document: ClusterDocument,
  host: string,
  requested: readonly (RoleRequest | typeof allRoles)[],
  data: MemberData,
): HostRoles {
  const counts = replicasOf(document.frame);
  const ownRoles = document.hosts[host]?.roles ?? {};
  const roles: Partial<Record<ControlPlaneComponent, readonly number[]>> = { ...ownRoles };
  const claimReplica = (component: ControlPlaneComponent, index: number) => {
    roles[component] = [...(roles[component] ?? []), index].sort((a, b) => a - b);
  };
  for (const index of ownRoles.etcd ?? []) checkData(document, index, data);
  const explicit = requested.filter((ask) => ask !== allRoles);
  for (const { component, index } of explicit) {
    const count = counts.find(([name]) => name === component)?.[1] ?? 0;
    if (index !== undefined) {
      if (roles[component]?.includes(index)) continue;
      checkFree(document, component, index, count);
      if (component === 'etcd') checkData(document, index, data);
      claimReplica(component, index);
    } else if ((roles[component] ?? []).length === 0) {
      claimReplica(component, freeReplica(document, component, count, data));
    }
  }
  if (!requested.includes(allRoles)) return roles;
  for (const [component, count] of counts) {
    if ((roles[component] ?? []).length > 0 || freeOf(document, component, count).length === 0) continue;
    claimReplica(component, freeReplica(document, component, count, data));
  }
  return roles;
}

/** Returns the error for `--role control-plane` in a cluster whose replicas are all taken; undefined if one is free. */
export function findNoFreeReplica(document: ClusterDocument): HostsError | undefined {
  const { frame } = document;
  if (replicasOf(frame).some(([component, count]) => freeOf(document, component, count).length > 0)) return undefined;
  const larger = `create a new cluster with troupe up --control-plane ${frame.controlPlane.etcd + 2}`;
  const fix = `${larger}, replace a host that is gone with --take-over HOST, or join with --nodes N in place of --role`;
  return new HostsError('had', `cluster ${frame.name}`, 'has no free replica of the control plane', fix);
}

/** Returns the replicas of a component that no host has. */
export function freeOf(document: ClusterDocument, component: ControlPlaneComponent, count: number): number[] {
  const all = Array.from({ length: count }, (_, i) => i);
  return all.filter((index) => hostOfReplica(document, component, index) === undefined);
}

/** Returns the lowest free replica; of etcd, first one whose data are here, then one that was never started. */
function freeReplica(
  document: ClusterDocument,
  component: ControlPlaneComponent,
  count: number,
  data: MemberData,
): number {
  const free = freeOf(document, component, count);
  const [lowest] = free;
  if (lowest === undefined) throw noReplicaLeftError(document, component, count);
  if (component !== 'etcd') return lowest;
  const withLocalData = free.find((index) => document.members[index] !== undefined && hasData(document, index, data));
  const neverStarted = free.find((index) => document.members[index] === undefined);
  const replica = withLocalData ?? neverStarted;
  if (replica === undefined) checkData(document, lowest, data);
  return replica ?? lowest;
}

function checkFree(document: ClusterDocument, component: ControlPlaneComponent, index: number, count: number): void {
  if (index >= count) {
    const what = count === 0 ? `has no ${component}` : `has only the ${component} replicas 0 to ${count - 1}`;
    const fix = count === 0 ? 'omit that role' : `request one of them, such as ${component}=${count - 1}`;
    throw new HostsError('bad-ask', `cluster ${document.frame.name}`, what, fix);
  }
  const owner = hostOfReplica(document, component, index);
  if (owner === undefined) return;
  const fix = `request ${component} without a number, or take over ${owner} if it is gone for good: --take-over ${owner}`;
  throw new HostsError('had', `${component} ${index}`, `belongs to host ${owner}`, fix);
}

function noReplicaLeftError(document: ClusterDocument, component: ControlPlaneComponent, count: number): HostsError {
  if (count === 0) {
    return new HostsError('bad-ask', `cluster ${document.frame.name}`, `has no ${component}`, 'omit that role');
  }
  const owners = Array.from(
    { length: count },
    (_, i) => `${component} ${i} on ${hostOfReplica(document, component, i)}`,
  );
  const fix = 'omit that role, or take over a host that is gone for good: --take-over HOST';
  const all = count === 1 ? 'the only replica is' : `all ${count} replicas are`;
  return new HostsError('had', component, `has no free replica: ${all} taken (${owners.join(', ')})`, fix);
}

function hasData({ members }: ClusterDocument, index: number, data: MemberData): boolean {
  const started = members[index];
  return started === undefined || data[index] === started.data;
}

/**
 * Checks that the data of an etcd member are here. A member that returns without them has forgotten what it
 * acknowledged, and would vote all the same. @throws HostsError
 */
function checkData(document: ClusterDocument, index: number, data: MemberData): void {
  if (hasData(document, index, data)) return;
  const member = document.members[index] as { host: string; at: number; data: string };
  const localData =
    data[index] === undefined ? 'this host does not have it' : `this host has different data (${data[index]})`;
  throw new HostsError(
    'no-data',
    `etcd ${index}`,
    `has data on host ${member.host}, written since ${new Date(member.at).toISOString()} (${member.data}), and ${localData}`,
    `use the --data-dir of host ${member.host}, or reset the member if that is lost: troupe cluster hosts --forget-etcd ${index}`,
  );
}
