/** What applying a fault needs, and what comes of it. */

import type { Engine } from '../engine/engine.ts';
import { ActorFaults } from './actor-faults.ts';
import type { ClientFaults } from './client-faults.ts';
import type { ClusterInventory } from './cluster-inventory.ts';
import { MachineFaults } from './machine-faults.ts';
import { PausedProcesses } from './paused-processes.ts';

/** The faults of machines, processes and actors that are in force in one engine. Those of one kind can overlap. */
export class EngineFaults {
  readonly machines: MachineFaults;
  readonly pauses: PausedProcesses;
  readonly actors: ActorFaults;

  constructor(engine: Engine) {
    this.machines = new MachineFaults(engine);
    this.pauses = new PausedProcesses(engine);
    this.actors = new ActorFaults(engine);
  }
}

/** What applying a fault needs. */
export interface FaultContext extends TargetScope {
  readonly inForce: EngineFaults;
  /** Returns random numbers from 0 to 1, for what a fault chooses by itself. */
  readonly random: () => number;
  /** The faults of the clients of the gateway in this process, if it has one. */
  readonly clientFaults?: ClientFaults | undefined;
  /** With several hosts: the counter that they share for this fault. */
  readonly counter?: SharedCounter | undefined;
}

/** A counter for all hosts of a cluster. */
export interface SharedCounter {
  /** Takes the next turns, and returns the first, from 0; undefined if the counter is lost. */
  take(count: number): Promise<number | undefined>;
  /** Gives turns to the messages of the engine's n-th fault from now on. */
  countMessages(fault: number): void;
}

/** How a fault is identified, and how long it lasts. */
export interface FaultTiming {
  /** Distinguishes the faults of one machine. */
  readonly id: string;
  /** ms of the cluster's time; undefined where the end is not known. */
  readonly forMs?: number | undefined;
}

/** A fault that was applied to the actors of one engine. */
export interface ActiveFault {
  /** The affected processes or machines; empty for a fault of messages. */
  readonly targets: readonly string[];
  /** What exactly was affected, where the name of the target does not say it: `record 3 of wal`. */
  readonly detail?: string;
  /** Returns how many messages, streams, processes or machines the fault has affected until now. */
  affectedCount(): number;
  /** Ends the fault. */
  end(): void;
  /** Returns whether a restart has ended the whole fault. */
  isEndedByRestart?(): boolean;
  /** Whether the fault also ends with the process that has it. */
  readonly endsWithProcess?: true;
  /** The ends of a link that are names of processes, and have none here. */
  readonly missingEnds?: readonly string[];
}

/** Returns the fault of some processes or machines. */
export function activeFaultOn(targets: readonly string[], end: () => void = () => {}): ActiveFault {
  return { targets, affectedCount: () => targets.length, end };
}

/** Where targets are searched. */
export interface TargetScope {
  readonly engine: Engine;
  readonly host: string;
  readonly inventory: ClusterInventory;
}
