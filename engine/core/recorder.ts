/** The recorder: hooks that observe everything in a run. They cost nothing when there is no recorder. */

import type { ActorDefinition, LogLevel, StopReason } from '../../protocol/actor.ts';
import type { Evidence } from '../../protocol/evidence.ts';
import type { Message } from '../../protocol/message.ts';
import type { StateValue } from '../statechart/chart.ts';
import type { RecordedInput } from './engine-input.ts';
import type { FaultBoundary } from './faults.ts';
import type { ClockState } from './machines.ts';
import type { SavedActor } from './saved-actor.ts';

/** Returns the state of an actor before it handles a message that has just arrived; undefined when it is not known. */
export type CaptureActorState = (address: string, message: Message) => SavedActor | undefined;

/** An actor that was spawned. */
export interface SpawnedActor {
  readonly address: string;
  readonly kind: string;
  readonly incarnation: number;
  /** Empty when it has no machine. */
  readonly machine: string;
  readonly parent: string;
  readonly isDetached: boolean;
  readonly input: unknown;
  /** The clocks of its machine; undefined when it has none. */
  readonly clocks: ClockState | undefined;
}

/** An actor that has ended. */
export interface EndedActor {
  readonly address: string;
  readonly kind: string;
  readonly parent: string;
  readonly reason: StopReason;
  /** The error it failed with. */
  readonly error: string | undefined;
}

/**
 * A timer that has fired, and the id of the message or timer that caused it to be armed; empty when the actor's start
 * did.
 */
export interface FiredTimer {
  readonly name: string;
  readonly causeFrom: string;
  readonly causeSeq: number;
}

/**
 * Observes what happens, in the order in which it happens. It must not change anything.
 *
 * All times are ms since the Unix epoch on the engine's clock. Messages are the engine's own objects: keep them, but do
 * not change them.
 */
export interface Recorder {
  /** Called before an input from outside takes effect. All inputs together are enough to repeat the run. */
  input?(input: RecordedInput): void;
  sent?(message: Message, atMs: number): void;
  /**
   * Called before an actor handles a message. `receiver` is the actor that received it: for a queue group or a pattern
   * it differs from the message's `to`. `stateOf` returns, on demand, the actor's state before it handles this message.
   */
  delivered?(message: Message, receiver: string, atMs: number, stateOf: CaptureActorState): void;
  dropped?(message: Message, receiver: string, why: string, atMs: number): void;
  /** `seq` and the address make the id of this timer: messages that it causes have it as their cause. */
  timerFired?(address: string, timer: FiredTimer, seq: number, atMs: number): void;
  /**
   * Called after every event that an actor was stepped with; `isAnswered` is false when its chart ignores the event.
   */
  stepped?(address: string, event: { type: string }, isAnswered: boolean, state: StateValue, atMs: number): void;
  /** Called when an actor draws a number from its own random stream. */
  randomDrawn?(address: string, value: number, atMs: number): void;
  /** `definition` is absent where the run is read from a trace. */
  spawned?(birth: SpawnedActor, atMs: number, definition?: ActorDefinition): void;
  ended?(death: EndedActor, atMs: number): void;
  diskWritten?(address: string, operation: string, file: string, records: readonly unknown[], atMs: number): void;
  /**
   * Reports a disk's contents that the actor did not write just so: what was there before the run, or what a fault
   * left.
   */
  diskFound?(address: string, files: Readonly<Record<string, readonly unknown[]>>, atMs: number): void;
  /** Called when a machine's clocks have changed. */
  clocksSet?(machine: string, clocks: ClockState, atMs: number): void;
  logged?(
    address: string,
    level: LogLevel,
    message: string,
    fields: Record<string, unknown> | undefined,
    atMs: number,
  ): void;
  reported?(address: string, evidence: Evidence, atMs: number): void;
  /**
   * Describes a fault that begins or ends, a machine that is switched off or on, or a crash; `band` is set for a
   * lasting fault.
   */
  faultReported?(what: string, atMs: number, band?: FaultBoundary): void;
}

const hooks = [
  'input',
  'sent',
  'delivered',
  'dropped',
  'timerFired',
  'randomDrawn',
  'stepped',
  'spawned',
  'ended',
  'diskWritten',
  'diskFound',
  'clocksSet',
  'logged',
  'reported',
  'faultReported',
] as const satisfies readonly (keyof Recorder)[];

type Hook = (...args: unknown[]) => void;

/** Combines several recorders into one, which has only the hooks that at least one of them has. */
export function combineRecorders(recorders: readonly Recorder[]): Recorder | undefined {
  if (recorders.length <= 1) return recorders[0];
  const joined: Record<string, Hook> = {};
  for (const hook of hooks) {
    const calls = recorders.flatMap((recorder) => (recorder[hook] as Hook | undefined)?.bind(recorder) ?? []);
    if (calls.length === 0) continue;
    // Five arguments, as no hook has more: a rest parameter would create an array for each call, which costs more than
    // the call.
    const callAll: Hook = (a, b, c, d, e) => {
      for (let i = 0; i < calls.length; i++) (calls[i] as Hook)(a, b, c, d, e);
    };
    joined[hook] = calls.length === 1 ? (calls[0] as Hook) : callAll;
  }
  return joined as Recorder;
}
