/** The replicas of the control plane and their roles. */

import { regionsOf } from '../../lab/runs/tracks/state-regions.ts';
import { statesOfRegions } from '../../protocol/words/actor-words.ts';
import type { AddonComponent } from '../../runtimes/modules/addon-module.ts';
import { unknownRole } from '../snapshot/cluster-change.ts';
import type { ChangeCollector } from './change-collector.ts';

/** Matches the address of a replica itself. */
const replicaAddress = /^[^.]+\.master\.([^.]+)\.(\d+)$/;
/** Matches the address of an actor outside the cluster. Those of users' add-ons are shown like replicas. */
const outsideAddress = /^[^.]+\.(?:client|host\.[^.]+)\.([^.]+)$/;

interface WatchedReplica {
  readonly component: string;
  readonly index: number;
  /** The state value of its statechart; equal values are the same object. */
  state: unknown;
  role: string;
  /** Until when a fault pauses it, in ms since the start. */
  pausedUntilMs?: number;
}

/** Follows the replicas of the control plane. */
export class WatchedReplicas {
  readonly #replicas = new Map<string, WatchedReplica>();
  readonly #collector: ChangeCollector;
  readonly #addons: readonly AddonComponent[];
  /** If pods serve DNS, the built-in servers resolve no name, and are not shown. */
  readonly #hasDnsPods: boolean;
  /** When the page began to watch a cluster that ran already: until then it is not known since when a role lasts. */
  beganMs = -1;

  constructor(collector: ChangeCollector, addons: readonly AddonComponent[] = [], hasDnsPods = false) {
    this.#hasDnsPods = hasDnsPods;
    this.#addons = addons;
    this.#collector = collector;
  }

  start(address: string): void {
    this.#add(address, 'starting');
  }

  #add(address: string, role: string): void {
    const outside = this.#addons.find(
      ({ on, token }) => on === 'outside' && token === outsideAddress.exec(address)?.[1],
    );
    const [, component = outside?.token, index = 0] = replicaAddress.exec(address) ?? [];
    if (component === undefined || (component === 'dns' && this.#hasDnsPods)) return;
    const replica = { component, index: Number(index), state: undefined, role: '' };
    this.#replicas.set(address, replica);
    this.#setRole(address, replica, role);
  }

  /** Handles the end of a process, or one that had ended before the run was watched. */
  end(address: string): void {
    const replica = this.#replicas.get(address);
    if (replica === undefined) {
      this.#add(address, 'dead');
      return;
    }
    delete replica.pausedUntilMs;
    this.#setRole(address, replica, 'dead');
  }

  step(address: string, state: unknown): void {
    const replica = this.#replicas.get(address);
    if (replica === undefined) return;
    if (replica.pausedUntilMs !== undefined) this.#endPause(address, replica);
    if (replica.state === state) return;
    replica.state = state;
    if (replica.pausedUntilMs === undefined) this.#setRole(address, replica, this.#roleOf(replica));
  }

  /** Sets a role that is known without the replica's state. */
  infer(address: string, role: string): void {
    const replica = this.#replicas.get(address);
    if (replica === undefined || replica.role === role || replica.role === 'dead') return;
    replica.state = role;
    if (replica.pausedUntilMs === undefined) this.#setRole(address, replica, role);
  }

  /** Handles a pause of a process until a time in ms since the start, or its end at that time. */
  pause(address: string, untilMs: number): void {
    const replica = this.#replicas.get(address);
    if (replica === undefined || replica.role === 'dead') return;
    replica.pausedUntilMs = untilMs;
    this.#setRole(address, replica, 'paused');
    this.#endPause(address, replica);
  }

  /** Finds the pauses that are over. */
  passSecond(): void {
    for (const [address, replica] of this.#replicas)
      if (replica.pausedUntilMs !== undefined) this.#endPause(address, replica);
  }

  #endPause(address: string, replica: WatchedReplica): void {
    if ((replica.pausedUntilMs ?? 0) > this.#collector.atMs) return;
    delete replica.pausedUntilMs;
    this.#setRole(address, replica, this.#roleOf(replica));
  }

  /** Returns whether a replica of a component leads; undefined where none is known. */
  hasLeader(component: string): boolean | undefined {
    const roles = [...this.#replicas.values()].filter((replica) => replica.component === component);
    // An add-on need not elect a leader.
    if (this.#addons.some(({ token }) => token === component) && roles.some(({ role }) => role !== 'dead'))
      return undefined;
    if (roles.some(({ role }) => role === 'leader' || role === 'leading')) return true;
    return roles.length === 0 || roles.some(({ role }) => role === unknownRole) ? undefined : false;
  }

  /** Nobody knows which part of a user's chart is its role, so that has all parallel regions. */
  #roleOf({ component, state }: WatchedReplica): string {
    const isUsers = this.#addons.some(({ token }) => token === component);
    return isUsers ? statesOfRegions(state).join(', ') : roleOf(state);
  }

  #setRole(address: string, replica: WatchedReplica, role: string): void {
    if (replica.role === role) return;
    replica.role = role;
    const { component, index } = replica;
    const sinceMs = this.#collector.atMs;
    this.#collector.setReplica({ address, component, index, role, ...(sinceMs > this.beganMs && { sinceMs }) });
  }
}

/** A busy replica goes back and forth between a few state values. */
const knownRoles = new WeakMap<object, string>();

function roleOf(state: unknown): string {
  if (typeof state !== 'object' || state === null) return readRole(state);
  return knownRoles.getOrInsertComputed(state, () => readRole(state));
}

/** Returns the role of a component: for etcd the state of its `raft` region, else the outermost state of its chart. */
function readRole(state: unknown): string {
  const [outermost, ...regions] = regionsOf(state);
  const raft = regions.find(({ name }) => name.split('.').at(-1) === 'raft');
  return (raft ?? outermost)?.states[0] ?? '';
}
