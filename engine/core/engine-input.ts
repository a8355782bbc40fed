/** The inputs of a run from outside, as plain data that can be recorded and replayed. */

import type { RequestOptions, StreamKey } from '../../protocol/actor.ts';
import type { SendOptions, WireMessage } from '../../protocol/message.ts';
import type { FaultBoundary, MessageVerdict } from './faults.ts';
import type { CertificateLifetime, ClockFault, DiskSettings, MachineSite } from './machines.ts';
import type { MessageMatch } from './message-matcher.ts';
import type { PathSelector } from './message-path.ts';

/** The commands that change a run, by their recorded names, with their arguments. */
interface EngineCommandArguments {
  place: [machine: string, site: MachineSite];
  setDisk: [machine: string, settings: Partial<DiskSettings>];
  damage: [address: string, file: string, place: number];
  spawn: [address: string, kind: string, input: unknown, options: { machine?: string }];
  stop: [address: string];
  /** Adds an external actor at an address. */
  puppet: [address: string, machine: string | undefined];
  /** Messages from other hosts. */
  arrive: [envelopes: readonly WireMessage[]];
  /** A request to a group without members on any host. */
  refuse: [envelope: WireMessage];
  /** Nodes and replicas of another host that have ended. */
  reset: [owners: readonly string[]];
  inject: [to: string, type: string, body: unknown, options: { from?: string }];
  crash: [address: string, options: { silent?: boolean; loseUnsynced?: boolean }];
  pause: [address: string, ms: number];
  resume: [address: string, inMs: number];
  restart: [address: string];
  powerOff: [machine: string];
  powerOn: [machine: string];
  /** Ends a machine for good. */
  remove: [machine: string];
  cut: [a: string, b: string, options: { oneWay?: boolean }];
  heal: [a: string, b: string];
  fault: [match: MessageMatch, verdict: MessageVerdict];
  /** Drops the one message that would arrive next. */
  loseNext: [from: string, seq: number];
  /** Breaks the streams on some paths. */
  resetStreams: [between: PathSelector | undefined, except: string | undefined];
  /** Heals the n-th cut or fault of the run, counted from 0. */
  lift: [number: number];
  /** Turns for the messages that wait at the n-th fault, whose count several hosts share. */
  turns: [number: number, first: number, count: number];
  healAll: [];
  setClock: [machine: string, fault: Partial<ClockFault>];
  setCertificate: [machine: string, name: string, lifetime: CertificateLifetime, isOld: boolean];
  /** Reports the beginning or the end of a lasting fault. */
  tellFault: [what: string, band: FaultBoundary];
  /** A sync that failed on a real disk: the address, the number of the sync, and the system's error message. */
  failSync: [address: string, run: number, message: string];
  /** A real disk is late: no sync of the actor ends before this time, in µs of the run. 0 says that it is done. */
  stallDisk: [address: string, untilUs: number];
  /** This process has slept, and the run skips so many ms. */
  skip: [ms: number];
  /** A function decides on messages from now on. It is the n-th fault of the run. */
  intercept: [number: number];
  /** What such a function has decided on a message that it does not let pass. */
  verdict: [verdict: MessageVerdict];
  /** Only in traces of earlier releases: a function whose decisions were not recorded. */
  unrepeatable: [what: string];
}

/** What external actors do, by its recorded name, with the arguments. */
interface ExternalActorArguments {
  send: [to: string, type: string, body: unknown, options?: SendOptions];
  ask: [to: string, type: string, body: unknown, options: RequestOptions<unknown> | undefined];
  answer: [question: RequestKey, type: string, body: unknown];
  open: [to: string, type: string, body: unknown, note: unknown];
  close: [stream: number];
  push: [opening: StreamKey, type: string, body: unknown];
  end: [opening: StreamKey, reason: string | undefined];
  publish: [subject: string, type: string, body: unknown];
  group: [subject: string, isMember: boolean];
}

/** The part of a request that its reply needs. */
export interface RequestKey {
  readonly from: string;
  readonly request: number;
}

/** A call of one of the engine's methods. */
export type EngineCommand = {
  [Verb in keyof EngineCommandArguments]: { readonly do: Verb; readonly args: EngineCommandArguments[Verb] };
}[keyof EngineCommandArguments];
/** A call of one of an external actor's methods. */
export type ExternalActorCall = {
  [Verb in keyof ExternalActorArguments]: {
    readonly by: string;
    readonly say: Verb;
    readonly args: ExternalActorArguments[Verb];
  };
}[keyof ExternalActorArguments];
/** One input from outside. */
export type EngineInput = EngineCommand | ExternalActorCall;

/** The message that an external actor was handling: its `count`-th. For the function of a fault: its sender and `seq`. */
export interface HandlerPosition {
  readonly address: string;
  readonly count: number;
  /** The number of that fault, and the receiver of the message. */
  readonly fault?: number;
  readonly receiver?: string;
}

/** An input and its exact place in the run. */
export interface RecordedInput {
  /** µs since the run's beginning. */
  readonly atUs: number;
  /** How many events the run had processed by then, including the current one. */
  readonly events: number;
  /** Set when the handler of an external actor or the function of a fault made the input; otherwise it was made between two events. */
  readonly during?: HandlerPosition;
  readonly deed: EngineInput;
}
