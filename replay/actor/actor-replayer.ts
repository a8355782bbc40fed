/**
 * Replays one address of a recorded run by itself, through all its incarnations, and compares the result with the
 * record.
 */

import type { ActorOutput } from '../../engine/core/actor-output.ts';
import { REQUEST, STREAM_OPEN } from '../../engine/core/envelope.ts';
import { type DiskFiles, IsolatedActorDisk } from '../../engine/core/isolated-actor-disk.ts';
import type { ClockState } from '../../engine/core/machines.ts';
import type { SavedActor } from '../../engine/core/saved-actor.ts';
import type { Seed } from '../../engine/hash/random.ts';
import { IsolatedActor } from '../../engine/isolated-actor/isolated-actor.ts';
import type { Chart } from '../../engine/statechart/chart.ts';
import { delayOf } from '../../protocol/fast-forward.ts';
import { isTraceNote } from '../../protocol/trace/decision-notes.ts';
import type {
  ActorEnded,
  ActorSaved,
  ActorSpawned,
  DiskFound,
  LineLogged,
  MessageDelivered,
  RecordedMessage,
  TimerFired,
} from '../../protocol/trace/records.ts';
import { restoreActor } from './migrations/saved-actor.ts';
import { alignOutputs, isSame, type OutputPair, type OutputRecord } from './outputs.ts';
import type { PauseEnds } from './pause-ends.ts';

/** A record of something that an actor handled. */
export type InputRecord = ActorSpawned | ActorSaved | MessageDelivered | TimerFired;

/** Something that an actor did differently in the replay. */
export interface OutputDifference extends OutputPair {
  readonly address: string;
  /** The record that it was handling. */
  readonly during: InputRecord;
  /** What is wrong, where neither output shows it. */
  readonly why?: string;
}

/** The properties of a run that all its replayers share. */
export interface ReplayContext {
  /** The host that recorded the run; empty where there was only one. */
  readonly host: string;
  readonly seed: Seed;
  readonly epochMs: number;
  /** Whether the record also has the states and disk writes of actors. */
  readonly isFull: boolean;
  /** Whether the run could leave out timers that only repeat. */
  readonly isFastForward?: boolean | undefined;
  readonly numbersFrom?: number | undefined;
}

/** The code that recorded actors are replayed with. */
export interface ActorCode {
  chartOf(kind: string): Chart;
  /** Adds the defaults of new flags to a recorded input or state. */
  withFlags<T>(kind: string, holder: T): T;
  /** Returns whether an actor lives at the present record; undefined if not all records are read. */
  readonly isLiving?: ((address: string) => boolean) | undefined;
}

/** Returns whether an actor can continue from a saved state. That of a container lacks the memory of a Go program. */
export function isResumable({ state }: Pick<ActorSaved, 'state'>): boolean {
  const { programs = {} } = ((state as SavedActor).memory ?? {}) as { programs?: object };
  return Object.values(programs).every((program) => program?.memory?.notSaved === undefined);
}

/** Replays one address. */
export class ActorReplayer {
  readonly address: string;
  /** The kind of the actor that lives there, or was the last. */
  kind = '';
  readonly disk = new IsolatedActorDisk();
  /** The replayed actor; undefined while none is alive there, or its state is unknown. */
  actor: IsolatedActor | undefined;
  /** Whether the content of its disk is known. A first incarnation has an empty disk by default. */
  #isDiskKnown = false;
  /** How many inputs it has handled. */
  inputs = 0;
  /** How many outputs were the same as in the record. */
  equalOutputs = 0;
  /** The run of its present host. The actor may move to another host, or start again with its host. */
  run: ReplayContext;
  readonly #onDifference: (difference: OutputDifference) => void;
  #numbers: number;
  #currentInput: InputRecord | undefined;
  #recorded: OutputRecord[] = [];
  /**
   * The highest number of its own requests and streams in the record. Its host has repeated whatever comes again below
   * that.
   */
  #highestOwnNumber = 0;
  /** Its requests and streams that have another number now, by the number in the record. */
  readonly #renumbered = new Map<number, number>();

  /** Creates a replayer. The actor numbers its requests and streams from `numbers` on. */
  constructor(
    address: string,
    run: ReplayContext,
    numbers: number,
    onDifference: (difference: OutputDifference) => void,
  ) {
    this.address = address;
    this.run = run;
    this.#numbers = numbers;
    this.#onDifference = onDifference;
  }

  /** Returns whether its requests and streams have other numbers than in the record. */
  get isRenumbered(): boolean {
    return this.#renumbered.size > 0;
  }

  /** Sets the content that its disk had at the beginning. */
  setDisk(files: DiskFiles): void {
    this.disk.replaceFiles(files);
    this.#isDiskKnown = true;
  }

  /** Starts an incarnation as the record says, but not where the content of its disk is unknown. */
  spawn(record: ActorSpawned, { chartOf, withFlags, isLiving }: ActorCode): void {
    this.compareOutputs();
    this.kind = record.kind;
    const { address, kind, parent, incarnation, input, machine, atMs } = record;
    if (!this.#isDiskKnown) {
      if (incarnation > 1) return;
      this.setDisk({});
    }
    const { seed, epochMs, numbersFrom = this.#numbers } = this.run;
    if (incarnation === 1) this.#numbers = numbersFrom;
    const clocks = record.clocks as unknown as ClockState | undefined;
    const environment = { seed, epochMs, machine, clocks, disk: this.disk, isLiving };
    // On another host, the numbers of an incarnation may start lower than those of the one before.
    this.#renumbered.clear();
    this.#highestOwnNumber = 0;
    this.#create(record, () => {
      const options = { address, parent, incarnation, input: withFlags(kind, input), numbers: this.#numbers };
      return new IsolatedActor(chartOf(kind), { ...options, ...environment }, atMs);
    });
    this.#handle(record, (solo) => solo.start());
  }

  /** Continues from the saved state at this place in the record. */
  resume(record: ActorSaved, { chartOf, withFlags, isLiving }: ActorCode): void {
    const saved = structuredClone(record.state as SavedActor);
    const { address, disk } = this;
    const { kind, numbers } = saved;
    this.kind = kind;
    const { seed, epochMs } = this.run;
    const place = { address, seed, epochMs, disk, atMs: record.atMs, withFlags, isLiving };
    let removed: readonly string[] = [];
    this.#create(record, () => {
      const restored = restoreActor(chartOf(kind), saved, place);
      removed = restored.removed;
      return restored.actor;
    });
    this.#isDiskKnown = true;
    this.#renumbered.clear();
    this.#highestOwnNumber = numbers;
    if (removed.length > 0) this.#reportMismatch(record, `this version has no state "${removed[0]}"`);
  }

  /** Creates the actor. If this version cannot use what another one recorded, that is a difference like any other. */
  #create(record: InputRecord, create: () => IsolatedActor): void {
    this.actor = undefined;
    try {
      this.actor = create();
    } catch (error) {
      this.#reportMismatch(record, `this version cannot start it from the record: ${(error as Error).message}`);
    }
  }

  deliver(record: MessageDelivered): void {
    this.compareOutputs();
    this.#handle(record, (solo) => {
      if (!solo.receive(this.#renumber(record.message)))
        this.#reportMismatch(record, 'it is no longer waiting for this');
    });
  }

  /** Fires a timer. It may be late only at the end of a pause, or if fast-forwarding or a shared renewal has put it off. */
  fire(record: TimerFired, pauseEnds: Pick<PauseEnds, 'has'>): void {
    this.compareOutputs();
    this.#handle(record, (solo) => {
      const dueMs = solo.timers.get(record.timer)?.dueMs ?? record.atMs;
      // Times are whole µs; as ms since 1970 they are rounded.
      const laterUs = Math.round((dueMs - record.atMs) * 1000);
      if (laterUs > 0 || (laterUs < 0 && !pauseEnds.has(record) && !this.#mayBePutOff(solo, record.timer))) {
        const when = `${Math.abs(laterUs) / 1000} ms ${laterUs > 0 ? 'later' : 'earlier'}`;
        this.#reportMismatch(record, `the timer "${record.timer}" now fires ${when}`);
      }
      if (!solo.fire(record.timer)) this.#reportMismatch(record, `it has not set a timer "${record.timer}"`);
    });
  }

  #mayBePutOff({ chart }: IsolatedActor, timer: string): boolean {
    const { renews, stops = [], skips = {} } = chart.definition.fastForward ?? {};
    if (!this.run.isFastForward) return renews?.sharing !== undefined && renews.delay === delayOf(timer);
    return [renews?.delay, ...stops, ...Object.keys(skips)].includes(delayOf(timer));
  }

  /** Records what the actor did next in the record. */
  recordOutput(record: OutputRecord): void {
    if (this.actor === undefined || this.#currentInput === undefined || isNote(record)) return;
    if (record.what === 'message.sent') {
      const { role, request, stream } = record.message;
      if (role === REQUEST || role === STREAM_OPEN) {
        if (request + stream <= this.#highestOwnNumber) return;
        this.#highestOwnNumber = request + stream;
      }
    }
    this.#recorded.push(record);
  }

  /** Takes back a recorded line that its host has logged in its name, unless the actor has logged it itself. */
  withdrawLine(line: LineLogged): void {
    if (!this.hasLogged(line)) this.#recorded = this.#recorded.filter((record) => record !== line);
  }

  /** Returns whether the actor has logged a line itself, in its last step. */
  hasLogged(line: LineLogged): boolean {
    return this.actor?.outputs.some((output) => isSame(line, output)) ?? false;
  }

  /** Handles the end of a child. That is its own output only if it has stopped the child, and that had not ended before. */
  endChild(record: ActorEnded): void {
    const { actor } = this;
    const isItsEnd = (one: ActorOutput | OutputRecord) => one.what === 'actor.ended' && one.address === record.address;
    const stop = actor?.outputs.filter(isItsEnd)[this.#recorded.filter(isItsEnd).length];
    if (stop === undefined) actor?.removeChild(record.address);
    else if (record.reason === 'stopped') this.recordOutput(record);
    else actor?.outputs.splice(actor.outputs.indexOf(stop), 1);
  }

  /** Handles a fault that has changed its disk. */
  handleDiskChange({ files }: DiskFound): void {
    this.compareOutputs();
    this.setDisk(files);
  }

  /** Compares its outputs with the record, once all outputs of the last input are known. */
  compareOutputs(): void {
    const { actor } = this;
    if (actor === undefined) return;
    const recorded = this.#recorded;
    const outputs = actor.outputs.filter((one) => (this.run.isFull || isAlwaysRecorded(one)) && !isNote(one));
    actor.outputs = [];
    if (recorded.length === 0 && outputs.length === 0) return;
    this.#recorded = [];
    if (isAllSame(recorded, outputs) && this.#renumbered.size === 0) {
      this.equalOutputs += outputs.length;
      this.#recordNumbers(recorded, outputs);
    } else this.#compare(alignOutputs(recorded, outputs));
  }

  /** Forgets the actor's state, because its next inputs are unknown. */
  forgetState(): void {
    this.#recorded = [];
    // What the record still has of its last step is not compared.
    this.#currentInput = undefined;
    this.actor = undefined;
    this.#isDiskKnown = false;
  }

  /** Ends the incarnation, as the record says. */
  end(): void {
    this.compareOutputs();
    this.#numbers = this.actor?.numbers ?? this.#numbers;
    this.actor = undefined;
  }

  #handle(record: InputRecord, handle: (solo: IsolatedActor) => void): void {
    const { actor } = this;
    // An actor that has failed in its first step has no state to go on from.
    if (actor === undefined || (actor.done && actor.chartState === undefined)) return;
    this.#currentInput = record;
    this.inputs++;
    actor.nowMs = record.atMs;
    handle(actor);
  }

  #compare(pairs: readonly OutputPair[]): void {
    for (const { recorded, replayed } of pairs) {
      if (recorded !== undefined && replayed !== undefined) {
        this.#recordNumber(recorded, replayed);
        if (isSame(recorded, replayed)) {
          this.equalOutputs++;
          continue;
        }
      }
      this.#onDifference({
        address: this.address,
        during: this.#currentInput as InputRecord,
        recorded,
        replayed: replayed,
      });
    }
  }

  #reportMismatch(during: InputRecord, why: string): void {
    this.#onDifference({ address: this.address, during, recorded: undefined, replayed: undefined, why });
  }

  #recordNumbers(recorded: readonly OutputRecord[], here: readonly ActorOutput[]): void {
    for (let i = 0; i < here.length; i++) this.#recordNumber(recorded[i] as OutputRecord, here[i] as ActorOutput);
  }

  #recordNumber(recorded: OutputRecord, here: ActorOutput): void {
    if (recorded.what !== 'message.sent' || here.what !== 'message.sent') return;
    if (here.role !== REQUEST && here.role !== STREAM_OPEN) return;
    const recordedNumber = recorded.message.request + recorded.message.stream;
    const currentNumber = here.request + here.stream;
    if (recordedNumber !== currentNumber) this.#renumbered.set(recordedNumber, currentNumber);
  }

  /** Returns a message with the present number of the request that it answers, or of the stream that it belongs to. */
  #renumber(message: RecordedMessage): RecordedMessage {
    if (this.#renumbered.size === 0) return message;
    const { request, stream, role } = message;
    if (role === REQUEST || role === STREAM_OPEN) return message;
    const newRequest = this.#renumbered.get(request);
    const newStream = this.#renumbered.get(stream);
    if (newRequest === undefined && newStream === undefined) return message;
    return { ...message, request: newRequest ?? request, stream: newStream ?? stream };
  }
}

/** Notes for `why` are not compared: earlier releases and flight recorders lack some. */
function isNote(output: ActorOutput | OutputRecord): boolean {
  return output.what === 'line.logged' && isTraceNote(output.message);
}

function isAlwaysRecorded({ what }: ActorOutput): boolean {
  return what !== 'actor.stepped' && what !== 'disk.written';
}

function isAllSame(recorded: readonly OutputRecord[], here: readonly ActorOutput[]): boolean {
  return recorded.length === here.length && here.every((output, i) => isSame(recorded[i] as OutputRecord, output));
}
