/** The part of the engine that looks at machines and actors, and changes nothing. */

import type { Self } from '../protocol/actor.ts';
import type { Message } from '../protocol/message.ts';
import { captureActorState } from './core/capture-actor-state.ts';
import type { EngineCore } from './core/engine-core.ts';
import {
  type ActorInspection,
  type ActorSummary,
  countLivingActors,
  inspectActor,
  livingActors,
  summarizeActor,
} from './core/inspection.ts';
import type { MachineSummary } from './core/machines.ts';
import { makePathMatcher, type PathSelector } from './core/message-path.ts';
import type { FiredTimer } from './core/recorder.ts';
import type { SavedActor } from './core/saved-actor.ts';
import type { ProcessorReading } from './processor/reading.ts';
import type { StateValue } from './statechart/chart.ts';

/** Reads the machines and actors of a run. */
export abstract class RunInspector {
  protected abstract readonly core: EngineCore;

  /** Returns whether a machine has power; false for an unknown one. */
  isUp(machine: string): boolean {
    return this.core.machines.get(machine)?.isUp === true;
  }

  /** Returns the current state of every machine that was ever named here, sorted by name. */
  machines(): MachineSummary[] {
    const all = [...this.core.machines.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    return all.map(({ name, zone, isUp, disk }) => ({ name, zone, isUp, disk: { ...disk } }));
  }

  /** Returns whether a machine exists, with power or without. */
  hasMachine(name: string): boolean {
    return this.core.machines.has(name);
  }

  /** Returns what a machine's processor has done since it was booted; undefined if it was not used. */
  readProcessor(machine: string): ProcessorReading | undefined {
    return this.core.machines.get(machine)?.processor?.read();
  }

  /** Returns all there is to see of the actor that is, or was, at an address; undefined when there never was one. */
  inspectActor(address: string): ActorInspection | undefined {
    return inspectActor(this.core, address);
  }

  /** Returns a short summary of a living actor; undefined when none lives there. */
  summarizeActor(address: string): ActorSummary | undefined {
    return summarizeActor(this.core, address);
  }

  /** Returns the state value and the context of a living actor; undefined before its first step. */
  snapshotOf(address: string): { readonly value: StateValue; readonly context: unknown } | undefined {
    const instance = this.core.slots.get(address)?.instance;
    if (instance?.chartState === undefined) return undefined;
    return { value: instance.chart.value(instance), context: instance.context };
  }

  /** Returns an actor's whole state. A recorder passes the message or the timer that the actor is about to handle. */
  captureActor(address: string, message?: Message, fired?: FiredTimer): SavedActor | undefined {
    return captureActorState(this.core, address, message, fired);
  }

  /** Returns the input with which an actor was last spawned; undefined when there never was one. */
  inputOf(address: string): unknown {
    return this.core.slots.get(address)?.input;
  }

  /** Returns how many actors are alive, external actors included. */
  actorCount(): number {
    return countLivingActors(this.core);
  }

  /** Returns the address of the root of an actor's process; empty when no actor lives there. */
  processOf(address: string): string {
    return this.core.slots.get(address)?.instance?.root.address ?? '';
  }

  /** Returns whether a fault has suspended the process of an actor. */
  isPaused(address: string): boolean {
    return (this.core.slots.get(address)?.instance?.root.pausedUntilUs ?? 0) > this.core.nowUs;
  }

  /** Returns the `self` of a living actor, to try its behaviour with. @throws Error when none lives there */
  selfOf(address: string): Self<unknown, unknown> {
    const instance = this.core.slots.get(address)?.instance;
    if (instance === undefined) throw new Error(`nothing lives at ${address}`);
    return instance.self;
  }

  /** Returns a reading of a living actor; undefined if none lives there, or it has no such reading. */
  read(address: string, reading: string): unknown {
    const instance = this.core.slots.get(address)?.instance;
    return instance?.definition.readings?.[reading]?.(instance.self, this.core.nowMs);
  }

  /** Returns whether messages between two addresses take one of these paths, in either direction. */
  isOnPath(between: PathSelector, sender: string, receiver: string): boolean {
    const { core } = this;
    const machineOf = (address: string) => core.machineOf(core.slotOf(address));
    const path = { from: machineOf(sender), to: machineOf(receiver), receiver };
    return makePathMatcher(core, { ...between, isOneWay: false })(sender, path) !== undefined;
  }

  /** Returns the addresses of all living actors that match a subject pattern, sorted, external actors included. */
  actors(pattern = '>'): string[] {
    return livingActors(this.core, pattern);
  }
}
