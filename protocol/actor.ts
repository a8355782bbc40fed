/** The contract between actors and the engine: the definition of an actor, and the `self` through which it acts. */

import type { AnyStateMachine, ContextFrom, EventFromLogic, StateValue } from 'xstate';
import { isUnbound } from './declare-names.ts';
import type { Evidence } from './evidence.ts';
import type { Repetitions } from './fast-forward.ts';
import type { Message, SendOptions } from './message.ts';
import type { Processor } from './processor.ts';
import type { Implementing, NotesOf } from './setup.ts';

/** Timeout and retries of a request. */
export interface RequestOptions<Note = never> {
  /**
   * ms until the sender gets `request.expired`, however often the request was sent again. The default is 45,000, after
   * which client-go gives up a silent connection. The default time begins again after each wait that a reply asks for.
   */
  deadlineMs?: number | undefined;
  /**
   * How often the request is sent again within the timeout if no reply comes; by default 0.
   * The server must handle duplicates.
   */
  retries?: number | undefined;
  /** ms between two attempts; by default 5,000. */
  retryMs?: number | undefined;
  /**
   * Sends the request again only to the member of a queue group that got it first, as long as that lives. Another member
   * would not know the request, and do it a second time.
   */
  staysWithReceiver?: boolean;
  /**
   * How often the request is sent again because the reply says to retry later (`protocol/messages/retry-after.ts`), after the
   * time that it names; by default 0. The sender only sees the last reply.
   */
  retriesWhenTold?: number;
  /** Ignores the reply and the timeout: the sender gets no event for either. */
  isUnheard?: boolean | undefined;
  /**
   * Plain data that comes back with the reply as `message.note`, so that the sender knows what the request was about.
   */
  note?: Note | undefined;
}

/** The name of a file on an actor's disk. */
export type FileName = string;

/**
 * Durable state: the only part of an actor that survives a crash.
 *
 * Writes are buffered until `sync`, which reports its end as an event. A crash may lose what was not synced.
 * Records are plain data. A simulation keeps them by reference, a real disk encodes them.
 */
export interface Disk<in Note = never> {
  /** Adds a record to a file, creating it. */
  append(file: FileName, record: unknown): void;
  /** Replaces all records of a file atomically: after a crash the file has the old or the new ones, never a mix. */
  replace(file: FileName, records: readonly unknown[]): void;
  /** Removes a file. */
  remove(file: FileName): void;
  /**
   * Reads all records of a file, including unsynced ones; empty if there is no such file.
   * Damaged ones are `DamagedRecord`s.
   */
  read(file: FileName): readonly unknown[];
  /** Returns the names of all files, sorted. */
  files(): FileName[];
  /**
   * Makes everything written so far durable. Then `disk.synced` arrives with this note;
   * without a note, no event arrives.
   */
  sync(note?: Note): void;
}

/**
 * Takes the place of a record with a wrong checksum. `torn`: half written when the power failed, at the end of a file.
 * `decayed`: damaged after it was written. Each disk checks the records that it reads.
 */
export interface DamagedRecord {
  readonly damage: 'torn' | 'decayed';
}

/** A record of an actor that simulates a page cache. A power cut leaves its file whole, and adds a `PowerCutRecord`. */
export interface CachedRecord {
  /** The machine's boot, and its monotonic time. */
  readonly cachedAt: { readonly boot: number; readonly ms: number };
}

/** Lets the actor decide what a power cut has lost. No sync had ended for the last `unsynced` records before it. */
export interface PowerCutRecord extends DamagedRecord {
  readonly powerCut: {
    readonly at: CachedRecord['cachedAt'];
    readonly unsynced: number;
    readonly seed: number;
    /** The disk was failing, so none of those records was written back, whatever its age. */
    readonly isFailing?: true;
    /** A fault has made the disk tear writes. */
    readonly isTearing?: true;
  };
}

/** Returns the kind of damage of a record; undefined for a valid one. */
export function damageOf(record: unknown): DamagedRecord['damage'] | undefined {
  return (record as DamagedRecord | undefined)?.damage;
}

/** The level of a log line, as in pino. */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** How an actor ended. */
export type StopReason = 'done' | 'stopped' | 'crashed';

/** Options of `self.spawn`. */
export interface SpawnOptions {
  /**
   * A detached child is a process of its own: it survives its parent, and messages to it take time and can be lost.
   * Any other child is a thread in its parent's process: it ends with it, and their messages arrive at once, in order,
   * always.
   */
  detached?: boolean;
}

/**
 * What an actor can do and read. Every action, guard and delay gets it.
 *
 * No call waits: its effect comes after the statechart's step, and its result is an event.
 *
 * `Note` is the type of the notes that it may send. A function that sends none takes `Self<State>` or `Self`, which the
 * `self` of every actor fits.
 */
export interface Self<Memory = unknown, in Note = never, Context = unknown> {
  readonly address: string;
  /** The address of the actor that spawned this one; empty if the host did. */
  readonly parent: string;
  /** The actor's state: plain data, also Maps and Sets, that only its own implementations change. */
  readonly state: Memory;
  /** The statechart's context after the step. */
  readonly context: Context;
  /** Counts the instances of this actor at this address, from 1. */
  readonly incarnation: number;
  /** Returns whether the statechart is in a state, such as `leading.renewing`. An action sees the state that is being left. */
  matches(state: StateValue): boolean;

  /**
   * Returns ms since the Unix epoch on this machine's clock, for timestamps in objects. The clock may jump forwards and
   * backwards. The value may have a fraction.
   *
   * Never use it for intervals: `monotonic` measures those, as in Go programs.
   */
  now(): number;
  /**
   * Returns ms since this machine booted, as its timers measure them. Setting the clock does not change it, a drift
   * does.
   *
   * Use it for deadlines, durations and ages. It has no meaning on another machine or after a boot, so never store it
   * in objects or files.
   */
  monotonic(): number;
  /** Counts the boots of this machine, from 1, like its kernel's boot ID. */
  readonly boot: number;
  /** Returns a number in [0, 1) from this actor's own random stream. */
  random(): number;

  /** Sends a message once, unless TCP carries it. It arrives at most once. For a queue group, one member gets it. */
  send<M extends Message>(to: string, type: M['type'], body: M['body'], options?: SendOptions): void;
  /**
   * Sends a request and returns its number. The reply is an event with `note`, of a type that the server chooses.
   * Without a reply, `request.expired` arrives. It arrives at once if no actor has the address and its machine is up.
   */
  request<M extends Message>(to: string, type: M['type'], body: M['body'], options?: RequestOptions<Note>): number;
  /** Cancels a request: neither its reply nor its expiry will arrive. */
  forget(request: number): void;
  /** Replies to a request. For a message that is no request, it sends an ordinary message to its sender. */
  reply<M extends Message>(message: Message, type: M['type'], body: M['body']): void;
  /** Forwards a request. The reply goes directly to the original sender. */
  forward(message: Message, to: string): void;

  /**
   * Opens a stream and returns its number. The server pushes messages;
   * `stream.broken` reports a gap, a silence or the end.
   */
  openStream<M extends Message>(to: string, type: M['type'], body: M['body'], note?: Note): number;
  /** Closes a stream from the reader's side. The server gets `stream.closed`. */
  closeStream(stream: number): void;
  /**
   * Sends the next message of a stream that this actor serves.
   * `opening` is the message that opened it, or its `StreamKey`.
   */
  sendToStream<M extends Message>(opening: StreamKey, type: M['type'], body: M['body']): void;
  /** Ends a stream from the server's side. The reader gets `stream.broken` with this reason. */
  endStream(opening: StreamKey, reason?: string): void;

  /** Sends a message to every actor that subscribes to a matching pattern. */
  publish<M extends Message>(subject: string, type: M['type'], body: M['body']): void;
  /** Subscribes to a subject or pattern. With `queue`, only one subscriber of the queue gets each message. */
  subscribe(pattern: string, options?: { queue?: boolean }): void;
  unsubscribe(pattern: string): void;

  /** Raises an internal event, which the statechart handles before any other event. */
  raise<E extends { type: string }>(event: E): void;

  /** Spawns an actor. When it ends, except by `stop` of this actor, `actor.ended` arrives. */
  spawn(address: string, kind: string, input: unknown, options?: SpawnOptions): void;
  /** Stops an actor and its attached children at once. Does nothing if there is none at the address. */
  stop(address: string): void;
  /** Returns whether an actor that this one spawned is still alive, as a parent process knows it of its children. */
  isAlive(address: string): boolean;

  /** Ties something outside the run, such as a real process, to this actor. It is released when that or the run ends. */
  own(resource: Resource): void;
  /** Lets the fingerprint cover a text that is in no message, such as what a real program has printed. */
  addToFingerprint(text: string): void;

  readonly disk: Disk<Note>;
  readonly processor: Processor<Note>;
  log(level: LogLevel, message: string, fields?: Record<string, unknown>): void;
  /** Reports evidence to whoever records or judges the run. It changes nothing in the run. */
  report(evidence: Evidence): void;
}

/** What an actor has outside the run. It may be released more than once. */
export interface Resource {
  /** Called at once if the run follows the wall clock, so that people wait while a step takes long. */
  noteLive?(): void;
  release(): void;
}

/** Identifies a stream on its server's side: the reader's address, and the reader's number for the stream. */
export interface StreamKey {
  readonly from: string;
  readonly stream: number;
}

/** The event of a step, for the engine: a message, a timer, or an internal event. */
// biome-ignore lint/suspicious/noExplicitAny: the engine steps the charts of all actors; `defineActor` checks each.
export type AnyEvent = any;

/** Implements an action of the statechart. `params` are those that the chart sets, if any. */
export type Action<Memory, Context> = (
  self: Self<Memory, unknown, Context>,
  event: AnyEvent,
  params: AnyEvent,
  /** The statechart's context when the action was reached, before later `assign`s of the same step. */
  context: Context,
) => void;

/** Implements a guard. It must not change or send anything. */
export type Guard<Memory, Context> = (
  self: Self<Memory, unknown, Context>,
  event: AnyEvent,
  params: AnyEvent,
  context: Context,
) => boolean;

/** Implements a delay and returns ms. It must not change or send anything. */
export type Delay<Memory, Context> = (
  self: Self<Memory, unknown, Context>,
  event: AnyEvent,
  context: Context,
) => number;

/** The implementations of a statechart's actions, guards and delays: functions that all actors of the kind share. */
export interface Implementations<Memory, Context> {
  actions?: Record<string, Action<Memory, Context>>;
  guards?: Record<string, Guard<Memory, Context>>;
  delays?: Record<string, Delay<Memory, Context>>;
}

/** Something that an actor works on until it is done, such as the sync of a controller or a request to the API server. */
export interface Activity {
  /** What it is about, for people: `default/web`, `create pods default/web-1`. */
  readonly about: string;
  /** The name of its stages in `ActorDefinition.stages`. */
  readonly table: string;
  /** The stage that it waits at. */
  readonly stage: string;
  /** The object that stands for it in the actor's state. It is the same one until the activity ends. */
  readonly source: object;
}

/** The stages of a kind of activity by their names, each with those that can follow. */
export type StageOutline = Readonly<Record<string, { readonly next?: readonly string[] }>>;

/** The words of a kind of actor. Each phrase continues the actor's name. */
export interface ActorWords {
  /** What it does by sending a message, by the type. `{a.b}` stands for a field of the body. */
  readonly messages?: Readonly<Record<string, string>>;
  /** What it waits for, with the setting behind it, by the name of the delay. */
  readonly waits?: Readonly<Record<string, string>>;
  /** The names of states by their paths, such as `serving.raft.leader`. The first active one is shown. */
  readonly states?: Readonly<Record<string, string>>;
}

/** A kind of actor: its statechart, the implementations, and the initial state. */
// biome-ignore lint/suspicious/noExplicitAny: a registry holds actors with all kinds of state.
export interface ActorDefinition<Memory = any, Input = any, Context = any> {
  /** The component's name, as Kubernetes spells it: `kubelet`, `pod`, `informer`. */
  readonly kind: string;
  readonly machine: AnyStateMachine;
  readonly implementations: Implementations<Memory, Context>;
  /** Makes the state of a new actor. It must be pure: only entry actions may read the clock or the disk. */
  readonly initialState: (input: Input) => Memory;
  /** Returns what an actor with this state works on, the oldest first. It is only called when somebody looks. */
  readonly activities?: (state: Memory) => readonly Activity[];
  /** The stages of its activities, by the name of their table. No other actor has a table of the same name. */
  readonly stages?: Readonly<Record<string, StageOutline>>;
  /**
   * Returns the address on this machine to which an actor with this state would pass a message with `skipsHops`,
   * unchanged and without another effect. The message then skips the actor. It must not change anything.
   */
  readonly nextHop?: (state: Memory, message: AnyEvent) => string | undefined;
  /** Returns whether a message is handled even while the process is paused, as its kernel would. It must not change anything. */
  readonly isForKernel?: (state: Memory, message: Message) => boolean;
  /** How diagrams tell the messages, waits and states of an add-on. Those of built-in actors are in `protocol/words/`. */
  readonly words?: ActorWords;
  /** What a run with `fastForward` may leave out. */
  readonly fastForward?: Repetitions<Self<Memory>> | undefined;
  /** What others may read of its state, by name: plain data. A reading must not change or send anything. */
  readonly readings?: Readonly<Record<string, (self: Self<Memory, Context>, nowMs: number) => unknown>>;
}

/** The implementations that a machine asks for. Those of an `AnyStateMachine` are not checked. */
export type ImplementationsOf<Machine extends AnyStateMachine, Memory> =
  unknown extends EventFromLogic<Machine>
    ? Implementations<Memory, unknown>
    : Implementing<Machine, Self<Memory, NotesOf<Machine>, ContextFrom<Machine>>>;

/**
 * Defines an actor from a machine and the implementations of the names that it declares.
 *
 * It needs no type arguments. The state and the input are those of `initialState`, so write the type of its parameter.
 * The events, the notes and the names are those of the machine.
 *
 * @throws Error if a name has no implementation, or an implementation no name; the message lists them.
 */
export function defineActor<Memory, Input, Machine extends AnyStateMachine>(
  definition: Omit<ActorDefinition<Memory, Input>, 'machine' | 'implementations'> & {
    readonly machine: Machine;
    readonly implementations: NoInfer<ImplementationsOf<Machine, Memory>>;
  },
): ActorDefinition<Memory, Input, ContextFrom<Machine>> {
  const { kind, machine, implementations } = definition as ActorDefinition;
  const wrong = (['actions', 'guards', 'delays'] as const).flatMap((part) =>
    findMismatches(part, machine.implementations[part], implementations[part] ?? {}),
  );
  if (wrong.length > 0) throw new Error(`the actor "${kind}" does not fit together: ${wrong.join('; ')}`);
  return definition as ActorDefinition;
}

function findMismatches(part: string, declared: Record<string, unknown>, provided: Record<string, unknown>): string[] {
  const named = Object.keys(declared).filter((name) => isUnbound(declared[name]));
  const missing = named.filter((name) => !(name in provided)).map((name) => `${part}.${name} has no behaviour`);
  const stray = Object.keys(provided)
    .filter((name) => !named.includes(name))
    .map((name) => `${part}.${name} is not named by the machine`);
  return [...missing, ...stray];
}
