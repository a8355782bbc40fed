/**
 * An isolated actor: with the inputs it had in a run, at the same times and in the same order, it does the same as
 * there.
 *
 * No other actor exists and no time passes: the caller passes it each message, each timer and each end of a sync.
 */

import type { StateValue } from 'xstate';
import type {
  ActorDefinition,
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
import type { Message } from '../../protocol/message.ts';
import type { RecordedMessage } from '../../protocol/trace/records.ts';
import { streamCancel, streamEnd } from '../bus/stream-control.ts';
import type { ActorOutput } from '../core/actor-output.ts';
import {
  CONTROL,
  type Envelope,
  type EnvelopeRole,
  PUBLISHED,
  REPLY,
  REQUEST,
  SEND,
  STREAM_MESSAGE,
  STREAM_OPEN,
} from '../core/envelope.ts';
import type { IsolatedActorDisk } from '../core/isolated-actor-disk.ts';
import { type ClockState, Machine } from '../core/machines.ts';
import type { SavedActor } from '../core/saved-actor.ts';
import { actorSalt } from '../event-loop/actor-self.ts';
import { raisedMax } from '../event-loop/actor-step.ts';
import { highHash, lowHash } from '../hash/hash.ts';
import { type Random, restoreRandom, type Seed, splitRandom } from '../hash/random.ts';
import { type Chart, type ChartInstance, chartMatches } from '../statechart/chart.ts';
import { IsolatedFamily } from './isolated-family.ts';
import { IsolatedProcessor } from './isolated-processor.ts';
import { OpenExchanges } from './open-exchanges.ts';
import { envelopeOf } from './recorded-envelope.ts';

/** The options of an isolated actor. */
export interface IsolatedActorOptions {
  readonly address: string;
  readonly parent: string;
  readonly incarnation: number;
  readonly input: unknown;
  readonly seed: Seed;
  /** ms since the Unix epoch at which its run began. */
  readonly epochMs: number;
  /** Empty when it has no machine; then it has no clocks either. */
  readonly machine: string;
  readonly clocks: ClockState | undefined;
  /** How many requests and streams earlier incarnations at its address have numbered. */
  readonly numbers: number;
  readonly disk: IsolatedActorDisk;
  /** Returns whether another actor lives, where that is known. */
  readonly isLiving?: ((address: string) => boolean) | undefined;
}

type IsolatedTimer = Omit<SavedActor['timers'][number], 'name'>;

/** An actor that runs without an engine, one input at a time. */
export class IsolatedActor implements ChartInstance, Self<unknown, unknown> {
  readonly address: string;
  readonly parent: string;
  /** The name of its machine. */
  readonly machine: string;
  readonly incarnation: number;
  readonly chart: Chart;
  readonly state: unknown;
  readonly disk: Disk<unknown>;
  readonly processor = new IsolatedProcessor();
  readonly family: IsolatedFamily;
  chartState: unknown = undefined;
  context: unknown = undefined;
  done = false;
  /** ms since the Unix epoch on the engine's clock; set by the caller. */
  nowMs: number;
  /** Its outputs since the list was last emptied. */
  outputs: ActorOutput[] = [];
  /** How many requests and streams it has numbered. */
  numbers: number;

  readonly #options: IsolatedActorOptions;
  readonly #machine: Machine | undefined;
  #raised: AnyEvent[] = [];
  #isStopped = false;
  readonly #resources: Resource[] = [];
  #random: Random | undefined;
  readonly #timers = new Map<string, IsolatedTimer>();
  readonly #exchanges: OpenExchanges;
  readonly #children = new Set<string>();

  /** `nowMs` is the time at which it is spawned. Its first step is `start`. */
  constructor(chart: Chart, options: IsolatedActorOptions, nowMs: number, state?: SavedActor) {
    const { address, parent, incarnation, input, numbers, disk, machine, clocks } = options;
    this.#options = options;
    this.address = address;
    this.parent = parent;
    this.machine = machine;
    this.incarnation = incarnation;
    this.chart = chart;
    this.nowMs = nowMs;
    this.numbers = numbers;
    this.disk = disk;
    this.family = new IsolatedFamily(this, options.isLiving);
    this.#exchanges = new OpenExchanges(disk, this.processor);
    disk.onWrite = (output) => this.outputs.push(output);
    if (clocks !== undefined) {
      this.#machine = new Machine(machine, nowMs);
      this.#machine.clocks = clocks;
    }
    this.state = state === undefined ? chart.definition.initialState(input) : (state.memory as object);
    if (state === undefined) disk.setSyncs({ asked: 0, notes: [] });
    else this.#restore(state);
  }

  get self(): Self<unknown, unknown> {
    return this;
  }

  get definition(): ActorDefinition {
    return this.chart.definition;
  }

  /** Its timers by name. Their times are ms since the Unix epoch on the engine's clock. */
  get timers(): ReadonlyMap<string, IsolatedTimer> {
    return this.#timers;
  }

  /** Sets the clocks of its machine, as a fault or a skip did in the run. */
  setClocks({ skippedMs = 0, ...clocks }: ClockState): void {
    for (const [name, { event, dueMs }] of this.#timers) this.#timers.set(name, { event, dueMs: dueMs + skippedMs });
    if (this.#machine !== undefined) this.#machine.clocks = clocks;
  }

  /** Removes a child that has ended. */
  removeChild(address: string): void {
    this.#children.delete(address);
  }

  // Inputs.

  /** Runs its first step. */
  start(): void {
    const { input } = this.#options;
    this.#step('xstate.init', () => {
      this.chart.start(this, input);
      return true;
    });
  }

  /**
   * Handles a message as in the engine. Returns false when the engine would drop it because the actor does not wait for
   * it.
   */
  receive(message: RecordedMessage): boolean {
    if (message.role === CONTROL) {
      if (message.type === streamCancel) this.#exchanges.endServing(message);
      return true;
    }
    const event = envelopeOf(message);
    if (!this.#exchanges.update(event)) return false;
    const isAnswered = this.#step(event.type, () => this.chart.step(this, event));
    if (!isAnswered && event.role === STREAM_OPEN) this.endStream(event, 'refused');
    return true;
  }

  /** Fires a timer. Returns false when there is none with that name. */
  fire(name: string): boolean {
    const timer = this.#timers.get(name);
    if (timer === undefined) return false;
    this.#timers.delete(name);
    this.#step(timer.event.type, () => this.chart.step(this, timer.event));
    return true;
  }

  #step(event: string, runStep: () => boolean): boolean {
    let isAnswered = true;
    try {
      isAnswered = runStep();
      for (let i = 0; i < this.#raised.length; i++) {
        const raised = this.#raised[i];
        if (i === raisedMax) throw new Error(`it raises events without end; the last is "${raised.type}"`);
        this.#recordStep(raised.type, this.chart.step(this, raised));
      }
    } catch (error) {
      this.#fail(error);
      return true;
    } finally {
      this.#raised = [];
    }
    this.#recordStep(event, isAnswered);
    this.family.endStep();
    if (this.#isStopped) this.#end('stopped');
    else if (this.done) this.#end('done');
    return isAnswered;
  }

  #recordStep(event: string, isAnswered: boolean): void {
    this.outputs.push({ what: 'actor.stepped', event, isAnswered, state: this.chart.value(this) });
  }

  #fail(error: unknown): void {
    this.#end('crashed', error instanceof Error ? error.message : String(error));
  }

  #end(reason: 'stopped' | 'done' | 'crashed', error?: string): void {
    this.done = true;
    this.release();
    this.outputs.push({ what: 'actor.ended', address: this.address, reason, error });
  }

  // `ChartInstance`: what the statechart uses.

  schedule(name: string, delayMs: number, event: AnyEvent): void {
    if (!(delayMs >= 0)) throw new RangeError(`the timer "${name}" cannot wait ${delayMs} ms`);
    const engineMs = this.#machine === undefined ? delayMs : this.#machine.engineMs(delayMs);
    // As in the engine: in whole µs, never shorter.
    const dueMs = this.nowMs + Math.ceil(engineMs * 1000) / 1000;
    if (dueMs === Number.POSITIVE_INFINITY) this.#timers.delete(name);
    else this.#timers.set(name, { event, dueMs });
  }

  cancel(name: string): void {
    this.#timers.delete(name);
  }

  // `Self`: what the behaviour uses.

  matches(state: StateValue): boolean {
    return chartMatches(this.chart, this, state);
  }

  now(): number {
    return this.#machine === undefined ? this.nowMs : this.#machine.clock(this.nowMs);
  }

  monotonic(): number {
    return this.#machine === undefined ? this.nowMs - this.#options.epochMs : this.#machine.monotonic(this.nowMs);
  }

  get boot(): number {
    return this.#machine?.boots ?? 1;
  }

  random(): number {
    const { seed, address, incarnation } = this.#options;
    this.#random ??= splitRandom(seed, lowHash(address), highHash(address), actorSalt + incarnation);
    return this.#random.next();
  }

  send<M extends Message>(to: string, type: M['type'], body: M['body']): void {
    this.#recordSent(SEND, to, type, body);
  }

  request<M extends Message>(to: string, type: M['type'], body: M['body'], options?: RequestOptions<unknown>): number {
    const number = ++this.numbers;
    this.#exchanges.addRequest(number, options?.note);
    this.#recordSent(REQUEST, to, type, body, number);
    return number;
  }

  /** Does nothing: no reply will come, but the notification that the request has expired may be on its way. */
  forget(): void {}

  reply<M extends Message>(message: Message, type: M['type'], body: M['body']): void {
    const role = (message as Partial<Envelope>).role ?? (message.request > 0 ? REQUEST : SEND);
    if (role === REQUEST) this.#recordSent(REPLY, message.from, type, body, message.request);
    else this.#recordSent(SEND, message.from, type, body);
  }

  /** A forwarded message keeps its sender, so it is no output of this actor. */
  forward(message: Message): void {
    this.#exchanges.endServing(message);
  }

  openStream<M extends Message>(to: string, type: M['type'], body: M['body'], note?: unknown): number {
    const stream = ++this.numbers;
    this.#exchanges.addClientStream(stream, note);
    this.#recordSent(STREAM_OPEN, to, type, body, 0, stream);
    return stream;
  }

  /** Does nothing: no message will come, but the notification that the stream has broken may be on its way. */
  closeStream(): void {}

  sendToStream<M extends Message>(opening: StreamKey, type: M['type'], body: M['body']): void {
    if (this.#exchanges.isServing(opening))
      this.#recordSent(STREAM_MESSAGE, opening.from, type, body, 0, opening.stream);
  }

  endStream(opening: StreamKey, reason = 'closed'): void {
    if (this.#exchanges.endServing(opening))
      this.#recordSent(CONTROL, opening.from, streamEnd, reason, 0, opening.stream);
  }

  publish<M extends Message>(subject: string, type: M['type'], body: M['body']): void {
    this.#recordSent(PUBLISHED, subject, type, body);
  }

  subscribe(): void {}

  unsubscribe(): void {}

  raise<E extends { type: string }>(event: E): void {
    this.#raised.push(event);
  }

  spawn(address: string, kind: string, input: unknown, options?: SpawnOptions): void {
    if (this.#children.has(address)) throw new Error(`an actor lives at ${address} already (a ${kind})`);
    this.#children.add(address);
    this.outputs.push({ what: 'actor.spawned', address, kind, isDetached: options?.detached === true, input });
  }

  stop(address: string): void {
    // The current step still runs to its end.
    if (address === this.address) this.#isStopped = true;
    else if (this.#children.delete(address))
      this.outputs.push({ what: 'actor.ended', address, reason: 'stopped', error: undefined });
  }

  own(resource: Resource): void {
    this.#resources.push(resource);
  }

  /** It has no fingerprint. */
  addToFingerprint(): void {}

  /** Releases what it owns outside the run. */
  release(): void {
    for (const resource of this.#resources) resource.release();
  }

  isAlive(address: string): boolean {
    return address === this.address || this.#children.has(address);
  }

  log(level: LogLevel, message: string, fields?: Record<string, unknown>): void {
    this.outputs.push({ what: 'line.logged', level, message, fields });
  }

  report(evidence: Evidence): void {
    this.outputs.push({ what: 'evidence.reported', evidence });
  }

  #recordSent(role: EnvelopeRole, to: string, type: string, body: unknown, request = 0, stream = 0): void {
    this.outputs.push({ what: 'message.sent', role, type, to, body, request, stream });
  }

  // Saving and restoring.

  /** Returns its complete state. The objects are its own: copy them to keep them. */
  save(): SavedActor {
    const { kind } = this.definition;
    const { incarnation, parent, context, state, numbers } = this;
    return {
      kind,
      incarnation,
      parent,
      machine: this.machine,
      clocks: this.#machine?.clocks,
      input: this.#options.input,
      state: this.chart.value(this),
      context,
      ...(this.chart.save && { chart: this.chart.save(this) }),
      memory: state,
      timers: [...this.#timers].map(([name, { event, dueMs }]) => ({ name, event, dueMs })),
      ...this.#exchanges.save(),
      children: [...this.#children],
      random: this.#random?.state(),
      numbers,
      disk: this.#options.disk.contents(),
      syncs: this.#options.disk.syncs,
      jobs: this.processor.jobs,
    };
  }

  #restore(saved: SavedActor): void {
    this.context = saved.context;
    this.chart.restore(this, saved.state, saved.chart);
    this.#random = saved.random && restoreRandom(saved.random);
    this.numbers = saved.numbers;
    this.#options.disk.replaceFiles(saved.disk);
    this.#options.disk.setSyncs(saved.syncs);
    if (saved.jobs !== undefined) this.processor.setJobs(saved.jobs);
    for (const { name, event, dueMs } of saved.timers) this.#timers.set(name, { event, dueMs });
    this.#exchanges.restore(saved);
    for (const address of saved.children) this.#children.add(address);
  }
}
