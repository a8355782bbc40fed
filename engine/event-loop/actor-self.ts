/** What an actor can do: the `self` that its behaviour gets. To spawn others is a part of it. */

import type { StateValue } from 'xstate';
import type {
  AnyEvent,
  Disk,
  LogLevel,
  RequestOptions,
  Resource,
  Self,
  SpawnOptions,
  StreamKey,
} from '../../protocol/actor.ts';
import type { Evidence } from '../../protocol/evidence.ts';
import { deepFreeze } from '../../protocol/freeze.ts';
import type { Message, SendOptions } from '../../protocol/message.ts';
import type { Processor, ProcessorGroup, ProcessorWork } from '../../protocol/processor.ts';
import { publishMessage, sendMessage } from '../bus/bus.ts';
import { closeStream, openStream } from '../bus/client-stream.ts';
import { forgetRequest, forwardRequest, sendReply, sendRequest } from '../bus/requests.ts';
import { endStream, pushStream } from '../bus/server-stream.ts';
import { ActorInstance, type ActorSlot, type FamilyMember } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { SEND } from '../core/envelope.ts';
import { hashText } from '../core/fingerprint.ts';
import { type MachineProcessor, processorOf } from '../core/machine-processor.ts';
import type { Machine } from '../core/machines.ts';
import { Timer } from '../core/queued-event.ts';
import { splitRandom } from '../hash/random.ts';
import { type Chart, chartMatches } from '../statechart/chart.ts';
import { diskOf } from './actor-disk.ts';
import { stopChild } from './actor-end.ts';
import { ProcessFamily } from './process-family.ts';

/** Separates an actor's own random stream from those of its links; the incarnation is added to it. */
export const actorSalt = 0x61637401;

/**
 * A living actor with everything that it can do. Its methods are on the prototype, so that no actor has functions of its
 * own.
 */
class ActorSelf extends ActorInstance implements Self<unknown, unknown> {
  get self(): Self<unknown, unknown> {
    return this;
  }

  // What its statechart uses.

  get family(): FamilyMember {
    this.member ??= new ProcessFamily(this.core, this);
    return this.member;
  }

  /**
   * Arms a timer for a duration, measured by its machine at the current rate of its clock.
   *
   * It never fires early: an actor that waits until something is due finds it due, or has at least another µs to wait.
   */
  schedule(name: string, delayMs: number, event: AnyEvent): void {
    const { slot } = this;
    const core = this.core;
    this.timers ??= new Map();
    let timer = this.timers.get(name);
    if (timer === undefined) {
      timer = new Timer(name, event);
      this.timers.set(name, timer);
    } else core.cancel(timer);
    if (!(delayMs >= 0)) {
      throw new RangeError(`the timer "${name}" cannot wait ${delayMs} ms: the delay must be 0 or more`);
    }
    timer.event = event;
    if (delayMs === Number.POSITIVE_INFINITY) return;
    timer.causeFrom = core.causeFrom;
    timer.causeSeq = core.causeSeq;
    const engineMs = slot.machine === undefined ? delayMs : slot.machine.engineMs(delayMs);
    // The timers of a machine and its children fire in the order in which they were set.
    const origin = this.member === undefined ? slot : this.root.slot;
    core.schedule(timer, core.nowUs + Math.ceil(engineMs * 1000), slot, origin);
  }

  cancel(name: string): void {
    const timer = this.timers?.get(name);
    if (timer !== undefined) this.core.cancel(timer);
  }

  // What its behaviour uses.

  matches(state: StateValue): boolean {
    return chartMatches(this.chart, this, state);
  }

  own(resource: Resource): void {
    this.resources = [...(this.resources ?? []), resource];
    if (this.core.settings.isLive) resource.noteLive?.();
  }

  addToFingerprint(text: string): void {
    if (this.core.settings.isFingerprinting) hashText(this.slot, text, this.core.nowUs);
  }

  now(): number {
    const { nowMs } = this.core;
    return this.slot.machine?.clock(nowMs) ?? nowMs;
  }

  monotonic(): number {
    const { nowMs, settings } = this.core;
    return this.slot.machine?.monotonic(nowMs) ?? nowMs - settings.epochMs;
  }

  get boot(): number {
    return this.slot.machine?.boots ?? 1;
  }

  random(): number {
    const { slot, address } = this;
    const core = this.core;
    this.randomStream ??= splitRandom(core.seed, slot.low, slot.high, actorSalt + this.incarnation);
    const value = this.randomStream.next();
    core.recorder?.randomDrawn?.(address, value, core.nowMs);
    return value;
  }

  send<M extends Message>(to: string, type: M['type'], body: M['body'], options?: SendOptions): void {
    sendMessage(this.core, this, to, type, body, SEND, 0, 0, 0, options);
  }

  request<M extends Message>(to: string, type: M['type'], body: M['body'], options?: RequestOptions<unknown>): number {
    return sendRequest(this.core, this, to, type, body, options);
  }

  forget(request: number): void {
    forgetRequest(this.core, this, request);
  }

  reply<M extends Message>(message: Message, type: M['type'], body: M['body']): void {
    sendReply(this.core, this, message, type, body);
  }

  forward(message: Message, to: string): void {
    forwardRequest(this.core, this, message, to);
  }

  openStream<M extends Message>(to: string, type: M['type'], body: M['body'], note?: unknown): number {
    return openStream(this.core, this, to, type, body, note);
  }

  closeStream(stream: number): void {
    closeStream(this.core, this, stream);
  }

  sendToStream<M extends Message>(opening: StreamKey, type: M['type'], body: M['body']): void {
    pushStream(this.core, this, opening, type, body);
  }

  endStream(opening: StreamKey, reason?: string): void {
    endStream(this.core, this, opening, reason ?? 'closed');
  }

  publish<M extends Message>(subject: string, type: M['type'], body: M['body']): void {
    publishMessage(this.core, this, subject, type, body);
  }

  subscribe(pattern: string, options?: { queue?: boolean }): void {
    this.core.subscriptions.subscribe(this, pattern, options?.queue === true);
  }

  unsubscribe(pattern: string): void {
    this.core.subscriptions.unsubscribe(this, pattern);
  }

  raise<E extends { type: string }>(event: E): void {
    if (this.raised === undefined) this.raised = [event];
    else this.raised.push(event);
  }

  /** Spawns a child on its machine: attached, in its process, or detached, in a process of its own. */
  spawn(address: string, kind: string, input: unknown, options?: SpawnOptions): void {
    const isDetached = options?.detached === true;
    const { machine } = this.slot;
    const spec = { kind, input, machine, parent: this.address, isDetached, isRoot: false };
    spawnActor(this.core, this.core.slotOf(address), spec, isDetached ? undefined : this);
  }

  stop(address: string): void {
    stopChild(this.core, this, address);
  }

  isAlive(address: string): boolean {
    const slot = this.core.slots.get(address);
    return slot?.instance !== undefined && (slot.parent === this.address || slot === this.slot);
  }

  get disk(): Disk<unknown> {
    return diskOf(this.core, this.slot);
  }

  get processor(): Processor<unknown> {
    return new ActorProcessor(processorOf(this.core, this.slot.machine), this);
  }

  log(level: LogLevel, message: string, fields?: Record<string, unknown>): void {
    this.core.recorder?.logged?.(this.address, level, message, fields, this.core.nowMs);
  }

  report(evidence: Evidence): void {
    this.core.recorder?.reported?.(this.address, evidence, this.core.nowMs);
  }
}

/** One actor's access to the processor of its machine. */
class ActorProcessor implements Processor<unknown> {
  private readonly shared: MachineProcessor;
  private readonly instance: ActorInstance;

  constructor(shared: MachineProcessor, instance: ActorInstance) {
    this.shared = shared;
    this.instance = instance;
  }

  setGroup(name: string, group: ProcessorGroup): void {
    this.shared.setGroup(name, group);
  }

  removeGroup(name: string): void {
    this.shared.removeGroup(name);
  }

  setLoad(group: string, cores: number): void {
    this.shared.setLoad(group, cores);
  }

  begin(work: ProcessorWork<unknown>): number {
    return this.shared.begin(this.instance, work);
  }

  cancel(work: number): void {
    this.shared.cancel(this.instance, work);
  }

  isWorkingOn(isMeant: (note: unknown) => boolean): boolean {
    // From the end: an overloaded server has thousands of jobs, and clients give up on those of the last seconds.
    return this.instance.jobs?.findLast(({ note }) => isMeant(note)) !== undefined;
  }

  cancelAll(isMeant: (note: unknown) => boolean): unknown[] {
    return this.shared.cancelAll(this.instance, isMeant);
  }

  measure(group: string, note?: unknown): void {
    this.shared.measure(this.instance, group, note);
  }
}

/** What is spawned at an address. */
interface SpawnSpec {
  kind: string;
  input: unknown;
  machine: Machine | undefined;
  parent: string;
  isDetached: boolean;
  isRoot: boolean;
}

/** Spawns a process from outside the run. */
export function spawnProcess(
  core: EngineCore,
  address: string,
  kind: string,
  input: unknown,
  machine: Machine | undefined,
): ActorInstance {
  const spec = { kind, input, machine, parent: '', isDetached: true, isRoot: true };
  return spawnActor(core, core.slotOf(address), spec, undefined);
}

/** Spawns an actor in a slot; it starts when the current step has ended. */
export function spawnActor(
  core: EngineCore,
  slot: ActorSlot,
  spec: SpawnSpec,
  parentInstance: ActorInstance | undefined,
): ActorInstance {
  const { kind, input, machine } = spec;
  if (slot.instance !== undefined) throw new Error(`an actor lives at ${slot.address} already (a ${slot.kind})`);
  if (machine !== undefined && !machine.isUp) throw new Error(`${slot.address} cannot start: ${machine.name} is off`);
  const chart = chartFor(core, kind);
  if (slot.isRemote && machine !== undefined) {
    core.settings.transport?.addMachine?.(machine.name);
    slot.isRemote = false;
  }
  if (core.settings.isFreezing) deepFreeze(input);
  const state = chart.definition.initialState(input);
  slot.kind = kind;
  slot.input = input;
  slot.moveTo(machine);
  slot.parent = spec.parent;
  slot.isDetached = spec.isDetached;
  slot.isRoot = spec.isRoot;
  slot.incarnation++;
  if (spec.isRoot) core.recordNodeMachine(slot);
  if (spec.parent !== '' && spec.isDetached) {
    const parent = core.slotOf(spec.parent);
    parent.detachedChildren ??= new Set();
    parent.detachedChildren.add(slot);
  }
  const instance = new ActorSelf(core, slot, chart, state, parentInstance);
  slot.instance = instance;
  core.placementCount++;
  if (parentInstance !== undefined) {
    parentInstance.children ??= new Set();
    parentInstance.children.add(instance);
  }
  const { causeFrom, causeSeq } = core;
  core.enqueueLocal({ instance, input, causeFrom, causeSeq }, slot);
  recordSpawn(core, slot);
  core.fastForward?.handleLife(instance, spec.isRoot);
  return instance;
}

function recordSpawn({ recorder, nowMs }: EngineCore, slot: ActorSlot): void {
  const { address, kind, incarnation, machine, parent, isDetached, input } = slot;
  recorder?.spawned?.(
    { address, kind, incarnation, machine: machine?.name ?? '', parent, isDetached, input, clocks: machine?.clocks },
    nowMs,
    slot.instance?.definition,
  );
}

/** Returns the chart of a kind. @throws Error when no such kind is defined */
function chartFor({ charts, settings }: EngineCore, kind: string): Chart {
  const existing = charts.get(kind);
  if (existing !== undefined) return existing;
  const definition = settings.definitions.find((one) => one.kind === kind);
  if (definition !== undefined) {
    const chart = settings.charts(definition);
    charts.set(kind, chart);
    return chart;
  }
  if (settings.externalActorChart !== undefined) return settings.externalActorChart();
  const kinds = settings.definitions.map((one) => one.kind).join(', ');
  throw new Error(`no actor of kind "${kind}" is defined; there are: ${kinds}`);
}
