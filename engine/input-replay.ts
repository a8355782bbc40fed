/**
 * The replay of recorded inputs: it repeats every input from outside at its exact place in the run, and adds no others.
 */

import { LivelockError, RunFailure } from './core/actor-failure.ts';
import type { EngineCore } from './core/engine-core.ts';
import type {
  EngineCommand,
  EngineInput,
  ExternalActorCall,
  HandlerPosition,
  RecordedInput,
} from './core/engine-input.ts';
import type { MessageFault, MessageVerdict } from './core/faults.ts';
import type { EventLoop } from './event-loop/event-loop.ts';
import type { ExternalActor, ExternalActorHandler } from './external-actor.ts';

/** The engine's method for each recorded command. The recorded names never change, so that old traces can be replayed. */
const commandMethods = {
  place: 'placeMachine',
  setDisk: 'setDisk',
  damage: 'damage',
  spawn: 'spawn',
  stop: 'stop',
  puppet: 'addExternalActor',
  arrive: 'receiveFromHosts',
  refuse: 'bounceRequest',
  reset: 'resetConnections',
  inject: 'inject',
  crash: 'crash',
  pause: 'pause',
  resume: 'resume',
  restart: 'restart',
  powerOff: 'powerOff',
  powerOn: 'powerOn',
  remove: 'removeMachine',
  cut: 'cut',
  heal: 'heal',
  fault: 'addMessageFault',
  loseNext: 'dropNextMessage',
  resetStreams: 'resetStreams',
  lift: 'healFault',
  turns: 'grantTurns',
  healAll: 'healAll',
  setClock: 'setClock',
  setCertificate: 'setCertificate',
  tellFault: 'reportFault',
  failSync: 'failSync',
  stallDisk: 'stallDisk',
  skip: 'skipTime',
} as const satisfies Record<Exclude<EngineCommand['do'], 'intercept' | 'verdict' | 'unrepeatable'>, string>;

/** The external actor's method for each recorded call. */
const callMethods = {
  send: 'send',
  ask: 'request',
  answer: 'reply',
  open: 'open',
  close: 'close',
  push: 'push',
  end: 'end',
  publish: 'publish',
  group: 'setMember',
} as const satisfies Record<ExternalActorCall['say'], keyof ExternalActor>;

/** The state of a run at one place, to compare another run with. */
export interface RunCheckpoint {
  readonly atUs: number;
  /** How many events the run had processed by then. */
  readonly events: number;
  readonly fingerprint: string;
}

/** The engine that repeats a run: it has the method of each recorded command. */
interface ReplayingEngine
  extends Record<(typeof commandMethods)[keyof typeof commandMethods], (...args: never[]) => unknown> {
  readonly faultCount: number;
  now(): number;
  fingerprint(): string;
  checkpoint(): RunCheckpoint;
  healFault(number: number): number;
  intercept(fault: MessageFault): unknown;
  findExternalActor(address: string): ExternalActor | undefined;
  addExternalActor(address: string, handler: ExternalActorHandler, options: { machine?: string }): ExternalActor;
}

/** The error for a run that should repeat another one and differs from it. */
export class ReplayDivergedError extends Error {
  override readonly name = 'RunParted';
  /** ms since the Unix epoch of the last checkpoint at which both runs were the same. */
  readonly sameUntilMs: number;

  constructor(message: string, sameUntilMs: number) {
    super(message);
    this.sameUntilMs = sameUntilMs;
  }
}

/** Replays inputs and checkpoints in order, on an engine that was set up like the recorded one. */
export class InputReplay {
  private readonly engine: ReplayingEngine;
  private readonly core: EngineCore;
  private readonly loop: EventLoop;
  private entries: Iterator<RecordedInput | RunCheckpoint>;
  private next: RecordedInput | RunCheckpoint | undefined;
  private sameUntilMs: number;
  /** Whether the run was modified and may differ from here on. */
  private isModified = false;
  /** The numbers that the recorded cuts and faults have in this run. */
  private readonly faults: number[] = [];
  /** How many inputs were replayed, and how many checkpoints matched. */
  inputCount = 0;
  checkpointCount = 0;
  /** Called with each checkpoint that matched, at its place. */
  onCheckpoint: ((mark: RunCheckpoint) => void) | undefined;

  constructor(
    engine: ReplayingEngine,
    core: EngineCore,
    loop: EventLoop,
    entries: Iterable<RecordedInput | RunCheckpoint>,
  ) {
    this.engine = engine;
    this.core = core;
    this.loop = loop;
    this.entries = entries[Symbol.iterator]();
    this.sameUntilMs = engine.now();
    this.#readNext();
  }

  /** Adds what was recorded since. Everything before it has to be replayed by now. */
  continueWith(entries: Iterable<RecordedInput | RunCheckpoint>): this {
    this.entries = entries[Symbol.iterator]();
    this.#readNext();
    return this;
  }

  /** Replays everything. @throws ReplayDivergedError when the run differs from the recorded one */
  play(): this {
    while (this.advance());
    return this;
  }

  /** Replays everything before a time (µs since the run's beginning). @throws ReplayDivergedError as `play` does */
  playTo(untilUs: number): this {
    const core = this.core;
    const loop = this.loop;
    const { queue } = core;
    while (Math.min(queue.nextTime(), this.next?.atUs ?? Number.POSITIVE_INFINITY) < untilUs) {
      if (!this.advance()) loop.next();
    }
    if (untilUs > this.core.nowUs) this.core.setNow(untilUs);
    return this;
  }

  /**
   * Continues a modified run up to a time (µs since the run's beginning): recorded inputs are repeated at their times,
   * even though the run may differ by then.
   */
  playModified(untilUs: number): this {
    const core = this.core;
    const loop = this.loop;
    const { queue } = core;
    this.isModified = true;
    while (this.next !== undefined && this.next.atUs <= untilUs) {
      const entry = this.next;
      if (queue.nextTime() <= entry.atUs) {
        loop.next();
        continue;
      }
      if (entry.atUs > this.core.nowUs) this.core.setNow(entry.atUs);
      this.#readNext();
      if ('deed' in entry) this.#perform(entry.deed);
      else this.onCheckpoint?.(this.engine.checkpoint());
    }
    loop.runTo(untilUs);
    return this;
  }

  /**
   * Processes one event, or replays one input at its place. Returns false when none is left.
   *
   * @throws ReplayDivergedError as `play` does
   */
  advance(): boolean {
    const entry = this.next;
    if (entry === undefined) return false;
    const core = this.core;
    const loop = this.loop;
    const { queue } = core;
    if ('deed' in entry && entry.during !== undefined) {
      // The handler of an external actor or the function of a fault makes this input, during one of the events until then.
      if (core.eventCount >= entry.events || !loop.next()) throw this.#divergedError(entry);
    } else if (core.eventCount < entry.events && queue.nextTime() <= entry.atUs) loop.next();
    else this.#applyEntry(entry);
    return true;
  }

  #readNext(): void {
    const { done, value } = this.entries.next();
    this.next = done === true ? undefined : value;
  }

  /** Replays an entry that belongs between two events, if the run has arrived at its place. */
  #applyEntry(entry: RecordedInput | RunCheckpoint): void {
    const core = this.core;
    const isAtPlace = core.eventCount === entry.events && core.nowUs <= entry.atUs;
    if (!isAtPlace || core.queue.nextTime() < entry.atUs) throw this.#divergedError(entry);
    if (entry.atUs > core.nowUs) core.setNow(entry.atUs);
    this.#readNext();
    if ('deed' in entry) this.#perform(entry.deed);
    else this.#compare(entry);
  }

  /**
   * Handles a message of an external actor that other code drove in the recorded run: replays what was recorded for
   * this message.
   */
  #replayHandler(externalActor: ExternalActor): void {
    this.#replayAt({ address: externalActor.address, count: externalActor.receivedCount });
  }

  /** Replays the inputs that were made at a position. Returns the verdict, if it is that of a fault's function. */
  #replayAt(position: HandlerPosition): MessageVerdict {
    while (this.#isMadeDuring(position)) {
      const { deed } = this.next as RecordedInput;
      this.#readNext();
      this.#perform(deed);
      if ('do' in deed && deed.do === 'verdict') return deed.args[0];
    }
    return 'pass';
  }

  #isMadeDuring({ address, count, fault, receiver }: HandlerPosition): boolean {
    if (this.next === undefined || !('deed' in this.next)) return false;
    const { during, atUs } = this.next;
    // In a modified run the n-th message may be a different one: it counts as the same only at exactly the same time.
    if (this.isModified && atUs !== this.core.nowUs) return false;
    return (
      during?.address === address && during.count === count && during.fault === fault && during.receiver === receiver
    );
  }

  #perform(input: EngineInput): void {
    this.inputCount++;
    try {
      if ('say' in input) this.#callExternalActor(input);
      else this.#callEngine(input);
    } catch (error) {
      // An input that was refused in the recorded run is refused again. A run that stops now did not stop then.
      if (error instanceof RunFailure || error instanceof LivelockError || error instanceof ReplayDivergedError)
        throw error;
    }
  }

  #callEngine({ do: verb, args }: EngineCommand): void {
    if (verb === 'verdict') return;
    if (verb === 'cut' || verb === 'fault' || verb === 'intercept') this.faults.push(this.engine.faultCount);
    if (verb === 'unrepeatable') throw new ReplayDivergedError(`${args[0]}: this cannot be recorded`, this.sameUntilMs);
    if (verb === 'puppet') {
      const [address, machine] = args;
      const options = machine === undefined ? {} : { machine };
      this.engine.addExternalActor(
        address,
        (_message, externalActor) => this.#replayHandler(externalActor),
        options,
      ).keepsReceived = false;
    } else if (verb === 'intercept')
      this.engine.intercept(({ from, seq }, { receiver }) =>
        this.#replayAt({ address: from, count: seq, fault: args[0], receiver }),
      );
    else if (verb === 'lift') this.engine.healFault(this.faults[args[0]] ?? args[0]);
    else (this.engine[commandMethods[verb]] as (...given: readonly unknown[]) => unknown)(...args);
  }

  #callExternalActor({ by, say, args }: ExternalActorCall): void {
    const externalActor = this.engine.findExternalActor(by);
    const call = externalActor?.[callMethods[say]] as ((...given: readonly unknown[]) => unknown) | undefined;
    call?.apply(externalActor, [...args]);
  }

  #compare(checkpoint: RunCheckpoint): void {
    if (this.engine.fingerprint() !== checkpoint.fingerprint) throw this.#divergedError(checkpoint);
    this.checkpointCount++;
    this.onCheckpoint?.(checkpoint);
    this.sameUntilMs = this.engine.now();
  }

  #divergedError(entry: RecordedInput | RunCheckpoint): ReplayDivergedError {
    const core = this.core;
    const entryName = 'deed' in entry ? describeInput(entry.deed) : `fingerprint ${entry.fingerprint}`;
    const recorded = `${entryName} after ${entry.events} events at ${formatTime(core.toMs(entry.atUs))}`;
    const found = `${core.eventCount} events by ${formatTime(core.nowMs)}, fingerprint ${this.engine.fingerprint()}`;
    return new ReplayDivergedError(
      `the run diverges from the recording after ${formatTime(this.sameUntilMs)}: expected ${recorded}; got ${found}`,
      this.sameUntilMs,
    );
  }
}

function describeInput(input: EngineInput): string {
  return 'say' in input ? `"${input.say}" by ${input.by}` : `"${input.do}"`;
}

function formatTime(ms: number): string {
  return new Date(ms).toISOString();
}
