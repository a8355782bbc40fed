/** The state of a run, which all parts of the engine share: its time, its queue, its addresses and its records. */

import type { ActorDefinition, FileName } from '../../protocol/actor.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import type { DurableDisk } from '../disk/folder-syncer.ts';
import { type Seed, seedOf } from '../hash/random.ts';
import type { Chart, ChartFactory } from '../statechart/chart.ts';
import type { ActorFailure } from './actor-failure.ts';
import { type ActorInstance, ActorSlot } from './actor-slot.ts';
import { type ConnectionGuard, connectionOf } from './connections.ts';
import type { EngineInput, HandlerPosition } from './engine-input.ts';
import type { Envelope } from './envelope.ts';
import { EventQueue } from './event-queue.ts';
import type { FastForwardHooks, SharedRenewalHooks } from './fast-forward-hooks.ts';
import { FaultTable } from './faults.ts';
import type { ServerGroup } from './kept-connection.ts';
import type { LatencyModel } from './latency.ts';
import type { MachineProcessor } from './machine-processor.ts';
import { Machine, type MachineSite } from './machines.ts';
import type { QueuedEvent, ScheduledEntry } from './queued-event.ts';
import { RecentMessages } from './recent-messages.ts';
import type { Recorder } from './recorder.ts';
import { SubscriptionTable } from './subscription-table.ts';
import type { Transport } from './transport.ts';
import { WaitShare } from './wait-share.ts';

/** What is on an actor's disk when the run begins: a real folder, which then keeps its data, or plain data. */
export type StoredDisk = DurableDisk | ReadonlyMap<FileName, readonly unknown[]>;

/** The settings of an engine: its options with all defaults filled in. */
export interface EngineSettings {
  /** Whether it follows the wall clock. */
  readonly isLive: boolean;
  seed: number | string;
  definitions: readonly ActorDefinition[];
  charts: ChartFactory;
  epochMs: number;
  latency: LatencyModel;
  isFreezing: boolean;
  isFingerprinting: boolean;
  onFailure: 'stop' | 'crash';
  boots: number;
  /** The transport to other hosts; undefined when there are none. */
  transport: Transport | undefined;
  /** Messages, requests and streams are numbered after this number. */
  lastUsedNumber: number;
  disks: ((address: string) => StoredDisk | undefined) | undefined;
  eventsPerInstantMax: number;
  /** Creates the chart of a kind without a definition; when undefined, such a kind is refused. */
  externalActorChart: (() => Chart) | undefined;
  /** Spawns an actor where a message has arrived and none lives; when undefined, the message bounces. */
  spawnFallback: ((slot: ActorSlot) => ActorInstance | undefined) | undefined;
}

/** The counters of a run. */
export interface RunStatistics {
  /** Messages that actors have sent, as a trace has them. This is the count of messages that users see. */
  sent: number;
  /** Messages that reached an actor, within a process or between two, including notifications by the engine. */
  messages: number;
  /** Events that actors were stepped with: messages, timers and raised events. */
  steps: number;
  timers: number;
  dropped: number;
}

/** The first step of an actor, which waits until the step that spawned it has ended. */
export interface ActorStart {
  readonly instance: ActorInstance;
  readonly input: unknown;
  readonly causeFrom: string;
  readonly causeSeq: number;
}

/** What paces a run along the wall clock. */
export interface Pacer {
  readonly isRunning: boolean;
  /** Real time. */
  readonly time: { now(): number; wait(ms: number, call: () => void): () => void; yield(call: () => void): () => void };
  lagMs(): number;
  catchUp(): void;
  hurry(): void;
}

/** The shared state of one engine: all its parts hold it, and nothing outside does. */
export class EngineCore {
  readonly settings: EngineSettings;
  readonly seed: Seed;

  /** µs since the run's beginning. */
  nowUs = 0;
  /** ms since the Unix epoch. */
  nowMs: number;
  readonly queue = new EventQueue<QueuedEvent, ActorSlot>();
  /** How many events of the queue were processed. */
  eventCount = 0;
  /** Messages within a process, notifications by the engine and first steps: processed right after the current step. */
  readonly localEvents: (Envelope | ActorStart)[] = [];
  readonly localReceivers: ActorSlot[] = [];
  /** The id of the message or timer that causes what is sent now; empty for inputs from outside. */
  causeFrom = '';
  causeSeq = 0;
  /** The actor that is being stepped. */
  stepping: ActorInstance | undefined;
  /** What waits until the current step has ended. */
  readonly afterStep: (() => void)[] = [];

  readonly slots = new Map<string, ActorSlot>();
  readonly machines = new Map<string, Machine>();
  /** Counts the starts and ends of actors, and the moves of machines. Ways are examined again after each. */
  placementCount = 0;
  /** The machine of each node, by the prefix that the node's addresses share. */
  private readonly nodeMachines = new Map<string, Machine>();
  /** The processor of all actors without a machine. */
  commonProcessor: MachineProcessor | undefined;
  /** The chart of each kind that has lived here. */
  readonly charts = new Map<string, Chart>();
  readonly subscriptions: SubscriptionTable;
  readonly faults = new FaultTable(this);
  /** Asked about messages from this time on (µs); undefined when none is ever refused. */
  guard: ConnectionGuard | undefined;
  guardedFromUs = Number.POSITIVE_INFINITY;
  /** The group to which processes keep one connection each; undefined when there is none. */
  servers: ServerGroup | undefined;
  /** Whether a process was ever paused in this run; it may still be. */
  hasPaused = false;
  /** Undefined unless the run may leave out what only repeats. */
  fastForward: FastForwardHooks | undefined;
  /** Undefined unless actors may share their renewals. */
  sharedRenewals: SharedRenewalHooks | undefined;

  recorder: Recorder | undefined;
  readonly statistics: RunStatistics = { sent: 0, messages: 0, steps: 0, timers: 0, dropped: 0 };
  /** Received messages by type; undefined until they are counted. */
  receivedByType: Map<string, number> | undefined;
  readonly recentMessages = new RecentMessages();
  readonly failures: ActorFailure[] = [];
  /** The message that an external actor is handling. */
  currentHandler: HandlerPosition | undefined;
  /** Whether the run's own set-up is running. */
  private isSettingUp = false;

  /** Paces the run along the wall clock; undefined in virtual time. */
  pacer: Pacer | undefined;
  /** µs; the run must not reach this time yet. */
  blockedUntilUs = Number.POSITIVE_INFINITY;
  private readonly holds = new Set<{ atUs: number; onReached: (() => void) | undefined }>();
  /** Of actors whose real disk was late: the µs before which none of their syncs ends. */
  readonly stalledDisks = new Map<ActorSlot, number>();
  /** How much the whole run has waited for real disks. */
  readonly diskWait = new WaitShare();

  constructor(settings: EngineSettings) {
    this.settings = settings;
    this.seed = seedOf(settings.seed);
    this.nowMs = settings.epochMs;
    this.subscriptions = new SubscriptionTable((address) => this.slotOf(address), settings.transport);
  }

  // Time and the queue.

  setNow(us: number): void {
    this.nowUs = us;
    this.nowMs = this.settings.epochMs + us / 1000;
  }

  /** Moves the present, all events and all holds to a later time. */
  postponeAll(us: number): void {
    this.setNow(this.nowUs + us);
    this.queue.postpone(us);
    for (const hold of this.holds) hold.atUs += us;
    this.blockedUntilUs += us;
  }

  /** Converts µs since the run's beginning to ms since the Unix epoch. */
  toMs(us: number): number {
    return this.settings.epochMs + us / 1000;
  }

  setCause(from: string, seq: number): void {
    this.causeFrom = from;
    this.causeSeq = seq;
  }

  /** Schedules an entry of an actor for a time (µs). Entries of one origin and time keep their order. */
  schedule(entry: ScheduledEntry, dueUs: number, slot: ActorSlot, origin = slot): void {
    entry.handle = this.queue.push(dueUs, origin, ++origin.queueOrder, entry, slot);
  }

  /** Cancels an entry of an actor, if it is scheduled. */
  cancel(entry: ScheduledEntry): void {
    if (entry.handle >= 0) this.queue.cancel(entry.handle);
    entry.handle = -1;
  }

  /** Queues an event right after the current step. */
  enqueueLocal(event: Envelope | ActorStart, slot: ActorSlot): void {
    this.localEvents.push(event);
    this.localReceivers.push(slot);
  }

  /** Runs a task from outside: after the current step, or at once when there is none. */
  betweenSteps(task: () => void): void {
    if (this.stepping === undefined) task();
    else this.afterStep.push(task);
  }

  /** Tells the earliest hold that the run waits for it. */
  reachHold(): void {
    for (const { atUs, onReached } of this.holds) if (atUs === this.blockedUntilUs) onReached?.();
  }

  /** Keeps the run from reaching a time (µs) until it is released. */
  hold(atUs: number, onReached?: () => void): { release(): void } {
    const hold = { atUs, onReached };
    this.holds.add(hold);
    this.blockedUntilUs = Math.min(this.blockedUntilUs, atUs);
    return {
      release: () => {
        this.holds.delete(hold);
        this.blockedUntilUs = Math.min(Number.POSITIVE_INFINITY, ...[...this.holds].map((one) => one.atUs));
        this.pacer?.hurry();
      },
    };
  }

  // Inputs from outside.

  /** Processes what is due before an input from outside takes effect, and records the input. */
  recordInput(input: EngineInput): void {
    this.pacer?.catchUp();
    if (this.recorder?.input !== undefined && !this.isSettingUp) {
      const recorded = { atUs: this.nowUs, events: this.eventCount, deed: input };
      this.recorder.input(this.currentHandler === undefined ? recorded : { ...recorded, during: this.currentHandler });
    }
    this.fastForward?.handleInput(input, this.isSettingUp);
  }

  /** Runs a task as the run's own set-up, which is not recorded as an input. */
  runSetUp(task: () => void): void {
    const before = this.isSettingUp;
    this.isSettingUp = true;
    try {
      task();
    } finally {
      this.isSettingUp = before;
    }
  }

  /** Reports to the recorder what a fault does. */
  reportFault(description: string): void {
    this.recorder?.faultReported?.(description, this.nowMs);
  }

  // Addresses and machines.

  slotOf(address: string): ActorSlot {
    const existing = this.slots.get(address);
    if (existing !== undefined) return existing;
    const slot = this.#createSlot(address);
    this.slots.set(address, slot);
    return slot;
  }

  #createSlot(address: string): ActorSlot {
    const { transport, lastUsedNumber } = this.settings;
    if (transport === undefined) return new ActorSlot(address, false, lastUsedNumber);
    const slot = new ActorSlot(address, !transport.isLocal(address), lastUsedNumber);
    const machine = slot.isRemote ? transport.machineOf(address) : undefined;
    if (machine !== undefined) slot.moveTo(this.machineNamed(machine));
    return slot;
  }

  /** Returns the address of the root of an actor's process; the address itself when no actor lives there. */
  rootOf(address: string): string {
    return this.slots.get(address)?.instance?.root.address ?? address;
  }

  /** Returns the machine with a name, creating it when it is new. */
  machineNamed(name: string): Machine {
    const existing = this.machines.get(name);
    if (existing !== undefined) return existing;
    const machine = new Machine(name, this.nowMs, this.settings.boots);
    this.machines.set(name, machine);
    return machine;
  }

  placeMachine(name: string, site: MachineSite): void {
    this.machineNamed(name).place(site);
    this.placementCount++;
  }

  /** Returns since when the processes of two addresses are connected, in ms since the Unix epoch. */
  connectedSinceMs(one: string, other: string): number {
    return this.toMs(connectionOf(this, this.slotOf(one), this.slotOf(other)).sinceUs);
  }

  /** Returns the machine of an address, if it is known. */
  machineOf(slot: ActorSlot): Machine | undefined {
    if (slot.machine !== undefined) return slot.machine;
    return this.nodeMachines.get(nodeKey(slot.address));
  }

  /** Records the machine of a node, to tell whether an address on that node can be reached. */
  recordNodeMachine(slot: ActorSlot): void {
    if (slot.machine !== undefined && nodeOf(slot.address) !== undefined) {
      this.nodeMachines.set(nodeKey(slot.address), slot.machine);
    }
  }
}

/** Returns the prefix that all addresses of one node of one cluster share. */
function nodeKey(address: string): string {
  return address.split('.', 3).join('.');
}
