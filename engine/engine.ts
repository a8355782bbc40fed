/**
 * The engine: runs actors in virtual time or along the wall clock, and lets the caller inspect, disturb and replay the
 * run.
 */

import type { Disk } from '../protocol/actor.ts';
import type { Message, WireMessage } from '../protocol/message.ts';
import { bounceRemote } from './bus/bounces.ts';
import { injectMessage } from './bus/bus.ts';
import { receiveRemote } from './bus/remote-messages.ts';
import { resetConnections } from './bus/reset-connections.ts';
import type { ActorFailure } from './core/actor-failure.ts';
import type { ActorSlot } from './core/actor-slot.ts';
import { EngineCore, type RunStatistics } from './core/engine-core.ts';
import type { RecordedInput } from './core/engine-input.ts';
import { envelopeFromWire } from './core/envelope.ts';
import type { DisturbanceRule } from './core/fast-forward-hooks.ts';
import { combineHashes } from './core/fingerprint.ts';
import type { DiskSettings, MachineSite } from './core/machines.ts';
import { combineRecorders, type Recorder } from './core/recorder.ts';
import { reportDisk } from './event-loop/actor-disk.ts';
import { endActor } from './event-loop/actor-end.ts';
import { spawnProcess } from './event-loop/actor-self.ts';
import type { BeforeEventHook } from './event-loop/before-event-hooks.ts';
import { EventLoop } from './event-loop/event-loop.ts';
import { FastForward } from './event-loop/fast-forward.ts';
import { stallDisk } from './event-loop/pending-sync.ts';
import { SharedRenewals } from './event-loop/shared-renewals.ts';
import { skipTime } from './event-loop/skip-time.ts';
import { WallClock } from './event-loop/wall-clock.ts';
import { type ExternalActor, type ExternalActorHandler, ExternalActors } from './external-actor.ts';
import { FaultInjector } from './fault-injector.ts';
import { InputReplay, type RunCheckpoint } from './input-replay.ts';
import { type EngineOptions, resolveOptions } from './options.ts';
import type { TransitionCount } from './statechart/chart.ts';

export type { EngineOptions } from './options.ts';

/** A run. In virtual time, time passes only in `runFor`, `runUntil` and `step`. */
export class Engine extends FaultInjector {
  protected readonly core: EngineCore;
  protected readonly loop: EventLoop;
  private readonly externalActors: ExternalActors;
  private recorders: readonly Recorder[];
  private readonly wallClock: WallClock | undefined;

  constructor(options: EngineOptions) {
    super();
    const { fallbackHandler } = options;
    const spawnFallback = fallbackHandler && ((slot: ActorSlot) => this.externalActors.spawnFallback(slot));
    const externalActorChart = fallbackHandler && (() => this.externalActors.chart);
    this.core = new EngineCore(resolveOptions(options, { spawnFallback, externalActorChart }));
    this.loop = new EventLoop(this.core);
    this.externalActors = new ExternalActors(this.core, this.loop, fallbackHandler);
    this.wallClock = options.wall && new WallClock(this.core, this.loop, options.wall);
    this.recorders = options.recorder === undefined ? [] : [options.recorder];
    this.core.recorder = combineRecorders(this.recorders);
  }

  get seed(): number | string {
    return this.core.settings.seed;
  }

  /** ms since the Unix epoch at which the run began. */
  get epochMs(): number {
    return this.core.settings.epochMs;
  }

  /** ms since the Unix epoch, on no machine's clock. */
  now(): number {
    return this.core.nowMs;
  }

  // Machines and actors.

  /**
   * Sets a machine's zone and rack, which decide how long messages to and from it take, and how many cores it has: a
   * fraction stands for a part of one.
   */
  placeMachine(machine: string, site: MachineSite): void {
    this.core.recordInput({ do: 'place', args: [machine, site] });
    this.core.placeMachine(machine, site);
  }

  /** Sets how a machine's disk behaves. A sync that is under way ends as soon as the new settings allow. */
  setDisk(machine: string, settings: Partial<DiskSettings>): void {
    this.core.recordInput({ do: 'setDisk', args: [machine, settings] });
    const target = this.core.machineNamed(machine);
    Object.assign(target.disk, settings);
    for (const slot of this.core.slots.values()) if (slot.machine === target) slot.pendingSync?.reschedule();
  }

  /**
   * Damages a record of a file on an actor's disk: it reads as damaged from now on.
   *
   * @throws Error when it does not exist
   */
  damage(address: string, file: string, place: number): void {
    this.core.recordInput({ do: 'damage', args: [address, file, place] });
    const slot = this.core.slotOf(address);
    if (slot.disk === undefined) throw new Error(`${address} has written nothing`);
    slot.disk.damage(file, place);
    reportDisk(this.core, slot);
  }

  /**
   * Starts a process, which takes its first step at once.
   *
   * @throws Error when the address is taken or the kind is not defined
   */
  spawn(address: string, kind: string, input: unknown, options: { machine?: string } = {}): void {
    this.core.recordInput({ do: 'spawn', args: [address, kind, input, options] });
    const machine = options.machine === undefined ? undefined : this.core.machineNamed(options.machine);
    spawnProcess(this.core, address, kind, input, machine);
    this.loop.flush();
  }

  /** Stops a process as its operating system does on request: its peers see it, and nothing restarts it. */
  stop(address: string): void {
    this.core.recordInput({ do: 'stop', args: [address] });
    this.core.betweenSteps(() => {
      const instance = this.core.slots.get(address)?.instance;
      if (instance !== undefined)
        endActor(this.core, instance.root, { reason: 'stopped', notifiesPeers: true, notifiesParent: true });
    });
    this.loop.flush();
  }

  /** Adds an external actor at an address: it receives every message there and can send any; see `ExternalActor`. */
  addExternalActor(address: string, handler?: ExternalActorHandler, options: { machine?: string } = {}): ExternalActor {
    this.core.recordInput({ do: 'puppet', args: [address, options.machine] });
    const machine = options.machine === undefined ? undefined : this.core.machineNamed(options.machine);
    return this.externalActors.add(address, handler, machine);
  }

  /** Returns the external actor at an address, if there ever was one. */
  findExternalActor(address: string): ExternalActor | undefined {
    return this.externalActors.find(address);
  }

  /**
   * Injects a message from outside at the current time. It is recorded, so that the run can be repeated.
   *
   * A reply, if any, goes to `from`. To receive it, add an external actor there and use its `ask`.
   */
  inject<M extends Message>(to: string, type: M['type'], body: M['body'], options: { from?: string } = {}): void {
    this.core.recordInput({ do: 'inject', args: [to, type, body, options] });
    injectMessage(this.core, options.from ?? 'outside', to, type, body);
    this.loop.flush();
  }

  /** Receives messages from other hosts. They are recorded, so that this host's part of the run can be repeated. */
  receiveFromHosts(envelopes: readonly WireMessage[]): void {
    this.core.recordInput({ do: 'arrive', args: [envelopes] });
    for (const envelope of envelopes) receiveRemote(this.core, envelopeFromWire(envelope));
    this.loop.flush();
  }

  /** Bounces a request to a group that has no member on any host: its sender is notified. */
  bounceRequest(envelope: WireMessage): void {
    this.core.recordInput({ do: 'refuse', args: [envelope] });
    bounceRemote(this.core, envelopeFromWire(envelope));
    this.loop.flush();
  }

  /** Resets the connections of local actors with nodes and replicas (`c.node.n1`) of another host that has ended. */
  resetConnections(owners: readonly string[]): void {
    this.core.recordInput({ do: 'reset', args: [owners] });
    resetConnections(this.core, owners);
    this.loop.flush();
  }

  /**
   * Runs a task as a part of the run's own set-up. It is not recorded as an input: a rerun does the same set-up first.
   */
  setUp(task: () => void): void {
    this.core.runSetUp(task);
  }

  // Time.

  /** Runs for a number of ms. @throws RunFailure, LivelockError */
  runFor(ms: number): void {
    this.loop.runTo(this.core.nowUs + Math.round(ms * 1000));
  }

  /**
   * Runs until a time (ms since the Unix epoch) or until a condition holds, which is checked after every event. Returns
   * whether it was reached. Gives up after `withinMs`, by default an hour, or when no event is left.
   */
  runUntil(until: number | (() => boolean), options: { withinMs?: number } = {}): boolean {
    const { core } = this;
    if (typeof until === 'number') {
      this.loop.runTo(Math.round((until - core.settings.epochMs) * 1000));
      return true;
    }
    const endUs = core.nowUs + Math.round((options.withinMs ?? 3_600_000) * 1000);
    while (!until()) {
      if (core.queue.nextTime() > endUs) {
        this.loop.runTo(endUs);
        return until();
      }
      if (!this.loop.next()) return false;
    }
    return true;
  }

  /** Skips a whole number of ms without simulating them. A run along the wall clock uses `time.skip`. */
  skipTime(ms: number): void {
    skipTime(this.core, ms);
  }

  /**
   * Schedules a task after a number of ms of the run's time, as a part of the run's own set-up. It is not recorded as
   * an input: a rerun schedules it again. `origin` orders it among the events of that instant.
   */
  after(ms: number, origin: string, task: () => void): void {
    const { core } = this;
    const slot = core.slotOf(origin);
    core.queue.push(
      core.nowUs + Math.round(ms * 1000),
      slot,
      ++slot.queueOrder,
      { fire: () => core.runSetUp(task) },
      slot,
    );
  }

  /**
   * Lets the run leave out what only repeats, and log at an address when it does. This is a part of the run's set-up.
   *
   * @throws Error along the wall clock, and with other hosts
   */
  enableFastForward(address: string, rule: DisturbanceRule): void {
    if (this.wallClock !== undefined || this.core.settings.transport !== undefined)
      throw new Error('fastForward works only in virtual time');
    this.core.fastForward = new FastForward(this.core, address, rule);
  }

  /** Lets actors that declare it share their renewals, unless the run fast-forwards. This is a part of its set-up. */
  shareRenewals(): void {
    if (this.core.fastForward === undefined) this.core.sharedRenewals ??= new SharedRenewals(this.core);
  }

  /** Whether what only repeats is left out now. */
  get isFastForwarding(): boolean {
    return this.core.fastForward?.isOn === true;
  }

  /** Adds a hook that is called right before each event and may act there. Returns a function that removes it. */
  beforeEachEvent(hook: BeforeEventHook): () => void {
    return this.loop.beforeEventHooks.add(hook);
  }

  /** Processes the next event. Returns false when none is left. */
  step(): boolean {
    return this.loop.next();
  }

  /** Returns when the next event is due, in ms since the Unix epoch; Infinity when none is left. */
  nextAt(): number {
    return this.core.toMs(this.core.queue.nextTime());
  }

  /**
   * Runs along the wall clock until `halt`. The promise resolves then, and rejects when the run fails.
   *
   * First catches up `behindMs` of the run's time, as fast as it can.
   *
   * @throws Error when the engine was made without `wallClock`
   */
  start(behindMs = 0): Promise<void> {
    if (this.wallClock === undefined)
      throw new Error('this engine runs in virtual time: create it with the option "wall"');
    return this.wallClock.start(behindMs);
  }

  /** Halts the run where it is; `start` continues from there. */
  halt(): void {
    this.wallClock?.halt();
  }

  /** Controls the time of a run along the wall clock. @throws Error in virtual time */
  get time(): Omit<WallClock, 'start' | 'halt' | 'catchUp' | 'hurry' | 'lagMs' | 'isRunning'> {
    if (this.wallClock === undefined) throw new Error('this run is in virtual time: create it with the option "wall"');
    return this.wallClock;
  }

  // Inspection.

  /** Processes what is due by now on the wall clock, as before an input, so that `now()` is up to date. */
  catchUp(): void {
    this.core.pacer?.catchUp();
  }

  /** Keeps a run that follows the wall clock from reaching a time (ms since the Unix epoch) until it is released. */
  blockAt(atMs: number): { release(): void } {
    return this.core.hold(Math.round((atMs - this.core.settings.epochMs) * 1000));
  }

  /** Whether something outside, such as a real disk, limits how far the run may go. */
  get isBlocked(): boolean {
    return this.core.blockedUntilUs !== Number.POSITIVE_INFINITY;
  }

  /** Returns how many ms of real time the run is behind the wall clock; 0 in virtual time. */
  lagMs(): number {
    return this.wallClock?.lagMs() ?? 0;
  }

  /** Returns a hash of all messages sent and received so far: 16 hexadecimal digits. */
  fingerprint(): string {
    if (!this.core.settings.isFingerprinting) throw new Error('this run keeps no fingerprint: leave the option on');
    return combineHashes(this.core.slots.values());
  }

  /** The exceptions thrown by actors so far; with `onFailure: 'stop'` at most one. */
  get failures(): readonly ActorFailure[] {
    return this.core.failures;
  }

  get statistics(): Readonly<RunStatistics> {
    return this.core.statistics;
  }

  /** Returns where the run is: the events processed, the time in µs since its beginning, and its fingerprint. */
  checkpoint(): RunCheckpoint {
    return { atUs: this.core.nowUs, events: this.core.eventCount, fingerprint: this.fingerprint() };
  }

  /** Makes the n-th sync of an actor's disk fail, as a real disk did in the run that is repeated. */
  failSync(address: string, run: number, message: string): void {
    this.core.recordInput({ do: 'failSync', args: [address, run, message] });
    const slot = this.core.slotOf(address);
    slot.syncFailures ??= new Map();
    slot.syncFailures.set(run, message);
  }

  /** Lets no sync of an actor's disk end before a time (µs), as a real disk did in the run that is repeated. */
  stallDisk(address: string, untilUs: number): void {
    stallDisk(this.core, this.core.slotOf(address), untilUs);
  }

  /** Whether the whole run has spent most of the last seconds waiting for real disks. */
  get isLimitedByDisk(): boolean {
    return this.wallClock !== undefined && this.core.diskWait.at(this.wallClock.time.now()) > 0.75;
  }

  /** Returns the disks that actors have used, by their addresses. */
  usedDisks(): Map<string, Pick<Disk, 'files' | 'read'>> {
    return new Map([...this.core.slots.values()].flatMap(({ address, disk }) => (disk ? [[address, disk]] : [])));
  }

  /** Finishes all syncs that were asked of real disks, and closes them. The run cannot continue after that. */
  async closeDisks(): Promise<void> {
    for (const { folderSyncer, disk } of this.core.slots.values()) {
      const files = disk?.waiting() ?? [];
      if (files.length > 0 && folderSyncer?.isNeededFor?.(files) !== false) folderSyncer?.begin(files, () => {});
    }
    for (const { folderSyncer } of this.core.slots.values()) await folderSyncer?.close();
  }

  /** Releases what the actors own outside the run. The run can still be read, but those actors cannot go on. */
  release(): void {
    for (const { instance } of this.core.slots.values())
      for (const resource of instance?.resources ?? []) resource.release();
  }

  /** Creates a replay that repeats recorded inputs at their places in the run and compares checkpoints. */
  replay(entries: Iterable<RecordedInput | RunCheckpoint>): InputReplay {
    return new InputReplay(this, this.core, this.loop, entries);
  }

  /** Counts received messages by type from now on. Returns the live table. */
  countByType(): ReadonlyMap<string, number> {
    this.core.receivedByType ??= new Map();
    return this.core.receivedByType;
  }

  /**
   * Returns the transitions taken so far by the charts of each kind, where they are counted; `outlineOf` has all
   * possible ones.
   */
  transitionCounts(): ReadonlyMap<string, readonly TransitionCount[]> {
    return new Map([...this.core.charts].map(([kind, { transitionCounts = [] }]) => [kind, transitionCounts]));
  }

  /** Adds a recorder. Returns a function that removes it. */
  record(recorder: Recorder): () => void {
    this.#useRecorders([...this.recorders, recorder]);
    return () => this.#useRecorders(this.recorders.filter((other) => other !== recorder));
  }

  #useRecorders(recorders: readonly Recorder[]): void {
    this.recorders = recorders;
    this.core.recorder = combineRecorders(recorders);
  }
}
