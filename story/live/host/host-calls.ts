/** What the runner of a story can do on a host. Each call is a recorded input, and `undo` ends what it has begun. */

import type { ApiServerState } from '../../../actors/control-plane/apiserver/state.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { externalMachine } from '../../../cluster/cluster-part.ts';
import { staysDownId } from '../../../cluster/supervisor.ts';
import type { FaultBoundary } from '../../../engine/core/faults.ts';
import type { Engine } from '../../../engine/engine.ts';
import type { InventoryMachine } from '../../../faults/cluster-inventory.ts';
import { checkAcrossHosts } from '../../../faults/commands/across-hosts.ts';
import type { AimedFault } from '../../../faults/commands/apply-fault.ts';
import { FaultError } from '../../../faults/fault-error.ts';
import { type FaultTarget, isPlace, isPod } from '../../../faults/fault-target.ts';
import { matchProcesses } from '../../../faults/match-targets.ts';
import type { RequestOptions } from '../../../protocol/actor.ts';
import type { Message } from '../../../protocol/message.ts';
import type { NodeConfig } from '../../../protocol/node-config.ts';
import { staysDownMark } from '../../../trace/fault-reports.ts';
import type { TriggerPoint } from '../../format/step.ts';
import { beginFault } from '../../play/actions/inject-faults.ts';
import type { BegunFault } from '../../play/fault-record.ts';
import { storyRandom } from '../../play/story-random.ts';
import { plainMessage, type StoryHost } from '../story-protocol.ts';
import type { HostObserver } from './host-observer.ts';
import type { HostRecording } from './host-recording.ts';
import type { TriggerStops } from './trigger-stops.ts';

/** What only the runner knows of a fault. */
interface FaultFacts {
  readonly counter: string | undefined;
  /** The machines that have started during the story. This host may not have heard of them yet. */
  readonly newMachines: readonly (readonly [name: string, InventoryMachine])[];
}

/** The parts of a hosted story that calls act on. */
interface StoryParts {
  readonly observer: HostObserver;
  readonly stops: TriggerStops;
  readonly recording: HostRecording | undefined;
}

/** The calls of one story. A call about an actor that is not here does nothing, and returns undefined. */
export class HostCalls {
  readonly #cluster: Cluster;
  readonly #engine: Engine;
  readonly #host: StoryHost;
  readonly #observer: HostObserver;
  readonly #stops: TriggerStops;
  readonly #recording: HostRecording | undefined;
  readonly #random: () => number;
  readonly #faults = new Map<number, BegunFault & { isOver?: true }>();
  /** The story's own actors: its users and its traffic. */
  readonly #actors = new Set<string>();
  /** The components that an upgrade has stopped. */
  readonly #stopped = new Set<string>();
  /** The lasting faults that the trace was told of, by their IDs. */
  readonly #reported = new Map<string, string>();
  /** The processes that the story has crashed, and that the supervisor leaves alone. */
  readonly #down = new Set<string>();

  constructor(host: StoryHost, seed: number | string, { observer, stops, recording }: StoryParts) {
    this.#host = host;
    const { cluster } = host;
    this.#cluster = cluster;
    this.#engine = cluster.engine;
    this.#observer = observer;
    this.#stops = stops;
    this.#recording = recording;
    this.#random = storyRandom(seed);
  }

  // Reading.

  inspect(address: string) {
    const actor = this.#engine.inspectActor(address);
    return actor && { kind: actor.kind, machine: actor.machine, isAlive: actor.isAlive, stateValue: actor.stateValue };
  }

  inputOf(address: string): unknown {
    return this.#engine.inputOf(address);
  }

  machines() {
    return this.#engine.machines();
  }

  read(address: string, reading: string): unknown {
    return structuredClone(this.#engine.read(address, reading));
  }

  /** Returns the objects of a resource that an API server has cached. */
  cached(address: string, resource: string) {
    if (this.#engine.processOf(address) === '') return undefined;
    const entries = (this.#engine.selfOf(address).state as ApiServerState).caches.get(resource)?.entries;
    return entries && [...entries].map(([key, { object }]) => [key, { object }] as const);
  }

  // Actors and machines.

  /** Starts a user or traffic of the story. */
  addActor(address: string, kind: string, input: unknown): void {
    this.#engine.spawn(address, kind, input, { machine: externalMachine });
    this.#actors.add(address);
    if (kind === 'traffic') this.#observer.followFlow(address);
  }

  addExternalActor(address: string): void {
    const report = (message: Message) =>
      this.#observer.add({ is: 'received', message: plainMessage(message), receiver: address });
    this.#engine.addExternalActor(address, report, { machine: externalMachine }).keepsReceived = false;
    this.#actors.add(address);
  }

  request(from: string, to: string, type: string, body: unknown, options?: RequestOptions<unknown>) {
    return this.#engine.findExternalActor(from)?.request<Message>(to, type, body, options);
  }

  send(from: string, to: string, type: string, body: unknown): void {
    this.#engine.findExternalActor(from)?.send<Message>(to, type, body);
  }

  inject(to: string, type: string, body: unknown): void {
    if (this.#engine.inputOf(to) !== undefined) this.#engine.inject<Message>(to, type, body);
  }

  stop(address: string): void {
    if (this.#engine.processOf(address) === '') return;
    this.#engine.stop(address);
    this.#stopped.add(address);
  }

  /** Starts a component again, with another input. */
  respawn(address: string, kind: string, input: unknown, options: { machine?: string }): void {
    if (this.#engine.inputOf(address) !== undefined) this.#engine.spawn(address, kind, input, options);
  }

  addNode(node: NodeConfig, version: string): void {
    this.#cluster.addNode(node, version);
  }

  removeNode(name: string): void {
    this.#cluster.removeNode(name);
  }

  // Faults.

  openCounter(): string | undefined {
    return this.#host.counters?.open();
  }

  beginFault(id: number, fault: AimedFault, facts: FaultFacts) {
    try {
      return this.#beginFault(id, fault, facts);
    } catch (error) {
      if (!(error instanceof FaultError)) throw error;
      return { refusal: `${error.what}: ${error.fix}` };
    }
  }

  #beginFault(id: number, fault: AimedFault, { counter, newMachines }: FaultFacts) {
    const own = this.#host.faults.contextFor(counter);
    const inventory = { ...own.inventory, machines: new Map([...newMachines, ...own.inventory.machines]) };
    const context = { ...own, inventory, random: this.#random };
    const caveat = checkAcrossHosts(inventory, fault, counter === undefined ? {} : { counter });
    const target = fault.aimedAt as FaultTarget;
    if (fault.kind === 'crash' && !isPlace(target) && !isPod(target))
      for (const address of matchProcesses(context, target)) this.#keepDown(address);
    const begun = beginFault(context, fault, `story-${id}`);
    this.#faults.set(id, begun);
    const { targets, detail, endsWithProcess } = begun.active;
    return { targets, detail, endsWithProcess, caveat };
  }

  endFault(id: number): void {
    const fault = this.#faults.get(id);
    if (fault === undefined || fault.isOver) return;
    fault.isOver = true;
    fault.active.end();
  }

  countImpact(id: number): number {
    return this.#faults.get(id)?.impact.count() ?? 0;
  }

  stopCounting(id: number): void {
    this.#faults.get(id)?.impact.stop?.();
  }

  reportFault(what: string, boundary: FaultBoundary): void {
    if (boundary.is === 'begin') this.#reported.set(boundary.id, what);
    else this.#reported.delete(boundary.id);
    this.#engine.reportFault(what, boundary);
  }

  dropNextMessage(from: string, seq: number): boolean {
    return this.#stops.isStopped && this.#engine.dropNextMessage(from, seq);
  }

  watchTrigger(id: number, point: TriggerPoint): void {
    this.#stops.watch(id, point);
  }

  unwatchTrigger(id: number): void {
    this.#stops.unwatch(id);
  }

  release(): void {
    this.#stops.release();
  }

  endRecording(): void {
    this.#recording?.end();
  }

  /** Gives the crashed processes that run again back to the supervisor. */
  noteRestarts(): void {
    for (const address of this.#down) {
      if (this.#engine.processOf(address) === '') continue;
      this.#down.delete(address);
      this.reportFault(`${address} runs again`, { id: staysDownId(address), is: 'end' });
    }
  }

  /** Ends all faults, and starts what the story has crashed or stopped. */
  heal(): void {
    const engine = this.#engine;
    this.#stops.end();
    for (const id of [...this.#faults.keys()].reverse()) {
      this.endFault(id);
      this.stopCounting(id);
    }
    for (const address of [...this.#stopped, ...this.#down]) {
      const actor = engine.inspectActor(address);
      if (actor?.isAlive === false && engine.isUp(actor.machine)) engine.restart(address);
    }
    this.#stopped.clear();
    this.#down.clear();
    for (const [id, what] of this.#reported) this.reportFault(`${what}: healed`, { id, is: 'end' });
  }

  /** Heals, and stops the story's own actors. */
  undo(): void {
    this.heal();
    for (const address of this.#actors) this.#engine.stop(address);
  }

  #keepDown(address: string): void {
    this.#down.add(address);
    this.reportFault(address + staysDownMark, { id: staysDownId(address), is: 'begin' });
  }
}
