/** The records of a trace. */

import type { LogLevel, StopReason } from '../actor.ts';
import type { Evidence } from '../evidence.ts';
import type { Message } from '../message.ts';

/**
 * How much of a run is recorded.
 *
 * `inputs`: only inputs from outside, which are enough to run it again. `messages`: also messages, timers, actor
 * lifecycles and log lines. `full`: also the state after every step, and disk writes.
 */
export type TraceLevel = 'inputs' | 'messages' | 'full';

/** The levels, from the least to the most. */
export const traceLevels = ['inputs', 'messages', 'full'] as const satisfies readonly TraceLevel[];

/** A sent message. `role` is its purpose for the engine (engine/core/envelope.ts). */
export type RecordedMessage = Omit<Message, 'note'> & { readonly role: number };

/** The time and host of a record. */
interface TraceRecordBase {
  /** ms since the Unix epoch on the clock of the host's engine. */
  readonly atMs: number;
  /** The same time on the reference clock of all hosts; equal to `atMs` if there is only one host. */
  readonly clockMs: number;
  /** The host that recorded it; empty in a run of one process. */
  readonly host: string;
}

/** An input from outside: a `RecordedInput` of the engine. */
export interface InputEntered extends TraceRecordBase {
  readonly what: 'input.entered';
  readonly input: unknown;
}

/** The state of the run at one point, to compare with another run: a `Mark` of the engine. */
export interface RunMarked extends TraceRecordBase {
  readonly what: 'run.marked';
  readonly mark: unknown;
}

/** A message was sent, by an actor or by its host on its behalf. */
export interface MessageSent extends TraceRecordBase {
  readonly what: 'message.sent';
  readonly message: RecordedMessage;
}

/** An actor received a message. */
export interface MessageDelivered extends TraceRecordBase {
  readonly what: 'message.delivered';
  readonly message: RecordedMessage;
  /** The actor that got it. For a queue group or pattern this differs from the message's `to`. */
  readonly receiver: string;
  /** Whether the sending host's record is lost, so that the order among other records is a guess. */
  readonly isUnordered: boolean;
}

/** A message was lost, or was not delivered. */
export interface MessageDropped extends TraceRecordBase {
  readonly what: 'message.dropped';
  readonly message: RecordedMessage;
  readonly receiver: string;
  readonly why: string;
}

/** A timer of an actor fired. The address and `seq` are the ID that its effects have as their cause. */
export interface TimerFired extends TraceRecordBase {
  readonly what: 'timer.fired';
  readonly address: string;
  readonly timer: string;
  readonly seq: number;
  /** The ID of the message or timer that caused the timer to be set; empty if the start of the actor did. */
  readonly causeFrom: string;
  readonly causeSeq: number;
}

/** An actor handled an event, and is now in `state`. */
export interface ActorStepped extends TraceRecordBase {
  readonly what: 'actor.stepped';
  readonly address: string;
  readonly event: string;
  /** Whether the statechart had a transition for the event. */
  readonly isAnswered: boolean;
  readonly state: unknown;
}

/** An actor was spawned. */
export interface ActorSpawned extends TraceRecordBase {
  readonly what: 'actor.spawned';
  readonly address: string;
  readonly kind: string;
  readonly incarnation: number;
  /** Empty when it has no machine. */
  readonly machine: string;
  readonly parent: string;
  readonly isDetached: boolean;
  readonly input: unknown;
  /** The clocks of its machine; undefined if it has none. */
  readonly clocks: RecordedClocks | undefined;
}

/** An actor ended. */
export interface ActorEnded extends TraceRecordBase {
  readonly what: 'actor.ended';
  readonly address: string;
  readonly kind: string;
  readonly parent: string;
  readonly reason: StopReason;
  readonly error: string | undefined;
}

/** An actor wrote to its disk. */
export interface DiskWritten extends TraceRecordBase {
  readonly what: 'disk.written';
  readonly address: string;
  readonly operation: string;
  readonly file: string;
  readonly records: readonly unknown[];
}

/** An actor's disk held data that it had not written: the effect of a fault. */
export interface DiskFound extends TraceRecordBase {
  readonly what: 'disk.found';
  readonly address: string;
  readonly files: Readonly<Record<string, readonly unknown[]>>;
}

/** The clocks of a machine were set. Its name takes the place of an actor's address. */
export interface ClocksSet extends TraceRecordBase {
  readonly what: 'clocks.set';
  readonly address: string;
  readonly clocks: RecordedClocks;
}

/**
 * The complete state of an actor before its next message: a `SavedActor` (engine/core/saved-actor.ts).
 * A replay can start here.
 */
export interface ActorSaved extends TraceRecordBase {
  readonly what: 'actor.saved';
  readonly address: string;
  readonly state: unknown;
}

/** An actor logged a line. */
export interface LineLogged extends TraceRecordBase {
  readonly what: 'line.logged';
  readonly address: string;
  readonly level: LogLevel;
  readonly message: string;
  readonly fields: Record<string, unknown> | undefined;
}

/** An actor reported evidence. */
export interface EvidenceReported extends TraceRecordBase {
  readonly what: 'evidence.reported';
  readonly address: string;
  readonly evidence: Evidence;
}

/** A fault began or ended, in words. */
export interface FaultRecorded extends TraceRecordBase {
  readonly what: 'fault.told';
  readonly fault: string;
}

/** The records of a host begin here. */
export interface HostStarted extends TraceRecordBase {
  readonly what: 'host.begun';
  readonly about: HostDescription;
}

/** The `why` of a host that was stopped. It is part of the format, and never changes. */
export const hostStopped = 'the host ended';

/** The records of a host end here, with the reason. */
export interface HostEnded extends TraceRecordBase {
  readonly what: 'host.ended';
  readonly why: string;
}

/** Some records are missing here. */
export interface RecordsLost extends TraceRecordBase {
  readonly what: 'records.lost';
  /** The number of missing records; -1 if it is unknown. */
  readonly count: number;
  readonly why: string;
  /**
   * The number of the damaged block that held them, if a reader has found the damage.
   * Then nobody knows whose records they were, and `host` is empty.
   */
  readonly block?: number;
}

/** A machine's clocks, as its engine has them (`ClockState`, engine/core/machines.ts). */
export type RecordedClocks = Readonly<Record<string, number>>;

/** The description of a host at the start of its records. */
export interface HostDescription {
  /** The version of Troupe. */
  readonly version: string;
  /** The hash of its code; empty if it was not computed. */
  readonly code: string;
  readonly seed: number | string;
  /** The start of its run in ms since the Unix epoch. */
  readonly epochMs: number;
  readonly level: TraceLevel;
  /** The number after which its actors number their requests and streams; only a flight recorder tells it. */
  readonly numbersFrom?: number;
  /** The actors that live there when the records begin, with their kinds. */
  readonly actors: readonly (readonly [address: string, kind: string])[];
}

/** A record of a trace. */
export type TraceRecord =
  | InputEntered
  | RunMarked
  | MessageSent
  | MessageDelivered
  | MessageDropped
  | TimerFired
  | ActorStepped
  | ActorSpawned
  | ActorEnded
  | DiskWritten
  | LineLogged
  | EvidenceReported
  | FaultRecorded
  | HostStarted
  | HostEnded
  | RecordsLost
  | DiskFound
  | ClocksSet
  | ActorSaved;

/** The kinds of records, by their numbers in a file. A change here changes the format. */
export const recordKinds = [
  'input.entered',
  'run.marked',
  'message.sent',
  'message.delivered',
  'message.dropped',
  'timer.fired',
  'actor.stepped',
  'actor.spawned',
  'actor.ended',
  'disk.written',
  'line.logged',
  'fault.told',
  'host.begun',
  'host.ended',
  'records.lost',
  'disk.found',
  'clocks.set',
  'actor.saved',
  'evidence.reported',
] as const satisfies readonly TraceRecord['what'][];
