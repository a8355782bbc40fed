/** The part of a cluster that one host runs, and which addresses belong to it. */

import { type Addon, placeOf } from '../actors/addons/addon.ts';
import type { NodeConfig } from '../protocol/node-config.ts';
import { escapeToken, hostAddress, nodeOf } from '../protocol/subjects.ts';

/** The components and nodes of a cluster that one host runs; the other hosts run the rest. */
export interface ClusterPart {
  /** The host's name. */
  readonly host: string;
  /** The indices of the control-plane replicas that run here. */
  readonly masters: Readonly<Partial<Record<string, readonly number[]>>>;
  readonly nodes: readonly NodeConfig[];
  /** Whether the host joins for the first time, so that its nodes have yet to register. */
  readonly isNew?: boolean;
  /** The add-ons that this host has brought to the running cluster. Each runs once, outside of it. */
  readonly ownActors?: readonly string[];
}

/**
 * The actors that every host has for itself, beside the cluster's components: the API gateway, the egress to real
 * servers, and the image registry.
 */
export const hostActors = ['gateway', 'egress', 'registry'] as const;

/** The machine outside the cluster, on which users, traffic and the image registry run. */
export const externalMachine = 'outside';

/** Returns for an address whether it belongs to a part of a cluster, and on which machine it is. */
export class AddressPlacement {
  readonly #name: string;
  /** The first token of all its subjects. */
  readonly #cluster: string;
  readonly #part: ClusterPart;
  /** The names of the nodes that run here. The cloud adds and removes some. */
  readonly #nodes: Set<string>;

  constructor(cluster: string, part: ClusterPart) {
    this.#name = cluster;
    this.#cluster = escapeToken(cluster);
    this.#part = part;
    this.#nodes = new Set(part.nodes.map(({ name }) => name));
  }

  /** Returns whether an address belongs to this part. An address of no host (a group, a client) does not. */
  isLocal(address: string): boolean {
    const [cluster, role, name, index] = address.split('.');
    if (cluster !== this.#cluster || role === undefined) return address === externalMachine || address === '';
    if (role === 'node') return this.#nodes.has(nodeOf(address) ?? '');
    if (role === 'master') return this.#part.masters[name ?? '']?.includes(Number(index)) === true;
    return role === 'host' && name === escapeToken(this.#part.host);
  }

  /** Adds a machine that the cloud starts here. Returns the pattern of its addresses. */
  addMachine(name: string): string {
    this.#nodes.add(name);
    return this.#patternOf(name);
  }

  /** Removes a machine that has ended. Returns the pattern of its addresses. */
  removeMachine(name: string): string {
    this.#nodes.delete(name);
    return this.#patternOf(name);
  }

  #patternOf(node: string): string {
    return `${this.#cluster}.node.${escapeToken(node)}.>`;
  }

  /** Returns the machine of an address; undefined for an address that is on no machine. */
  machineOf(address: string): string | undefined {
    const [, role, , index] = address.split('.');
    if (role === 'node') return nodeOf(address);
    if (role === 'master' && index !== undefined) return controlPlaneMachine(Number(index));
    return undefined;
  }

  /** Returns the address prefixes of this part: those of its nodes, of its replicas and of the host. */
  owners(): string[] {
    const { host, masters, nodes } = this.#part;
    const replicas = Object.entries(masters).flatMap(([name, indices = []]) =>
      indices.map((index) => `${this.#cluster}.master.${name}.${index}`),
    );
    const own = nodes.map(({ name }) => `${this.#cluster}.node.${escapeToken(name)}`);
    return [...own, ...replicas, `${this.#cluster}.host.${escapeToken(host)}`];
  }

  /** Returns the NATS subjects that this host subscribes to, without groups: an address, or all addresses below one. */
  subjects(addons: readonly Addon[]): string[] {
    const { host, masters } = this.#part;
    const subjects = [...this.#nodes].map((name) => this.#patternOf(name));
    for (const [component, indices = []] of Object.entries(masters)) {
      for (const index of indices) {
        const address = `${this.#cluster}.master.${component}.${index}`;
        subjects.push(address, `${address}.>`);
      }
    }
    for (const name of hostActors) subjects.push(hostAddress(this.#name, host, name));
    for (const { name } of outsideAddonsOf(this.#part, addons)) {
      const address = hostAddress(this.#name, host, name);
      subjects.push(address, `${address}.>`);
    }
    return subjects;
  }
}

/** Returns whether a part has the add-ons outside the cluster, such as the cloud: they run with the first controller manager. */
export function runsOutsideAddons({ masters }: ClusterPart): boolean {
  return masters['controller-manager']?.includes(0) === true;
}

/** Returns the add-ons that a part runs outside the cluster; without a part, all that run there. */
export function outsideAddonsOf(part: ClusterPart | undefined, addons: readonly Addon[]): Addon[] {
  const hasAll = part === undefined || runsOutsideAddons(part);
  return addons.filter((one) => part?.ownActors?.includes(one.name) || (hasAll && placeOf(one) === 'outside'));
}

/** Returns the machine that replica `index` of every control-plane component runs on. */
export function controlPlaneMachine(index: number): string {
  return `master-${index}`;
}
