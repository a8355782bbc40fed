/** The paths of messages between machines and processes. */

import type { Machine } from './machines.ts';
import { isUnder } from './subscription-table.ts';

/**
 * One end of a path: a machine by its name, a process by the address of its root (a kubelet with its pod workers), or
 * `*` for everything that is not at the other end. A host knows the roots of its own actors only, so with several hosts
 * `actors` has patterns for the addresses in the process.
 */
export type PathEnd = string | { readonly process: string; readonly actors?: readonly string[] };

/**
 * The paths between two sets of ends. Within one machine it selects only messages to or from a process that is named.
 */
export interface PathSelector {
  readonly a: readonly PathEnd[];
  readonly b: readonly PathEnd[];
  /** Only from a to b. */
  readonly isOneWay?: boolean;
  /** The ends are containers, and only the packets between their pods are selected, each once. */
  readonly isOfPackets?: boolean;
}

/** The path of a message; its machines are undefined for actors that have none. */
export interface MessagePath {
  readonly from: Machine | undefined;
  readonly to: Machine | undefined;
  /** The actor that receives it; for a queue group it differs from the message's `to`. */
  readonly receiver: string;
  /** The path as the sender's host knew it, before a member of the group was chosen; undefined on that host. */
  readonly pathAtSender?: MessagePath;
}

/** Returns the direction of a sender's message between two sets of ends; undefined when it is not between them. */
export type PathMatcher = (sender: string, path: MessagePath) => 'there' | 'back' | undefined;

/** The processes of a run. */
export interface ProcessTable {
  /** Returns the address of the root of an actor's process; the address itself when no actor lives there. */
  rootOf(address: string): string;
}

/** Makes the matcher for a path selector. */
export function makePathMatcher(processes: ProcessTable, { a, b, isOneWay = false }: PathSelector): PathMatcher {
  const setA = new EndSet(a, processes);
  const setB = new EndSet(b, processes);
  const isBetween = (x: EndSet, y: EndSet, sender: string, { from, to, receiver }: MessagePath): boolean => {
    const senderMatch = x.matchOf(y, from, sender);
    const receiverMatch = senderMatch && y.matchOf(x, to, receiver);
    return receiverMatch !== undefined && (from !== to || senderMatch === 'process' || receiverMatch === 'process');
  };
  return (sender, path) => {
    if (isBetween(setA, setB, sender, path)) return 'there';
    return !isOneWay && isBetween(setB, setA, sender, path) ? 'back' : undefined;
  };
}

/** Everything that is at one end of a path. */
class EndSet {
  private readonly machines: ReadonlySet<string>;
  private readonly processes: ReadonlySet<string>;
  private readonly actors: readonly string[];
  private readonly isRest: boolean;
  private readonly processTable: ProcessTable;

  constructor(ends: readonly PathEnd[], processTable: ProcessTable) {
    this.machines = new Set(ends.filter((end) => typeof end === 'string'));
    this.processes = new Set(ends.flatMap((end) => (typeof end === 'string' ? [] : [end.process])));
    this.actors = ends.flatMap((end) => (typeof end === 'string' ? [] : (end.actors ?? [])));
    this.isRest = this.machines.has('*');
    this.processTable = processTable;
  }

  /** Returns whether an address is at this end by its own process or by its machine; undefined when it is not. */
  matchOf(other: EndSet, machine: Machine | undefined, address: string): 'process' | 'machine' | undefined {
    const named = this.#named(machine, address);
    if (named !== undefined || !this.isRest) return named;
    return other.#named(machine, address) === undefined ? 'machine' : undefined;
  }

  #named(machine: Machine | undefined, address: string): 'process' | 'machine' | undefined {
    if (this.processes.size > 0 && this.processes.has(this.processTable.rootOf(address))) return 'process';
    for (const pattern of this.actors) if (isUnder(pattern, address)) return 'process';
    return machine !== undefined && this.machines.has(machine.name) ? 'machine' : undefined;
  }
}
